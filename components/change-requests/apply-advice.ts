import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';

/** For a request that a user closes. A later run of `apply` respects only a stopped request that is still open. */
export function applyAdvice({ origin, superseded }: Pick<RequestSummary, 'origin' | 'superseded'>): string | undefined {
  return origin === 'apply' && superseded !== true
    ? 'This change came from confman apply. Revert its commit too, or else the pipeline’s next run proposes it again.'
    : undefined;
}
