/** Applies `step-change`: everything that happens to a change request except its publication. The node has checked the actor's rights. */
import type { RequestState } from '../../../lib/contract/change-requests.ts';
import { isCancelledByUser } from '../../../lib/contract/life-cycle.ts';
import type { ApplyContext } from '../apply/context.ts';
import { actorOf, findRequest, recordStep, refuse, refusePurged, resultOf, refuseWrongState } from './record.ts';
import { requestChanges } from './schema.ts';
import { type StoredChange, changeHash } from './store.ts';
import type { RequestHead, RequestRefusal, RequestResult, Step, StepBody } from './types.ts';
import { guardSecret } from '../identity/apply/documents.ts';
import { applyRolloutStep } from '../rollouts/apply.ts';
import { refuseInProgress, isRolling } from '../rollouts/record.ts';
import { storeWait } from '../rollouts/wait.ts';
import { mark } from '../stops/marks.ts';
import { endOwnStops, isAtKeyStopsLevel, stopRequest, stopperOf } from '../stops/record.ts';
import { leaveBlocks, takeBlocks } from './blocks.ts';
import { removeRequest } from './retention.ts';
import { claimKeys, isSetToRollOut, withEnded } from './rivals.ts';
import { QUEUE_LEVEL, batchOperationsMaxAt } from '../levels.ts';
import { plaintextBytes } from '../../libraries/encryption/envelope.ts';
import { storedOf, valueCells } from '../stored-value.ts';
import { BATCH_BYTES_MAX } from '../../../lib/contract/batch-limits.ts';

// These limits are part of command level 4, because replicas must agree on them.
const ITERATIONS_MAX = 50;
const COMMENTS_MAX = 500;
const STEPS_MAX = 2000;
const UNFINISHED_MAX = 1000;

type StepOf<Kind extends Step['kind']> = Extract<Step, { kind: Kind }>;

/** States in which each step is possible. */
const ALLOWED_STATES: Readonly<
  Record<
    Exclude<Step['kind'], 'create' | 'rollout-stage' | 'rollout-control' | 'rollout-preempt' | 'rollout-report'>,
    readonly RequestState[]
  >
> = {
  edit: ['draft', 'open'],
  comment: ['draft', 'open', 'published', 'closed'],
  approve: ['open'],
  'request-changes': ['open'],
  withdraw: ['open'],
  dismiss: ['open'],
  'auto-publish': ['open'],
  'rollout-wait': ['open'],
  'cancel-auto-publish': ['open'],
  acknowledge: ['published'],
  close: ['draft', 'open'],
  reopen: ['closed'],
  supersede: ['draft', 'open', 'published', 'closed'],
  'rollout-start': ['open'],
};

/** Steps that end something, or add no row. They are possible beyond `STEPS_MAX`. */
const ENDING_STEPS: ReadonlySet<Step['kind']> = new Set([
  'close',
  'supersede',
  'acknowledge',
  'cancel-auto-publish',
  'rollout-wait',
  'rollout-stage',
  'rollout-preempt',
  'rollout-report',
]);

function isEnding(step: Step): boolean {
  return step.kind === 'rollout-control' ? step.action === 'rollback' || step.action === 'pause' : ENDING_STEPS.has(step.kind);
}

function checkOpenLimit({ statements }: ApplyContext, namespace: string): RequestRefusal | null {
  if ((statements.requests.unfinished.get({ namespace })?.count ?? 0) < UNFINISHED_MAX) return null;
  return refuse('request-limit', `${namespace} has ${UNFINISHED_MAX} open change requests: publish or close some first`);
}

function isUndo(changes: readonly StoredChange[]): boolean {
  return changes.some(({ undoes }) => undoes !== null) && changes.every(({ op, undoes }) => op === 'describe' || undoes !== null);
}

