/** Keys that confirm or dismiss something, unless they type into the focused element. */
function isCommand({ key, ctrlKey, metaKey, target }: KeyboardEvent): boolean {
  const isIn = (selector: string): boolean => target instanceof Element && target.closest(selector) !== null;
  if (ctrlKey || metaKey) return key === 'Enter' || key === 's';
  if (key === 'Enter') return !isIn('textarea, [contenteditable=true]');
  return key === 'Escape' || (key === ' ' && isIn('button, [role^=menuitem], [role=switch], [type=checkbox], [type=radio]'));
}

function ignoreRepeat(event: KeyboardEvent): void {
  if (!event.repeat || !isCommand(event)) return;
  event.preventDefault();
  event.stopImmediatePropagation();
}

/** Makes a held key act once on the whole page: its first press may have brought up a question. Returns the function that ends this. */
export function ignoreKeyRepeats(): () => void {
  addEventListener('keydown', ignoreRepeat, { capture: true });
  return () => removeEventListener('keydown', ignoreRepeat, { capture: true });
}
