/** Applies the steps of a rollout, and rolls one back when another command invalidates its candidate. */
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { SERVICES_LEVEL } from '../levels.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { failureText } from '../../../lib/contract/instances.ts';
import { ACTIVE_MAX, type RejectionReason, SELECTED_MAX, isActive, waivesMetrics } from '../../../lib/contract/rollouts.ts';
import type { ApplyContext } from '../apply/context.ts';
import { checkPublishable, outdatedKeys } from '../change-requests/publish.ts';
import { actorOf, recordStep, refuse, resultOf, storeHead } from '../change-requests/record.ts';
import type { RequestHead, RequestResult } from '../change-requests/types.ts';
import { claimKeys, withEnded } from '../change-requests/rivals.ts';
import { endOwnStops, stopRequest, stopperOf } from '../stops/record.ts';
import { undoesRecentChange } from './recent-undo.ts';
import type { CommandBody, CommandResult } from '../types.ts';
import {
  type RollingRequest,
  updateRollout,
  findRollout,
  refuseInProgress,
  isRolling,
  recordRollback,
  recordRollout,
  rollBack,
} from './record.ts';
import { rolloutInstances } from './schema.ts';
import type { RolloutHead, RolloutStep } from './types.ts';

/** Stored texts, which are part of command level 4. */
const REJECTIONS: Readonly<Record<RejectionReason, string>> = {
  invalid: 'could not apply the new value',
  exited: 'exited with the new value',
  'command-failed': 'failed to reload with the new value',
  unhealthy: 'failed its health check with the new value',
};

const NEW_STAGE = { quota: null, leftInStage: 0, advanced: false, cause: null } as const;

type StepOf<Kind extends RolloutStep['kind']> = Extract<RolloutStep, { kind: Kind }>;

const cellOf = (flag: boolean | undefined): number | null => (flag === undefined ? null : Number(flag));

/** The active rollouts that count against the limit of the group. From level 14 on, only other undos keep an undo waiting. */
function countedRollouts(context: ApplyContext, { isUndo }: RequestHead): number {
  const { rollouts: store, requests } = context.statements;
  const onlyUndos = isUndo === true && context.progress.level >= REPAIRS_LEVEL;
  return store.active.all().filter((row) => context.owns(row.namespace) && (!onlyUndos || requests.head(row)?.isUndo === true)).length;
}

function start(context: ApplyContext, head: RequestHead, step: StepOf<'rollout-start'>): RequestResult {
  const { plan, history, approvals, terms, settled, compatible, excused } = step;
  const { timeMs, statements } = context;
  const latest = statements.rollouts.latest.get({ namespace: head.namespace });
  if (latest !== undefined && isActive(latest.state)) return refuseInProgress(latest);
  const refusal = checkPublishable(context, head, approvals, settled);
  if (refusal !== null) return refusal;
  if (countedRollouts(context, head) >= ACTIVE_MAX)
    return refuse('request-limit', `the group ${context.group} has ${ACTIVE_MAX} rollouts in progress: wait for one to end`);
  const ended = claimKeys(context, head, compatible);
  if ('kind' in ended) return ended;
  if (terms?.heedsStops !== true) endOwnStops(context, head);
  const sequence = head.rollout?.sequence ?? 0;
  // The time keeps ids distinct when a restore makes numbers repeat.
  const id = `${head.number}.${sequence}.${timeMs.toString(36)}`;
  const rollout: RolloutHead = {
    ...NEW_STAGE,
    id,
    sequence,
    firstSequence: sequence,
    stageSequence: sequence,
    history,
    plan,
    state: 'running',
    by: actorOf(context),
    startedMs: timeMs,
    stage: 1,
    total: 0,
    selected: 0,
    settled,
    excused,
    skipsBake: undoesRecentChange(context, head) || undefined,
  };
  const started = updateRollout(context, { ...head, whenApproved: null, terms, rollout }, { state: 'running' });
  return withEnded(recordRollout(context, started, 'rollout-start'), ended);
}

