/** Routes of policies: those of paths and that of the whole cluster. */
import * as policies from '../../../lib/contract/schemas/policies.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import { listPolicies } from './list-policies.ts';
import { dryRunPolicy, getPolicy, policyHistory, putPolicy } from './policies.ts';
import { type RolloutRuntime, rolloutRoute } from '../rollouts/runtime.ts';
import { checkNamespace } from '../schemas/stored-entries.ts';
import { type RouteResponse, readResponse, writeResponse } from '../../http/response.ts';
import { expectedRevision } from '../../http/preconditions.ts';
import { type RouteContext, route, type ApiRoute } from '../../http/route.ts';
import { POLICY_BYTES_MAX } from '../../http/limits.ts';

const HEADERS = {
  'If-Match': 'Only when the policy has this revision, in double quotes',
  'If-None-Match': '`*`: only when there is no policy',
};

type Context<B> = RouteContext<queries.PolicyQuery, B, RolloutRuntime>;

async function handlePolicyChange(
  { api, writeCall, query, request }: Context<never>,
  path: string,
  body: policies.PutPolicyRequest | null,
): Promise<RouteResponse> {
  const input = {
    path,
    body,
    expected: expectedRevision(request),
    confirmed: query.confirm === 'true' || query.confirm === path,
    emergency: query.emergency,
    unlink: query.unlink,
  };
  if (query.dryRun) return readResponse(await dryRunPolicy(api.services, writeCall(), input));
  const result = await putPolicy(api.services, writeCall(), input);
  return writeResponse(result, 200, body === null ? null : { etag: `"${result.data.revision}"` });
}

/** Routes of one policy: for a namespace, and for the cluster, whose path is empty. */
function routesOf(
  base: string,
  suffix: string,
  subject: string,
  pathOf: (params: { readonly namespace: string }) => string,
): readonly ApiRoute<RolloutRuntime>[] {
  return [
    route({
      id: `get${suffix}`,
      method: 'GET',
      path: base,
      right: 'read',
      kind: 'read',
      summary: `Get the policy of ${subject}`,
      description: 'Also returns the settings in force there.',
      responses: { 200: { description: 'The policy', schema: policies.PolicyAnswer } },
      handle: async ({ api, call, params }) => {
        const read = await getPolicy(api.services, call, pathOf(params));
        return readResponse(read, read.data.own === null ? null : { etag: `"${read.data.own.revision}"` });
      },
    }),
    rolloutRoute<queries.PolicyQuery, policies.PutPolicyRequest>({
      id: `put${suffix}`,
      method: 'PUT',
      path: base,
      right: 'admin',
      kind: 'write',
      summary: `Replace the policy of ${subject}`,
      description: '`If-Match` takes the revision. `dryRun=true` reports what gets weaker, and entries that would not match the schemas.',
      query: queries.PolicyQuery,
      body: policies.PutPolicyRequest,
      bodyBytesMax: () => POLICY_BYTES_MAX,
      headers: HEADERS,
      responses: { 200: { description: 'Changed; with `dryRun` only what that would do', schema: policies.PolicyChange } },
      handle: async (context) => handlePolicyChange(context as unknown as Context<never>, pathOf(context.params), context.body),
    }),
    rolloutRoute<queries.PolicyQuery>({
      id: `delete${suffix}`,
      method: 'DELETE',
      path: base,
      right: 'admin',
      kind: 'write',
      summary: `Delete the policy of ${subject}`,
      description: 'Its history is retained.',
      query: queries.PolicyQuery,
      headers: HEADERS,
      responses: { 200: { description: 'Deleted; with `dryRun` only what that would do', schema: policies.PolicyChange } },
      handle: async (context) => handlePolicyChange(context as unknown as Context<never>, pathOf(context.params), null),
    }),
    route<queries.PageQuery>({
      id: `history${suffix}`,
      method: 'GET',
      path: `${base}/history`,
      right: 'read',
      kind: 'read',
      summary: `List the policy revisions of ${subject}`,
      description: 'Newest first.',
      query: queries.PageQuery,
      responses: { 200: { description: 'A page of revisions', schema: policies.PolicyHistory } },
      handle: async ({ api, call, params, query }) =>
        readResponse(await policyHistory(api.services, call, { path: pathOf(params), ...query })),
    }),
  ];
}

export const policyRoutes = [
  route<policies.PoliciesQuery>({
    id: 'listPolicies',
    method: 'GET',
    path: '/api/v1/policies',
    right: 'read',
    kind: 'read',
    summary: 'List policies',
    description: 'Those that apply to any namespace that the caller may read. With filters, those of them that any filter selects.',
    query: policies.PoliciesQuery,
    responses: { 200: { description: 'The policies, by path', schema: policies.PolicyList } },
    handle: async ({ api, call, query }) => readResponse(await listPolicies(api.services, call, query)),
  }),
  route<queries.PageQuery>({
    id: 'checkSchemas',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/schema-mismatches',
    right: 'read',
    kind: 'read',
    summary: 'List schema mismatches',
    description: 'Validates stored entries against the schemas in force.',
    query: queries.PageQuery,
    responses: {
      200: { description: 'The mismatches in one page of entries; an empty page may still have a next', schema: policies.SchemaCheck },
    },
    handle: async ({ api, call, params, query }) =>
      readResponse(await checkNamespace(api.services, call, { namespace: params.namespace, ...query })),
  }),
  ...routesOf('/api/v1/namespaces/:namespace/policy', 'Policy', 'a path', ({ namespace }) => namespace),
  ...routesOf('/api/v1/policy', 'ClusterPolicy', 'the whole cluster', () => ''),
];
