/** Compares the entries of two namespaces. */
import { type Comparable, differenceOf } from '../contract/difference.ts';
import type { Entry } from '../contract/model.ts';
import { type Withheld, withheldOf } from '../contract/restricted.ts';

/** The entry of a key in one of the two namespaces. */
export interface ComparedSide extends Withheld, Pick<Entry, 'type' | 'version' | 'revision' | 'updatedAt' | 'updatedBy' | 'description'> {
  readonly value: string;
  /** The source, if the value is inherited. Version and revision are then those of its entry. */
  readonly origin?: string | undefined;
  /** Whether that source masks the value. */
  readonly secret?: boolean | undefined;
}

/** An own entry, or a resolved one. */
export type ComparedEntry = Entry & Pick<ComparedSide, 'origin' | 'secret'>;

/**
 * Result of comparing a key. `only-left`, `only-right`: the other side has no such key. `type`: the types differ, and perhaps the values.
 * `unknown`: a value is restricted, and no node has compared it for this caller.
 */
export type ComparedState = 'same' | 'unknown' | 'value' | 'type' | 'only-left' | 'only-right';

export interface ComparedKey {
  readonly key: string;
  readonly state: ComparedState;
  readonly left: ComparedSide | null;
  readonly right: ComparedSide | null;
  /** Key with the same value that exists only on the other side. It may be the same entry with another name. */
  readonly renamed: string | null;
}

/** Length from which equal values are unlikely to be a coincidence. */
const DISTINCTIVE_CHARS = 12;

function sideOf(entry: ComparedEntry): ComparedSide {
  const { value = '', type, version, revision, updatedAt, updatedBy, description, origin, secret } = entry;
  return { value, type, version, revision, updatedAt, updatedBy, description, origin, secret, ...withheldOf(entry) };
}

function comparable(side: ComparedSide | null): Comparable | undefined {
  return side === null ? undefined : { type: side.type, source: side.source, print: side.restricted === true ? null : side.value };
}

function stateOf(left: ComparedSide | null, right: ComparedSide | null): ComparedState {
  const difference = differenceOf([comparable(left), comparable(right)]);
  if (difference === 'missing') return left === null ? 'only-right' : 'only-left';
  return difference === 'different' ? 'value' : difference;
}

/** Returns keys by their values, for values that are long enough to identify an entry; null for a value that several keys have. */
function byDistinctiveValue(keys: readonly ComparedKey[], state: ComparedState): ReadonlyMap<string, string | null> {
  const found = new Map<string, string | null>();
  for (const { key, state: keyState, left, right } of keys) {
    const value = (left ?? right)?.value ?? '';
    if (keyState === state && value.length >= DISTINCTIVE_CHARS) found.set(value, found.has(value) ? null : key);
  }
  return found;
}

/** Compares every key of both namespaces, in the order of the keys. The entries must have their values. */
export function compareEntries(left: readonly ComparedEntry[], right: readonly ComparedEntry[]): readonly ComparedKey[] {
  const unmatchedRight = new Map(right.map((entry) => [entry.key, entry]));
  const keys: ComparedKey[] = [];
  const add = (key: string, one: ComparedEntry | undefined, other: ComparedEntry | undefined): void => {
    const [a, b] = [one === undefined ? null : sideOf(one), other === undefined ? null : sideOf(other)];
    keys.push({ key, state: stateOf(a, b), left: a, right: b, renamed: null });
  };
  for (const entry of left) {
    add(entry.key, entry, unmatchedRight.get(entry.key));
    unmatchedRight.delete(entry.key);
  }
  for (const entry of unmatchedRight.values()) add(entry.key, undefined, entry);
  const [onlyLeft, onlyRight] = [byDistinctiveValue(keys, 'only-left'), byDistinctiveValue(keys, 'only-right')];
  return keys
    .map((compared) => {
      if (compared.state !== 'only-left' && compared.state !== 'only-right') return compared;
      const value = (compared.left ?? compared.right)?.value ?? '';
      const twin = (compared.state === 'only-left' ? onlyRight : onlyLeft).get(value);
      const isUnique = (compared.state === 'only-left' ? onlyLeft : onlyRight).get(value) === compared.key;
      return twin === undefined || twin === null || !isUnique ? compared : { ...compared, renamed: twin };
    })
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
}
