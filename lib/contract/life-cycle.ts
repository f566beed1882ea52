/** Where a change request stands on its way to production. docs/internals/adr/0065-one-queue-of-rollouts.md has the transitions. */
import { type RolloutState, isActive } from './rollouts.ts';
import type { RequestSummary } from './schemas/change-requests.ts';

export type Phase =
  | 'draft'
  | 'open'
  | 'scheduled'
  | 'waiting'
  | 'running'
  | 'paused'
  | 'published'
  | 'rolled-back'
  | 'cancelled'
  | 'closed';

type Facts = Pick<RequestSummary, 'state' | 'whenApproved' | 'rollout' | 'waiting' | 'stopped'>;

export function phaseOf({ state, whenApproved, rollout, waiting, stopped }: Facts): Phase {
  if (state !== 'open') return state;
  if (rollout?.state === 'running' || rollout?.state === 'paused') return rollout.state;
  if (whenApproved !== null) return waiting === undefined ? 'scheduled' : 'waiting';
  return stopped?.kind ?? (rollout?.state === 'rolled-back' && rollout.outdated !== true ? 'rolled-back' : 'open');
}

/** Whether a request is rolling out, or will be published without a further command. */
export function isUnderWay(request: {
  readonly whenApproved: object | null;
  readonly rollout?: { readonly state: RolloutState } | undefined;
}): boolean {
  return request.whenApproved !== null || isActive(request.rollout?.state);
}

/** Tells a user's cancellation of an automatic publication from the leader's, which alone is stored with a reason. */
export function isCancelledByUser({ text }: { readonly text: string }): boolean {
  return text === '';
}