function storeChanges(context: ApplyContext, head: RequestHead, iteration: number, changes: StepOf<'create' | 'edit'>['changes']): void {
  const { namespace, number } = head;
  for (const change of changes) {
    const stored = storedOf(change);
    const hash = stored === null ? null : changeHash(head, change.key, stored);
    const { keepResolvedAt = null, typeOrigin = null } = change;
    context.store(requestChanges, {
      namespace,
      number,
      iteration,
      ...change,
      keepResolvedAt,
      typeOrigin,
      ifRestricted: change.ifRestricted === true ? 1 : null,
      ifChanged: change.ifChanged === true ? 1 : null,
      undoes: change.undoes === undefined ? null : JSON.stringify(change.undoes),
      baseDescription: isAtKeyStopsLevel(context) ? context.statements.requests.baseDescription(head, change) : null,
      ...valueCells(stored),
      hash,
    });
  }
}

/** Starts the next iteration, which voids all reviews and an automatic publication. */
function startIteration(context: ApplyContext, head: RequestHead, step: StepOf<'create' | 'edit'>, shouldOpen: boolean): RequestResult {
  const { number } = head;
  if (head.iteration >= ITERATIONS_MAX)
    return refuse('request-limit', `a change request has at most ${ITERATIONS_MAX} iterations: open a new one`);
  const sizes = new Map(context.statements.requests.changes(head).map(({ key, bytes }) => [key, bytes]));
  // Only its author can add to a change, so a request leaves its change if somebody else adds a key.
  const leavesChange = context.actor.keyId !== head.author.id && step.changes.some(({ key }) => !sizes.has(key));
  for (const { op, key, ...change } of step.changes) {
    if (op !== 'drop') sizes.set(key, plaintextBytes(storedOf(change) ?? ''));
    else if (!sizes.delete(key)) return refuse('request-state', `change request ${number} has no change of ${key} to drop`);
  }
  if (sizes.size === 0) return refuse('request-limit', 'a change request has at least one change: close it instead');
  const total = [...sizes].reduce((sum, [key, bytes]) => sum + Buffer.byteLength(key) + bytes, 0);
  const changesMax = batchOperationsMaxAt(context.progress.level);
  // A single value may be as large as in a put, which the node has checked.
  if (sizes.size > changesMax || (sizes.size > 1 && total > BATCH_BYTES_MAX))
    return refuse(
      'request-limit',
      `a change request has at most ${changesMax} changes and ${BATCH_BYTES_MAX} bytes, not ${sizes.size} and ${total}`,
    );

  if (step.changes.some(({ ifRestricted }) => ifRestricted)) guardSecret(context);
  const iteration = head.iteration + 1;
  storeChanges(context, head, iteration, step.changes);
  const next: RequestHead = {
    ...head,
    ...(shouldOpen ? { state: 'open', isPrivate: false } : {}),
    title: step.title ?? head.title,
    description: step.description ?? head.description,
    iteration,
    changeCount: sizes.size,
    writers: [...head.writers, { id: context.actor.keyId, aliases: step.aliases }],
    reviews: step.kind === 'create' ? takeBlocks(context, head) : [],
    whenApproved: null,
    dependsOn: step.dependsOn ?? head.dependsOn,
    change: leavesChange ? undefined : head.change,
    terms: undefined,
    reveals: step.kind === 'create' ? step.reveals : undefined,
    isUndo: isUndo(context.statements.requests.changes(head)) || undefined,
  };
  return recordStep(context, next, { kind: step.kind, action: head.isPrivate ? 'request.opened' : 'request.edited' });
}

function checkPart({ statements }: ApplyContext, { namespace, part }: RequestHead): RequestRefusal | null {
  if (part === undefined || part.follows === null) return null;
  const before = statements.requests.head({ namespace, number: part.follows })?.part;
  if (before?.index === part.index - 1 && before.count === part.count) return null;
  return refuse('request-state', `change request ${part.follows} is not part ${part.index - 1} of ${part.count}`);
}

