/** Describes a change request to a caller: what it still needs, and what the caller can do with it. */
import type { Dependency } from '../../../lib/contract/change-requests.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { type Principal, hasRightIn } from '../../auth/principal.ts';
import type { Participant, RequestRow } from '../../state/types.ts';
import type { Services } from '../../services/context.ts';
import { timeOf } from '../../services/rows.ts';
import { type Approvals, type ApprovalStatus, isApprover } from './approvals.ts';
import { conflictsOf } from './conflicts.ts';
import { awaitedText } from './dependencies.ts';
import { outOfDateText } from './errors.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import { isCancelledByUser, isUnderWay } from '../../../lib/contract/life-cycle.ts';
import { dependsOnOf } from './facts.ts';
import { describeWait, gapsOf, isForTurn } from './waits.ts';

type Action = RequestSummary['allowed'][number];

export function toActor({ id, name }: Participant): RequestSummary['author'] {
  return { id, name, kind: actorKind(id) };
}

function toReview(review: RequestRow['reviews'][number], { requirements, counted }: ApprovalStatus): RequestSummary['reviews'][number] {
  const isUncounted = review.verdict === 'approve' && requirements.length > 0 && !counted.includes(review.id);
  return { reviewer: toActor(review), verdict: review.verdict, from: review.from, ...(isUncounted ? { uncounted: true } : {}) };
}

function isUnacknowledged({ published }: RequestRow): boolean {
  return published !== null && published.emergency !== null && published.acknowledgedBy === null;
}

type Progress = Pick<RequestSummary, 'requiresRollout' | 'waiting' | 'stopped' | 'plan' | 'lastPlan' | 'rollout' | 'gaps'>;

/** Says how an approved request gets published, or why it does not. */
function approvedText({ whenApproved }: RequestRow, { requiresRollout, waiting, plan }: Progress): string {
  if (whenApproved === null) return requiresRollout === true ? 'Ready to roll out.' : 'Ready to publish.';
  if (waiting !== undefined) return `Waiting for ${waiting.text}.`;
  return (requiresRollout ?? plan) === undefined ? 'About to be published.' : 'Its rollout starts in its turn.';
}

function stopText({ whenApproved }: RequestRow, { stopped, rollout, lastPlan, requiresRollout }: Progress): string | undefined {
  if (stopped?.kind === 'cancelled') {
    if (!isCancelledByUser(stopped)) return `Automatic publication was cancelled: ${stopped.text}.`;
    return stopped.byUser
      ? `${stopped.by.name} has cancelled its ${(lastPlan ?? requiresRollout) === undefined ? 'publication' : 'rollout'}.`
      : undefined;
  }
  if (whenApproved !== null || rollout?.state !== 'rolled-back' || rollout.outdated === true) return undefined;
  return 'The last rollout was rolled back, and nothing was published.';
}

function statusText(row: RequestRow, approvals: ApprovalStatus, awaited: readonly Dependency[], progress: Progress): string {
  const { missing, needs, requirements } = approvals;
  if (row.superseded === true) return 'Superseded by a later run of apply, without being published.';
  if (row.state === 'closed') return 'Closed without being published.';
  if (row.state === 'published') {
    if (isUnacknowledged(row)) return 'Published in an emergency: an approver has to acknowledge it.';
    return `${['Published', ...(progress.gaps ?? [])].join('; ')}.`;
  }
  if (row.rollout?.state === 'running') return 'Rolling out.';
  if (row.rollout?.state === 'paused') return 'The rollout is paused.';
  if (row.outOfDate.length > 0) return `Out of date: ${outOfDateText(row.outOfDate)}.`;
  if (row.state === 'draft') return 'Draft: only you can see it until you open it for review.';
  const predecessors = row.waitsFor === undefined ? awaitedText(awaited) : `#${row.waitsFor}`;
  const orderNote = predecessors === '' ? '' : ` It can be published only after ${predecessors}.`;
  if (missing.length > 0) return needs.join(' ') + orderNote;
  if (orderNote === '') return stopText(row, progress) ?? approvedText(row, progress);
  return requirements.length === 0 ? orderNote.trimStart() : `Approved.${orderNote}`;
}

