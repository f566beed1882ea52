/** Routes of entries: single ones, lists, history, restores, batches and search. */
import * as z from 'zod';
import * as entries from '../../../lib/contract/schemas/entries.ts';
import * as queries from '../../../lib/contract/schemas/queries.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { ServiceError } from '../../services/errors.ts';
import { deleteEntry } from './delete-entry.ts';
import { entryHistory } from './entry-history.ts';
import { type EntryRead, getEntry, getRevision } from './get-entry.ts';
import { listDeleted } from './list-deleted.ts';
import { listEntries } from './list-entries.ts';
import { listFingerprints } from './list-fingerprints.ts';
import { dryRunPut, putEntry } from './put-entry.ts';
import { withSourcesHeader } from './sources-header.ts';
import { restoreEntry } from './restore-entry.ts';
import { searchEntries } from './search-entries.ts';
import { dryRunBatch, writeBatch } from './write-batch.ts';
import { toEntry } from '../../services/rows.ts';
import { type RouteResponse, cachedJsonBody, jsonBody, readResponse, writeResponse, bodyResponse } from '../../http/response.ts';
import { BATCH_BODY_BYTES_MAX, entryBodyBytesMax } from '../../http/limits.ts';
import { VALUE_CONTENT_TYPE, representationOf, wantsJson } from '../../http/negotiation.ts';
import { entityTag, entryPrecondition, isUnchanged } from '../../http/preconditions.ts';
import { type RouteContext, route } from '../../http/route.ts';

const ENTRY = '/api/v1/namespaces/:namespace/config/:key';
const WRITE_HEADERS = {
  'If-Match': 'Only when the entry is at this version, in double quotes',
  'If-None-Match': '`*`: only when there is no entry',
};

const ENTRY_OR_REVISION = z.union([entries.Entry, entries.Revision]);
const WRITE_OR_DRY_RUN = z.union([entries.WriteAnswer, entries.DryRunAnswer]);

type GetEntryContext = RouteContext<queries.GetEntryQuery, null>;

/** The entry in the representation that the caller accepts, or 304 if the caller has it already. */
function entryResponse(read: EntryRead, accept: string | undefined, ifNoneMatch: string | undefined): RouteResponse {
  const entry = read.data;
  if (entry.restricted === true) return readResponse({ ...read, data: toEntry(read.group, entry) });
  const representation = wantsJson(accept) ? 'json' : representationOf(accept, entry.type);
  if (representation === null)
    throw new ServiceError(
      'not-acceptable',
      'an entry comes as application/json, text/plain, or application/yaml where it is YAML',
      {},
      { read },
    );
  const etag = entityTag(formatVersion(entry.group ?? read.group, entry.position), representation !== 'json');
  if (isUnchanged(ifNoneMatch, etag)) return { status: 304, body: { kind: 'none' }, headers: { etag }, read, wrote: null };
  if (representation === 'json')
    return {
      status: 200,
      body: cachedJsonBody(read, () => toEntry(read.group, entry)),
      headers: { etag },
      read,
      wrote: null,
    };
  return bodyResponse({ kind: 'text', text: entry.value ?? '', contentType: VALUE_CONTENT_TYPE[representation] }, read, { etag });
}

function handleGetEntry(context: GetEntryContext): RouteResponse | Promise<RouteResponse> {
  const { api, call, params, query, request } = context;
  const { accept, 'if-none-match': ifNoneMatch } = request.headers;
  if (query.revision !== null) return handleGetRevision(context, query.revision);
  const read = getEntry(api.services, call, params);
  return read instanceof Promise
    ? read.then((entryRead) => entryResponse(entryRead, accept, ifNoneMatch))
    : entryResponse(read, accept, ifNoneMatch);
}