function create(context: ApplyContext, namespace: string, step: StepOf<'create'>): RequestResult {
  const { timeMs, statements } = context;
  const newest = statements.requests.newest.get({ namespace });
  const emptyHead: RequestHead = {
    namespace,
    number: (newest?.number ?? 0) + 1,
    state: 'draft',
    isPrivate: true,
    title: '',
    description: '',
    author: actorOf(context),
    createdMs: timeMs,
    updatedMs: timeMs,
    iteration: 0,
    stepCount: 0,
    changeCount: 0,
    commentCount: 0,
    writers: [],
    reviews: [],
    whenApproved: null,
    reverts: step.reverts,
    published: null,
    origin: step.origin,
    part: step.part,
    change: context.change ?? undefined,
    publishMode: step.publishMode,
  };
  const refusal = checkPart(context, emptyHead) ?? (step.forEmergency === true ? null : checkOpenLimit(context, namespace));
  const result = refusal ?? startIteration(context, emptyHead, step, !step.draft);
  if (result.kind === 'request' && step.origin === 'apply') mark(context, namespace);
  if (result.kind === 'request' && newest?.state === 'expired') removeRequest(context, { namespace, number: newest.number });
  return result;
}

function review(context: ApplyContext, head: RequestHead, step: StepOf<'approve' | 'request-changes' | 'withdraw'>): RequestResult {
  const actor = actorOf(context);
  const otherReviews = head.reviews.filter(({ id }) => id !== actor.id);
  if (step.kind === 'withdraw') {
    if (otherReviews.length === head.reviews.length) return refuse('request-state', 'you have no review of this iteration to withdraw');
    return recordStep(context, { ...head, reviews: otherReviews }, { ...step, action: 'request.review-removed' });
  }
  if (head.writers.some(({ id }) => id === actor.id))
    return refuse('forbidden', 'you wrote or edited this change request: somebody else has to review it');
  const action = step.kind === 'approve' ? 'request.approved' : 'request.changes-requested';
  return recordStep(context, { ...head, reviews: [...otherReviews, { ...actor, verdict: step.kind }] }, { ...step, action });
}

function dismiss(context: ApplyContext, head: RequestHead, step: StepOf<'dismiss'>): RequestResult {
  const dismissed = head.reviews.find(({ id, verdict }) => id === step.reviewer && verdict === 'request-changes');
  if (dismissed === undefined) return refuse('request-state', 'no user with this id requests changes to this iteration');
  const reviews = head.reviews.filter((one) => one !== dismissed);
  return recordStep(context, { ...head, reviews }, { ...step, subject: dismissed.name, action: 'request.review-removed' });
}

function acknowledge(context: ApplyContext, head: RequestHead, step: StepOf<'acknowledge'>): RequestResult {
  const { published } = head;
  if (published === null || published.emergency === null || published.acknowledgedBy !== null)
    return refuse('request-state', `change request ${head.number} has no emergency publication to acknowledge`);
  if (published.by.id === context.actor.keyId)
    return refuse('forbidden', 'you published this change request: another approver has to acknowledge it');
  return recordStep(
    context,
    { ...head, published: { ...published, acknowledgedBy: actorOf(context) } },
    { ...step, action: 'request.acknowledged' },
  );
}

function reopen(context: ApplyContext, head: RequestHead, step: StepOf<'reopen'>): RequestResult {
  if (head.superseded === true)
    return refuse('request-state', `a later run of apply has superseded change request ${head.number}: change the files instead`);
  return (
    refusePurged(context, head) ??
    checkOpenLimit(context, head.namespace) ??
    recordStep(context, { ...head, state: head.isPrivate ? 'draft' : 'open' }, { ...step, action: 'request.reopened' })
  );
}

