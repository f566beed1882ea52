/**
 * Compares the values of a request that is being published with those of stops, of entries, and of the other requests for its keys. The
 * state machine cannot read encrypted values, so the command carries the results.
 */
import type { RequestPublication } from '../../../lib/contract/schemas/change-requests.ts';
import { binds, stopReason } from '../../../lib/contract/stops.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { canReveal, withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Compatible, PublishBody, RequestChangeRow, StepBody, StopRow, Terms } from '../../state/types.ts';
import { compareWithStops, mayCompare, nameOf } from '../stops/compare.ts';
import { toStop } from '../stops/service.ts';
import { requestsUnderWay } from '../stops/under-way.ts';
import { conflictsOf, settledOf } from './conflicts.ts';
import type { FoundRequest } from './read.ts';

/** Has a command heed stops, if its caller has asked for that. */
export function heeding<B extends StepBody | PublishBody>(body: B, { unlessStopped }: Pick<RequestPublication, 'unlessStopped'>): B {
  if (unlessStopped === undefined) return body;
  const terms: Terms = { heedsStops: true };
  return body.type === 'publish-change' ? { ...body, terms } : { ...body, step: { ...body.step, terms } };
}

/** The leader acts on the terms of the user who has scheduled the request, or started its rollout. */
function termsOf(call: Call, body: StepBody | PublishBody, request: FoundRequest): Terms {
  if (isLeader(call)) return request.terms ?? {};
  const given = body.type === 'publish-change' ? body.terms : 'terms' in body.step ? body.step.terms : undefined;
  return { heedsStops: given?.heedsStops, reveals: canReveal(call, request.namespace) || undefined };
}

function isLeader({ principal }: Call): boolean {
  return principal.keyId === '' || principal.isImpersonated === true;
}

/** @throws ServiceError `value-stopped` */
function requireNotStopped(repeated: readonly StopRow[], isEmergency: boolean): void {
  const stop = repeated.find((one) => one.isVoid !== true && binds(one, isEmergency));
  if (stop === undefined) return;
  const subject = `${stop.op === 'put' ? 'this value' : 'the deletion'} of ${stop.key}`;
  throw new ServiceError('value-stopped', `${subject} is stopped, because ${stopReason(toStop(stop))}`);
}

/** The changes of running and scheduled requests that do not contradict this one. @param isFinal whether it is an emergency */
async function compatibleOf(services: Services, call: Call, request: FoundRequest, terms: Terms, isFinal: boolean): Promise<Compatible> {
  const { namespace } = request;
  const own = new Map(request.changes.map((change) => [change.key, change]));
  const isCompatible = (theirs: RequestChangeRow, ours: RequestChangeRow, isVouched: boolean): boolean => {
    // An edit that its author could not compare with the entry is most often no change.
    if (!isFinal && (theirs.ifChanged ?? ours.ifChanged) === true) return true;
    if (theirs.op !== 'put' || ours.op !== 'put') return theirs.op === ours.op;
    return mayCompare(services, namespace, ours.key, terms.reveals === true && isVouched) ? theirs.value === ours.value : !isFinal;
  };
  const rivals = await requestsUnderWay(services, call, namespace, new Set(own.keys()), request.number);
  return rivals.flatMap((data) => {
    const { number } = data;
    const isHopeless = !isFinal && conflictsOf(services, data).length > 0;
    return data.changes.flatMap((theirs) => {
      const ours = own.get(theirs.key);
      return ours !== undefined && (isHopeless || isCompatible(theirs, ours, data.terms?.reveals === true))
        ? { number, key: theirs.key }
        : [];
    });
  });
}

/** Returns the command with the results. @throws ServiceError `value-stopped` */
export async function withComparisons(
  services: Services,
  caller: Call,
  body: StepBody | PublishBody,
  request: FoundRequest,
): Promise<StepBody | PublishBody> {
  const { namespace, changes } = request;
  const terms = termsOf(caller, body, request);
  const call = withRestricted(linearizable(caller), 'unchecked');
  const isEmergency = body.type === 'publish-change' && body.emergency !== null;
  const needsStops = terms.heedsStops === true || body.type === 'publish-change';
  const repeated = needsStops ? (await compareWithStops(services, call, namespace, changes, terms.reveals === true)).data.repeated : [];
  if (terms.heedsStops === true) requireNotStopped(repeated, isEmergency);
  const found = settledOf(services, request);
  const settled = found.length === 0 ? undefined : found;
  const compatibleIf = async (isNeeded: boolean): Promise<Compatible | undefined> =>
    isNeeded ? compatibleOf(services, call, request, terms, isEmergency) : undefined;
  if (body.type === 'publish-change')
    return { ...body, settled, endsStops: repeated.map(nameOf), compatible: await compatibleIf(isEmergency) };
  const { step } = body;
  const joinsQueue = request.whenApproved === null;
  if (step.kind === 'auto-publish') return { ...body, step: { ...step, terms, compatible: await compatibleIf(joinsQueue) } };
  if (step.kind !== 'rollout-start') return body;
  // A request whose turn has come goes before the others for its keys, so only an undo has to look at them.
  return { ...body, step: { ...step, terms, settled, compatible: await compatibleIf(joinsQueue && request.isUndo === true) } };
}
