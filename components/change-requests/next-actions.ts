/** Decides which actions the page of a change request offers, and which of them comes next. */
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { awaitsRollout } from '../../lib/contract/queue.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import type { ChangePreview } from '../../lib/changes/rollout-text.ts';
import type { Rollout } from '../../lib/contract/schemas/rollouts.ts';

export const ACTION_LABELS = {
  advance: 'Advance',
  resume: 'Resume',
  pause: 'Pause',
  rollback: 'Roll back',
  rollbackAndClose: 'Roll back and close',
  publishNow: 'Publish now',
  ready: 'Ready for review',
  acknowledge: 'Acknowledge',
  proposeAgain: 'Propose again',
  approveAndPublish: 'Approve and publish',
  approveAndRollOut: 'Approve and roll out',
  approve: 'Approve',
  requestChanges: 'Request changes',
  rollOut: 'Roll out gradually',
  publish: 'Publish',
  whenApproved: 'Publish when approved',
  cancelAutoPublish: 'Cancel the publication',
  publishAnyway: 'Publish anyway',
  publishEmergency: 'Emergency publish',
  revert: 'Revert',
  reopen: 'Reopen',
  close: 'Close request',
} as const;
export type RequestAction = keyof typeof ACTION_LABELS;

export function labelOf(action: RequestAction, { request, preview }: Pick<Situation, 'request' | 'preview'>): string {
  if (preview?.isNew === true && request.requiresRollout === true) {
    if (action === 'rollOut') return ACTION_LABELS[request.approved ? 'publish' : 'whenApproved'];
    const publishes = action === 'approveAndRollOut' || (action === 'approve' && awaitsRollout(request));
    return ACTION_LABELS[publishes ? 'approveAndPublish' : action];
  }
  if (!awaitsRollout(request)) return ACTION_LABELS[action];
  return action === 'cancelAutoPublish' ? 'Cancel the rollout' : ACTION_LABELS[action === 'approve' ? 'approveAndRollOut' : action];
}

/** The actions that may have a button beside the next one, most common first. */
const COMMON_ACTIONS = [
  'publish',
  'approve',
  'requestChanges',
  'rollOut',
  'whenApproved',
  'cancelAutoPublish',
  'revert',
  'reopen',
] as const;

export interface Situation {
  readonly request: ChangeRequest;
  readonly preview: ChangePreview | undefined;
  readonly hadInstances: boolean;
  readonly rollout: Rollout | undefined;
  readonly userId: string;
  /** Whether a revert is open or published. */
  readonly isReverted: boolean;
}

export function isBlocked({ state, outOfDate, schemaErrors }: ChangeRequest): boolean {
  return state === 'open' && outOfDate.length + schemaErrors.length > 0;
}

/** Whether too few users could approve, if `extraEditors` more of them edited the request. */
export function lacksApprovers({ requirements }: ChangeRequest, extraEditors = 0): boolean {
  return requirements.some(({ eligible = Infinity, required }) => eligible - extraEditors < required);
}

function waysToPublish({ request, preview, hadInstances }: Situation): Partial<Record<RequestAction, boolean>> {
  const { allowed, approved, whenApproved, part, rollout } = request;
  const required = request.requiresRollout === true;
  // This outlasts the phase `rolled-back` if another attempt is cancelled.
  const hasFailedValues = rollout?.state === 'rolled-back' && rollout.outdated !== true;
  const isNext = (part?.waitsFor ?? null) === null && request.waitsFor === undefined;
  if (!allowed.includes('publish') || isBlocked(request)) return {};
  return {
    rollOut: whenApproved === null && (required || hadInstances || (request.publishMode === 'gradual' && preview !== undefined)),
    [hasFailedValues ? 'publishAnyway' : 'publish']: !required && approved && isNext && request.plan === undefined,
    whenApproved: !required && !(approved && isNext) && whenApproved === null,
    publishEmergency: isNext && (required || !approved) && allowed.includes('emergency'),
  };
}

/** A new request has only one writer, so the others can approve again. Values that were not read cannot be copied. */
function helpsToProposeAgain(request: ChangeRequest): boolean {
  const writers = new Set(
    request.steps.flatMap(({ kind, actor }) => ((kind === 'create' || kind === 'edit') && actor.kind === 'person' ? [actor.id] : [])),
  );
  const canCopy = request.part === undefined && request.changes.every(({ restricted, purged }) => restricted !== true && purged !== true);
  const wouldHelp = lacksApprovers(request) && !lacksApprovers(request, 1 - writers.size);
  return request.allowed.includes('edit') && wouldHelp && canCopy && !isBlocked(request);
}

