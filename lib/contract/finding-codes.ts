/** The codes of what a node finds when it checks a policy. */

/** Ways in which a change protects less than before. */
export const WEAKENINGS = [
  'schema-weakened',
  'review-weakened',
  'rollout-weakened',
  'protection-removed',
  'restriction-removed',
  'masking-removed',
  'own-removed',
  'required-removed',
  'path-exempted',
  'plan-displaced',
  'delegation-added',
  'shared',
  'unlinked',
] as const;

const WARNINGS = [
  'approver-shortage',
  'auto-publish-cancelled',
  'values-exposed',
  'history-exposed',
  'pattern-unmatched',
  'nested-keys-missed',
  'access-lost',
  'required-missing',
  'schema-keyword-ignored',
  'metric-doubtful',
  'pacing-only',
  'delegation-kept',
  'link-affected',
  'check-incomplete',
] as const;

export const FINDING_CODES = [...WEAKENINGS, ...WARNINGS] as const;
export type FindingCode = (typeof FINDING_CODES)[number];
