/** Orders the writes to linked namespaces, each of which is atomic, so that every key goes straight from its old value to its new one. */
import { type LayerChange, type LayerEntry, type Layers, isSameValue, resolveIn } from '../contract/resolution.ts';
import { groupBy } from '../kernel/group-by.ts';

type EntryChange<E> = Exclude<LayerChange<E>, { readonly op: 'link' }>;

/** `first` has to be written before `second`, because of a key. */
export interface Precedence {
  readonly first: string;
  readonly second: string;
  readonly key: string;
  /** Set if the key resolves there before and after. Otherwise it is new or removed, and only has another value in between. */
  readonly keptIn?: string | undefined;
}

export interface WriteOrder {
  /** By namespace, those that have to be written before it. */
  readonly after: ReadonlyMap<string, ReadonlySet<string>>;
  /** The precedences that contradict `after`. */
  readonly unmet: readonly Precedence[];
}

const targetOf = <E extends LayerEntry>(change: EntryChange<E>): LayerEntry => (change.op === 'put' ? change.entry : change);

/** @param changes of one key, in several layers of the consumer */
function precedencesOf<E extends LayerEntry>(
  consumer: string,
  layers: { readonly sources: readonly string[]; readonly entries: readonly E[] },
  key: string,
  changes: readonly EntryChange<E>[],
): readonly Precedence[] {
  const { before, after } = resolveIn(consumer, layers, changes).at(key);
  const subsets = Array.from({ length: 2 ** changes.length }, (_, bits) => changes.filter((__, at) => ((bits >> at) & 1) === 1));
  const isSafe = subsets.every((done) => {
    const interim = resolveIn(consumer, layers, done).at(key).after;
    // The origin tells apart values that are not known.
    return [before, after].some(
      (end) => isSameValue(interim, end) || (interim?.value === undefined && interim?.namespace === end?.namespace),
    );
  });
  if (isSafe) return [];
  // The highest layer hides the changes of all others: its new entry comes first, and its deletion last.
  const top = [...layers.sources, consumer].findLast((layer) => layer === before?.namespace || layer === after?.namespace) ?? consumer;
  const keptIn = before === null || after === null ? undefined : consumer;
  return changes
    .map((change) => targetOf(change).namespace)
    .filter((layer) => layer !== top)
    .map((layer) => (top === after?.namespace ? { first: top, second: layer, key, keptIn } : { first: layer, second: top, key, keptIn }));
}

/** Any consumer of two sources keeps a key that moves between them if the addition comes first. */
function additionsFirst<E extends LayerEntry>(key: string, changes: readonly EntryChange<E>[]): readonly Precedence[] {
  const layersOf = (op: 'put' | 'delete'): readonly string[] => changes.flatMap((one) => (one.op === op ? targetOf(one).namespace : []));
  return layersOf('put').flatMap((first) => layersOf('delete').map((second) => ({ first, second, key })));
}

function waitsFor(after: WriteOrder['after'], namespace: string, other: string): boolean {
  const reached = new Set([namespace]);
  for (const one of reached) for (const earlier of after.get(one) ?? []) reached.add(earlier);
  return reached.has(other);
}

/** @param unseen sources that also have consumers which are not in `links` */
export function writeOrder<E extends LayerEntry>(
  { links, entries }: Layers<E>,
  changes: readonly EntryChange<E>[],
  unseen: readonly string[] = [],
): WriteOrder {
  const multiLayerChanges = [...groupBy(changes, (change) => targetOf(change).key)].filter(([, { length }]) => length > 1);
  const stored = groupBy([...entries], ({ key }) => key);
  const precedences = multiLayerChanges.flatMap(([key, all]) => {
    const changeIn = new Map(all.map((change) => [targetOf(change).namespace, change]));
    const entryIn = new Map(stored.get(key)?.map((entry) => [entry.namespace, entry]));
    const pick = <T>(table: ReadonlyMap<string, T>, layers: readonly string[]): T[] =>
      layers.map((layer) => table.get(layer)).filter((one) => one !== undefined);
    const linkPrecedences = [...links].flatMap(([consumer, sources]) => {
      const layerChanges = pick(changeIn, [...sources, consumer]);
      return layerChanges.length < 2
        ? []
        : precedencesOf(consumer, { sources, entries: pick(entryIn, [...sources, consumer]) }, key, layerChanges);
    });
    return [...linkPrecedences, ...additionsFirst(key, pick(changeIn, unseen))];
  });
  const after = new Map<string, Set<string>>();
  const unmet: Precedence[] = [];
  for (const one of precedences.toSorted((a, b) => Number(a.keptIn === undefined) - Number(b.keptIn === undefined))) {
    if (after.get(one.second)?.has(one.first) === true) continue;
    if (waitsFor(after, one.first, one.second)) unmet.push(one);
    else after.set(one.second, (after.get(one.second) ?? new Set<string>()).add(one.first));
  }
  return { after, unmet };
}

/** Divides namespaces into waves, each of which needs only the earlier ones. Within a wave they keep their order. */
export function inWaves(namespaces: readonly string[], after: WriteOrder['after'] = new Map()): readonly (readonly string[])[] {
  const waves: string[][] = [];
  for (const remaining = new Set(namespaces); remaining.size > 0;) {
    const wave = [...remaining].filter((one) => ![...(after.get(one) ?? [])].some((earlier) => remaining.has(earlier)));
    for (const one of wave) remaining.delete(one);
    waves.push(wave);
  }
  return waves;
}
