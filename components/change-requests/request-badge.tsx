import type { ReactElement } from 'react';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { Badge, type Tone } from '../ui/badge.tsx';

export const STEP_LABELS = {
  create: 'proposed this',
  edit: 'edited the request, which voids all reviews',
  comment: 'commented',
  approve: 'approved',
  'request-changes': 'requested changes',
  withdraw: 'withdrew their review',
  dismiss: 'dismissed a review',
  'auto-publish': 'set it to publish when approved',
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

function labelAndToneOf(request: RequestSummary): readonly [label: string, tone: Tone] {
  const { approved, reviews, outOfDate, emergency, rollout } = request;
  const phase = phaseOf(request);
  if (phase === 'draft') return ['Draft', 'neutral'];
  if (phase === 'closed') return ['Closed', 'neutral'];
  if (emergency !== null) return ['Published in an emergency', emergency.acknowledgedBy === null ? 'warn' : 'neutral'];
  if (phase === 'published') return rollout?.gaps === undefined ? ['Published', 'ok'] : ['Published, partly untested', 'warn'];
  if (phase === 'running') return ['Rolling out', 'accent'];
  if (phase === 'paused') return ['Rollout paused', 'warn'];
  if (phase === 'waiting') return ['Waiting', 'accent'];
  if (outOfDate.length > 0) return ['Out of date', 'warn'];
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return ['Changes requested', 'warn'];
  if (phase === 'rolled-back') return ['Rolled back', 'warn'];
  if (!approved) return ['Needs approval', 'accent'];
  if (phase === 'cancelled') return ['Publication cancelled', 'warn'];
  return reviews.length > 0 ? ['Approved', 'ok'] : ['Open', 'accent'];
}

/** The one state of a change request that matters most. */
export function RequestBadge({ request }: { readonly request: RequestSummary }): ReactElement {
  const [label, tone] = labelAndToneOf(request);
  return <Badge tone={tone}>{label}</Badge>;
}
