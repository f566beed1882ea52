/**
 * Reads the layers of a consumer so that a key which moves between them is in at least one. Going from the top down finds a key that moves
 * down. One that moves up meanwhile would be missed, so the read then starts again.
 */
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { linearizable } from '../routing/linearizable.ts';
import { readAfterRelink, throughLink } from '../rules/links.ts';
import { mergeReadFacts } from './fan-out.ts';
import { type Cause, fencedRead } from './fence.ts';
import { withMinVersion } from './read-layer.ts';

const ATTEMPTS_MAX = 8;
const CHANGES_QUERY = { subtree: false, scope: null, values: false, rowsMax: 1000, bytesMax: 1024 * 1024 } as const;

interface KeyedLayer {
  readonly namespace: string;
  readonly rows: () => readonly { readonly key: string }[];
}

export interface LayersQuery<L> {
  readonly consumer: string;
  /** Some of its sources in their order, and perhaps the consumer itself. */
  readonly namespaces: readonly string[];
  /** The start of all keys that `read` returns. */
  readonly prefix: string;
  readonly read: (call: Call, namespace: string) => Promise<ReadResult<L>>;
}

/** The groups of other layers may have applied the deletion of a key that the replica of `namespace` has yet to receive. */
function causesIn({ engine, map, remote }: Services, namespace: string, others: readonly string[]): readonly Cause[] {
  const group = map.groupOf(namespace);
  return [...new Set(others.map((other) => map.groupOf(other)))]
    .filter((other) => other !== group || !remote.isHere(group))
    .map((other) => ({
      name: `group ${other}`,
      number: remote.isHere(other) ? engine.read(other, { type: 'guard' }).applied.index : Infinity,
    }));
}

/** The keys that have been put into a layer since it was read; null if that cannot be determined. */
async function putsSince(
  services: Services,
  call: Call,
  { group, applied, data: { namespace } }: ReadResult<KeyedLayer>,
  keyPrefix: string,
  causes: readonly Cause[] = [],
): Promise<ReadonlySet<string> | null> {
  const { reads } = services;
  const current = await fencedRead(services, call, namespace, causes, async (readCall) =>
    reads.read(namespace, { type: 'namespace', namespace }, readCall),
  );
  if (current.group !== group) return null;
  const keys = new Set<string>();
  for (let afterIndex = applied.index; afterIndex < current.applied.index;) {
    const query = { type: 'changes', ...CHANGES_QUERY, namespacePrefix: namespace, keyPrefix, afterIndex } as const;
    const page = await reads.read(namespace, query, withMinVersion(call, current));
    if (page.group !== group || page.data.kind !== 'ok') return null;
    for (const { op, key } of page.data.commands.flatMap(({ changes }) => changes)) if (op === 'put' && key !== null) keys.add(key);
    afterIndex = page.data.more ? page.data.upTo.index : Infinity;
  }
  return keys;
}

function keysMissingFrom({ data }: ReadResult<KeyedLayer>, keys: Iterable<string>): readonly string[] {
  const missingKeys = new Set(keys);
  for (const { key } of missingKeys.size === 0 ? [] : data.rows()) missingKeys.delete(key);
  return [...missingKeys];
}

/** Whether `upper` may have received a key from a layer below it, in between their reads. @param below the nearest first */
async function mayHaveMovedUp(
  services: Services,
  call: Call,
  [upper, ...below]: readonly ReadResult<KeyedLayer>[],
  prefix: string,
): Promise<boolean> {
  if (upper === undefined || below.every(({ group, applied }) => group === upper.group && applied.index <= upper.applied.index))
    return false;
  const others = below.map(({ data }) => data.namespace);
  const puts = await putsSince(services, call, upper, prefix, causesIn(services, upper.data.namespace, others));
  if (puts === null) return true;
  let keys = keysMissingFrom(upper, puts);
  for (const lower of below) {
    keys = keysMissingFrom(lower, keys);
    if (keys.length === 0) return false;
    // Only a key that the lower layer once had counts, so that a stream of new keys cannot starve the read.
    const { namespace } = lower.data;
    const deleted = await services.reads.scan(namespace, { type: 'lastDeletions', namespace, keys }, withMinVersion(call, lower));
    const restored = await putsSince(services, withMinVersion(call, deleted), lower, prefix);
    if (deleted.data.length > 0 || keys.some((key) => restored?.has(key) !== false)) return true;
  }
  return false;
}

async function readDownwards<L>(
  services: Services,
  caller: Call,
  { consumer, namespaces, read }: LayersQuery<L>,
): Promise<readonly ReadResult<L>[]> {
  const { reads, rules } = services;
  const layers: ReadResult<L>[] = [];
  for (const layer of namespaces.toReversed()) {
    // `readWithLinks` starts again after a change of the links.
    if (layer !== consumer && !rules.sources(consumer).includes(layer)) continue;
    const call = layer === consumer ? caller : throughLink(services, caller, consumer, layer);
    const causes = causesIn(services, layer, call.via ?? []);
    const result = await readAfterRelink(services, call, { consumer, layer }, async (readCall) => read(readCall, layer), causes);
    // A deletion in this layer may rely on links that this node has yet to learn.
    if (!rules.hasReached(result.guard ?? 0)) await reads.readCluster({ type: 'guard' }, linearizable(caller));
    layers.push(result);
  }
  return layers;
}

/** To be called within `readWithLinks`. @returns the layers in the order of `namespaces` */
export async function readLayers<L extends KeyedLayer>(
  services: Services,
  call: Call,
  query: LayersQuery<L>,
): Promise<ReadResult<readonly ReadResult<L>[]>> {
  for (let attempt = 1; attempt <= ATTEMPTS_MAX; attempt++) {
    const layers = await readDownwards(services, call, query);
    let hasMoved = false;
    for (const at of layers.keys()) hasMoved ||= await mayHaveMovedUp(services, call, layers.slice(at), query.prefix);
    if (hasMoved) continue;
    // Of each group, the token names the state that was read last.
    const latest = [...new Map(layers.map((layer) => [layer.group, layer])).values()];
    const facts = mergeReadFacts(latest.length > 0 ? latest : [await services.reads.readCluster({ type: 'guard' }, call)]);
    return { ...facts, restricted: layers.some(({ restricted }) => restricted === true) || undefined, data: layers.toReversed() };
  }
  throw new ServiceError('too-busy', `keys keep moving between ${query.consumer} and its sources: retry`, { retryAfterMs: 100 });
}
