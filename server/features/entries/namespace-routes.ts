/** Routes of namespaces. */
import { withSourcesHeader } from './sources-header.ts';
import * as entries from '../../../lib/contract/schemas/entries.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import { browseNamespaces } from './browse-namespaces.ts';
import { deleteNamespace, getNamespace, listNamespaces, putNamespace } from './namespaces.ts';
import { entryPrecondition } from '../../http/preconditions.ts';
import { readResponse, writeResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

const NAMESPACE = '/api/v1/namespaces/:namespace';

export const namespaceRoutes = [
  route<queries.NamespacesQuery>({
    id: 'listNamespaces',
    method: 'GET',
    path: '/api/v1/namespaces',
    right: 'read',
    kind: 'read',
    summary: 'List namespaces',
    description: 'Those that the caller may read, in name order.',
    query: queries.NamespacesQuery,
    responses: { 200: { description: 'A page of namespaces', schema: entries.NamespaceList } },
    handle: async ({ api, call, query }) =>
      readResponse(await (query.order === 'bytes' ? listNamespaces : browseNamespaces)(api.services, call, query)),
  }),
  route({
    id: 'getNamespace',
    method: 'GET',
    path: NAMESPACE,
    right: 'read',
    kind: 'read',
    summary: 'Get a namespace',
    description: 'Returns its description, owner and number of entries.',
    responses: { 200: { description: 'The namespace', schema: entries.Namespace } },
    handle: async (context) => {
      const { read, headers } = await withSourcesHeader(context, async (call) =>
        getNamespace(context.api.services, call, context.params.namespace),
      );
      return readResponse(read, headers);
    },
  }),
  route<Record<string, never>, entries.PutNamespaceRequest>({
    id: 'putNamespace',
    method: 'PUT',
    path: NAMESPACE,
    right: 'admin',
    kind: 'write',
    summary: 'Create or update a namespace',
    description: 'Omitted fields keep their values.',
    body: entries.PutNamespaceRequest,
    headers: { 'If-Match': 'Only if the namespace is at this version', 'If-None-Match': '`*`: only if there is no such namespace' },
    responses: { 200: { description: 'Changed', schema: entries.Namespace }, 201: { description: 'Created', schema: entries.Namespace } },
    handle: async ({ api, call, writeCall, params, body, request }) => {
      const precondition = await entryPrecondition(api.services, call, request);
      const result = await putNamespace(api.services, writeCall(), { namespace: params.namespace, body, precondition });
      return writeResponse({ ...result, data: result.data.namespace }, result.data.created ? 201 : 200);
    },
  }),
  route<queries.ConfirmQuery>({
    id: 'deleteNamespace',
    method: 'DELETE',
    path: NAMESPACE,
    right: 'admin',
    kind: 'write',
    writesEntries: true,
    summary: 'Delete a namespace',
    description: 'Deletes its entries too; history and audit are retained. A protected namespace needs `confirm` with its name.',
    query: queries.ConfirmQuery,
    responses: { 200: { description: 'Deleted', schema: entries.DeleteNamespaceAnswer } },
    handle: async ({ api, writeCall, params }) => writeResponse(await deleteNamespace(api.services, writeCall(), params.namespace)),
  }),
];
