/** Chooses and words the errors and notices of a call that has made several attempts. */
import type { ProblemCode } from '../../contract/problems.ts';
import { ConfmanError } from '../errors.ts';

/**
 * Whether the error of an attempt explains less than that of an earlier one: the time of the call was over, or nobody responded where a
 * node has responded, or a permanent error has occurred, before.
 * This is for reads. A write keeps its last error, because its last attempt may have taken effect.
 */
export function explainsLess(error: ConfmanError, earlier: ConfmanError): boolean {
  const isFromNode = earlier.problem !== null || earlier.staleNode !== null;
  return error.code === 'deadline' || (error.code === 'unreachable' && (isFromNode || earlier.permanent));
}

const OUTAGES: ReadonlyMap<string, string> = new Map([
  ['no-leader', 'the cluster has no leader, which needs a majority of its nodes'],
  ['read-index-timeout', 'a node could not confirm the latest state, as without a quorum'],
]);

/** Adds the cause that an earlier response gave to an attempt without a response. The code stays, because this attempt may have taken effect. */
export function withOutage(error: ConfmanError, problemCode: string): ConfmanError {
  const { code, message, status, retryable, permanent, endpoint } = error;
  const outage = OUTAGES.get(problemCode);
  if (outage === undefined || (code !== 'deadline' && code !== 'unreachable')) return error;
  const text = `${outage}; last attempt: ${message}`;
  return new ConfmanError(code, text, { status, retryable, permanent, endpoint: endpoint ?? undefined, cause: error });
}

export function explainDropped(code: ProblemCode, version: string): string {
  switch (code) {
    case 'version-of-another-cluster':
      return `this is not the same cluster as before; what you saw or changed at ${version} belongs to the other one`;
    case 'version-of-another-lineage':
      return `this is not the copy of the cluster that was asked before; one of the two was restored from a backup; what you saw or changed at ${version} belongs to the other one`;
    case 'version-from-the-future':
      return `this cluster has lost what it had at ${version}: values have returned to an earlier state, and changes since then are lost`;
    case 'version-lost-in-restore':
      return `this cluster was restored from a backup or recovered: values have returned to a state before ${version}, and changes since then are lost`;
    default:
      return `this cluster's log no longer has ${version}: values have returned to an earlier state, and changes since then are lost`;
  }
}
