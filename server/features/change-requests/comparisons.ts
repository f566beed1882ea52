/**
 * Compares a request that is being published with the stops, with its entries, and with the other requests for its keys. The state machine
 * cannot read encrypted values, so the command carries the results.
 */
import { compareValues } from '../../../lib/contract/compare-values.ts';
import type { RequestPublication } from '../../../lib/contract/schemas/change-requests.ts';
import { isJob } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { hasLevel } from '../../services/levels.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { Compatible, PublishBody, StepBody, Terms } from '../../state/types.ts';
import { requestsUnderWay } from '../stops/under-way.ts';
import { checkStops } from './check-stops.ts';
import { conflictsOf, settledOf } from './conflicts.ts';
import type { FoundRequest } from './read.ts';
import { contentOf } from './same-changes.ts';

/** Marks the command of a pipeline, which stops bind. */
export function withStopCondition<B extends StepBody | PublishBody>(
  body: B,
  { unlessStopped }: Pick<RequestPublication, 'unlessStopped'>,
): B {
  if (unlessStopped === undefined) return body;
  const terms: Terms = { heedsStops: true };
  return body.type === 'publish-change' ? { ...body, terms } : { ...body, step: { ...body.step, terms } };
}

/** A job continues what a user has asked for, when they scheduled the request or started its rollout. */
function conditionsOf(call: Call, body: StepBody | PublishBody, request: FoundRequest): Terms {
  if (isJob(call.principal)) return request.terms ?? {};
  const given = body.type === 'publish-change' ? body.terms : 'terms' in body.step ? body.step.terms : undefined;
  return { heedsStops: given?.heedsStops, reveals: canReveal(call, request.namespace) || undefined };
}

/** The changes of running and scheduled requests that do not contradict this one. */
async function compatibleOf(services: Services, call: Call, request: FoundRequest): Promise<Compatible> {
  const own = new Map(request.changes.map((change) => [change.key, change]));
  const rivals = await requestsUnderWay(services, call, request.namespace, new Set(own.keys()), request.number);
  return rivals.flatMap((rival) => {
    const isOutOfDate = conflictsOf(services, rival).length > 0;
    return rival.changes.flatMap((theirs) => {
      const ours = own.get(theirs.key);
      if (ours === undefined) return [];
      // An edit that its author could not compare with the entry is most often no change.
      const isHarmless = isOutOfDate || (theirs.ifChanged ?? ours.ifChanged) === true;
      const differs = compareValues(contentOf(services, rival, theirs), contentOf(services, request, ours)) === 'different';
      return isHarmless || !differs ? { number: rival.number, key: theirs.key } : [];
    });
  });
}

/** The changes of waiting requests of `apply` that are known to equal those of an emergency. */
async function equalsOf(services: Services, call: Call, emergency: FoundRequest): Promise<Compatible | undefined> {
  if (!hasLevel(services, emergency.namespace, MANAGED_LEVEL)) return undefined;
  const own = new Map(emergency.changes.map((change) => [change.key, contentOf(services, emergency, change)]));
  const rivals = await requestsUnderWay(services, call, emergency.namespace, new Set(own.keys()), emergency.number);
  return rivals
    .filter(({ origin }) => origin === 'apply')
    .flatMap(({ number, ...rival }) => {
      const proposed = { ...rival, terms: { reveals: rival.reveals } };
      return rival.changes
        .filter((theirs) => compareValues(contentOf(services, proposed, theirs), own.get(theirs.key) ?? { op: 'none' }) === 'equal')
        .map(({ key }) => ({ number, key }));
    });
}

/** Returns the command with the results. @throws ServiceError `value-stopped` */
export async function withComparisons(
  services: Services,
  caller: Call,
  body: StepBody | PublishBody,
  stored: FoundRequest,
): Promise<StepBody | PublishBody> {
  const terms = conditionsOf(caller, body, stored);
  const request = { ...stored, terms };
  const call = withRestricted(linearizable(caller), 'unchecked');
  const { heedsStops } = terms;
  const own = heedsStops === true ? await checkStops(services, call, body, request) : [];
  const found = settledOf(services, request);
  const settled = found.length === 0 ? undefined : found;
  if (body.type === 'publish-change') {
    const compatible = body.emergency === null ? undefined : await equalsOf(services, call, request);
    return { ...body, settled, compatible, terms: heedsStops && { heedsStops }, ownEmergencies: own.length === 0 ? undefined : own };
  }
  const { step } = body;
  const compatibleIf = async (isNeeded: boolean): Promise<Compatible | undefined> =>
    isNeeded ? compatibleOf(services, call, request) : undefined;
  const joinsQueue = request.whenApproved === null;
  if (step.kind === 'auto-publish') return { ...body, step: { ...step, terms, compatible: await compatibleIf(joinsQueue) } };
  if (step.kind !== 'rollout-start') return body;
  // A request whose turn has come goes before the others for its keys, so only an undo has to look at them.
  return { ...body, step: { ...step, terms, settled, compatible: await compatibleIf(joinsQueue && request.isUndo === true) } };
}
