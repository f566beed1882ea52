/** The one rule by which two changes of a key count as the same. */
import type { EntryType } from './model.ts';

export interface Content {
  readonly op: string;
  readonly value?: string | null | undefined;
  readonly type?: EntryType | null | undefined;
  /** Set for a restricted value from a user who may not reveal it. It may be a guess, which the effect of a comparison would confirm. */
  readonly mayBeGuess?: boolean | undefined;
}

/** Compares the operation, the value and the type, but not the description. A value that is missing or may be a guess gives `unknown`. */
export function compareValues(a: Content, b: Content): 'equal' | 'different' | 'unknown' {
  if (a.op !== b.op) return 'different';
  if (a.op !== 'put') return 'equal';
  if ([a, b].some(({ value, mayBeGuess }) => typeof value !== 'string' || mayBeGuess === true)) return 'unknown';
  return a.value === b.value && a.type === b.type ? 'equal' : 'different';
}
