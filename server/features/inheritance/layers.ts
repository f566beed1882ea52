/** Reads the layers of a consumer so that a key which moves into a source is in at least one of them. */
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, asServiceError } from '../../services/errors.ts';
import { factsOf } from '../../services/lists/fan-out.ts';
import { type Layer, type LayerFilter, readLayer } from '../../services/lists/read-layer.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { maxWaitOf } from '../../services/routing/replica-reads.ts';
import { throughLink } from '../../services/rules/links.ts';

const FENCE_MS = 1000;

/** By the groups of a higher layer and of a source: an index in the first, whose time this node has caught up with in the second. */
const fences = new WeakMap<Services, Map<string, number>>();

/**
 * Reads a source, after the layers above it. Their groups may have applied the deletion of a key that this replica has yet to receive, so
 * the read is linearizable if they have advanced since the last such read. Without a quorum, it is as fresh as the call demands.
 */
export async function readSource(
  services: Services,
  caller: Call,
  { consumer, source }: { readonly consumer: string; readonly source: string },
  filter: LayerFilter,
): Promise<ReadResult<Layer>> {
  const { engine, map, remote } = services;
  const call = throughLink(services, caller, consumer, source);
  const group = map.place(source);
  const known = fences.get(services) ?? new Map<string, number>();
  fences.set(services, known);
  const due = [...new Set(call.via?.map((namespace) => map.place(namespace)))].flatMap((above) => {
    const isHere = remote.isHere(above) && remote.isHere(group);
    const fence = { name: `${above} ${group}`, index: isHere ? engine.read(above, { type: 'guard' }).applied.index : NaN };
    return (above === group && isHere) || known.get(fence.name) === fence.index ? [] : fence;
  });
  if (due.length > 0 && !(remote.isHere(group) && engine.view(group).stale)) {
    const { consistency } = linearizable(call);
    try {
      const fenced = { ...call, consistency: { ...consistency, maxWaitMs: Math.min(maxWaitOf(call), FENCE_MS) || FENCE_MS } };
      const read = await readLayer(services, fenced, source, filter);
      for (const { name, index } of due) known.set(name, index);
      return { ...read, mode: call.consistency.mode ?? (call.consistency.token.length > 0 ? 'read-your-writes' : 'eventual') };
    } catch (error) {
      if (asServiceError(error)?.code === 'reveal-required') throw error;
    }
  }
  return readLayer(services, call, source, filter);
}

/** @returns the sources in their order, then the consumer */
export async function readLayers(
  services: Services,
  call: Call,
  consumer: string,
  sources: readonly string[],
  filter: LayerFilter,
): Promise<ReadResult<readonly ReadResult<Layer>[]>> {
  const own = await readLayer(services, call, consumer, filter);
  if (!own.data.exists) throw new ServiceError('namespace-not-found', `there is no namespace ${consumer}`, {}, { read: own });
  const layers = [own];
  for (const source of sources.toReversed())
    if (services.rules.sources(consumer).includes(source)) layers.unshift(await readSource(services, call, { consumer, source }, filter));
  // Of each group, the token names the state that was read last.
  const latest = new Map(layers.toReversed().map((layer) => [layer.group, layer]));
  return { ...factsOf([...latest.values()]), restricted: layers.some(({ restricted }) => restricted === true) || undefined, data: layers };
}