function selectInstances(
  context: ApplyContext,
  head: RollingRequest,
  { stage, quota, total, instances, repeats }: StepOf<'rollout-stage'>,
): RequestResult {
  const { namespace, number, rollout } = head;
  const selected = rollout.selected + instances.length;
  if (rollout.state !== 'running') return refuse('request-state', 'the rollout is paused');
  if (selected > SELECTED_MAX) return refuse('request-limit', `a rollout selects at most ${SELECTED_MAX} instances`);
  const sequence = rollout.sequence + 1;
  const row = { namespace, number, sequence, status: null, reason: null, failure: null, healthy: null };
  for (const one of instances)
    context.store(rolloutInstances, {
      ...row,
      ...one,
      stage: one.stage ?? stage,
      service: one.service ?? null,
      checked: cellOf(one.checked),
    });
  const isCurrent = stage === rollout.stage && repeats !== true;
  if (rollout.quota !== null && isCurrent) {
    // An advance of a later stage does not cover the canary of a service that has appeared since.
    const advanced = rollout.advanced && !instances.some((one) => one.stage === 1);
    return storeHead(context, updateRollout(context, head, { selected, total, advanced }));
  }
  // An advance may overtake the start of its stage. It does not cover instances that have appeared during a pause.
  const advanced = isCurrent && rollout.advanced && (rollout.selected === 0 || instances.length === 0);
  const next = updateRollout(context, head, { ...NEW_STAGE, advanced, stage, quota, total, selected, stageSequence: sequence });
  return recordRollout(context, next, 'rollout-stage', `stage ${stage} of ${rollout.plan.stages.length}: ${quota} of ${total} instances`);
}

/** A user who lets a paused rollout go on has named its keys, so no stop binds it any more. */
function overruleStops(context: ApplyContext, head: RollingRequest): RollingRequest {
  endOwnStops(context, head);
  return head.terms?.heedsStops === true ? { ...head, terms: { reveals: head.terms.reveals } } : head;
}

function pause(
  context: ApplyContext,
  head: RollingRequest,
  { cause: code, text, blamed, automatic }: StepOf<'rollout-control'>,
): RequestResult {
  const { state, cause } = head.rollout;
  // The reason for `not-allowed` may describe a value, which those who read the audit log need not see.
  const shouldAuditText = context.progress.level >= SERVICES_LEVEL && code !== 'not-allowed';
  if (code === 'manual') stopRequest(context, head, stopperOf(context, 'paused'));
  // A pause that needs a user replaces one that would end by itself. From level 14 on, a user's pause replaces any other.
  const takesOver = code === 'manual' && cause?.code !== 'manual' && context.progress.level >= REPAIRS_LEVEL;
  if (state === 'paused' && !takesOver && (cause?.automatic === undefined || automatic !== undefined)) return resultOf(head);
  return recordRollout(
    context,
    updateRollout(context, head, { state: 'paused', cause: { code, text, blamed, automatic } }),
    'rollout-pause',
    text,
    shouldAuditText ? `${code}: ${text}` : code,
  );
}

function control(context: ApplyContext, head: RollingRequest, step: StepOf<'rollout-control'>): RequestResult {
  const { action, cause: code, text, blamed, failure, immediate, automatic } = step;
  const { state, cause, sequence, resumeCount = 0 } = head.rollout;
  const resumed = { ...NEW_STAGE, state: 'running', stageSequence: sequence + 1 } as const;
  const waived = waivesMetrics(head.rollout) || undefined;
  const continued = state === 'paused' ? ({ waived, state: 'running', cause: null } as const) : { waived };
  switch (action) {
    case 'rollback':
      return rollBack(context, { ...head, rollout: { ...head.rollout, immediate } }, code, text, { blamed, failure });
    case 'pause':
      return pause(context, head, step);
    case 'resume':
      if (state === 'running') return resultOf(head);
      if (automatic === undefined)
        return recordRollout(context, updateRollout(context, overruleStops(context, head), resumed), 'rollout-resume');
      if (cause?.automatic === undefined) return refuse('request-state', 'only a user can end this pause');
      return recordRollout(context, updateRollout(context, head, { ...resumed, resumeCount: resumeCount + 1 }), 'rollout-resume', text);
    case 'advance':
      if (state === 'paused' && cause?.code !== 'unaffected' && cause?.code !== 'no-data')
        return refuse('request-state', 'the rollout is paused: resume it first');
      return recordRollout(
        context,
        updateRollout(context, state === 'paused' ? overruleStops(context, head) : head, {
          ...(cause?.code === 'unaffected' ? resumed : continued),
          advanced: true,
        }),
        'rollout-advance',
        text,
      );
  }
}

