import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';

export const STOP_EFFECT = 'Its keys are stopped, so pipelines leave them as they are.';

/** For a request that a user gives up. @param isStopped whether its keys have a stop that binds pipelines */
export function applyAdvice({ origin, superseded }: Pick<RequestSummary, 'origin' | 'superseded'>, isStopped: boolean): string | undefined {
  if (origin !== 'apply' || superseded === true) return undefined;
  const otherwise = isStopped ? 'the pipeline skips this namespace' : 'the pipeline’s next run proposes it again';
  return `This change came from confman apply. Revert its commit too, or else ${otherwise}.`;
}
