import type { ParsedEntry } from './entry.ts';

/** Names the white space around a text of one line. Documents and keys of several lines do end in a line break. */
export function whiteSpaceHints({ type, value }: Pick<ParsedEntry, 'type' | 'value'>): readonly string[] {
  if (type !== 'text' || value.trim().includes('\n')) return [];
  const ending = value.endsWith('\n') ? 'ends with a line break' : 'ends in white space';
  return [...(/^\s+\S/.test(value) ? ['starts with white space'] : []), ...(value.trimEnd() === value ? [] : [ending])];
}

/** Names what a mask would hide about a new value, and is rarely intended. */
export function maskedHints({ type, value, usesDefault }: Pick<ParsedEntry, 'type' | 'value' | 'usesDefault'>): readonly string[] {
  return [
    ...(value === '' ? ['becomes empty'] : []),
    ...(usesDefault === true ? ["uses a variable's default"] : []),
    ...whiteSpaceHints({ type, value }),
  ];
}
