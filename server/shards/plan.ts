import { assert, must } from '../../lib/kernel/assert.ts';
import { selfAndAncestors } from './paths.ts';
import { PARTITIONS, type PlannedMove, type RangePart, type Routing } from './types.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';

/**
 * Plans the moves between two routings: one for each pair of groups, with disjoint ranges that cover exactly the namespaces whose group
 * differs.
 *
 * The namespaces are divided into cells that both routings treat as one: by the longest prefix that either of them names, and by partition.
 * Any change of routes can then be planned by comparing the groups cell by cell.
 *
 * @param pendingMoves moves that `before` counts as made and that have not happened; their ranges are still in `from`, and the first move of a
 * range decides
 * @returns moves ordered by `from`, then by `to`
 */
export function planMoves(before: Routing, after: Routing, pendingMoves: readonly PlannedMove[] = []): readonly PlannedMove[] {
  const namedPrefixes = [...before.routes, ...after.routes].map(({ prefix }) => prefix);
  for (const part of pendingMoves.flatMap(({ range }) => range))
    namedPrefixes.push(...(part.prefix === null ? [] : [part.prefix]), ...part.except);
  const prefixes = [...new Set(namedPrefixes)].toSorted();
  const moves = new Map<string, { readonly from: string; readonly to: string; readonly range: RangePart[] }>();
  const groupsBefore = new Map(before.routes.map(({ prefix, group }) => [prefix, group]));
  const groupsAfter = new Map(after.routes.map(({ prefix, group }) => [prefix, group]));
  for (const prefix of [null, ...prefixes]) {
    const from = actualGroups(groupsOf(groupsBefore, before.partitions, prefix), pendingMoves, prefix);
    const to = groupsOf(groupsAfter, after.partitions, prefix);
    for (const { pair, partitions } of differences(from, to)) {
      const key = `${pair.from} ${pair.to}`;
      const move = moves.get(key) ?? { ...pair, range: [] };
      moves.set(key, move);
      move.range.push({ prefix, except: childrenOf(prefixes, prefix), partitions: partitions.length === PARTITIONS ? null : partitions });
    }
  }
  return [...moves.entries()].toSorted(([a], [b]) => (a < b ? -1 : 1)).map(([, move]) => move);
}

/** Group of each partition below a prefix. They are all the same if a route covers the prefix. */
function groupsOf(routes: ReadonlyMap<string, string>, partitions: readonly string[], prefix: string | null): readonly string[] {
  if (prefix !== null) {
    for (const above of selfAndAncestors(prefix)) {
      const group = routes.get(above);
      if (group !== undefined) return Array.from({ length: PARTITIONS }, () => group);
    }
  }
  return partitions;
}

/** Groups that really have a cell's data. Moves that have not happened leave a part of it with the old group. */
function actualGroups(groups: readonly string[], pendingMoves: readonly PlannedMove[], prefix: string | null): readonly string[] {
  if (pendingMoves.length === 0) return groups;
  const result = [...groups];
  for (const { from, range } of pendingMoves.toReversed()) {
    for (const part of range) {
      if (!hasCell(part, prefix)) continue;
      if (part.partitions === null) result.fill(from);
      else for (const partition of part.partitions) result[partition] = from;
    }
  }
  return result;
}

/** Whether a part of a range contains a cell, whatever its partitions. All prefixes in the part are prefixes of cells. */
function hasCell({ prefix, except }: RangePart, cell: string | null): boolean {
  if (cell === null) return prefix === null;
  if (prefix !== null && !isWithin(cell, prefix)) return false;
  return !except.some((below) => isWithin(cell, below));
}

interface Difference {
  readonly pair: { readonly from: string; readonly to: string };
  readonly partitions: number[];
}

function differences(from: readonly string[], to: readonly string[]): readonly Difference[] {
  const found = new Map<string, Difference>();
  for (let partition = 0; partition < PARTITIONS; partition += 1) {
    const pair = { from: must(from[partition], 'every partition has a group'), to: must(to[partition], 'every partition has a group') };
    if (pair.from === pair.to) continue;
    const key = `${pair.from} ${pair.to}`;
    const difference = found.get(key);
    if (difference === undefined) found.set(key, { pair, partitions: [partition] });
    else difference.partitions.push(partition);
  }
  return [...found.values()];
}

/** The direct children of a prefix among `prefixes`; for null, the topmost ones. */
function childrenOf(prefixes: readonly string[], parent: string | null): readonly string[] {
  const below = prefixes.filter((prefix) => prefix !== parent && (parent === null || isWithin(prefix, parent)));
  return below.filter((prefix) => !below.some((other) => other !== prefix && isWithin(prefix, other)));
}

/**
 * Spreads partitions evenly over groups with as few moves as possible. A group with too many gives away its highest ones.
 *
 * @param groups groups that may have partitions, at least one; all others lose theirs
 */
export function balance(partitions: readonly string[], groups: readonly string[]): readonly string[] {
  assert(groups.length > 0, () => 'there is no group to spread partitions over');
  const sorted = [...new Set(groups)].toSorted();
  const counts = new Map(sorted.map((group) => [group, partitions.filter((owner) => owner === group).length]));
  // The groups with the most partitions keep the remainder, which saves moves.
  const byCount = sorted.toSorted((a, b) => (counts.get(b) ?? 0) - (counts.get(a) ?? 0));
  const [share, remainder] = [Math.floor(PARTITIONS / sorted.length), PARTITIONS % sorted.length];
  const room = new Map(byCount.map((group, rank) => [group, share + (rank < remainder ? 1 : 0)]));
  const result = partitions.map((owner) => {
    const left = room.get(owner) ?? 0;
    if (left === 0) return null;
    room.set(owner, left - 1);
    return owner;
  });
  const freeSlots = sorted.flatMap((group) => Array.from({ length: room.get(group) ?? 0 }, () => group));
  return result.map((owner) => owner ?? must(freeSlots.shift(), 'shares add up to all partitions'));
}
