/**
 * Which entries a policy and its patterns cover. A policy covers the path of an entry, wherever its namespace ends and its key begins:
 * the policy of `shop/prod` knows both `db/password` in `shop/prod` and `prod/db/password` in `shop` as `db/password`.
 */
import { NAMESPACE_SEGMENTS_MAX, isWithin, ROOT_NAMESPACE } from './hierarchy.ts';
import { matchesPattern } from './patterns.ts';

/** Returns the start of the keys of a namespace that are below a path: empty for all keys, and null for none. */
export function keyPrefixBelow(path: string, namespace: string): string | null {
  if (path === '' || isWithin(namespace, path)) return '';
  if (namespace === ROOT_NAMESPACE) return `${path}/`;
  return isWithin(path, namespace) ? `${path.slice(namespace.length + 1)}/` : null;
}

/** Whether an entry is below a path. Without a key, whether the whole namespace is. */
export function isBelow(path: string, namespace: string, key: string = ''): boolean {
  const prefix = keyPrefixBelow(path, namespace);
  return prefix !== null && key.startsWith(prefix);
}

function foldersOf(path: string): string[] {
  const found: string[] = [];
  for (let end = path.indexOf('/'); end >= 0 && found.length < NAMESPACE_SEGMENTS_MAX; end = path.indexOf('/', end + 1))
    found.unshift(path.slice(0, end));
  return found;
}

/** Returns the paths whose policies cover a namespace, or one of its entries. The nearest comes first, and the whole cluster last. */
export function policyPaths(namespace: string, key: string = ''): readonly string[] {
  const paths = foldersOf(`${namespace}/${key}`);
  if (namespace === ROOT_NAMESPACE) return [...new Set([...foldersOf(key), ...paths, ''])];
  if (namespace !== '') paths.push('');
  return paths;
}

/**
 * Whether a pattern of the policy at `path` matches an entry.
 *
 * A pattern with a slash matches the end of the entry's path below the policy, in whole segments. Any other pattern matches only the key,
 * so that `**token**` does not cover all of a namespace `token-service`.
 */
export function matchesEntry(
  pattern: string,
  path: string,
  namespace: string,
  key: string,
  matches: (pattern: string, text: string) => boolean = matchesPattern,
): boolean {
  const prefix = keyPrefixBelow(path, namespace);
  if (prefix === null || !key.startsWith(prefix)) return false;
  if (!pattern.includes('/')) return matches(pattern, key.slice(prefix.length));
  const relativePath = prefix === '' ? `${namespace}/${key}`.slice(path === '' ? 0 : path.length + 1) : key.slice(prefix.length);
  return matches(pattern, relativePath) || matches(`**/${pattern}`, relativePath);
}
