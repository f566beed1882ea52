/** Tells which changes of groups and moves are possible now, and what they wait for. Pure functions. */
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { Registry, ShardGroup, ShardMove } from '../../lib/contract/schemas/shards.ts';
import { pluralize } from '../ui/format.ts';
import { wholePartitions } from './ranges.ts';

export const GROUP_STATE_LABELS = { active: 'active', retiring: 'retiring', retired: 'ended' } as const;

/** The group that every cluster has. It also keeps the registry. */
export const FIRST_GROUP = 'default';

/** Whether all groups except `default` are retired, or there are no others. */
export function hasSingleGroup({ groups }: Registry): boolean {
  return groups.every(({ id, state }) => id === FIRST_GROUP || state === 'retired');
}

/** Returns the groups to which data may be routed. */
export function activeGroups({ groups }: Registry): readonly ShardGroup[] {
  return groups.filter(({ state }) => state === 'active');
}

/** Returns the move that has to end before the next change; null if there is none. */
export function activeMove({ moves }: Registry): ShardMove | null {
  return moves.find(({ phase }) => phase === 'announced') ?? null;
}

/** Returns in words why a group cannot be retired; null if it can. */
export function retireBlocker({ id, state, partitions, routes }: ShardGroup, { moves }: Registry): string | null {
  if (id === FIRST_GROUP) return 'built in';
  if (state !== 'active') return GROUP_STATE_LABELS[state];
  const moveCount = moves.filter(({ from, to }) => from === id || to === id).length;
  return partitions + routes + moveCount === 0 ? null : inUseText(partitions, routes, moveCount);
}

/**
 * Returns the partitions whose data has not yet moved to the group to which they are routed, with the group that has it. If several moves
 * cover a partition, the first one decides.
 */
export function movingPartitions({ moves }: Registry): ReadonlyMap<number, string> {
  const sources = new Map<number, string>();
  for (const { from, range } of moves)
    for (const partition of wholePartitions(range)) if (!sources.has(partition)) sources.set(partition, from);
  return sources;
}

/** Returns what a move waits for, as far as is known; null if it makes progress. */
export function waitReasonOf(move: ShardMove, { moves }: Registry, status: ClusterStatus | null): string | null {
  if (move.phase !== 'announced') return null;
  const isLeaderless = (group: string): boolean => status?.groups.find(({ id }) => id === group)?.leader === null;
  if (isLeaderless(FIRST_GROUP)) return 'Waiting for a leader of default, which coordinates the move.';
  if (isLeaderless(move.from)) return `Waiting for a leader of ${move.from}, the source.`;
  if (isLeaderless(move.to)) return `Waiting for a leader of ${move.to}, the target.`;
  // Moves are carried out one after the other, in this order.
  const earlierMove = moves.slice(0, moves.indexOf(move)).find(({ phase }) => phase === 'announced');
  return move.step === 'announced' && earlierMove !== undefined ? `Waiting for ${earlierMove.id} to finish.` : null;
}

/** Returns the request that keeps the data of an undone move in its place; null if one request is not enough. */
export function stayRequest(
  move: ShardMove,
  { routes }: Registry,
): { readonly partitions: readonly number[] } | { readonly prefix: string } | null {
  const { range } = move;
  if (range.every(({ prefix }) => prefix === null)) return { partitions: wholePartitions(range) };
  const [part] = range;
  if (range.length !== 1 || part === undefined || part.prefix === null || part.partitions !== null) return null;
  return routes.some(({ prefix }) => prefix === part.prefix) ? { prefix: part.prefix } : null;
}

function inUseText(partitionCount: number, routes: number, moves: number): string {
  return `in use: ${[
    ...(partitionCount === 0 ? [] : [pluralize(partitionCount, 'partition', 'partitions')]),
    ...(routes === 0 ? [] : [pluralize(routes, 'route', 'routes')]),
    ...(moves === 0 ? [] : [pluralize(moves, 'move', 'moves')]),
  ].join(', ')}`;
}
