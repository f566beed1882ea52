import { byPath, bySegment } from '../../../lib/contract/name-order.ts';
import { byStage } from '../../../lib/contract/stages.ts';

/** A folder with more children is not sorted by stage, so that its rows keep their order when further ones are loaded. */
const ENVIRONMENTS_MAX = 20;

/** The part of a folder that has not been loaded. */
export interface Gap {
  readonly state: 'more' | 'loading' | 'failed';
  /** The last name before it; null if nothing is loaded, and undefined for a gap at the very end. */
  readonly after?: string | null;
}

/** A row of the tree: a namespace, a folder that only contains other namespaces, or a gap in the folder `path`. */
export interface TreeRow {
  readonly kind: 'namespace' | 'folder' | Gap['state'];
  /** Whole path, such as `teams/payments`. */
  readonly path: string;
  /** Last segments of the path, such as `payments/prod`. Folders with a single child are combined with it in one row. */
  readonly label: string;
  readonly depth: number;
  readonly hasChildren: boolean;
  readonly open: boolean;
}

interface Branch {
  readonly path: string;
  readonly label: string;
  isNamespace: boolean;
  /** The best rank of the names at and below it. */
  rank: number;
  readonly children: Map<string, Branch>;
}

function buildTree(names: readonly string[], rankOf: (name: string) => number): Branch {
  const root: Branch = { path: '', label: '', isNamespace: false, rank: 0, children: new Map() };
  for (const name of names) {
    const rank = rankOf(name);
    let branch = root;
    for (const segment of name.split('/')) {
      let child = branch.children.get(segment);
      if (child === undefined) {
        child = {
          path: branch.path === '' ? segment : `${branch.path}/${segment}`,
          label: segment,
          isNamespace: false,
          rank,
          children: new Map(),
        };
        branch.children.set(segment, child);
      }
      child.rank = Math.min(child.rank, rank);
      branch = child;
    }
    branch.isNamespace = true;
  }
  return root;
}

/**
 * Returns the visible rows of the tree, from top to bottom.
 *
 * @param levels the folders that are read separately, each with its gap
 * @param rankOf puts the branches with the best matches of a filter first
 */
export function treeRows(
  names: readonly string[],
  isOpen: (path: string) => boolean,
  levels: ReadonlyMap<string, Gap | null>,
  rankOf: (name: string) => number = () => 0,
): readonly TreeRow[] {
  const rows: TreeRow[] = [];
  const addRow = (child: Branch, depth: number): void => {
    let branch = child;
    let label = child.label;
    for (let only = onlyChild(branch); only !== null; only = onlyChild(branch)) {
      branch = only;
      label = `${label}/${only.label}`;
    }
    const hasChildren = branch.children.size > 0;
    const open = hasChildren && isOpen(branch.path);
    rows.push({ kind: branch.isNamespace ? 'namespace' : 'folder', path: branch.path, label, depth, hasChildren, open });
    if (open) addChildren(branch, depth + 1);
  };
  const addChildren = ({ path, children }: Branch, depth: number): void => {
    const { state, after } = levels.get(path) ?? {};
    const compare = depth === 0 || children.size > ENVIRONMENTS_MAX ? bySegment : byStage;
    const sorted = after === null ? [] : [...children.values()].toSorted((a, b) => a.rank - b.rank || compare(a.label, b.label));
    // Beyond a gap, only folders that are read themselves are known well enough to be shown.
    const isBeyond = (child: Branch): boolean => typeof after === 'string' && byPath(child.path, after) > 0;
    for (const child of sorted) if (!isBeyond(child)) addRow(child, depth);
    if (state !== undefined) rows.push({ kind: state, path, label: '', depth, hasChildren: false, open: false });
    for (const child of sorted) if (isBeyond(child) && levels.has(child.path)) addRow(child, depth);
  };
  addChildren(buildTree(names, rankOf), 0);
  return rows;
}

function onlyChild(branch: Branch): Branch | null {
  if (branch.isNamespace || branch.children.size !== 1) return null;
  return [...branch.children.values()][0] ?? null;
}
