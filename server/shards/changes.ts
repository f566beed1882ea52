/**
 * Changes of the registry, as pure functions from one value to the next. A refused change leaves the registry as it is. The log of
 * `default` orders the changes, and each raises the epoch by one.
 */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { planMoves } from './plan.ts';
import type { FirstMember, Registry, RegistryGroup, RegistryMove } from './registry.ts';
import { PARTITIONS, type PlannedMove, ROUTES_MAX, type Routing } from './types.ts';

/** Maximum number of groups at a time. A token has at most 64 elements: one for each group, and one for the registry. */
export const GROUPS_MAX = 63;

/** The registry as it is stored: without its ledger, which only grows, and with the previous routes while the last change can be undone. */
export interface RegistryRecord extends Omit<Registry, 'ledger'> {
  /** Routes before the last change, as long as none of its moves is finished; otherwise null. */
  readonly undo: (Routing & { readonly moves: readonly RegistryMove[] }) | null;
}

/** Reason why a change is refused. `detail` says it in words. */
export type RegistryRefusal =
  | 'epoch-changed'
  | 'move-in-progress'
  | 'rewrite-in-progress'
  | 'group-exists'
  | 'group-not-found'
  | 'group-in-use'
  | 'too-many-groups'
  | 'member-change-pending'
  | 'move-not-found'
  | 'nothing-to-change'
  | 'invalid-registry';

export interface RefusedChange {
  readonly code: RegistryRefusal;
  readonly detail: string;
}

/** The registry after a change, or the reason for a refusal. `same`: nothing had to change. */
export type RegistryChange =
  | { readonly kind: 'changed'; readonly registry: RegistryRecord }
  | { readonly kind: 'same' }
  | ({ readonly kind: 'refused' } & RefusedChange);

function refusal(code: RegistryRefusal, detail: string): RegistryChange {
  return { kind: 'refused', code, detail };
}

function withChange(registry: RegistryRecord, change: Partial<RegistryRecord>): RegistryChange {
  return { kind: 'changed', registry: { ...registry, ...change, epoch: registry.epoch + 1 } };
}

function groupOf(registry: RegistryRecord, id: string): RegistryGroup | undefined {
  return registry.groups.find((group) => group.id === id);
}

function announcedMove(registry: RegistryRecord): RegistryMove | undefined {
  return registry.moves.find(({ phase }) => phase === 'announced');
}

function inProgressRefusal({ id, from, to }: RegistryMove): RegistryChange {
  return refusal('move-in-progress', `the move ${id} from ${from} to ${to} is under way: wait for its end, or call it off`);
}

/** State of `default` at the entry that creates a group. */
export interface CreationContext {
  /** Index of that entry in the log of `default`. */
  readonly index: number;
  readonly level: number;
  readonly voters: readonly FirstMember[];
  /** Whether the members of `default` are just changing. */
  readonly joint: boolean;
}

/** Reason why a group cannot be created now; null if it can. `voters` are the names of those of `default`. */
export function validateCreation(
  registry: RegistryRecord,
  {
    id,
    members,
    voters,
    joint,
  }: Pick<CreationContext, 'joint'> & {
    readonly id: string;
    readonly members: readonly string[] | null;
    readonly voters: readonly string[];
  },
): RefusedChange | null {
  const existingGroup = groupOf(registry, id);
  if (existingGroup !== undefined) {
    const detail = existingGroup.state === 'active' ? `there is a group ${id}` : `there was a group ${id}, and an id is never used again`;
    return { code: 'group-exists', detail };
  }
  if (registry.groups.filter(({ state }) => state !== 'retired').length >= GROUPS_MAX)
    return { code: 'too-many-groups', detail: `a cluster has at most ${GROUPS_MAX} groups` };
  if (joint) return { code: 'member-change-pending', detail: 'the members are just changing: try again in a moment' };
  if (!voters.some((name) => members === null || members.includes(name)))
    return { code: 'invalid-registry', detail: 'none of its members is a voter of default' };
  return null;
}

export function createGroup(
  registry: RegistryRecord,
  id: string,
  members: readonly string[] | null,
  context: CreationContext,
): RegistryChange {
  const error = validateCreation(registry, { id, members, voters: context.voters.map(({ name }) => name), joint: context.joint });
  if (error !== null) return refusal(error.code, error.detail);
  const first = context.voters.filter(({ name }) => members === null || members.includes(name));
  const { index: createdIndex, level } = context;
  const group: RegistryGroup = { id, members, createdEpoch: registry.epoch + 1, createdIndex, first, level, state: 'active' };
  return withChange(registry, { groups: [...registry.groups, group] });
}

/** Reason why a group is still in use, in words; null if it is not. */
function whyInUse(registry: RegistryRecord, id: string): string | null {
  if (id === DEFAULT_GROUP) return 'every cluster has the group default';
  const route = registry.routes.find(({ group }) => group === id);
  if (route !== undefined) return `the prefix ${route.prefix} is routed to it`;
  const partitions = registry.partitions.filter((group) => group === id).length;
  if (partitions > 0) return `it has ${partitions} of the partitions`;
  const move = registry.moves.find(({ from, to }) => from === id || to === id);
  return move === undefined ? null : `the move ${move.id} is not done`;
}

export function retireGroup(registry: RegistryRecord, id: string): RegistryChange {
  const group = groupOf(registry, id);
  if (group === undefined || group.state === 'retired') return refusal('group-not-found', `there is no group ${id}`);
  if (group.state === 'retiring') return { kind: 'same' };
  const reason = whyInUse(registry, id);
  return reason === null ? withChange(registry, { groups: withState(registry, id, 'retiring') }) : refusal('group-in-use', reason);
}

