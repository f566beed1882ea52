/** Decides which actions the page of a change request offers, and which of them comes next. */
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { isRolledBack } from './request-badge.tsx';

export const ACTION_LABELS = {
  ready: 'Ready for review',
  acknowledge: 'Acknowledge',
  proposeAgain: 'Propose again',
  approveAndRollOut: 'Approve and roll out',
  approve: 'Approve',
  requestChanges: 'Request changes',
  rollOut: 'Roll out gradually',
  publish: 'Publish',
  whenApproved: 'Publish when approved',
  cancelAutoPublish: 'Cancel auto-publish',
  publishAnyway: 'Publish anyway',
  publishEmergency: 'Emergency publish',
  revert: 'Revert',
  reopen: 'Reopen',
  close: 'Close request',
} as const;
export type RequestAction = keyof typeof ACTION_LABELS;

export interface Situation {
  readonly request: ChangeRequest;
  readonly preview: RolloutPreview | undefined;
  readonly userId: string;
  /** Whether a revert is open or published. */
  readonly isReverted: boolean;
}

export function isBlocked({ state, outOfDate, schemaErrors }: ChangeRequest): boolean {
  return state === 'open' && outOfDate.length + schemaErrors.length > 0;
}

/** Whether too few users could approve, if `fewer` more of them edited the request. */
export function lacksApprovers({ requirements }: ChangeRequest, fewer = 0): boolean {
  return requirements.some(({ eligible = Infinity, required }) => eligible - fewer < required);
}

function waysToPublish({ request, preview }: Situation): Partial<Record<RequestAction, boolean>> {
  const { allowed, approved, whenApproved, part } = request;
  const { required = false, instances = 0 } = preview ?? {};
  const isNext = (part?.waitsFor ?? null) === null && request.waitsFor === undefined;
  if (!allowed.includes('publish') || isBlocked(request)) return {};
  return {
    rollOut: whenApproved === null && (required || instances > 0),
    [isRolledBack(request) ? 'publishAnyway' : 'publish']: !required && approved && isNext && request.plan === undefined,
    whenApproved: !required && !(approved && isNext) && whenApproved === null,
    publishEmergency: isNext && (required || !approved) && allowed.includes('emergency'),
  };
}

/** A new request has only one writer, so the others can approve again. Values that were not read cannot be copied. */
function helpsToProposeAgain(request: ChangeRequest): boolean {
  const writers = new Set(
    request.steps.flatMap(({ kind, actor }) => ((kind === 'create' || kind === 'edit') && actor.kind === 'person' ? [actor.id] : [])),
  );
  const isWhole = request.part === undefined && request.changes.every(({ restricted, purged }) => restricted !== true && purged !== true);
  const helps = lacksApprovers(request) && !lacksApprovers(request, 1 - writers.size);
  return request.allowed.includes('edit') && helps && isWhole && !isBlocked(request);
}

/** Returns the possible actions in the order of their buttons. `next` is null if the user waits for somebody else, or has to edit. */
export function actionsOf(situation: Situation): { readonly actions: readonly RequestAction[]; readonly next: RequestAction | null } {
  const { request, userId, isReverted } = situation;
  const { state, allowed, approved, changes } = request;
  const mine = request.reviews.find(({ reviewer }) => reviewer.id === userId)?.verdict;
  const ways = waysToPublish(situation);
  const approve = allowed.includes('review') && mine !== 'approve';
  const approveAndRollOut = approve && !approved && ways.rollOut === true;
  const offered: Partial<Record<RequestAction, boolean>> = {
    ...ways,
    ready: state === 'draft',
    acknowledge: allowed.includes('acknowledge'),
    proposeAgain: helpsToProposeAgain(request),
    approveAndRollOut,
    approve,
    requestChanges: allowed.includes('review') && mine !== 'request-changes',
    rollOut: ways.rollOut === true && !approveAndRollOut,
    cancelAutoPublish: allowed.includes('publish') && request.whenApproved !== null,
    revert: allowed.includes('revert') && !isReverted && !changes.some(({ op, basePurged }) => op !== 'describe' && basePurged === true),
    reopen: allowed.includes('reopen') && !changes.some(({ purged }) => purged === true),
    close: allowed.includes('close'),
  };
  const candidates: readonly RequestAction[] = approved
    ? isRolledBack(request)
      ? []
      : request.rollout === undefined && situation.preview !== undefined
        ? ['rollOut', 'publish']
        : ['rollOut']
    : ['ready', 'acknowledge', 'proposeAgain', 'approveAndRollOut', 'approve'];
  const next = candidates.find((action) => offered[action] === true) ?? null;
  const others = (Object.keys(ACTION_LABELS) as RequestAction[]).filter((action) => offered[action] === true && action !== next);
  return { actions: next === null ? others : [next, ...others], next };
}