async function handleGetRevision({ api, call, params, request }: GetEntryContext, revision: number): Promise<RouteResponse> {
  const { accept, 'if-none-match': ifNoneMatch } = request.headers;
  const read = await getRevision(api.services, call, { namespace: params.namespace, key: params.key, revision });
  const row = read.data;
  if (row.restricted === true) return readResponse(read);
  const representation = representationOf(accept, row.type);
  if (representation === null) throw new ServiceError('not-acceptable', 'a revision comes as application/json or text/plain', {}, { read });
  const etag = entityTag(row.version, representation !== 'json');
  if (isUnchanged(ifNoneMatch, etag)) return { status: 304, body: { kind: 'none' }, headers: { etag }, read, wrote: null };
  if (representation === 'json') return bodyResponse(jsonBody(row), read, { etag });
  if (row.value === null)
    throw new ServiceError('revision-not-found', `revision ${revision} deleted ${params.key}: it has no value`, {}, { read });
  return bodyResponse({ kind: 'text', text: row.value, contentType: VALUE_CONTENT_TYPE[representation] }, read, { etag });
}

export const entryRoutes = [
  route<queries.ListEntriesQuery>({
    id: 'listEntries',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/config',
    right: 'read',
    kind: 'read',
    summary: 'List entries',
    description:
      'In key order. `at` reads the namespace at an earlier version or time, as far as history is retained. Own entries only: `X-Confman-Inherits` names any sources.',
    query: queries.ListEntriesQuery,
    responses: { 200: { description: 'A page of entries', schema: entries.EntryList } },
    handle: async (context) => {
      const { api, params, query } = context;
      const { read, headers } = await withSourcesHeader(context, async (call) =>
        listEntries(api.services, call, { namespace: params.namespace, ...query }),
      );
      const { data } = read;
      const body = cachedJsonBody(read, (): entries.EntryList => ({
        items: data.rows.map((row) => toEntry(read.group, row)),
        nextCursor: data.nextCursor,
      }));
      return bodyResponse(body, read, headers);
    },
  }),
  route<queries.PrefixQuery>({
    id: 'listDeleted',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/deleted',
    right: 'read',
    kind: 'read',
    summary: 'List deleted keys',
    description: 'Each with the revision that deleted it. Works for a deleted namespace too.',
    query: queries.PrefixQuery,
    responses: { 200: { description: 'A page of deletions; one that is empty may still have a next', schema: entries.DeletedList } },
    handle: async ({ api, call, params, query }) =>
      readResponse(await listDeleted(api.services, call, { namespace: params.namespace, ...query })),
  }),
  route({
    id: 'listFingerprints',
    method: 'GET',
    path: '/api/v1/namespaces/:namespace/fingerprints',
    right: 'read',
    kind: 'read',
    summary: 'List the fingerprints of secrets',
    description: 'The console and the CLI mask values with them. Restricted values have none.',
    responses: { 200: { description: 'Those of the namespace and its sources', schema: entries.FingerprintList } },
    handle: async ({ api, call, params }) => readResponse(await listFingerprints(api.services, call, params.namespace)),
  }),
  route<queries.GetEntryQuery>({
    id: 'getEntry',
    method: 'GET',
    path: ENTRY,
    right: 'read',
    kind: 'read',
    summary: 'Get one entry',
    description: '`revision` selects an earlier revision, and `Accept: text/plain` the bare value. Supports HEAD and `If-None-Match`.',
    query: queries.GetEntryQuery,
    headers: { 'If-None-Match': '304 when the entry is still at this version', Accept: 'text/plain gives the bare value' },
    responses: {
      200: {
        description: 'The entry; with `revision` that Revision',
        schema: ENTRY_OR_REVISION,
        media: ['text/plain', 'application/yaml'],
      },
      304: { description: 'The caller already has it' },
    },
    handle: handleGetEntry,
  }),
  route<queries.DryRunQuery, entries.PutEntryRequest>({
    id: 'putEntry',
    method: 'PUT',
    path: ENTRY,
    right: 'write',
    kind: 'write',
    writesEntries: true,
    summary: 'Create or update an entry',
    description:
      'Creates the namespace too, unless `strict-namespaces` is set. Without `type`, an entry keeps its type. `dryRun=true` only validates.',
    query: queries.DryRunQuery,
    body: entries.PutEntryRequest,
    bodyBytesMax: (settings) => entryBodyBytesMax(settings.valueBytesMax),
    headers: WRITE_HEADERS,
    responses: {
      200: { description: 'Changed; with `dryRun` a DryRunAnswer', schema: WRITE_OR_DRY_RUN },
      201: { description: 'Created', schema: entries.WriteAnswer },
    },
    handle: async ({ api, call, writeCall, params, query, body, request }) => {
      const { namespace, key } = params;
      const input = { namespace, key, body, precondition: await entryPrecondition(api.services, call, request) };
      if (query.dryRun) return readResponse(await dryRunPut(api.services, writeCall(), input));
      const result = await putEntry(api.services, writeCall(), input);
      return writeResponse(result, result.data.created ? 201 : 200, { etag: entityTag(result.data.version, false) });
    },
  }),
  route({
    id: 'deleteEntry',
    method: 'DELETE',
    path: ENTRY,
    right: 'write',
    kind: 'write',
    writesEntries: true,
    summary: 'Delete an entry',
    description: 'Its history is retained, so it can be restored.',
    headers: WRITE_HEADERS,
    responses: { 200: { description: 'Deleted', schema: entries.DeleteEntryAnswer } },
    handle: async ({ api, call, writeCall, params, request }) => {
      const { namespace, key } = params;
      if (request.headers['if-none-match'] !== undefined)
        throw new ServiceError('invalid-parameter', 'If-None-Match: what does not exist cannot be deleted', {
          errors: [{ parameter: 'If-None-Match', detail: 'not with DELETE' }],
        });
      const precondition = await entryPrecondition(api.services, call, request);
      return writeResponse(await deleteEntry(api.services, writeCall(), { namespace, key, precondition }));
    },
  }),
  route<queries.PageQuery>({
    id: 'entryHistory',
    method: 'GET',
    path: `${ENTRY}/history`,
    right: 'read',
    kind: 'read',
    summary: 'List the revisions of a key',
    description: 'Newest first, including deletions.',
    query: queries.PageQuery,
    responses: { 200: { description: 'A page of revisions', schema: entries.History } },
    handle: async ({ api, call, params, query }) =>
      readResponse(await entryHistory(api.services, call, { namespace: params.namespace, key: params.key, ...query })),
  }),
  route<Record<string, never>, entries.RestoreRequest>({
    id: 'restoreEntry',
    method: 'POST',
    path: `${ENTRY}/restore`,
    right: 'write',
    kind: 'write',
    writesEntries: true,
    summary: 'Roll back an entry',
    description: 'Writes the value of an earlier revision as a new one. Restores a deleted key too.',
    body: entries.RestoreRequest,
    headers: WRITE_HEADERS,
    responses: { 200: { description: 'Restored', schema: entries.WriteAnswer } },
    handle: async ({ api, call, writeCall, params, body, request }) => {
      const { namespace, key } = params;
      const precondition = await entryPrecondition(api.services, call, request);
      const result = await restoreEntry(api.services, writeCall(), { namespace, key, body, precondition });
      return writeResponse(result, 200, { etag: entityTag(result.data.version, false) });
    },
  }),
  route<queries.BatchQuery, entries.BatchRequest>({
    id: 'writeBatch',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/batch',
    right: 'write',
    kind: 'write',
    writesEntries: true,
    summary: 'Write a batch',
    description: 'Applies all operations atomically, under one version token. `dryRun=true` only validates.',
    query: queries.BatchQuery,
    body: entries.BatchRequest,
    bodyBytesMax: () => BATCH_BODY_BYTES_MAX,
    responses: {
      200: {
        description: 'All changes were made; with `dryRun`, all are valid',
        schema: z.union([entries.BatchAnswer, entries.BatchDryRun]),
      },
    },
    handle: async ({ api, writeCall, params, query, body }) =>
      query.dryRun
        ? readResponse(await dryRunBatch(api.services, writeCall(), { namespace: params.namespace, body }))
        : writeResponse(await writeBatch(api.services, writeCall(), { namespace: params.namespace, body })),
  }),
  route<queries.SearchQuery>({
    id: 'searchEntries',
    method: 'GET',
    path: '/api/v1/configs',
    right: 'read',
    kind: 'read',
    summary: 'Search entries',
    description: 'Finds text in the keys and values of all readable namespaces.',
    query: queries.SearchQuery,
    responses: { 200: { description: 'A page of entries; one that is empty may still have a next', schema: entries.SearchPage } },
    handle: async ({ api, call, query }) => readResponse(await searchEntries(api.services, call, query)),
  }),
];