/** @param isArchived whether `default` has the group's history */
export function removeGroup(registry: RegistryRecord, id: string, isArchived: boolean): RegistryChange {
  const group = groupOf(registry, id);
  if (group === undefined) return refusal('group-not-found', `there is no group ${id}`);
  if (group.state === 'retired') return { kind: 'same' };
  if (group.state === 'active') return refusal('group-in-use', `the group ${id} is not retiring`);
  if (!isArchived) return refusal('group-in-use', `the history of the group ${id} has not been taken over yet`);
  return withChange(registry, { groups: withState(registry, id, 'retired') });
}

function withState({ groups }: RegistryRecord, id: string, state: RegistryGroup['state']): readonly RegistryGroup[] {
  return groups.map((group) => (group.id === id ? { ...group, state } : group));
}

/**
 * Plans the moves that bring the data from its present groups to those that `newRouting` names. Voided moves are planned again, or dropped if
 * their range belongs where it is.
 */
export function planChange(registry: Pick<Registry, 'routes' | 'partitions' | 'moves'>, newRouting: Routing): readonly PlannedMove[] {
  return planMoves(registry, newRouting, registry.moves);
}

/** The validation error of a routing for this registry, in words; null if it has none. */
export function validateRouting(registry: Pick<Registry, 'groups'>, { routes, partitions }: Routing): string | null {
  const usable = new Set(registry.groups.filter(({ state }) => state === 'active').map(({ id }) => id));
  if (partitions.length !== PARTITIONS) return `there are ${PARTITIONS} partitions, not ${partitions.length}`;
  if (routes.length > ROUTES_MAX) return `there may be ${ROUTES_MAX} prefix routes, not ${routes.length}`;
  const seen = new Set<string>();
  for (const { prefix, group } of routes) {
    if (seen.has(prefix)) return `the prefix ${prefix} has two routes`;
    seen.add(prefix);
    if (!usable.has(group)) return `there is no group ${group} to route ${prefix} to`;
  }
  const unknownGroup = partitions.find((group) => !usable.has(group));
  return unknownGroup === undefined ? null : `there is no group ${unknownGroup} to have partitions`;
}

function sameRouting(a: Routing, b: Routing): boolean {
  const lines = ({ routes }: Routing): string => JSON.stringify(routes.map(({ prefix, group }) => `${prefix} ${group}`).toSorted());
  return lines(a) === lines(b) && a.partitions.every((group, at) => group === b.partitions[at]);
}

/** @param moves moves that `planChange` made for this state of the registry */
export function changeRoutes(registry: RegistryRecord, newRouting: Routing, moves: readonly PlannedMove[]): RegistryChange {
  const openMove = announcedMove(registry);
  if (openMove !== undefined) return inProgressRefusal(openMove);
  const error = validateRouting(registry, newRouting);
  if (error !== null) return refusal('invalid-registry', error);
  if (moves.length === 0 && registry.moves.length === 0 && sameRouting(registry, newRouting))
    return refusal('nothing-to-change', 'the routes are so already');
  const isLive = (id: string): boolean => registry.groups.some((group) => group.id === id && group.state !== 'retired');
  const stray = moves.find(({ from, to }) => from === to || !isLive(from) || !isLive(to));
  if (stray !== undefined) return refusal('invalid-registry', `nothing can move from ${stray.from} to ${stray.to}`);
  const epoch = registry.epoch + 1;
  const { routes, partitions } = newRouting;
  return withChange(registry, {
    routes,
    partitions,
    moves: moves.map(({ from, to, range }, at) => ({
      id: `m${epoch}-${at + 1}`,
      from,
      to,
      range,
      epoch,
      phase: 'announced',
      abort: false,
    })),
    undo: { routes: registry.routes, partitions: registry.partitions, moves: registry.moves },
  });
}

function moveOf(registry: RegistryRecord, id: string): RegistryMove | undefined {
  return registry.moves.find((move) => move.id === id);
}

function noMoveRefusal(id: string): RegistryChange {
  return refusal('move-not-found', `there is no move ${id} under way`);
}

/** Marks a move as finished. From then on `to` has the range. */
export function flipMove(registry: RegistryRecord, id: string): RegistryChange {
  const move = moveOf(registry, id);
  if (move?.phase !== 'announced') return noMoveRefusal(id);
  return withChange(registry, { moves: registry.moves.filter((one) => one !== move), undo: null });
}

/** Marks a move as failed. If no move of the same change was finished, the previous routes are restored. */
export function voidMove(registry: RegistryRecord, id: string): RegistryChange {
  const move = moveOf(registry, id);
  if (move === undefined) return noMoveRefusal(id);
  if (move.phase === 'voided') return { kind: 'same' };
  const moves = registry.moves.map((one) => (one === move ? { ...one, phase: 'voided' as const, abort: false } : one));
  if (registry.undo !== null && moves.every(({ phase }) => phase === 'voided'))
    return withChange(registry, { ...registry.undo, undo: null });
  return withChange(registry, { moves });
}

/** Asks for a move to be called off. The receiving group's log decides whether that is still possible. */
export function abortMove(registry: RegistryRecord, id: string): RegistryChange {
  const move = moveOf(registry, id);
  if (move?.phase !== 'announced') return noMoveRefusal(id);
  if (move.abort) return { kind: 'same' };
  return withChange(registry, { moves: registry.moves.map((one) => (one === move ? { ...one, abort: true } : one)) });
}

/** Whether rows are being copied between groups, by a move or by the removal of a group. */
export function isMoving({ moves, groups }: Pick<RegistryRecord, 'moves' | 'groups'>): boolean {
  return moves.some(({ phase }) => phase === 'announced') || groups.some(({ state }) => state === 'retiring');
}
