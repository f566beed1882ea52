/** Decides what Enter does in the review. */

export interface ReviewFacts {
  /** Whether the page's own fields allow a save. */
  readonly areFieldsReady: boolean;
  /** Whether a read may still change `areFieldsReady`. It includes the policies of a typed name. */
  readonly isChecking: boolean;
  /** Whether the inherited values or the policies are still being read, so that there is no diff yet. */
  readonly isResolving: boolean;
  /** Whether the instances that a rollout would reach are still being read. */
  readonly isLoadingInstances: boolean;
  readonly hasObstacle: boolean;
  /** Whether every name that confirms a deletion has been typed. */
  readonly isConfirmed: boolean;
  readonly isPlanValid: boolean;
  readonly isSaving: boolean;
}

export interface Readiness {
  /** `queue` saves when the wait ends, if the review allows it then. */
  readonly onEnter: 'save' | 'queue' | 'refuse';
  /** Whether a read is under way for which a queued Enter waits. */
  readonly isWaiting: boolean;
}

export function readinessOf(facts: ReviewFacts): Readiness {
  const isWaiting = facts.isChecking || facts.isLoadingInstances;
  const isValid = facts.areFieldsReady && facts.isConfirmed && facts.isPlanValid && !facts.hasObstacle;
  // An Enter before the diff is shown counts only during a check, which reads the policies of a typed name.
  const isTooEarly = facts.isResolving && !facts.isChecking;
  if (!isValid || isTooEarly || facts.isSaving) return { onEnter: 'refuse', isWaiting };
  return { onEnter: isWaiting ? 'queue' : 'save', isWaiting };
}
