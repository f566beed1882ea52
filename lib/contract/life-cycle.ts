/** Where a change request stands on its way to production. docs/internals/adr/0065-one-queue-of-rollouts.md has the transitions. */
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
