/** The route `resolved`: all values of a namespace at one version, optionally as a long poll. */
import { LRUCache } from 'lru-cache';
import { pathOf } from '../../../lib/contract/paths.ts';
import { LIST_LIMIT_MAX } from '../../../lib/contract/schemas/common.ts';
import { Resolved } from '../../../lib/contract/schemas/entries.ts';
import { ResolvedQuery } from '../../../lib/contract/schemas/queries.ts';
import { isUnchanged } from '../../http/preconditions.ts';
import { preferredWaitMs } from '../../http/prefer.ts';
import { header } from '../../http/request-context.ts';
import type { Answer } from '../../http/response.ts';
import { type RouteContext, route } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { narrowedCaller } from '../../services/reauthorize.ts';
import type { EntryRow } from '../../state/types.ts';
import { listEntries } from './list-entries.ts';
import { type ResolvedDocument, resolvedDocument } from './resolved-document.ts';

/** Most characters of keys and values. A larger namespace is refused, never cut. */
const CHARS_MAX = 64 * 1024 * 1024;
const SHARED_BYTES_MAX = 8 * 1024 * 1024;

/** Recent documents by the state that they show, so that the long polls which one change wakes share the rendering. */
const shared = new WeakMap<Services, LRUCache<string, ResolvedDocument>>();

async function readDocument(
  services: Services,
  call: Call,
  namespace: string,
  query: ResolvedQuery,
): Promise<ReadResult<ResolvedDocument>> {
  const input = { namespace, prefix: '', values: true, limit: LIST_LIMIT_MAX };
  const first = await listEntries(services, call, { ...input, cursor: null });
  const pages = [first];
  let chars = 0;
  for (let page = first; page.data.nextCursor !== null; pages.push(page)) {
    for (const { key, value } of page.data.rows) chars += key.length + (value?.length ?? 0);
    if (chars > CHARS_MAX)
      throw new ServiceError('body-too-large', `${namespace} has more than 64 MiB: list its entries in pages`, {}, { read: first });
    page = await listEntries(services, call, { ...input, cursor: page.data.nextCursor });
  }
  const restricted = pages.some((page) => page.restricted === true);
  const cache = shared.get(services) ?? new LRUCache({ maxSize: SHARED_BYTES_MAX, sizeCalculation: ({ body }) => body.length + 1024 });
  shared.set(services, cache);
  const state = [first.group, first.applied.index, namespace, query.format, query.plain].join();
  // What is omitted depends on the policies, which are not part of that state.
  const isWhole = !restricted || call.restricted !== 'omit';
  const rows = (): readonly EntryRow[] => pages.flatMap(({ data }) => data.rows);
  const document = (isWhole ? cache.get(state) : undefined) ?? resolvedDocument(namespace, rows(), query);
  if (isWhole) cache.set(state, document);
  return { ...first, rendered: undefined, data: document, ...(restricted ? { restricted } : {}) };
}

async function readResolved(...args: Parameters<typeof readDocument>): ReturnType<typeof readDocument> {
  // A move between two pages expires the cursor, which the caller has never seen.
  return readDocument(...args).catch(async (error: unknown) => {
    if (error instanceof ServiceError && error.code === 'cursor-expired') return readDocument(...args);
    throw error;
  });
}

async function resolve({ api, call, params: { namespace }, query, request }: RouteContext<ResolvedQuery, null>): Promise<Answer> {
  const { services, pathWaits } = api;
  requireNamespace(call.principal, 'read', namespace);
  const known = request.headers['if-none-match'];
  const waitMs = known === undefined ? 0 : preferredWaitMs(header(request.raw, 'prefer'));
  const deadlineMs = services.waits.nowMs() + waitMs;
  const wait = waitMs === 0 ? null : await pathWaits.begin({ path: pathOf({ namespace, key: '' }), isPrefix: true });
  const ends = services.waits.signal(call.gone());
  try {
    for (let caller = call; ; caller = { ...call, principal: narrowedCaller(services, call) ?? call.principal }) {
      const read = await readResolved(services, caller, namespace, query);
      const { body, contentType, etag } = read.data;
      const headers = wait === null ? { etag } : { etag, 'preference-applied': `wait=${waitMs / 1000}` };
      if (!isUnchanged(known, etag)) return { status: 200, body: { kind: 'text', text: body, contentType }, headers, read, wrote: null };
      const restMs = services.waits.restMs(deadlineMs);
      if (wait === null || restMs === 0) return { status: 304, body: { kind: 'none' }, headers, read, wrote: null };
      await wait.next(restMs, ends.signal);
      services.waits.throwIfEnded(call.gone());
    }
  } finally {
    ends.release();
    wait?.end();
  }
}

export const resolvedRoute = route<ResolvedQuery>({
  id: 'getResolved',
  method: 'GET',
  path: '/api/v1/namespaces/:namespace/resolved',
  right: 'read',
  kind: 'read',
  summary: 'Get all values as one document',
  description:
    'At one version, up to 64 MiB. With `If-None-Match` and `Prefer: wait=60` it is a long poll, which returns at the next change.',
  query: ResolvedQuery,
  headers: {
    'If-None-Match': '304 when the document is unchanged',
    Prefer: '`wait=SECONDS`, at most 600: how long to wait for a change of the document that `If-None-Match` names',
  },
  answers: {
    200: {
      description: 'The entries, or a document as `confman export` writes it',
      schema: Resolved,
      media: ['text/plain', 'application/yaml'],
    },
    304: { description: 'The caller already has it' },
  },
  handle: resolve,
});
