/** What a subscriber follows, and the topics by which it is found. Pure. */
import { isWithin, ROOT_NAMESPACE } from '../../../lib/contract/hierarchy.ts';
import { candidatesOf, pathOf, rangeWithin } from '../../../lib/contract/paths.ts';
import { topicsOfFilter, topicsOfNamespace } from './audiences.ts';

/** A namespace, alone or with those below it; null for all that the subscriber may read. */
export interface Scope {
  readonly namespace: string | null;
  readonly subtree: boolean;
  /** Start of the keys that are followed. */
  readonly prefix?: string | undefined;
}

/** One path of Consul's protocol, or all that begin with it. */
export interface PathSubject {
  readonly path: string;
  readonly isPrefix: boolean;
}

export type Subject = Scope | PathSubject;

/** Marks the topic of the paths that begin with a folder. */
const BELOW = '>';

export const folderOf = ({ path }: PathSubject): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/** Topics under which a subscriber is found. A path may be in any namespace above it, and a prefix also covers those below its folder. */
export function topicsOf(follows: Subject): readonly string[] {
  if (!('path' in follows)) return topicsOfFilter({ namespacePrefix: follows.namespace, subtree: follows.subtree, scope: null });
  const folder = folderOf(follows);
  const above = topicsOfNamespace(folder).filter((topic) => topic.endsWith('/'));
  return [...(follows.isPrefix ? [`${folder}/`] : []), ...above.map((topic) => BELOW + topic)];
}

/** The topics of all subjects that may concern a namespace. */
export function topicsConcerning(namespace: string): readonly string[] {
  return [...topicsOfNamespace(namespace), `${BELOW}${namespace === ROOT_NAMESPACE ? '/' : `${namespace}/`}`];
}

/** Whether a subscriber follows an entry or, if `key` is null, anything in a namespace. */
export function concerns(follows: Subject, namespace: string, key: string | null): boolean {
  if ('path' in follows) {
    const { path, isPrefix } = follows;
    if (key === null)
      return isPrefix ? rangeWithin(path, namespace) !== null : candidatesOf(path).some((name) => name.namespace === namespace);
    const entryPath = pathOf({ namespace, key });
    return isPrefix ? entryPath.startsWith(path) : entryPath === path;
  }
  if (key !== null && !key.startsWith(follows.prefix ?? '')) return false;
  return follows.namespace === null || follows.namespace === namespace || (follows.subtree && isWithin(namespace, follows.namespace));
}
