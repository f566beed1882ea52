/** Stops the values of a reverted change that are not published: those of its requests, and those that a later write has replaced. */
import type { RecordedStops, StopRecord, StoppedValue } from '../../../lib/contract/schemas/stops.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Call, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withMinVersion } from '../../services/lists/read-layer.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { StopBody } from '../../state/types.ts';
import { type Change, mayCompare } from './compare.ts';
import { requestsUnderWay } from './under-way.ts';

const CONCURRENT_READS = 8;

type Content = Change & { readonly isVouched: boolean };

const stored = (value: StoppedValue): StopBody['values'][number] =>
  'request' in value ? { key: value.key, number: value.request, revision: 0 } : { ...value, number: 0 };

/** @throws ServiceError if a value does not exist */
async function contentsOf({ reads }: Services, call: Call, namespace: string, values: StopBody['values']): Promise<readonly Content[]> {
  const ofRevision = async ({ key, revision }: StopBody['values'][number]): Promise<Content> => {
    const { data } = await reads.read(namespace, { type: 'revision', namespace, key, revision }, call);
    if (data === null) throw new ServiceError('revision-not-found', `${key} has no revision ${revision} that is kept`);
    return { op: data.deleted ? 'delete' : 'put', key, value: data.value, type: data.type, isVouched: true };
  };
  const contents: Content[] = [];
  for (const [number, some] of groupBy(values, (value) => value.number)) {
    if (number === 0) {
      contents.push(...(await mapConcurrently(some, CONCURRENT_READS, ofRevision)));
      continue;
    }
    const { data } = await reads.read(namespace, { type: 'changeRequest', namespace, number, detail: 'changes' }, call);
    const changes = new Map(data?.isPrivate === false ? data.changes.map((change) => [change.key, change]) : []);
    for (const { key } of some) {
      const change = changes.get(key);
      if (change === undefined) throw new ServiceError('request-not-found', `${namespace} has no request ${number} that changes ${key}`);
      contents.push({ ...change, isVouched: data?.terms?.reveals === true });
    }
  }
  return contents;
}

/** The requests under way that have one of some values, including those from which the values are taken. */
export async function carriersOf(
  services: Services,
  caller: Call,
  namespace: string,
  named: readonly StoppedValue[],
): Promise<StopBody['carriers']> {
  const call = withRestricted(caller, 'unchecked');
  const values = named.map(stored);
  const byKey = groupBy(await contentsOf(services, call, namespace, values), ({ key }) => key);
  const requests = await requestsUnderWay(services, call, namespace, new Set(byKey.keys()));
  return requests.flatMap(({ number, changes, terms, isUndo }) => {
    const reveals = canReveal(caller, namespace) && terms?.reveals === true;
    const isCarried = ({ op, key, value, type }: Change): boolean =>
      (byKey.get(key) ?? []).some((one) => {
        if (op !== 'put' || one.op !== 'put') return op === 'delete' && one.op === 'delete';
        return mayCompare(services, namespace, key, reveals && one.isVouched) && one.value === value && one.type === type;
      });
    const carried = isUndo === true ? undefined : (values.find((one) => one.number === number) ?? changes.find(isCarried));
    return carried === undefined ? [] : { number, key: carried.key };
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
  const carriers = await carriersOf(services, latest, namespace, values);
  const body = { type: 'stop-values', namespace, values: values.map(stored), carriers, immediate } as const;
  // Stopping must succeed when the storage is full.
  const written = await writeOrThrow(services, call, { namespace, body, frees: true });
  if (written.data.kind !== 'values-stopped') throw new TypeError(`${body.type} resulted in ${written.data.kind}`);
  return { ...written, data: { namespace, ended: [...written.data.ended] } };
}
