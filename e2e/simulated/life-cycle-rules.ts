/** What the life cycle of change requests promises, checked on the audit log and on the requests themselves. */
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { AuditEvent } from '../../lib/contract/schemas/audit.ts';
import type { ChangeRequest, RequestSummary } from '../../lib/contract/schemas/change-requests.ts';

export const SOURCE = 'shared/prod';
/** A start that has checked its turn may be committed this much later, during an election. */
const COMMIT_MS = 15_000;
const QUEUE_EXITS = new Set(['rollout.started', 'request.auto-publish-off', 'request.closed', 'request.published']);

interface Name {
  readonly namespace: string | null;
  readonly number: number;
}

export const nameOf = ({ namespace, number }: Name): string => `${namespace} #${number}`;
const requestOf = ({ namespace, request = 0 }: AuditEvent): string => nameOf({ namespace, number: request });
const areRivals = (a: Name, b: Name): boolean => a.namespace === b.namespace || a.namespace === SOURCE || b.namespace === SOURCE;
const isOlder = (a: RequestSummary, b: RequestSummary): boolean =>
  a.namespace === b.namespace ? a.number < b.number : a.createdAt < b.createdAt;
const isRolling = (request: RequestSummary): boolean => ['running', 'paused'].includes(phaseOf(request));

const isUsersStop = ({ kind, cause, text }: ChangeRequest['steps'][number]): boolean =>
  cause === 'manual' || (kind === 'cancel-auto-publish' && text === '');

/** Since when a request has surely been in the queue, by its events up to some point; null if it is not. */
function queuedMs(events: readonly AuditEvent[]): number | null {
  const since = events.slice(events.findLastIndex(({ action }) => QUEUE_EXITS.has(action)) + 1);
  const [waiting, scheduled] = ['rollout.waiting', 'request.auto-publish-on'].map((one) => since.find(({ action }) => action === one));
  const approved = events.find(({ action }) => action === 'request.approved');
  if (waiting !== undefined) return Date.parse(waiting.time);
  return scheduled === undefined || approved === undefined
    ? null
    : Math.max(Date.parse(scheduled.time), Date.parse(approved.time)) + COMMIT_MS;
}

/** No rollout overtakes an older one, and no two that share instances have a candidate out at once. @param events oldest first */
export function orderViolations(events: readonly AuditEvent[], requests: readonly ChangeRequest[]): string[] {
  const violations: string[] = [];
  const selecting = new Set<ChangeRequest>();
  for (const [at, event] of events.entries()) {
    const request = requests.find((one) => nameOf(one) === requestOf(event));
    if (request === undefined) continue;
    const rivals = requests.filter((one) => one !== request && areRivals(one, request));
    if (event.action === 'rollout.rolled-back' || event.action === 'rollout.published') selecting.delete(request);
    if (event.action === 'rollout.stage') {
      selecting.add(request);
      violations.push(...rivals.filter((one) => selecting.has(one)).map((one) => `${nameOf(request)} runs beside ${nameOf(one)}`));
    }
    if (event.action !== 'rollout.started') continue;
    for (const older of rivals.filter((one) => isOlder(one, request))) {
      const own = (one: AuditEvent): boolean => requestOf(one) === nameOf(older);
      const exit = events.slice(at).find((one) => own(one) && QUEUE_EXITS.has(one.action));
      // One that is out of date is cancelled instead of started.
      const isDropped = exit?.action === 'request.auto-publish-off' && exit.actor === 'confman';
      if ((queuedMs(events.slice(0, at).filter(own)) ?? Infinity) < Date.parse(event.time) && !isDropped)
        violations.push(`${nameOf(request)} has overtaken ${nameOf(older)}`);
    }
  }
  return violations;
}

/** Nobody in the search starts a rollout by hand, so none may start after a user has stopped it. */
export function restartViolations(requests: readonly ChangeRequest[]): string[] {
  return requests.flatMap((request) => {
    const { steps } = request;
    const stop = steps.findIndex(isUsersStop);
    const isRestarted = stop >= 0 && steps.slice(stop).some(({ kind }) => kind === 'auto-publish' || kind === 'rollout-start');
    return isRestarted ? `${nameOf(request)} was started again after a user had stopped it` : [];
  });
}

/** Why an approved request has no true cause for being neither finished nor in progress; null if it has one. */
export function untrueCause(
  request: RequestSummary,
  all: readonly RequestSummary[],
  lacksInstances: (namespace: string) => boolean,
): string | null {
  const { waiting, approved, stopped, status } = request;
  const phase = phaseOf(request);
  if (!approved || ['running', 'paused', 'rolled-back'].includes(phase)) return null;
  const behind = all.find((one) => waiting?.behind !== undefined && nameOf(one) === nameOf(waiting.behind) && areRivals(one, request));
  const isTrue = {
    rollout: behind !== undefined && isRolling(behind),
    queue: behind !== undefined && isOlder(behind, request) && phaseOf(behind) === 'waiting',
    'no-instances': waiting !== undefined && lacksInstances(waiting.text.split(' ').at(-1) ?? ''),
  }[waiting?.cause as string];
  if (phase === 'waiting' && isTrue === true && status === `Waiting for ${waiting?.text}.`) return null;
  if (phase === 'cancelled' && (stopped?.byUser === true || request.outOfDate.length > 0)) return null;
  return `${nameOf(request)} is ${phase}: ${status}`;
}

/** Whether the exit code of `--wait` is true of the requests that the command has followed. */
export function isTrueExit(code: number | null, own: readonly ChangeRequest[], startedMs: number, deadlineMs: number): boolean {
  const hasStep = (request: ChangeRequest, ...kinds: readonly string[]): boolean =>
    request.steps.some(({ kind, time }) => kinds.includes(kind) && Date.parse(time) >= startedMs);
  const isFinished = ({ state, updatedAt }: ChangeRequest): boolean =>
    state === 'published' && Date.parse(updatedAt) < deadlineMs - COMMIT_MS;
  if (code === 0) return own.every(({ state }) => state === 'published');
  // A rerun of `apply` also reports a request that a user has stopped before.
  if (code === 7) return own.some((one) => hasStep(one, 'rollout-rollback') || one.steps.some(isUsersStop));
  if (code === 4) return own.some((one) => hasStep(one, 'close', 'cancel-auto-publish') || one.outOfDate.length > 0);
  return code === 9 && Date.now() >= deadlineMs && !own.every(isFinished);
}