function allowedActions({ rules }: Pick<Services, 'rules'>, approvals: Approvals, principal: Principal, row: RequestRow): Action[] {
  const { namespace, state } = row;
  const { keyId, grants } = principal;
  const [canWrite, canAdminister] = [hasRightIn(grants, 'write', namespace), hasRightIn(grants, 'admin', namespace)];
  const canReview = approvals.mayReview(principal, row);
  const isOpen = state === 'open';
  const canEdit = canWrite && (isOpen || state === 'draft');
  const allowed: Readonly<Record<Action, boolean>> = {
    edit: canEdit,
    comment: true,
    review: isOpen && canReview && !row.writers.some(({ id }) => id === keyId),
    dismiss: isOpen && canAdminister && row.reviews.some(({ verdict }) => verdict === 'request-changes'),
    publish: isOpen && canWrite && !isActive(row.rollout?.state),
    emergency: isOpen && canAdminister && rules.review(namespace, row.keys).emergency,
    acknowledge: isUnacknowledged(row) && canReview && row.published?.by.id !== keyId,
    close: canEdit,
    reopen: canWrite && state === 'closed' && row.superseded !== true,
    revert: canWrite && state === 'published' && row.reverted?.isPartial !== false,
  };
  return (Object.keys(allowed) as Action[]).filter((action) => allowed[action]);
}

/**
 * A request waits for its author if it needs an edit or gets no further by itself, and otherwise for the users whose approval would help.
 *
 * @param needsAuthor whether it would need its author once it is approved
 */
function isWaitingForCaller(
  approvals: Approvals,
  { keyId }: Principal,
  row: RequestRow,
  approvalStatus: ApprovalStatus,
  allowed: readonly Action[],
  needsAuthor: boolean,
): boolean {
  if (row.state !== 'open') return allowed.includes('acknowledge');
  if (row.rollout?.state === 'running') return false;
  const needsEdit = row.outOfDate.length > 0 || row.reviews.some(({ verdict }) => verdict === 'request-changes');
  if (needsEdit || approvalStatus.missing.length === 0) return approvals.isOpenedBy(keyId, row) && (needsEdit || needsAuthor);
  if (!allowed.includes('review') || approvals.reviewsOf(row).some(({ id }) => id === keyId)) return false;
  return approvalStatus.requirements.some(
    (one) => one.given < one.required && isApprover(approvals.membershipById(keyId), one.approvers, row.namespace),
  );
}

function undoText({ reverted, isInForceAgain }: RequestRow): string {
  if (reverted !== undefined) return ` ${reverted.isPartial ? 'Partly reverted' : 'Reverted'} by ${reverted.actor}.`;
  return isInForceAgain === true ? ' It is in force again, because its revert was reverted.' : '';
}

function revertedOf({ reverted }: RequestRow): RequestSummary['reverted'] {
  if (reverted === undefined) return undefined;
  return { by: toActor({ id: reverted.actorId, name: reverted.actor }), time: timeOf(reverted.timeMs), isPartial: reverted.isPartial };
}

function emergencyOf({ published }: RequestRow): RequestSummary['emergency'] {
  if (published === null || published.emergency === null) return null;
  return { reason: published.emergency, acknowledgedBy: published.acknowledgedBy === null ? null : toActor(published.acknowledgedBy) };
}

function stopOf(row: RequestRow): RequestSummary['stopped'] {
  const { rollout, stop, isRolloutOutdated } = row;
  if (stop === undefined || isUnderWay(row)) return undefined;
  const facts = { by: toActor({ id: stop.actorId, name: stop.actor }), byUser: row.isStoppedByUser === true };
  if (stop.kind === 'cancel-auto-publish') return { kind: 'cancelled', ...facts, text: stop.text };
  return isRolloutOutdated === true ? undefined : { kind: 'rolled-back', ...facts, text: rollout?.cause?.text ?? stop.text };
}

