/** Routes of readers: who follows which namespaces. */
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import { TokenError } from '../../../lib/contract/token.ts';
import * as schemas from '../../../lib/contract/schemas/readers.ts';
import { ServiceError } from '../../services/errors.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { requireSubscriber } from '../../services/rules/links.ts';
import { listReaders } from './list-readers.ts';
import { plainResponse } from '../../http/response.ts';
import { header } from '../../http/request-context.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import type { Call } from '../../services/call.ts';
import type { ApiRequest } from '../../http/exchange.ts';
import { READER_NAME, RUNNING_HEADER } from '../../../lib/contract/client-status.ts';
import { ACCEPTED_HEADER, INSTANCE_HEADER } from '../../../lib/contract/rollouts.ts';
import { FIRST_KEY_HEADER, SERVICE_HEADER } from '../../../lib/contract/instances.ts';
import { Permit, PermitRequest } from '../../../lib/contract/schemas/restarts.ts';
import { isRequesting } from '../rollouts/permits/messages.ts';
import { requestPermit } from '../rollouts/permits/service.ts';
import { type InstanceCaller, instanceOf } from '../rollouts/instances.ts';
import { reportRollout } from '../rollouts/control.ts';
import { rolloutRoute } from '../rollouts/runtime.ts';

/** Clients of 0.10.0 name the revision of every key that changes. */
const PERMIT_BYTES_MAX = 4 * BATCH_OPERATIONS_MAX * 1024;

export const FIRST_KEY_DOC = { 'X-Confman-First-Key': 'After a key rotation: SHA-256 of the API key with which the instance has started' };

/** The caller to whom the ids of an instance are bound. After a key rotation it is still the first one, whose key's hash no route reveals. */
export function ownerOf(api: ApiRuntime, request: ApiRequest, { principal }: Call): InstanceCaller {
  const hash = header(request.raw, FIRST_KEY_HEADER);
  if (hash === undefined) return principal;
  if (!/^[0-9a-f]{64}$/.test(hash))
    throw new ServiceError(
      'invalid-parameter',
      'X-Confman-First-Key must be the SHA-256 of an API key, as 64 lowercase hexadecimal digits',
    );
  const keyId = api.authenticator.holderIdOf(hash);
  if (keyId === null && (principal.authenticatedIndex ?? 0) > api.services.engine.view(CLUSTER_GROUP).appliedIndex)
    throw new ServiceError('node-not-ready', 'this node is behind, and may not know the first API key of the instance yet', {
      retryAfterMs: 1000,
    });
  return { keyId: principal.keyId, ownerId: keyId ?? undefined, name: principal.name };
}

/** Name of the reader: its own if that is valid, otherwise that of its API key. A bad name never fails a read. */
export function readerName(request: ApiRequest, call: Call): string {
  const clientName = header(request.raw, 'x-confman-client');
  return clientName !== undefined && READER_NAME.test(clientName) ? clientName : call.principal.name;
}

function runningOf(request: ApiRequest): schemas.ReportedRunning | undefined {
  const text = header(request.raw, RUNNING_HEADER);
  try {
    return text === undefined ? undefined : schemas.ReportedRunning.parse(JSON.parse(text));
  } catch (cause) {
    throw new ServiceError('invalid-parameter', 'X-Confman-Running must be JSON such as {"version":"4:465"}', {}, { cause });
  }
}

