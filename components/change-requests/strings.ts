import { isActive } from '../../lib/contract/rollouts.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { lacksApprovers } from './next-actions.ts';

/** Everything that an edit of this request would undo, also if it changes only a text. */
export function editWarning(request: ChangeRequest): string {
  const effects = [
    isActive(request.rollout?.state) ? 'Saving rolls back the rollout in progress.' : [],
    request.whenApproved === null ? [] : `It cancels the planned ${request.plan === undefined ? 'publication' : 'rollout'}.`,
    'An edit voids all reviews, and whoever edits a request can no longer approve it.',
    request.allowed.includes('review') && lacksApprovers(request, 1) ? 'Too few approvers would remain.' : [],
    'To suggest a change, comment instead.',
  ];
  return effects.flat().join(' ');
}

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
