import type { ReactElement } from 'react';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { STATE_LOOKS, stateOf } from '../rollouts/state-tone.ts';
import { Badge } from '../ui/badge.tsx';

export const STEP_LABELS = {
  create: 'proposed this',
  edit: 'edited the request, which voids all reviews',
  comment: 'commented',
  approve: 'approved',
  'request-changes': 'requested changes',
  withdraw: 'withdrew their review',
  dismiss: 'dismissed a review',
  'auto-publish': 'set it to go ahead when approved',
  'cancel-auto-publish': 'cancelled the planned publication',
  publish: 'published',
  acknowledge: 'acknowledged the emergency',
  close: 'closed this',
  reopen: 'reopened this',
  'rollout-start': 'started a rollout',
  'rollout-pause': 'paused the rollout',
  'rollout-resume': 'resumed the rollout',
  'rollout-advance': 'advanced the rollout',
  'rollout-rollback': 'rolled it back',
} as const;

/** Whether the latest rollout still matters. A rollback no longer does once the request has left that phase. */
export function hasCurrentRollout(request: RequestSummary): boolean {
  return request.rollout !== undefined && (request.rollout.state !== 'rolled-back' || phaseOf(request) === 'rolled-back');
}

/** The one state of a change request that matters most. */
export function RequestBadge({ request }: { readonly request: RequestSummary }): ReactElement {
  if (request.reverted?.isPartial === false) return <Badge>Reverted</Badge>;
  const { label, tone } = STATE_LOOKS[stateOf(request)];
  return <Badge tone={tone}>{label}</Badge>;
}
