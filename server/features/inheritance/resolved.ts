/** The route `resolved`: all values of a namespace with those that it inherits, optionally as a long poll. */
import { inKeyOrder, resolveLayers } from '../../../lib/contract/inheritance.ts';
import { pathOf } from '../../../lib/contract/paths.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { Resolved } from '../../../lib/contract/schemas/entries.ts';
import { ResolvedQuery } from '../../../lib/contract/schemas/queries.ts';
import { isMarked } from '../../../lib/contract/secrets.ts';
import { isUnchanged } from '../../http/preconditions.ts';
import { longPollMs, waitAppliedHeader } from '../../http/prefer.ts';
import { type RouteResponse, bodyResponse } from '../../http/response.ts';
import { type RouteContext, route } from '../../http/route.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { readLayers } from '../../services/lists/layers.ts';
import { narrowedCaller } from '../../services/reauthorize.ts';
import { readWithLinks } from '../../services/rules/links.ts';
import type { PathWait } from '../../services/streams/path-waits.ts';
import { type ResolvedDocument, resolvedDocument } from '../entries/resolved-document.ts';
import { sharedReads } from './shared-reads.ts';

async function readDocument(
  services: Services,
  call: Call,
  namespace: string,
  query: ResolvedQuery,
): Promise<ReadResult<ResolvedDocument>> {
  requireNamespace(call.principal, 'read', namespace);
  const shared = sharedReads(services);
  const read = await readWithLinks(services, call, namespace, async (sources) =>
    readLayers(services, call, {
      consumer: namespace,
      namespaces: [...sources, namespace],
      prefix: '',
      read: async (caller, layer) => shared.layer(caller, layer, { prefix: '', values: true }),
    }),
  );
  const layers = read.data.map(({ data }) => data);
  if (layers.at(-1)?.exists !== true) throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`, {}, { read });
  const names = layers.map((layer) => layer.namespace);
  const render = (): ResolvedDocument => {
    const items = inKeyOrder(resolveLayers(layers.map((layer) => layer.rows())).values());
    if (query.format === 'entries') return resolvedDocument(namespace, items, query, names);
    const policies = new Map(names.map((name) => [name, services.rules.inForce(name)]));
    const marked = items.map((item) => {
      const inForce = [namespace, item.namespace].map((name) => policies.get(name) ?? {});
      const isSecret = inForce.some((policy) => isRestrictedKey(policy, item.key));
      return { ...item, isSecret, isMasked: !isSecret && inForce.some((policy) => isMarked(policy, item.key) === true) };
    });
    return resolvedDocument(namespace, marked, query, names);
  };
  return { ...read, data: shared.document(layers, ['resolved', query], render) };
}

async function handleResolved({
  api,
  call,
  params: { namespace },
  query,
  request,
}: RouteContext<ResolvedQuery, null>): Promise<RouteResponse> {
  const { services, pathWaits } = api;
  requireNamespace(call.principal, 'read', namespace);
  const ifNoneMatch = request.headers['if-none-match'];
  const waitMs = longPollMs(request.raw);
  const deadlineMs = services.waits.monotonicMs() + waitMs;
  const abort = services.waits.signal(call.disconnectSignal());
  let wait: PathWait | null = null;
  let sources: readonly string[] = [];
  const isOutdated = (): boolean => services.rules.sources(namespace).join() !== sources.join();
  /** Null if the poll has to wait. A function of its own, so that the wait holds nothing that was read. */
  const responseFor = async (caller: Call): Promise<RouteResponse | null> => {
    const read = await readDocument(services, caller, namespace, query);
    const { body, contentType, etag } = read.data;
    const headers = wait === null ? { etag } : { etag, ...waitAppliedHeader(waitMs) };
    if (!isUnchanged(ifNoneMatch, etag)) return bodyResponse({ kind: 'text', text: body, contentType }, read, headers);
    const shouldWait = wait !== null && !wait.hasExpired() && services.waits.remainingMs(deadlineMs) > 0;
    return shouldWait ? null : { status: 304, body: { kind: 'none' }, headers, read, wrote: null };
  };
  try {
    for (let caller = call; ; caller = { ...call, principal: narrowedCaller(services, call) ?? call.principal }) {
      if (waitMs > 0 && (wait === null || isOutdated())) {
        wait?.end();
        [wait, sources] = [null, services.rules.sources(namespace)];
        const subjects = [namespace, ...sources].map((one) => ({ path: pathOf({ namespace: one, key: '' }), isPrefix: true }));
        wait = await pathWaits.begin(subjects, isOutdated);
      }
      const response = await responseFor(caller);
      if (response !== null) return response;
      if (!isOutdated()) await wait?.next(services.waits.remainingMs(deadlineMs), abort.signal);
      services.waits.throwIfEnded(call.disconnectSignal());
    }
  } finally {
    abort.release();
    wait?.end();
  }
}

export const resolvedRoute = route<ResolvedQuery>({
  id: 'getResolved',
  method: 'GET',
  path: '/api/v1/namespaces/:namespace/resolved',
  right: 'read',
  kind: 'read',
  isLongPoll: true,
  summary: 'Get all values as one document',
  description:
    'With inherited values. Each layer is at one version, and has up to 64 MiB. With `If-None-Match` and `Prefer: wait=50` it is a long poll, which returns at the next change.',
  query: ResolvedQuery,
  headers: {
    'If-None-Match': '304 when the document is unchanged',
    Prefer: '`wait=SECONDS`, at most 600: how long to wait for a change of the document that `If-None-Match` names',
  },
  responses: {
    200: {
      description: 'The entries, or a document as `confman export` writes it',
      schema: Resolved,
      media: ['text/plain', 'application/yaml'],
    },
    304: { description: 'The caller already has it' },
  },
  handle: handleResolved,
});
