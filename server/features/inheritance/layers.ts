/** Reads the layers of a consumer so that a key which moves into a source is in at least one of them. */
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { factsOf } from '../../services/lists/fan-out.ts';
import { type Layer, type LayerFilter, readLayer } from '../../services/lists/read-layer.ts';
import { afterRelink, throughLink } from '../../services/rules/links.ts';

/** Reads a source, after the layers above it. Their groups may have applied the deletion of a key that this replica has yet to receive. */
export async function readSource(
  services: Services,
  caller: Call,
  { consumer, source }: { readonly consumer: string; readonly source: string },
  filter: LayerFilter,
): Promise<ReadResult<Layer>> {
  const { engine, map, remote } = services;
  const call = throughLink(services, caller, consumer, source);
  const group = map.place(source);
  const causes = [...new Set(call.via?.map((namespace) => map.place(namespace)))]
    .filter((above) => above !== group || !remote.isHere(group))
    .map((above) => ({
      name: `group ${above}`,
      number: remote.isHere(above) ? engine.read(above, { type: 'guard' }).applied.index : Infinity,
    }));
  return afterRelink(services, call, { consumer, layer: source }, async (by) => readLayer(services, by, source, filter), causes);
}

/** @returns the sources in their order, then the consumer */
export async function readLayers(
  services: Services,
  call: Call,
  consumer: string,
  sources: readonly string[],
  filter: LayerFilter,
): Promise<ReadResult<readonly ReadResult<Layer>[]>> {
  const own = await afterRelink(services, call, { consumer, layer: consumer }, async (by) => readLayer(services, by, consumer, filter));
  if (!own.data.exists) throw new ServiceError('namespace-not-found', `there is no namespace ${consumer}`, {}, { read: own });
  const layers = [own];
  for (const source of sources.toReversed())
    if (services.rules.sources(consumer).includes(source)) layers.unshift(await readSource(services, call, { consumer, source }, filter));
  // Of each group, the token names the state that was read last.
  const latest = new Map(layers.toReversed().map((layer) => [layer.group, layer]));
  return { ...factsOf([...latest.values()]), restricted: layers.some(({ restricted }) => restricted === true) || undefined, data: layers };
}
