import type { ReactElement } from 'react';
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

/** Whether the present changes of an open request were rolled out, and rolled back. */
export function isRolledBack({ state, rollout }: RequestSummary): boolean {
  return state === 'open' && rollout?.state === 'rolled-back' && rollout.outdated !== true;
}

/** Whether the latest rollout still matters. A rollback no longer does once the request is edited, published or closed. */
export function hasCurrentRollout(request: RequestSummary): boolean {
  return request.rollout !== undefined && (request.rollout.state !== 'rolled-back' || isRolledBack(request));
}

function labelAndToneOf(request: RequestSummary): readonly [label: string, tone: Tone] {
  const { state, approved, reviews, outOfDate, emergency, rollout } = request;
  if (state === 'draft') return ['Draft', 'neutral'];
  if (state === 'closed') return ['Closed', 'neutral'];
  if (emergency !== null) return ['Published in an emergency', emergency.acknowledgedBy === null ? 'warn' : 'neutral'];
  if (state === 'published') return ['Published', 'ok'];
  if (rollout?.state === 'running') return ['Rolling out', 'accent'];
  if (rollout?.state === 'paused') return ['Rollout paused', 'warn'];
  if (outOfDate.length > 0) return ['Out of date', 'warn'];
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return ['Changes requested', 'warn'];
  if (isRolledBack(request)) return ['Rolled back', 'warn'];
  if (!approved) return ['Needs approval', 'accent'];
  return reviews.length > 0 ? ['Approved', 'ok'] : ['Open', 'accent'];
}

/** The one state of a change request that matters most. */
export function RequestBadge({ request }: { readonly request: RequestSummary }): ReactElement {
  const [label, tone] = labelAndToneOf(request);
  return <Badge tone={tone}>{label}</Badge>;
}
