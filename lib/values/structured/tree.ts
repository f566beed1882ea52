/** Arranges entries as nested maps and lists: the inverse of flattening. */
import type { ParsedEntry } from '../entry.ts';
import type { Shape } from '../shape.ts';

export type Members = readonly (readonly [name: string, tree: Tree])[];

export type Tree =
  | { readonly kind: 'entry'; readonly entry: ParsedEntry }
  | { readonly kind: 'map'; readonly members: Members }
  | { readonly kind: 'list'; readonly items: readonly Tree[] };

/** The keys that begin alike. Children are named by the text that continues the key, such as `/pool` or `[0]`. */
interface Branch {
  entry?: ParsedEntry;
  readonly children: Map<string, Branch>;
}

/**
 * Returns the members of the top-level map. Where a name has a value and also keys below it, as `level.org` and `level.org.web` have,
 * those keys stay joined, so that flattening gives the same entries again.
 */
export function unflatten(entries: readonly ParsedEntry[], { separator, lists }: Shape): Members {
  if (typeof separator !== 'string') return entries.map((entry) => [entry.key, { kind: 'entry', entry }]);
  const root: Branch = { children: new Map() };
  for (const entry of entries) {
    let branch = root;
    for (const step of stepsOf(entry.key, separator, lists === 'brackets')) {
      const child = branch.children.get(step) ?? { children: new Map() };
      branch.children.set(step, child);
      branch = child;
    }
    branch.entry = entry;
  }
  const isNamed = (step: string): boolean => step.startsWith(separator);
  const membersOf = ({ children }: Branch): Members =>
    [...children].flatMap(([step, child]) => branchMembers(step.slice(separator.length), child));
  /** Returns the members that a branch adds to the map around it. */
  const branchMembers = (name: string, branch: Branch): Members => {
    const { entry, children } = branch;
    if (entry === undefined) {
      const items = lists === undefined ? null : itemsOf(branch);
      if (items !== null) return [[name, { kind: 'list', items }]];
      if ([...children.keys()].every(isNamed)) return [[name, { kind: 'map', members: membersOf(branch) }]];
    }
    const joined = [...children].flatMap(([step, child]) => branchMembers(name + step, child));
    return entry === undefined ? joined : [[name, { kind: 'entry', entry }], ...joined];
  };
  /** Returns the items of a branch whose children are numbered from 0 without a gap, and each make one value. */
  const itemsOf = (branch: Branch): readonly Tree[] | null =>
    isList(branch) ? indexedChildren(branch).flatMap((child) => branchMembers('', child).map(([, tree]) => tree)) : null;
  const indexedChildren = ({ children }: Branch): readonly Branch[] =>
    [...children.keys()].flatMap((_, at) => children.get(lists === 'brackets' ? `[${at}]` : separator + at) ?? []);
  const isList = (branch: Branch): boolean => {
    const items = indexedChildren(branch);
    return items.length === branch.children.size && items.every(isOneValue);
  };
  const isOneValue = (branch: Branch): boolean =>
    branch.entry === undefined ? [...branch.children.keys()].every(isNamed) || isList(branch) : branch.children.size === 0;
  return membersOf(root);
}

/** Divides a key into steps that each begin with the separator or a bracket. A key with an empty segment is one step. */
function stepsOf(key: string, separator: string, hasBrackets: boolean): readonly string[] {
  const segments = key.split(separator);
  if (segments.includes('')) return [separator + key];
  return (hasBrackets ? withWholeBrackets(segments, separator) : segments).flatMap((segment) => {
    const [name = '', ...indices] = hasBrackets ? segment.split(/(?=(?:\[\d+\])+$)/) : [segment];
    return [separator + name, ...indices];
  });
}

/** Joins the segments of a name in brackets, which Spring takes as one key of a map: `[a.b]`. */
function withWholeBrackets(segments: readonly string[], separator: string): readonly string[] {
  const joined: string[] = [];
  let isOpen = false;
  for (const segment of segments) {
    joined.push(isOpen ? [joined.pop(), segment].join(separator) : segment);
    isOpen = (isOpen || segment.startsWith('[')) && !segment.includes(']');
  }
  return joined;
}