export const readerRoutes = [
  rolloutRoute<schemas.ReadersQuery>({
    id: 'listReaders',
    method: 'GET',
    path: '/api/v1/readers',
    right: 'read',
    kind: 'node',
    summary: 'List watchers and whether they are up to date',
    description: 'Refers to `key`, or to the latest change in the namespace.',
    query: schemas.ReadersQuery,
    responses: { 200: { description: 'The readers on all nodes that answer', schema: schemas.ReaderList } },
    handle: async ({ api, call, query }) => {
      if (query.key !== undefined && query.namespace === undefined) {
        const detail = 'a key is asked for with its namespace';
        throw new ServiceError('invalid-parameter', detail, { errors: [{ parameter: 'namespace', detail }] });
      }
      return plainResponse(
        await listReaders(api.services, api.readers, call, {
          search: query.search,
          namespace: query.namespace ?? null,
          key: query.key ?? null,
          since: query.since,
          totalsOf: query.totalsOf,
        }),
      );
    },
  }),
  rolloutRoute<Record<string, never>, schemas.ReportReaderRequest>({
    id: 'reportReader',
    method: 'POST',
    path: '/api/v1/readers',
    right: 'read',
    kind: 'node',
    whenBehind: 'forward',
    summary: 'Report the version that a watcher uses',
    description:
      'Until then, a watcher that was sent a change counts as unconfirmed. With `rollout`, a selected instance reports on a candidate.',
    body: schemas.ReportReaderRequest,
    headers: {
      'X-Confman-Client': 'Name of the reader; by default that of its API key',
      'X-Confman-Running': 'What the program has now, whether or not that works, as JSON such as `{"version":"4:465"}`',
      'X-Confman-Instance': 'With `rollout`: the id that the watch has sent',
      'X-Confman-Accepted': 'With the status `left`: `true` if the instance has accepted the candidate, and works with it',
      ...FIRST_KEY_DOC,
    },
    responses: { 200: { description: 'Noted in memory; a final report on a rollout is committed', schema: schemas.ReportReaderAnswer } },
    handle: async ({ api, call, writeCall, body, request }) => {
      requireSubscriber(api.services, call, body.namespace);
      const name = readerName(request, call);
      const { namespace, rollout: id, status, reason = null, failure } = body;
      if (id !== undefined && status !== undefined) {
        const { instance } = instanceOf(ownerOf(api, request, call), header(request.raw, INSTANCE_HEADER), name);
        const hasAccepted = header(request.raw, ACCEPTED_HEADER) === 'true';
        await reportRollout(api.services, writeCall(), { namespace, id, instance, status, reason, failure, hasAccepted });
        return plainResponse({ name });
      }
      try {
        api.readers.report(name, body.namespace, body.version, { ...body, running: runningOf(request) });
      } catch (error) {
        if (!(error instanceof TokenError)) throw error;
        throw new ServiceError('invalid-version-token', `version: ${error.message}`, {}, { cause: error });
      }
      api.services.restarts.reportFallback(namespace, name, body.fallback);
      return plainResponse({ name });
    },
  }),
  rolloutRoute<Record<string, never>, PermitRequest>({
    id: 'requestPermit',
    method: 'POST',
    path: '/api/v1/permits',
    right: 'read',
    kind: 'node',
    summary: 'Request, renew or return a restart permit',
    description:
      'For instances, which also report their availability here. With the status `waiting`, the response comes when that changes, or after 20 s.',
    body: PermitRequest,
    bodyBytesMax: () => PERMIT_BYTES_MAX,
    headers: {
      'X-Confman-Instance': 'Random id of the instance',
      ...FIRST_KEY_DOC,
      'X-Confman-Service': 'Its service; by default `unnamed`',
      'X-Confman-Client': 'Its name; by default that of its API key',
    },
    responses: { 200: { description: 'The state of the permit', schema: Permit } },
    handle: async ({ api, call, body, request }) => {
      const declared = { service: header(request.raw, SERVICE_HEADER) };
      const instance = instanceOf(ownerOf(api, request, call), header(request.raw, INSTANCE_HEADER), readerName(request, call), declared);
      const permit = await requestPermit(api.services, call, instance, body);
      // The report may have changed the instance's status. A wait announces itself.
      if (!isRequesting(body.status))
        api.readers.touch(body.namespaces.flatMap(({ namespace }) => [namespace, ...api.services.rules.sources(namespace)]));
      return plainResponse(permit);
    },
  }),
];
