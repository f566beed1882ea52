/** Stops the keys of a reverted change that has nothing to publish: it was never published, or a later write has replaced it. */
import type { RecordedStops, StopRecord, StoppedValue } from '../../../lib/contract/schemas/stops.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Call, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withMinVersion } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { StopBody } from '../../state/types.ts';
import { requestsUnderWay } from './under-way.ts';

const CONCURRENT_READS = 8;

const stored = (value: StoppedValue): StopBody['values'][number] =>
  'request' in value ? { key: value.key, number: value.request, revision: 0 } : { ...value, number: 0 };

/** @throws ServiceError if a named revision or change does not exist */
async function requireExisting({ reads }: Services, caller: Call, namespace: string, values: readonly StoppedValue[]): Promise<void> {
  const call = withRestricted(caller, 'omit');
  const revisions = values.filter((value) => 'revision' in value);
  await mapConcurrently(revisions, CONCURRENT_READS, async ({ key, revision }) => {
    const { data } = await reads.read(namespace, { type: 'revision', namespace, key, revision }, call);
    if (data === null) throw new ServiceError('revision-not-found', `${key} has no revision ${revision} that is kept`);
  });
  const changes = values.filter((value) => 'request' in value);
  for (const [number, some] of groupBy(changes, ({ request }) => request)) {
    const { data } = await reads.read(namespace, { type: 'changeRequest', namespace, number, detail: 'changes' }, call);
    const keys = new Set(data?.isPrivate === false ? data.changes.map(({ key }) => key) : []);
    const missing = some.find(({ key }) => !keys.has(key));
    if (missing !== undefined)
      throw new ServiceError('request-not-found', `${namespace} has no request ${number} that changes ${missing.key}`);
  }
}

/** The requests under way that a stop of some keys ends, each with such a key: the named ones, and those of pipelines. */
export async function requestsToEnd(
  services: Services,
  call: Call,
  namespace: string,
  values: readonly StoppedValue[],
): Promise<StopBody['carriers']> {
  const keys = new Set(values.map(({ key }) => key));
  const named = new Set(values.flatMap((value) => ('request' in value ? value.request : [])));
  const requests = await requestsUnderWay(services, withRestricted(call, 'omit'), namespace, keys);
  return requests.flatMap(({ number, changes, terms, isUndo }) => {
    const key = changes.find((change) => change.op !== 'describe' && keys.has(change.key))?.key;
    return key !== undefined && isUndo !== true && (named.has(number) || terms?.heedsStops === true) ? { number, key } : [];
  });
}

export async function recordStops(
  services: Services,
  call: WriteCall,
  namespace: string,
  { values, immediate = false }: StopRecord,
): Promise<WriteResult<RecordedStops>> {
  requireNamespace(call.principal, 'write', namespace);
  const latest = withMinVersion(call, await services.reads.read(namespace, { type: 'namespace', namespace }, linearizable(call)));
  await requireExisting(services, latest, namespace, values);
  const carriers = await requestsToEnd(services, latest, namespace, values);
  const body = { type: 'stop-values', namespace, values: values.map(stored), carriers, immediate } as const;
  // Stopping must succeed when the storage is full.
  const written = await writeOrThrow(services, call, { namespace, body, frees: true });
  if (written.data.kind !== 'values-stopped') throw new TypeError(`${body.type} resulted in ${written.data.kind}`);
  return { ...written, data: { namespace, ended: [...written.data.ended] } };
}