function lastPlanOf({ state, whenApproved, plan, rollout, stop }: RequestRow): RequestSummary['lastPlan'] {
  if (state !== 'open' || (whenApproved !== null && plan !== undefined)) return undefined;
  const last = stop?.kind === 'cancel-auto-publish' ? (plan ?? rollout?.plan) : (rollout?.plan ?? plan);
  return last && { ...last, stages: [...last.stages] };
}

/** @param isReady whether it has its approvals, and depends on no other request */
function progressOf(services: Pick<Services, 'rules'>, principal: Principal, row: RequestRow, isReady: boolean): Progress {
  const { namespace, state, keys, whenApproved, plan, rollout, isRolloutOutdated: outdated } = row;
  const isRequired = (state === 'open' || state === 'draft') && services.rules.rollout(namespace, keys).requiredBy !== null;
  const gaps = gapsOf(principal, row);
  return {
    plan: whenApproved === null || plan === undefined ? undefined : { ...plan, stages: [...plan.stages] },
    lastPlan: lastPlanOf(row),
    requiresRollout: isRequired || undefined,
    waiting: isReady && row.outOfDate.length === 0 ? describeWait(principal, row) : undefined,
    stopped: stopOf(row),
    rollout: rollout && { id: rollout.id, state: rollout.state, outdated, gaps: rollout.state === 'published' ? gaps : undefined },
    gaps,
  };
}

export function summaryOf(
  services: Services,
  approvals: Approvals,
  principal: Principal,
  stored: RequestRow,
  awaited: readonly Dependency[],
): RequestSummary {
  const row = { ...stored, outOfDate: conflictsOf(services, stored) };
  const { namespace, number, iteration, state, title, changeCount, commentCount, published, reverts } = row;
  const approvalStatus =
    state === 'open' || state === 'draft' ? approvals.statusOf(row) : { requirements: [], counted: [], missing: [], needs: [] };
  const allowed = allowedActions(services, approvals, principal, row);
  const isUnblocked = row.waitsFor === undefined && awaited.length === 0;
  const progress = progressOf(services, principal, row, isUnblocked && approvalStatus.missing.length === 0);
  const canPublishNow =
    isActive(row.rollout?.state) &&
    allowed.includes('edit') &&
    approvalStatus.missing.length === 0 &&
    progress.requiresRollout === undefined;
  return {
    namespace,
    number,
    iteration,
    state,
    title,
    author: toActor(row.author),
    createdAt: timeOf(row.createdMs),
    updatedAt: timeOf(row.updatedMs),
    changeCount,
    ...(state === 'open' || state === 'draft' ? { keys: [...row.keys] } : {}),
    commentCount,
    reviews: approvals.reviewsOf(row).map((review) => toReview(review, approvalStatus)),
    requirements: approvalStatus.requirements,
    approved: state === 'open' && approvalStatus.missing.length === 0,
    outOfDate: [...row.outOfDate],
    status: statusText(row, approvalStatus, awaited, progress) + undoText(row),
    whenApproved: row.whenApproved === null ? null : toActor(row.whenApproved),
    ...progress,
    publishedVersion: published === null ? null : formatVersion(published.at.group, published.at),
    unchanged: published?.wasSettled,
    emergency: emergencyOf(row),
    reverts,
    reverted: revertedOf(row),
    change: row.change,
    publishMode: row.publishMode,
    isUndo: row.isUndo,
    canPublishNow: canPublishNow || undefined,
    dependsOn: [...dependsOnOf(row)],
    ...(row.origin === undefined ? {} : { origin: row.origin }),
    ...(row.part === undefined ? {} : { part: { ...row.part, waitsFor: row.waitsFor ?? null } }),
    ...(awaited.length === 0 ? {} : { waitsFor: [...awaited] }),
    ...(row.superseded === undefined ? {} : { superseded: row.superseded }),
    mine: approvals.isAuthor(principal, row),
    waitingForMe: isWaitingForCaller(
      approvals,
      principal,
      row,
      approvalStatus,
      allowed,
      isUnblocked && (row.whenApproved === null || (row.waiting !== undefined && !isForTurn(row.waiting))),
    ),
    allowed,
  };
}
