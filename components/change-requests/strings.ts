export const EDIT_VOIDS_REVIEWS =
  'An edit voids all reviews, and whoever edits a request can no longer approve it. To suggest a change, comment instead.';

export const STEP_LABELS = {
  create: 'proposed this',
  edit: 'edited the request, which voids all reviews',
  comment: 'commented',
  approve: 'approved',
  'request-changes': 'requested changes',
  withdraw: 'withdrew their review',
  dismiss: 'dismissed a review',
  'auto-publish': 'turned on auto-publish',
  'cancel-auto-publish': 'turned off auto-publish',
  publish: 'published',
  acknowledge: 'acknowledged the emergency',
  close: 'closed this',
  reopen: 'reopened this',
  'rollout-start': 'started a rollout',
  'rollout-stage': 'began a stage',
  'rollout-pause': 'paused the rollout',
  'rollout-resume': 'resumed the rollout',
  'rollout-advance': 'advanced the rollout',
  'rollout-rollback': 'rolled it back',
} as const;