function rejectionText({ reason, failure, healthy }: StepOf<'rollout-report'>): string {
  const why = failure === undefined ? '' : ` (${failureText(failure)})`;
  if (healthy !== false) return REJECTIONS[reason ?? 'invalid'] + why;
  return failure === undefined
    ? 'skipped a report, as after a failed health check, and shut down'
    : `shut down after a failed health check${why}`;
}

function report(context: ApplyContext, head: RequestHead, step: StepOf<'rollout-report'>): RequestResult {
  const { id, instance, status, reason, failure, healthy } = step;
  const { namespace, number, rollout } = head;
  const row =
    rollout?.id === id
      ? context.statements.rollouts.instance.get({ namespace, number, instance, after: rollout.firstSequence })
      : undefined;
  if (row?.status !== null || !isRolling(head)) return refuse('not-selected', 'this instance is not selected by a rollout in progress');
  const { sequence, leftInStage, total } = head.rollout;
  context.store(rolloutInstances, {
    namespace,
    number,
    ...row,
    sequence: sequence + 1,
    status,
    reason,
    failure: failure === undefined ? null : JSON.stringify(failure),
    healthy: cellOf(healthy),
  });
  if (status === 'rejected') return rollBack(context, head, 'rejected', `${row.name} ${rejectionText(step)}`);
  return storeHead(context, updateRollout(context, head, status === 'left' ? { leftInStage: leftInStage + 1 } : { total: total - 1 }));
}

/** Lifts the limit of a rollback that is under way. Its cause stays. */
function makeImmediate(context: ApplyContext, head: RollingRequest, text: string): RequestResult {
  if (head.rollout.immediate === true) return resultOf(head);
  return recordRollback(context, updateRollout(context, head, { immediate: true }), 'manual', text);
}

function preempt(context: ApplyContext, request: RequestHead, { id, text, requeues }: StepOf<'rollout-preempt'>): RequestResult {
  const head = findRollout(request, { id, sequence: null });
  if ('kind' in head) return head;
  const result = rollBack(context, head, 'preempted', text);
  if (!requeues || head.rollout.cause?.code === 'manual') return result;
  const { by, plan } = head.rollout;
  const rolledBack = must(context.statements.requests.head(head), 'the request was just stored');
  return recordStep(context, { ...rolledBack, whenApproved: by, plan }, { kind: 'auto-publish', action: 'request.auto-publish-on' });
}

export function applyRolloutStep(context: ApplyContext, request: RequestHead, step: RolloutStep): RequestResult {
  if (step.kind === 'rollout-start') return start(context, request, step);
  if (step.kind === 'rollout-report') return report(context, request, step);
  if (step.kind === 'rollout-preempt') return preempt(context, request, step);
  const { rollout } = request;
  if (step.kind === 'rollout-control' && step.immediate === true && rollout?.id === step.id && rollout.state === 'rolled-back')
    return makeImmediate(context, { ...request, rollout }, step.text);
  const head = findRollout(request, step);
  if ('kind' in head) return head;
  return step.kind === 'rollout-stage' ? selectInstances(context, head, step) : control(context, head, step);
}

/** Runs after every command on a namespace with an active rollout, so that no kind of write can be masked by a candidate. */
export function rollBackIfInvalid(context: ApplyContext, namespace: string, body: CommandBody, result: CommandResult): void {
  const { statements, actor } = context;
  const latest = statements.rollouts.latest.get({ namespace });
  const head = latest === undefined ? null : statements.requests.head(latest);
  if (head === null || !isRolling(head)) return;
  if (body.type !== 'step-change') {
    const [key] = outdatedKeys(context, head, head.rollout.settled);
    if (result.kind === 'namespace-deleted') rollBack(context, head, 'overwritten', `${actor.name} deleted the namespace`);
    else if (key !== undefined) rollBack(context, head, 'overwritten', `${actor.name} changed ${key}`);
  } else if (result.kind === 'request' && result.number === head.number) {
    if (body.step.kind === 'edit') rollBack(context, head, 'edited', `${actor.name} edited the change request`);
    if (head.state === 'closed') rollBack(context, head, 'closed', `${actor.name} closed the change request`);
    if (body.step.kind === 'request-changes') rollBack(context, head, 'changes-requested', `${actor.name} requested changes`);
    if (body.step.kind === 'close' || body.step.kind === 'request-changes') stopRequest(context, head, stopperOf(context, 'rolled-back'));
  }
}
