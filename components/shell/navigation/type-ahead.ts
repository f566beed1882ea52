'use client';

import { usePageKeys } from '../../ui/page-keys.ts';

export interface TypeAheadProps {
  /** Whether a field is about to open. */
  readonly active: boolean;
  readonly onType: (change: (before: string) => string) => void;
  readonly onClose: () => void;
}

/** Collects what is typed until the field has the focus, so that no letter is lost or triggers a shortcut of the page. */
export function useTypeAhead({ active, onType, onClose }: TypeAheadProps): void {
  const onKey = (event: KeyboardEvent): void => {
    if (event.target instanceof HTMLElement && event.target.closest('[role=dialog] input') !== null) return;
    if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
    if (event.key === 'Escape') onClose();
    else if (event.key === 'Backspace') onType((before) => before.slice(0, -1));
    else if (/^.$/u.test(event.key)) onType((before) => before + event.key);
    else return;
    event.preventDefault();
    event.stopPropagation();
  };
  usePageKeys(onKey, { capture: true, active });
}
