import type { Query } from '@tanstack/react-query';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { isNewer } from './newest.ts';

/** Whether a 403 or 404 tells the present state. It does not if it comes from a stale node, or from an earlier state than `cached`. */
export function isDefiniteRefusal(error: unknown, cached: unknown): boolean {
  if (!isConfmanError(error) || error.problem === null || (error.status !== 403 && error.status !== 404)) return false;
  return error.staleNode === null && !isNewer(cached, { meta: { token: error.token } });
}

/** Drops the response that a definite refusal replaces, so that an open page shows the same as a fresh one. */
export function dropRefused(error: unknown, query: Query<unknown, unknown>): void {
  const { data } = query.state;
  // Without a fetch status, the refresher would take this for hydration.
  if (data !== undefined && isDefiniteRefusal(error, data)) query.setState({ data: undefined, dataUpdatedAt: 0, fetchStatus: 'idle' });
}
