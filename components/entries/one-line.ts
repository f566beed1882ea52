import type { EntryType } from '../../lib/contract/model.ts';

/** Characters that change the direction of the text after them, so that `evil` could look like `live`. */
const BIDI_CONTROLS = /[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

/**
 * Shows a value on one line. White space has no meaning in JSON and is removed, and line breaks in other types are marked. As in the editor,
 * a dot stands for a character that changes the direction of the text. The line is empty if the value has only white space.
 */
export function oneLine(value: string, type: EntryType): string {
  const trimmed = value.trim().replaceAll(BIDI_CONTROLS, '•');
  return type === 'json' ? trimmed.replaceAll(/\s+/g, ' ') : trimmed.replaceAll(/\s*\r?\n\s*/g, ' ↵ ');
}