/** Whether advancing would cut short a bake time, or skip metrics, that a policy requires. */
export function skipsRequiredBake({ request, rollout }: Situation): boolean {
  if (request.requiresRollout !== true || rollout === undefined) return false;
  const awaitsMetrics = rollout.metrics !== undefined && rollout.bakeRemainingMs === 0;
  return rollout.state === 'running' ? rollout.plan.bake !== 'manual' || awaitsMetrics : rollout.cause === 'no-data';
}

function rolloutControls(situation: Situation): Partial<Record<RequestAction, boolean>> {
  const { request, rollout } = situation;
  if (!isActive(request.rollout?.state) || !request.allowed.includes('close')) return {};
  const ends = { rollback: true, rollbackAndClose: true };
  if (rollout === undefined) return ends;
  const advance = !skipsRequiredBake(situation) || request.allowed.includes('emergency');
  if (rollout.state !== 'paused') return { ...ends, advance, pause: true };
  return { ...ends, advance: advance && rollout.cause === 'no-data', resume: true, pause: rollout.resumes === true };
}

/** The actions that would bring the request closer to its publication, best first. */
function waysForward(situation: Situation): readonly RequestAction[] {
  const { request, preview, rollout } = situation;
  const phase = phaseOf(request);
  if (phase === 'paused') return ['resume'];
  if (phase === 'running') return rollout?.plan.bake === 'manual' && rollout.bakeRemainingMs === null ? ['advance'] : [];
  if (isBlocked(request)) return [];
  const required: readonly RequestAction[] = request.requiresRollout === true ? ['rollOut'] : [];
  if (!request.approved) return ['ready', 'acknowledge', 'proposeAgain', 'approveAndPublish', 'approveAndRollOut', 'approve', ...required];
  if (phase === 'rolled-back') return [];
  if (preview === undefined) return required;
  return request.publishMode === 'all-at-once' ? ['publish', 'whenApproved', 'rollOut'] : ['rollOut', 'publish'];
}

interface Actions {
  /** The primary action; undefined if the user waits for somebody else, or has to edit. */
  readonly next: RequestAction | undefined;
  /** At most two, except during a rollout. */
  readonly buttons: readonly RequestAction[];
  readonly menu: readonly RequestAction[];
}

export function actionsOf(situation: Situation): Actions {
  const { request, userId, isReverted } = situation;
  const { state, allowed, approved, changes } = request;
  const ownVerdict = request.reviews.find(({ reviewer }) => reviewer.id === userId)?.verdict;
  const isRolling = isActive(request.rollout?.state);
  const ways = waysToPublish(situation);
  const approve = allowed.includes('review') && ownVerdict !== 'approve';
  const approveAndRollOut = approve && !approved && ways.rollOut === true;
  const offered: Partial<Record<RequestAction, boolean>> = {
    ...ways,
    ...rolloutControls(situation),
    ready: state === 'draft',
    acknowledge: allowed.includes('acknowledge'),
    proposeAgain: helpsToProposeAgain(request),
    publishNow: request.canPublishNow === true,
    approveAndPublish: approveAndRollOut && ways.whenApproved === true && request.publishMode === 'all-at-once',
    approveAndRollOut,
    approve,
    requestChanges: allowed.includes('review') && ownVerdict !== 'request-changes',
    rollOut: ways.rollOut === true && !approveAndRollOut,
    cancelAutoPublish: allowed.includes('publish') && request.whenApproved !== null,
    revert:
      allowed.includes('revert') &&
      !isReverted &&
      request.unchanged !== true &&
      !changes.some(({ op, basePurged }) => op !== 'describe' && basePurged === true),
    reopen: allowed.includes('reopen') && !changes.some(({ purged }) => purged === true),
    close: allowed.includes('close') && !isRolling,
  };
  const isOffered = (action: RequestAction | undefined): action is RequestAction => action !== undefined && offered[action] === true;
  const next = waysForward(situation).find(isOffered);
  // Instances that could not be listed may exist, so publishing to all of them is only in the menu.
  const isListed = situation.preview !== undefined;
  const hasButton: typeof offered = { requestChanges: !approved && approve, publish: isListed, whenApproved: isListed };
  const common = COMMON_ACTIONS.filter((action) => hasButton[action] ?? true);
  const preferred = isRolling ? ([next, 'pause', 'rollback', 'rollbackAndClose', 'publishNow'] as const) : [next, ...common];
  const buttons = [...new Set<RequestAction | undefined>(preferred)].filter(isOffered).slice(0, isRolling ? undefined : 2);
  return { next, buttons, menu: (Object.keys(ACTION_LABELS) as RequestAction[]).filter((one) => isOffered(one) && !buttons.includes(one)) };
}
