/** The one rule by which the entries of a key differ between namespaces. */
import type { EntryType } from './model.ts';
import { type Withheld, haveSameSource } from './restricted.ts';

export const DIFFERENCES = ['missing', 'type', 'different', 'unknown', 'same'] as const;
export type Difference = (typeof DIFFERENCES)[number];

export interface Comparable extends Pick<Withheld, 'source'> {
  readonly type: EntryType | null;
  /** The value, or a text that is equal for equal values; null if the value is withheld. */
  readonly print: string | null;
  /** Whether different values can have this print too. */
  readonly isPartial?: boolean | undefined;
}

/** Returns the greatest difference between any two entries. Undefined stands for a namespace without the key. */
export function differenceOf(entries: readonly (Comparable | undefined)[]): Difference {
  const present = entries.filter((entry) => entry !== undefined);
  const [first, ...others] = present;
  if (first === undefined || present.length < entries.length) return 'missing';
  if (others.every((other) => haveSameSource(first, other))) return 'same';
  if (others.some(({ type }) => type !== first.type)) return 'type';
  const prints = present.flatMap(({ print }) => print ?? []);
  if (prints.some((print) => print !== prints[0])) return 'different';
  return present.some(({ print, isPartial }) => print === null || isPartial === true) ? 'unknown' : 'same';
}
