/** Routes of inherited values. */
import { inKeyOrder, resolveLayers } from '../../../lib/contract/inheritance.ts';
import { type InheritedEntry, InheritedList } from '../../../lib/contract/schemas/entries.ts';
import { Reach, ReachRequest } from '../../../lib/contract/schemas/inheritance.ts';
import { InheritedQuery } from '../../../lib/contract/schemas/queries.ts';
import { isMarked } from '../../../lib/contract/secrets.ts';
import { JSON_TYPE, readResponse, bodyResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { readLayers } from '../../services/lists/layers.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toEntry } from '../../services/rows.ts';
import { throughLink, readWithLinks } from '../../services/rules/links.ts';
import { type ResolvedDocument, documentOf } from '../entries/resolved-document.ts';
import { rolloutRoute } from '../rollouts/runtime.ts';
import { reachOf } from './reach.ts';
import { resolvedRoute } from './resolved.ts';
import { type SharedLayer, sharedReads } from './shared-reads.ts';

function itemsOf({ rules }: Services, layers: readonly ReadResult<SharedLayer>[], query: InheritedQuery): InheritedList['items'] {
  const entries = layers.map(({ group, data }) => data.rows().map((row) => toEntry(group, row)));
  const listed = inKeyOrder(query.layers ? entries.flat() : resolveLayers(entries).values());
  // Views read with `from`. They mask nothing, and their entries have to equal those of streams.
  return listed
    .filter((entry) => entry.key.startsWith(query.prefix))
    .map((entry): InheritedEntry =>
      query.from === null ? { ...entry, secret: isMarked(rules.inForce(entry.namespace), entry.key) ?? undefined } : entry,
    );
}

async function listInherited(
  services: Services,
  call: Call,
  consumer: string,
  query: InheritedQuery,
): Promise<ReadResult<ResolvedDocument>> {
  const { from, key, values } = query;
  requireNamespace(call.principal, 'read', consumer);
  const filter = { prefix: key ?? query.prefix, values, exact: key !== null };
  const shared = sharedReads(services);
  return readWithLinks(services, call, consumer, async (sources) => {
    if (from !== null) throughLink(services, call, consumer, from);
    const read = await readLayers(services, call, {
      consumer,
      namespaces: from === null ? [...sources, ...(query.layers ? [consumer] : [])] : [from],
      prefix: filter.prefix,
      read: async (caller, layer) => shared.layer(caller, layer, filter),
    });
    const pageFields = { nextCursor: null, sources: query.layers ? [...sources] : undefined };
    const render = (): ResolvedDocument =>
      documentOf(JSON.stringify({ items: itemsOf(services, read.data, query), ...pageFields } satisfies InheritedList), JSON_TYPE);
    const layers = read.data.map(({ data }) => data);
    return { ...read, data: shared.document(layers, ['inherited', query, pageFields], render) };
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
    responses: { 200: { description: 'All entries, in one page', schema: InheritedList } },
    handle: async ({ api, call, params, query }) => {
      const read = await listInherited(api.services, call, params.namespace, query);
      return bodyResponse({ kind: 'text', text: read.data.body, contentType: JSON_TYPE }, read);
    },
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
    responses: { 200: { description: 'The consumers', schema: Reach } },
    handle: async ({ api, call, params, body }) => readResponse(await reachOf(api.services, call, params.namespace, body.keys, body)),
  }),
];
