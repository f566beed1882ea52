/** Names policies and what they cover, for error messages. */
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';

export function policyName(path: string): string {
  return `the policy of ${path === '' ? 'the cluster' : path}`;
}

/** Names what the policy of a path covers in a namespace: all of it, or the keys of one folder. */
export function coveredPart(path: string, namespace: string): string {
  const prefix = keyPrefixBelow(path, namespace) ?? '';
  return prefix === '' ? namespace : `the keys below ${prefix} in ${namespace}`;
}
