/** Routes of access rules. */
import * as people from '../../../lib/contract/schemas/people.ts';
import { DryRunQuery, LockOutQuery, PageQuery } from '../../../lib/contract/schemas/queries.ts';
import {
  accessRuleHistory,
  checkIssuer,
  getAccessRule,
  listAccessRules,
  previewAccessRule,
  putAccessRule,
  tryAccess,
} from './access-rules.ts';
import { readResponse, writeResponse } from '../../http/response.ts';
import { expectedRevision } from '../../http/preconditions.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { type IdentityRuntime, identityRoute } from './runtime.ts';

const RULES = '/api/v1/access-rules';
const HEADERS = { 'If-Match': 'Only if the rule is at this revision', 'If-None-Match': '`*`: only if there is no such rule' };

async function issuersOf({ settings, people: { issuers, provider } }: IdentityRuntime): Promise<string[]> {
  const sso = (await provider?.issuer()) ?? null;
  const workloads = issuers.current().map(({ issuer }) => issuer);
  return [...new Set([...(sso === null ? [] : [sso]), ...(settings.localUsers ? [LOCAL_ISSUER] : []), ...workloads])];
}

export const accessRuleRoutes = [
  identityRoute({
    id: 'listAccessRules',
    method: 'GET',
    path: RULES,
    right: 'admin',
    kind: 'read',
    summary: 'List access rules',
    description: 'Access rules grant roles to users and workloads by their claims (RBAC).',
    responses: { 200: { description: 'All rules, in order of name', schema: people.AccessRuleList } },
    handle: async ({ api, call }) => {
      const read = await listAccessRules(api.services, call);
      return readResponse({ ...read, data: { ...read.data, issuers: await issuersOf(api) } });
    },
  }),
  identityRoute<PageQuery>({
    id: 'accessRuleHistory',
    method: 'GET',
    path: `${RULES}/:name/history`,
    right: 'admin',
    kind: 'read',
    summary: 'List the revisions of an access rule',
    description: 'Newest first, including deletions. A revision number as the cursor lists the revisions before it.',
    query: PageQuery,
    responses: { 200: { description: 'A page of revisions', schema: people.AccessRuleHistory } },
    handle: async ({ api, call, params, query }) =>
      readResponse(await accessRuleHistory(api.services, call, { name: params.name, ...query })),
  }),
  identityRoute({
    id: 'getAccessRule',
    method: 'GET',
    path: `${RULES}/:name`,
    right: 'admin',
    kind: 'read',
    summary: 'Get an access rule',
    description: 'The ETag is its revision.',
    responses: { 200: { description: 'The rule', schema: people.AccessRuleDocument } },
    handle: async ({ api, call, params }) => {
      const read = await getAccessRule(api.services, call, params.name);
      return readResponse(read, { etag: `"${read.data.revision}"` });
    },
  }),
  identityRoute<LockOutQuery & DryRunQuery, people.PutAccessRuleRequest>({
    id: 'putAccessRule',
    method: 'PUT',
    path: `${RULES}/:name`,
    right: 'admin',
    kind: 'write',
    summary: 'Create or replace an access rule',
    description:
      'Takes effect with the next request, and in open streams. `If-Match` takes the revision. Omitted fields are cleared: `dryRun=true` shows whether that widens access.',
    query: LockOutQuery.extend(DryRunQuery.shape),
    body: people.PutAccessRuleRequest,
    headers: HEADERS,
    responses: {
      200: { description: 'Changed', schema: people.AccessRuleChange },
      201: { description: 'Created', schema: people.AccessRuleChange },
    },
    handle: async ({ api, call, writeCall, params, query, body, request }) => {
      checkIssuer(body.issuer, await issuersOf(api));
      const input = { name: params.name, body, expected: expectedRevision(request), confirmed: query.confirm };
      if (query.dryRun) return readResponse(await previewAccessRule(api.services, call, input));
      const written = await putAccessRule(api.services, writeCall(), input);
      return writeResponse(written, written.data.revision === 1 ? 201 : 200);
    },
  }),
  identityRoute<LockOutQuery>({
    id: 'deleteAccessRule',
    method: 'DELETE',
    path: `${RULES}/:name`,
    right: 'admin',
    kind: 'write',
    summary: 'Delete an access rule',
    description: 'Whoever had access only through this rule loses it.',
    query: LockOutQuery,
    headers: HEADERS,
    responses: { 200: { description: 'Deleted', schema: people.AccessRuleChange } },
    handle: async ({ api, writeCall, params, query, request }) =>
      writeResponse(
        await putAccessRule(api.services, writeCall(), {
          name: params.name,
          body: null,
          expected: expectedRevision(request),
          confirmed: query.confirm,
        }),
      ),
  }),
  identityRoute<Record<string, never>, people.TryAccessRequest>({
    id: 'tryAccess',
    method: 'POST',
    path: `${RULES}/try`,
    right: 'admin',
    kind: 'read',
    summary: 'Test the access rules',
    description: 'Returns the rules that match an identity, and what they grant. Changes nothing.',
    body: people.TryAccessRequest,
    responses: { 200: { description: 'The rules that match, and what they allow', schema: people.TryAccessAnswer } },
    handle: async ({ api, call, body }) => readResponse(await tryAccess(api.services, call, body)),
  }),
];
