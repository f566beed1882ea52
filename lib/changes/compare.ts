/** Compares the entries of two namespaces. */
import type { Entry, EntryType } from '../contract/model.ts';
import type { Patterns } from '../contract/policy.ts';
import { masksAmong, type Secrecy, secrecyOf } from '../contract/secrets.ts';
import type { BatchOperation } from '../contract/schemas/entries.ts';
import { type Withheld, haveSameSource, withheldOf } from '../contract/restricted.ts';

/** The entry of a key in one of the two namespaces. */
export interface Compared extends Withheld {
  readonly value: string;
  readonly type: EntryType;
  readonly version: string;
  readonly revision: number;
  readonly updatedAt: string;
  readonly updatedBy: string;
  readonly description?: string | undefined;
}

/**
 * Result of comparing a key. `only-left`, `only-right`: the other side has no such key. `type`: the values are equal and their types
 * differ. `unknown`: a value is restricted.
 */
export type ComparedState = 'same' | 'unknown' | 'value' | 'type' | 'only-left' | 'only-right';

export interface ComparedKey {
  readonly key: string;
  readonly state: ComparedState;
  readonly left: Compared | null;
  readonly right: Compared | null;
  /** Key with the same value that exists only on the other side. It may be the same entry with another name. */
  readonly renamed: string | null;
}

/** Length from which equal values are unlikely to be a coincidence. */
const TELLING_CHARS = 12;

function comparedOf(entry: Entry): Compared {
  const { value = '', type, version, revision, updatedAt, updatedBy, description } = entry;
  return { value, type, version, revision, updatedAt, updatedBy, description, ...withheldOf(entry) };
}

function stateOf(left: Compared | null, right: Compared | null): ComparedState {
  if (left === null) return 'only-right';
  if (right === null) return 'only-left';
  if ((left.restricted === true || right.restricted === true) && !haveSameSource(left, right))
    return left.type === right.type ? 'unknown' : 'value';
  if (left.value !== right.value) return 'value';
  return left.type === right.type ? 'same' : 'type';
}

/** Whether both sides have the key with the same type. Marking a key as environment-specific excuses only this kind of difference. */
export function differsInValueOnly({ state, left, right }: ComparedKey): boolean {
  return state === 'value' && left?.type === right?.type;
}

/** Returns keys by their values, for values that are long enough to identify an entry; null for a value that several keys have. */
function byTellingValue(keys: readonly ComparedKey[], state: ComparedState): ReadonlyMap<string, string | null> {
  const found = new Map<string, string | null>();
  for (const { key, state: is, left, right } of keys) {
    const value = (left ?? right)?.value ?? '';
    if (is === state && value.length >= TELLING_CHARS) found.set(value, found.has(value) ? null : key);
  }
  return found;
}

/** Compares every key of both namespaces, in the order of the keys. The entries must have their values. */
export function compareEntries(left: readonly Entry[], right: readonly Entry[]): readonly ComparedKey[] {
  const others = new Map(right.map((entry) => [entry.key, entry]));
  const keys: ComparedKey[] = [];
  const add = (key: string, one: Entry | undefined, other: Entry | undefined): void => {
    const [a, b] = [one === undefined ? null : comparedOf(one), other === undefined ? null : comparedOf(other)];
    keys.push({ key, state: stateOf(a, b), left: a, right: b, renamed: null });
  };
  for (const entry of left) {
    add(entry.key, entry, others.get(entry.key));
    others.delete(entry.key);
  }
  for (const entry of others.values()) add(entry.key, undefined, entry);
  const [onlyLeft, onlyRight] = [byTellingValue(keys, 'only-left'), byTellingValue(keys, 'only-right')];
  return keys
    .map((compared) => {
      if (compared.state !== 'only-left' && compared.state !== 'only-right') return compared;
      const value = (compared.left ?? compared.right)?.value ?? '';
      const twin = (compared.state === 'only-left' ? onlyRight : onlyLeft).get(value);
      const alone = (compared.state === 'only-left' ? onlyLeft : onlyRight).get(value) === compared.key;
      return twin === undefined || twin === null || !alone ? compared : { ...compared, renamed: twin };
    })
    .toSorted((a, b) => (a.key < b.key ? -1 : 1));
}

/** Returns how much of a compared key is masked, by the policies and the secrets of both sides. */
export function secrecyAmong(keys: readonly ComparedKey[], policies: readonly Patterns[]): (compared: ComparedKey) => Secrecy {
  const entries = keys.flatMap(({ key, left, right }) => [left, right].map((side) => ({ key, value: side?.value })));
  const masks = policies.map((policy) => masksAmong(policy, entries));
  return ({ key, left, right }) => {
    const [first = 'none', ...others] = masks.map((one) => secrecyOf(one, key, left?.value, right?.value));
    return others.every((one) => one === first) ? first : 'whole';
  };
}

/** Returns the description that a promotion copies: the target keeps its own. */
export function promotedDescription({ left, right }: Pick<ComparedKey, 'left' | 'right'>): string | undefined {
  return (right?.description ?? '') === '' ? left?.description : undefined;
}

/**
 * Returns the operations that make the right side equal to the left one. Each of them requires the version that was compared, so that no
 * later change is overwritten.
 */
export function promotionOperations(compared: readonly ComparedKey[]): readonly BatchOperation[] {
  return compared.flatMap(({ key, state, left, right }): readonly BatchOperation[] => {
    if (state === 'same') return [];
    if (left === null) return right === null ? [] : [{ op: 'delete', key, ifMatch: right.version }];
    if (left.restricted === true) throw new TypeError(`the restricted value of ${key} was not read`);
    const { value, type } = left;
    const description = promotedDescription({ left, right });
    return [{ op: 'put', key, value, type, description, ...(right === null ? { ifNoneMatch: '*' as const } : { ifMatch: right.version }) }];
  });
}
