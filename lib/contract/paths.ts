/**
 * Maps the paths of Consul's protocol to entries. The path of an entry consists of its namespace, `/` and its key. A read by path finds the
 * entry wherever the namespace ends and the key begins.
 */
import { isKey, isNamespace, keyError } from './names.ts';
import { ROOT_NAMESPACE } from './hierarchy.ts';

export interface EntryName {
  readonly namespace: string;
  readonly key: string;
}

export function pathOf({ namespace, key }: EntryName): string {
  return namespace === ROOT_NAMESPACE ? key : `${namespace}/${key}`;
}

/** Normalises a path for reading. Removes a leading slash, and the second of two slashes in a row. */
export function readablePath(text: string): string {
  return text.replaceAll(/\/{2,}/g, '/').replace(/^\//, '');
}

/** Returns all entries that a path may name, the one with the longest namespace first. */
export function candidatesOf(path: string): readonly EntryName[] {
  const found: EntryName[] = [];
  for (let at = path.lastIndexOf('/'); at > 0; at = path.lastIndexOf('/', at - 1)) {
    const [namespace, key] = [path.slice(0, at), path.slice(at + 1)];
    if (namespace !== ROOT_NAMESPACE && isNamespace(namespace) && isKey(key)) found.push({ namespace, key });
  }
  if (isKey(path)) found.push({ namespace: ROOT_NAMESPACE, key: path });
  return found;
}

/** Returns the rule that a path breaks if a client wants to write to it; null if it is valid. */
export function pathError(path: string): string | null {
  if (path === '') return 'Missing key name';
  if (path.startsWith('/')) return 'a path may not begin with "/": clients that follow a redirect for it store an empty value';
  if (path.includes('//')) return 'a path may not contain "//": clients that follow a redirect for it store an empty value';
  if (path.endsWith('/')) return 'a folder holds no value: leave out the "/" at the end';
  return candidatesOf(path).length > 0 ? null : (keyError(path) ?? 'no namespace covers it, and it is too long for one key');
}

/**
 * Returns the namespace and key for a path that has no entry yet: the longest existing namespace that contains it, or else a new namespace
 * named after the first segment. Therefore an ordinary tree is one namespace, with one order and one transaction.
 *
 * @param exists whether a namespace with this name exists
 */
export function newEntryNameOf(path: string, exists: (namespace: string) => boolean): EntryName | null {
  const candidates = candidatesOf(path);
  const inNamespace = candidates.filter(({ namespace }) => namespace !== ROOT_NAMESPACE);
  return inNamespace.find(({ namespace }) => exists(namespace)) ?? inNamespace.at(-1) ?? candidates.at(-1) ?? null;
}

/** Keys of one namespace that begin with `keyPrefix`. A prefix of paths selects one such range in each namespace. */
export interface PathRange {
  readonly namespace: string;
  readonly keyPrefix: string;
}

/** Returns the namespaces that contain a prefix: for `shop/prod/d` they are `shop` and `shop/prod`. */
export function namespacesAbove(prefix: string): readonly string[] {
  const found: string[] = [];
  for (let at = prefix.indexOf('/'); at > 0; at = prefix.indexOf('/', at + 1)) found.push(prefix.slice(0, at));
  return found.filter(isNamespace);
}

/** Returns the keys of a namespace that a prefix of paths selects; null if there are none. */
export function rangeWithin(prefix: string, namespace: string): PathRange | null {
  if (namespace === ROOT_NAMESPACE) return { namespace, keyPrefix: prefix };
  const folder = `${namespace}/`;
  if (folder.startsWith(prefix)) return { namespace, keyPrefix: '' };
  return prefix.startsWith(folder) ? { namespace, keyPrefix: prefix.slice(folder.length) } : null;
}

/**
 * Cuts paths after the first separator that follows the prefix, and returns each result once and in order. These are the contents of one
 * folder.
 */
export function foldedPaths(paths: readonly string[], prefix: string, separator: string): readonly string[] {
  if (separator === '') return paths;
  const folded: string[] = [];
  for (const path of paths) {
    const end = path.indexOf(separator, prefix.length);
    const shown = end < 0 ? path : path.slice(0, end + separator.length);
    if (folded.at(-1) !== shown) folded.push(shown);
  }
  return folded;
}
