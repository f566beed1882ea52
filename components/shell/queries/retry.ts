import { isConfmanError } from '../../../lib/client/errors.ts';

/** Problems of a node that lacks a version, or the rules that another group has seen. */
export const BEHIND_CODES: ReadonlySet<string> = new Set(['version-not-reached', 'rules-not-reached']);

/** Whether a read failed because the node is behind. Then it is worth repeating. */
export function isBehind(error: unknown): boolean {
  return isConfmanError(error) && BEHIND_CODES.has(error.code);
}

/** Repeats a read without limit if the node is behind. Other failures are not repeated here, because the client has done so already. */
export function retryWhileBehind(_failures: number, error: unknown): boolean {
  return isBehind(error);
}

const OUTAGE_RETRY_MS = 2000;

/** The `refetchInterval` of a query that nothing else refetches, so that the error of an outage does not outlast it. */
export function untilOutageEnds({ state: { error } }: { readonly state: { readonly error: Error | null } }): number | false {
  return isConfmanError(error) && error.retryable ? OUTAGE_RETRY_MS : false;
}
