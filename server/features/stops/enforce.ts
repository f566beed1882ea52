/** Checks the writes and requests of pipelines against the stops. The state machine repeats the check when it writes. */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { KEY_STOPS_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { sentence } from '../../../lib/contract/sentence.ts';
import { binds, stopText } from '../../../lib/contract/stops.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCommandLevel } from '../../services/levels.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { authorOf } from '../change-requests/approvals.ts';
import { settledOf } from '../change-requests/conflicts.ts';
import type { FoundRequest } from '../change-requests/read.ts';
import { hasSameChanges } from '../change-requests/same-changes.ts';
import { describeStops, stopsOfKeys } from './read.ts';

type Changes = readonly { readonly op: string; readonly key: string }[];

const changedKeys = (changes: Changes): readonly string[] => changes.flatMap(({ op, key }) => (op === 'put' || op === 'delete' ? key : []));

/** The numbers of the emergencies whose stops do not bind their author. */
export function ownEmergenciesOf(stops: readonly Stop[]): readonly number[] {
  return [...new Set(stops.flatMap(({ own, request = [] }) => (own === true ? request : [])))];
}

/** @throws ServiceError `value-stopped` */
export function requireUnbound(stops: readonly Stop[], hasRollout: boolean): void {
  const stop = stops.find((one) => binds(one, hasRollout));
  if (stop !== undefined) throw new ServiceError('value-stopped', stopText([stop.key], stop));
}

/** The stops that a direct write with `unlessStopped` meets. */
export async function stopsOfWrite(services: Services, call: Call, namespace: string, operations: Changes): Promise<readonly Stop[]> {
  await requireCommandLevel(services, call, KEY_STOPS_LEVEL, namespace);
  const { data } = await stopsOfKeys(services, linearizable(call), namespace, changedKeys(operations));
  return describeStops(services, data, (approvals) => approvals.asAuthor(call.principal));
}

/** The stops that a request meets. A key that has the proposed value already is not changed. */
export async function stopsOfRequest(services: Services, call: Call, request: FoundRequest): Promise<readonly Stop[]> {
  const settled = new Set(settledOf(services, request).map(({ key }) => key));
  const keys = changedKeys(request.changes).filter((key) => !settled.has(key));
  return describeStops(services, (await stopsOfKeys(services, call, request.namespace, keys)).data, () => authorOf(request));
}

/**
 * A rollout may try any change but one that has just failed. Only a user tries that again.
 *
 * @param stops those of failed rollouts that the request meets
 * @throws ServiceError `value-stopped`
 */
export async function requireNoRepeat(services: Services, call: Call, request: FoundRequest, stops: readonly Stop[]): Promise<void> {
  const { namespace } = request;
  for (const [number = 0, stop] of new Map(stops.filter(({ own }) => own === undefined).map((one) => [one.request, one]))) {
    const isSelf = number === request.number;
    const query = { type: 'changeRequest', namespace, number, detail: 'changes' } as const;
    const failed = isSelf ? request : (await services.reads.scan(namespace, query, call)).data;
    if (failed?.state !== 'open' || failed.isRolloutOutdated === true || !(isSelf || hasSameChanges(services, request, failed))) continue;
    throw new ServiceError(
      'value-stopped',
      sentence`${stopText([stop.key], stop)}, which had the same changes: correct them, or try again with "${commandFor('rollout start', failed)}"`,
    );
  }
}
