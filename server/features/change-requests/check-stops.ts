/** Checks a pipeline's request against the stops, whenever it is scheduled, starts, begins a stage or is published. */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { sentence } from '../../../lib/contract/sentence.ts';
import { stopText } from '../../../lib/contract/stops.ts';
import { authorOf } from '../../services/accounts.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import type { PublishBody, StepBody } from '../../state/types.ts';
import { changedKeys, ownEmergenciesOf, requireUnbound } from '../stops/enforce.ts';
import { describeStops, stopsOfKeys } from '../stops/read.ts';
import { settledOf } from './conflicts.ts';
import type { FoundRequest } from './read.ts';
import { hasSameChanges } from './same-changes.ts';

/** The stops that a request meets. A key that has the proposed value already is not changed. */
async function stopsOfRequest(services: Services, call: Call, request: FoundRequest): Promise<readonly Stop[]> {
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
async function requireNoRepeat(services: Services, call: Call, request: FoundRequest, stops: readonly Stop[]): Promise<void> {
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

/** @returns the emergencies whose stops do not bind the request @throws ServiceError `value-stopped` */
export async function checkStops(
  services: Services,
  call: Call,
  body: StepBody | PublishBody,
  request: FoundRequest,
): Promise<readonly number[]> {
  const stops = await stopsOfRequest(services, call, request);
  // A publication that skips its rollout stands for the start.
  const isStart = body.type === 'step-change' ? 'plan' in body.step && body.step.plan !== undefined : body.notTested !== undefined;
  const isRollingOut = body.type === 'step-change' ? body.step.kind === 'rollout-stage' : body.rollout !== undefined;
  requireUnbound(stops, isStart || isRollingOut);
  if (isStart) await requireNoRepeat(services, call, request, stops);
  return ownEmergenciesOf(stops);
}
