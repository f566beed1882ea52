/** Lists names in natural order from an index in byte order. It reads the children of the folders that it enters, and skips the rest. */
import { isWithin } from './hierarchy.ts';
import { partitionPoint } from '../kernel/partition-point.ts';
import { byPath, bySegment, depthOf } from './name-order.ts';

/** Returns the first name in `[from, to)`, in byte order. */
export type SeekName = (from: string, to: string) => string | undefined;

export interface NameWalk {
  /** Greatest number of segments. */
  readonly depth?: number | undefined;
  /** Whether each path with `depth` segments yields the first and the last name at or below it. */
  readonly outline?: boolean | undefined;
}

interface Child {
  readonly path: string;
  readonly isName: boolean;
  hasChildren: boolean;
}

function readChildren(seek: SeekName, parent: string): readonly Child[] {
  const prefix = parent === '' ? '' : `${parent}/`;
  // Names are ASCII, and `0` follows `/`.
  const end = `${prefix}\u007F`;
  const children = new Map<string, Child>();
  for (let name = seek(prefix, end); name !== undefined;) {
    const slash = name.indexOf('/', prefix.length);
    const path = slash === -1 ? name : name.slice(0, slash);
    const child = children.get(path) ?? { path, isName: slash === -1, hasChildren: false };
    child.hasChildren = slash !== -1;
    children.set(path, child);
    name = seek(slash === -1 ? `${path}\0` : `${path}0`, end);
  }
  return [...children.values()].toSorted((a, b) => bySegment(a.path.slice(prefix.length), b.path.slice(prefix.length)));
}

/** Returns up to `count` names that follow `after`. */
export function walkNames(seek: SeekName, { depth, outline }: NameWalk, after: string | null, count: number): readonly string[] {
  const read = new Map<string, readonly Child[]>();
  const childrenOf = ({ path, hasChildren }: Child): readonly Child[] => {
    const children = read.get(path) ?? (hasChildren ? readChildren(seek, path) : []);
    read.set(path, children);
    return children;
  };
  const edgeOf = (child: Child, side: 0 | -1): string => {
    const next = side === 0 && child.isName ? undefined : childrenOf(child).at(side);
    return next === undefined ? child.path : edgeOf(next, side);
  };
  const follows = (name: string): boolean => after === null || byPath(name, after) > 0;
  const names: string[] = [];
  const visit = (parent: Child): void => {
    for (const child of childrenOf(parent)) {
      if (names.length >= count) return;
      if (!follows(child.path) && !isWithin(after ?? '', child.path)) continue;
      const isDeepest = depthOf(child.path) === depth;
      if (isDeepest && outline === true) names.push(...new Set([edgeOf(child, 0), edgeOf(child, -1)].filter(follows)));
      else if (child.isName && follows(child.path)) names.push(child.path);
      if (!isDeepest) visit(child);
    }
  };
  visit({ path: '', isName: false, hasChildren: true });
  return names.slice(0, count);
}

/** `walkNames` for items in memory. */
export function walkItems<T extends { readonly namespace: string }>(
  items: readonly T[],
  walk: NameWalk,
  after: string | null,
  count: number,
): readonly T[] {
  const byName = new Map(items.map((item) => [item.namespace, item]));
  // In an outline, `after` may have been the first name of its path, which then gets no second one.
  const names = [...byName.keys(), ...(after === null ? [] : [after])].toSorted();
  const seek: SeekName = (from, to) => {
    const next = names[partitionPoint(names, (name) => name < from)];
    return next !== undefined && next < to ? next : undefined;
  };
  return walkNames(seek, walk, after, count).flatMap((name) => byName.get(name) ?? []);
}
