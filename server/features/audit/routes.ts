/** Routes of audit events. */
import * as audit from '../../../lib/contract/schemas/audit.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import { type AuditFilter, exportAudit, listAudit } from './audit.ts';
import { Timeline } from '../../../lib/contract/schemas/timeline.ts';
import { listTimeline } from './timeline/list.ts';
import { withEventPreviews } from './timeline/previews.ts';
import { type RouteResponse, readResponse, bodyResponse } from '../../http/response.ts';
import { weightOf } from '../../http/negotiation.ts';
import { type RouteContext, route } from '../../http/route.ts';
import { checkParams } from '../../http/request-context.ts';

const NDJSON = 'application/x-ndjson';

function filterOf(query: queries.NamespaceAuditQuery, namespace: string | null): AuditFilter {
  const { subtree, key, actor, actorId, action, change, search, from, to } = query;
  return { namespace, subtree, key, actor, actorId, action, change, search, fromMs: from, toMs: to };
}

async function handleAudit(
  { api, call, query, request }: RouteContext<queries.NamespaceAuditQuery, null>,
  namespace: string | null,
  hasPreviews = false,
): Promise<RouteResponse> {
  if (namespace !== null) checkParams(['namespace'], { namespace });
  const filter = filterOf(query, namespace);
  const accept = request.headers.accept ?? '*/*';
  if (weightOf(accept, NDJSON) > weightOf(accept, 'application/json')) {
    const read = await exportAudit(api.services, call, filter);
    return bodyResponse({ kind: 'lines', lines: read.data }, read);
  }
  const { limit, cursor } = query;
  const read = await listAudit(api.services, call, { ...filter, limit, cursor });
  const items = hasPreviews ? await withEventPreviews({ services: api.services, call }, read.data.items) : read.data.items;
  return readResponse({ ...read, data: { ...read.data, items } });
}

const RESPONSES = {
  200: { description: 'A page of events, newest first; the whole filtered set as NDJSON', schema: audit.AuditList, media: [NDJSON] },
};
const HEADERS = { Accept: 'application/x-ndjson exports the filtered set' };

export const auditRoutes = [
  route<queries.AuditQuery>({
    id: 'listAudit',
    method: 'GET',
    path: '/api/v1/audit',
    right: 'read',
    kind: 'read',
    summary: 'List audit events',
    description:
      'Who changed what, as far as the caller may see. `namespace` includes those below it unless `subtree=false`. `Accept: application/x-ndjson` exports all matches.',
    query: queries.AuditQuery,
    headers: HEADERS,
    responses: RESPONSES,
    handle: async (context) => handleAudit(context, context.query.namespace, context.query.previews === 'true'),
  }),
  route<queries.NamespaceAuditQuery>({
    id: 'listNamespaceAudit',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/audit',
    right: 'read',
    kind: 'read',
    summary: 'List the audit events of a namespace',
    description: 'Includes the namespaces below it unless `subtree=false`.',
    query: queries.NamespaceAuditQuery,
    headers: HEADERS,
    responses: RESPONSES,
    handle: async (context) => handleAudit(context, context.params.namespace),
  }),
  route<queries.TimelineQuery>({
    id: 'listTimeline',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/timeline',
    right: 'read',
    kind: 'read',
    summary: 'List the changes of a namespace or a service',
    description:
      'Own and inherited changes, and those of links. `include` adds unpublished rollouts, restored backups and short values. Includes the namespaces below it unless `subtree=false`.',
    query: queries.TimelineQuery,
    responses: { 200: { description: 'A page of changes, newest first', schema: Timeline } },
    handle: async ({ api, call, query, params: { namespace } }) =>
      readResponse(await listTimeline(api.services, call, { ...query, namespace })),
  }),
];
