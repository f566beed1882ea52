/** What every command on a change request does first and last: finding the request, and recording a step. */
import type { StepKind } from '../../../lib/contract/change-requests.ts';
import type { AuditAction } from '../../../lib/contract/model.ts';
import type { ApplyContext } from '../apply/context.ts';
import { CHANGES_LEVEL, IDENTITY_LEVEL } from '../levels.ts';
import { changeRequests, requestSteps } from './schema.ts';
import type { StoredChange, prepareRequestStore } from './store.ts';
import type { Participant } from './authorship.ts';
import type { RequestHead, RequestRefusal, RequestResult, Target } from './types.ts';
import { type RolloutCause, isActive } from '../../../lib/contract/rollouts.ts';

type RequestStore = ReturnType<typeof prepareRequestStore>;

export function refuse(code: RequestRefusal['code'], detail: string): RequestRefusal {
  return { kind: 'request-refused', code, detail };
}

export function refuseWrongState({ number, state }: RequestHead): RequestRefusal {
  return refuse('request-state', `change request ${number} is ${state === 'draft' ? 'a draft' : state}`);
}

/** Returns the number of the request with the part before, unless that is known to be published. */
export function awaitedPart({ namespace, part }: RequestHead, requests: Pick<RequestStore, 'head'>): number | undefined {
  const number = part?.follows ?? undefined;
  return number === undefined || requests.head({ namespace, number })?.state === 'published' ? undefined : number;
}

/** The keys whose later description makes a request out of date. A description is no reason to end a rollout. */
export function redescribedKeys(
  head: RequestHead,
  changes: readonly StoredChange[],
  requests: Pick<RequestStore, 'laterDescription'>,
): ReadonlySet<string> {
  if (isActive(head.rollout?.state)) return new Set();
  return new Set(changes.flatMap((change) => (requests.laterDescription(head, change) === undefined ? [] : change.key)));
}

export function actorOf({ actor, epoch, progress }: ApplyContext): Participant {
  return { id: actor.keyId, name: actor.name, ...(progress.level >= IDENTITY_LEVEL && epoch > 0 ? { epoch } : {}) };
}

/** @param mayBeOlder whether the command may name an earlier iteration, as a comment may */
export function findRequest(context: ApplyContext, target: Target, mayBeOlder = false): RequestHead | RequestRefusal {
  const { namespace, number, iteration, after } = target;
  const head = context.statements.requests.head(target);
  if (head === null) return refuse('request-not-found', `there is no change request ${number} in ${namespace}`);
  if (mayBeOlder ? iteration > head.iteration : iteration !== head.iteration)
    return refuse('iteration-changed', `change request ${number} is at iteration ${head.iteration}, not ${iteration}: read it again`);
  return after === null || after === head.stepCount ? head : refuse('request-state', `change request ${number} has a newer step`);
}

export function resultOf({ number, iteration, state, published }: RequestHead): RequestResult {
  return { kind: 'request', number, iteration, state, publishedAt: published?.at ?? null };
}

export interface StepRecord {
  readonly kind: StepKind;
  readonly action: AuditAction;
  readonly text?: string | undefined;
  /** What the audit event says after the number. */
  readonly note?: string | undefined;
  readonly cause?: RolloutCause | undefined;
  readonly subject?: string | null | undefined;
  readonly iteration?: number | undefined;
}

export function storeHead(context: ApplyContext, head: RequestHead): RequestResult {
  const { namespace, number, state, createdMs, published } = head;
  const isEnded = state === 'closed' || (published !== null && (published.emergency === null || published.acknowledgedBy !== null));
  const automatic = head.whenApproved === null ? 0 : 1;
  context.store(changeRequests, {
    namespace,
    number,
    state,
    createdMs,
    endedMs: isEnded ? context.timeMs : null,
    automatic,
    head: JSON.stringify(head.whenApproved === null ? { ...head, waiting: undefined } : head),
  });
  return resultOf(head);
}

/** Appends a step, and stores the request as it is after it. */
export function recordStep(
  context: ApplyContext,
  next: RequestHead,
  { kind, action, cause, text = '', note = '', subject = null, iteration = next.iteration }: StepRecord,
): RequestResult {
  const { timeMs, actor } = context;
  const head: RequestHead = { ...next, stepCount: next.stepCount + 1, updatedMs: timeMs };
  const { namespace, number } = head;
  storeHead(context, head);
  context.store(requestSteps, {
    namespace,
    number,
    step: head.stepCount,
    kind,
    iteration,
    actorId: actor.keyId,
    actor: actor.name,
    timeMs,
    subject,
    text,
    cause: context.progress.level >= CHANGES_LEVEL ? (cause ?? null) : null,
  });
  // Viewers read the audit log but no requests, so an event has only the number, and a note that is meant for them.
  const message = note === '' ? `#${number}` : `#${number}: ${note}`;
  if (!head.isPrivate) context.audit({ action, namespace, message, change: head.change ?? null, request: number });
  return resultOf(head);
}

export function refusePurged({ statements }: ApplyContext, head: RequestHead): RequestRefusal | null {
  if (!statements.requests.changes(head).some(({ isPurged }) => isPurged)) return null;
  return refuse('request-state', `a value of change request ${head.number} was purged: open a new request`);
}