function schedule(
  context: ApplyContext,
  head: RequestHead,
  { text, plan, wait, terms, compatible }: StepOf<'auto-publish'>,
): RequestResult {
  const ended = claimKeys(context, head, compatible);
  if ('kind' in ended) return ended;
  if ((plan !== undefined || isAtKeyStopsLevel(context)) && terms?.heedsStops !== true) endOwnStops(context, head);
  const next = { ...head, whenApproved: actorOf(context), plan, waiting: wait && head.waiting, terms };
  const result = recordStep(context, next, { kind: 'auto-publish', text, action: 'request.auto-publish-on' });
  return withEnded(wait === undefined ? result : storeWait(context, context.statements.requests.head(head) ?? next, wait), ended);
}

/** A user ends the wait of a request. At level 12, only that for a rollout counts. */
function stopQueued(context: ApplyContext, head: RequestHead): void {
  if (isAtKeyStopsLevel(context) ? head.whenApproved !== null : isSetToRollOut(head))
    stopRequest(context, head, stopperOf(context, 'cancelled'));
}

function unschedule(context: ApplyContext, head: RequestHead, step: StepOf<'cancel-auto-publish'>): RequestResult {
  if (head.whenApproved === null) return refuse('request-state', `change request ${head.number} is not set to publish when approved`);
  if (isCancelledByUser(step)) stopQueued(context, head);
  return recordStep(context, { ...head, whenApproved: null }, { ...step, action: 'request.auto-publish-off' });
}

/** The result tells the caller whether a publication came first. A request that is kept also belongs to the change of the later run. */
function supersede(context: ApplyContext, head: RequestHead, { text, keeps, continued }: StepOf<'supersede'>): RequestResult {
  const { namespace, number, state } = head;
  if (keeps && state === 'open' && context.progress.level >= QUEUE_LEVEL)
    context.audit({ action: 'request.kept', namespace, message: `#${number}`, request: number });
  if (keeps || state !== 'open') return resultOf(head);
  leaveBlocks(context, head, continued);
  const closed: RequestHead = { ...head, state: 'closed', whenApproved: null, superseded: head.origin === 'apply' || undefined };
  return recordStep(context, closed, { kind: 'close', text, action: 'request.closed', note: 'superseded' });
}

export function applyStep(context: ApplyContext, body: StepBody): RequestResult {
  const { namespace, iteration, step } = body;
  if (step.kind === 'create') return create(context, namespace, step);
  const head = findRequest(context, body, step.kind === 'comment' || 'id' in step);
  if ('kind' in head) return head;
  if (head.stepCount >= STEPS_MAX && !isEnding(step))
    return refuse('request-limit', `a change request has at most ${STEPS_MAX} steps: open a new one`);
  if ('id' in step) return applyRolloutStep(context, head, step);
  if (!ALLOWED_STATES[step.kind].includes(head.state)) return refuseWrongState(head);
  switch (step.kind) {
    case 'edit':
      return startIteration(context, head, step, step.opens);
    case 'comment':
      if (head.commentCount >= COMMENTS_MAX) return refuse('request-limit', `a change request has at most ${COMMENTS_MAX} comments`);
      return recordStep(
        context,
        { ...head, commentCount: head.commentCount + 1 },
        { ...step, iteration, subject: step.key, action: 'request.commented' },
      );
    case 'approve':
    case 'request-changes':
    case 'withdraw':
      return review(context, head, step);
    case 'dismiss':
      return dismiss(context, head, step);
    case 'rollout-start':
      return applyRolloutStep(context, head, step);
    case 'auto-publish':
      return isRolling(head) ? refuseInProgress(head) : schedule(context, head, step);
    case 'rollout-wait':
      return storeWait(context, head, step.wait);
    case 'cancel-auto-publish':
      return unschedule(context, head, step);
    case 'acknowledge':
      return acknowledge(context, head, step);
    case 'close':
      stopQueued(context, head);
      // A run closes the request that it could not start. Its author must not shed a block in this way.
      if (context.actor.keyId === head.author.id) leaveBlocks(context, head);
      return recordStep(context, { ...head, state: 'closed', whenApproved: null }, { ...step, action: 'request.closed' });
    case 'supersede':
      return supersede(context, head, step);
    case 'reopen':
      return reopen(context, head, step);
  }
}
