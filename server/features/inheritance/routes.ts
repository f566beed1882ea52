/** Routes of inherited values. */
import { inKeyOrder, resolveLayers } from '../../../lib/contract/inheritance.ts';
import { type InheritedEntry, InheritedList } from '../../../lib/contract/schemas/entries.ts';
import { Reach, ReachRequest } from '../../../lib/contract/schemas/inheritance.ts';
import { InheritedQuery } from '../../../lib/contract/schemas/queries.ts';
import { isMarked } from '../../../lib/contract/secrets.ts';
import { readAnswer } from '../../http/response.ts';
import { route } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { factsOf } from '../../services/lists/fan-out.ts';
import type { Layer } from '../../services/lists/read-layer.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toEntry } from '../../services/rows.ts';
import { withLinks } from '../../services/rules/links.ts';
import { rolloutRoute } from '../rollouts/runtime.ts';
import { readSource } from './layers.ts';
import { reachOf } from './reach.ts';
import { resolvedRoute } from './resolved.ts';

async function listInherited(services: Services, call: Call, consumer: string, query: InheritedQuery): Promise<ReadResult<InheritedList>> {
  const { from, key, values } = query;
  requireNamespace(call.principal, 'read', consumer);
  const filter = { prefix: key ?? query.prefix, values, exact: key !== null };
  return withLinks(services, call, consumer, async (sources) => {
    const layers: ReadResult<Layer>[] = [];
    for (const source of from === null ? sources.toReversed() : [from])
      layers.unshift(await readSource(services, call, { consumer, source }, filter));
    const entries = layers.map(({ group, data }) => data.rows().map((row) => toEntry(group, row)));
    const resolved = inKeyOrder(resolveLayers(entries).values()).filter((entry) => entry.key.startsWith(query.prefix));
    // Views read with `from`. They mask nothing, and their entries have to equal those of streams.
    const items = resolved.map((entry): InheritedEntry =>
      from === null ? { ...entry, secret: isMarked(services.rules.inForce(entry.namespace), entry.key) ?? undefined } : entry,
    );
    const latest = [...new Map(layers.toReversed().map((layer) => [layer.group, layer])).values()];
    const facts = latest.length === 0 ? await services.reads.ofCluster({ type: 'guard' }, call) : factsOf(latest);
    return {
      ...facts,
      rendered: undefined,
      restricted: layers.some(({ restricted }) => restricted === true),
      data: { items, nextCursor: null },
    };
  });
}

export const inheritanceRoutes = [
  resolvedRoute,
  route<InheritedQuery>({
    id: 'listInherited',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/inherited',
    right: 'read',
    kind: 'read',
    summary: 'List inherited entries',
    description:
      'The current entries of the sources, in key order, whether or not the namespace overrides them. `namespace` is their origin.',
    query: InheritedQuery,
    answers: { 200: { description: 'All entries, in one page', schema: InheritedList } },
    handle: async ({ api, call, params, query }) => readAnswer(await listInherited(api.services, call, params.namespace, query)),
  }),
  rolloutRoute<Record<string, never>, ReachRequest>({
    id: 'getReach',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/reach',
    right: 'read',
    kind: 'read',
    summary: 'Get the reach of a change',
    description: 'The namespaces that inherit from this one, their running instances, and which of the keys they override.',
    body: ReachRequest,
    bodyBytesMax: () => 4 * 1024 * 1024,
    answers: { 200: { description: 'The consumers', schema: Reach } },
    handle: async ({ api, call, params, body }) => readAnswer(await reachOf(api.services, call, params.namespace, body.keys)),
  }),
];
