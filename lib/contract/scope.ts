/**
 * Scopes of API keys and access rules. Each element covers a namespace and all below it. A segment that is `*` stands for any one segment.
 */
import { isWithin } from './hierarchy.ts';

export function hasWildcard(pattern: string): boolean {
  return pattern.includes('*');
}

/** Whether the scope covers a namespace, or everything that a pattern covers. A null scope covers all namespaces. */
export function covers(scope: readonly string[] | null, namespace: string): boolean {
  return (
    scope === null ||
    scope.some((pattern) => (hasWildcard(pattern) ? overlap(pattern, namespace) === namespace : isWithin(namespace, pattern)))
  );
}

/** The pattern for the namespaces that both patterns cover; null if there are none. */
export function overlap(a: string, b: string): string | null {
  const [left, right] = [a.split('/'), b.split('/')];
  const segments: string[] = [];
  for (let at = 0; at < Math.max(left.length, right.length); at += 1) {
    const [one, other] = [left[at] ?? '*', right[at] ?? '*'];
    if (one !== other && one !== '*' && other !== '*') return null;
    segments.push(one === '*' ? other : one);
  }
  return segments.join('/');
}

/** The smallest scope without wildcards that contains this one. A scan of it has to filter with `covers`. */
export function enclosingScope(scope: readonly string[] | null): readonly string[] | null {
  if (scope === null || scope.some((pattern) => pattern.startsWith('*'))) return null;
  return scope.map((pattern) => pattern.replace(/\/\*.*/, ''));
}
