/** What programs get before and after a set of changes. Every preview, comparison and check that involves inherited values uses this. */
import { must } from '../kernel/assert.ts';
import type { Resolution } from './inheritance.ts';
import { compareKeys } from './key-order.ts';
import type { EntryType } from './model.ts';

/** An entry of one layer. Without a `value`, as when that is restricted, it equals only itself. */
export interface LayerEntry {
  readonly namespace: string;
  readonly key: string;
  readonly type?: EntryType | undefined;
  readonly value?: string | undefined;
}

export interface Layers<E> {
  /** The namespaces to resolve, each with its sources. Later sources win. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** The entries of these namespaces and of their sources, also of those that a change links. Keys of no interest may be left out. */
  readonly entries: Iterable<E>;
}

export type LayerChange<E> =
  | { readonly op: 'put'; readonly entry: E }
  | { readonly op: 'delete'; readonly namespace: string; readonly key: string }
  | { readonly op: 'link'; readonly namespace: string; readonly sources: readonly string[] };

/** A key before and after. The `namespace` of an entry is its origin. With `same`, that may still differ. */
export interface ResolvedChange<E> {
  readonly key: string;
  readonly effect: 'added' | 'changed' | 'removed' | 'same';
  readonly before: Resolution<E> | null;
  readonly after: Resolution<E> | null;
  /** Whether another entry wins afterwards. If not, the changes do not reach this key, or an override hides them. */
  readonly isReplaced: boolean;
}

/** One namespace. Each method computes only what it returns, so a large source with many consumers stays cheap. */
export interface Outcome<E> {
  at(key: string): ResolvedChange<E>;
  /** The keys whose winning entry is replaced, in key order. */
  changes(): readonly ResolvedChange<E>[];
  /** All keys that resolve before or after, in key order. */
  all(): readonly ResolvedChange<E>[];
}

type Tables<T> = Map<string, Map<string, T>>;

function store<T>(tables: Tables<T>, { namespace, key }: LayerEntry, value: T): void {
  tables.set(namespace, (tables.get(namespace) ?? new Map<string, T>()).set(key, value));
}

export function isSameValue(a: LayerEntry | null, b: LayerEntry | null): boolean {
  return a === b || (a?.value !== undefined && a.value === b?.value && a.type === b.type);
}

/** @param stack the entries of one key, the winner first */
function resolutionOf<E extends LayerEntry>([winner, ...hidden]: readonly E[]): Resolution<E> | null {
  if (winner === undefined) return null;
  return hidden.length === 0 ? winner : { ...winner, overrides: hidden.map(({ namespace }) => namespace) };
}

function changeOf<E extends LayerEntry>(key: string, oldStack: readonly E[], newStack: readonly E[]): ResolvedChange<E> {
  const [[before = null], [after = null]] = [oldStack, newStack];
  const effect = isSameValue(before, after) ? 'same' : before === null ? 'added' : after === null ? 'removed' : 'changed';
  return { key, effect, before: resolutionOf(oldStack), after: resolutionOf(newStack), isReplaced: before !== after };
}

/** @returns the outcome of each namespace in `links`, and of each whose links change. Of several changes of one key, the last counts */
export function resolveChanges<E extends LayerEntry>(
  { links, entries }: Layers<E>,
  changes: readonly LayerChange<E>[],
): ReadonlyMap<string, Outcome<E>> {
  const stored: Tables<E> = new Map();
  const written: Tables<E | null> = new Map();
  const linksAfter = new Map(links);
  for (const entry of entries) store(stored, entry, entry);
  for (const change of changes) {
    if (change.op === 'link') linksAfter.set(change.namespace, change.sources);
    else if (change.op === 'put') store(written, change.entry, change.entry);
    else store(written, change, null);
  }
  const outcomeOf = (namespace: string, sources: readonly string[]): Outcome<E> => {
    const [oldLayers, newLayers] = [[...(links.get(namespace) ?? []), namespace].toReversed(), [...sources, namespace].toReversed()];
    const at = (key: string): ResolvedChange<E> =>
      changeOf(
        key,
        oldLayers.flatMap((layer) => stored.get(layer)?.get(key) ?? []),
        newLayers.flatMap((layer) => (written.get(layer)?.has(key) === true ? written : stored).get(layer)?.get(key) ?? []),
      );
    const changesIn = (...tables: readonly Tables<unknown>[]): readonly ResolvedChange<E>[] => {
      const keys = [...new Set([...oldLayers, ...newLayers])].flatMap((layer) =>
        tables.flatMap((table) => [...(table.get(layer)?.keys() ?? [])]),
      );
      return [...new Set(keys)].toSorted(compareKeys).map(at);
    };
    return {
      at,
      changes: () =>
        (oldLayers.join() === newLayers.join() ? changesIn(written) : changesIn(stored, written)).filter(({ isReplaced }) => isReplaced),
      all: () => changesIn(stored, written).filter(({ before, after }) => before !== null || after !== null),
    };
  };
  return new Map(Array.from(linksAfter, ([namespace, sources]) => [namespace, outcomeOf(namespace, sources)]));
}

/** `resolveChanges` for one namespace. */
export function resolveIn<E extends LayerEntry>(
  namespace: string,
  { sources, entries }: { readonly sources: readonly string[]; readonly entries: Iterable<E> },
  changes: readonly LayerChange<E>[] = [],
): Outcome<E> {
  return must(resolveChanges({ links: new Map([[namespace, sources]]), entries }, changes).get(namespace), 'its links are given');
}
