/**
 * Reads that span groups. Each group honours its own element of the token, and all of them answer or none. Their states need not be from
 * the same moment, but each range that is moving is in exactly one of the results.
 */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { findInconsistentMove } from '../../shards/agreement.ts';
import type { MoveRecord } from '../../shards/import.ts';
import type { Registry } from '../../shards/registry.ts';
import type { ConsistencyMode } from '../../../lib/contract/model.ts';
import type { QueryResult, Query, QueryName } from '../../state/types.ts';
import { maxWaitOf } from '../routing/replica-reads.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { type ReadFacts, ServiceError } from '../errors.ts';
import { movedError, tokenOfRead } from '../routing/placement.ts';
import type { NeededGroups } from './needed-groups.ts';

/** Interval between two attempts while ranges are moving. */
const RETRY_MS = 15;

/** Moves that each group has reported, with the index at which they last changed. */
const moveCaches = new WeakMap<Services, Map<string, { readonly at: number; readonly records: readonly MoveRecord[] }>>();

export type FanOutResult<N extends QueryName> = readonly ReadResult<QueryResult<N>>[];

export interface FanOutOptions<N extends QueryName> {
  /** Whether each moving range has to be in exactly one result. True by default. */
  readonly settled?: boolean | undefined;
  /** The groups to ask; all by default. */
  readonly among?: NeededGroups | undefined;
  /** Returns the query for the archive of a retired group, which `default` keeps; null if it has nothing to add. */
  readonly archivedOf?: ((group: string) => Query<N> | null) | undefined;
  /** Returns larger queries for groups whose results are too short. The new results replace the first ones. Called once. */
  readonly requery?: ((parts: FanOutResult<N>) => ReadonlyMap<string, Query<N>>) | undefined;
}

/**
 * Asks all needed groups at the same time.
 *
 * @param queryOf returns the query for a group; null if it has nothing to add
 * @throws ServiceError of the first group that cannot answer: no group is ever left out silently
 */
export async function fanOut<N extends QueryName>(
  services: Services,
  call: Call,
  queryOf: (group: string) => Query<N> | null,
  { settled = true, among, archivedOf = () => null, requery = () => new Map() }: FanOutOptions<N> = {},
): Promise<FanOutResult<N>> {
  const { map, placements, reads, sources, waits } = services;
  const needs = (group: string): boolean => among?.needs(group) ?? true;
  const startedMs = sources.monotonicMs();
  const deadlineMs = startedMs + maxWaitOf(call);
  await placements.waitForGroups(tokenOfRead(call), call, deadlineMs);
  // A version of another group may be from after a move that makes it needed.
  const others = tokenOfRead(call).filter(({ group }) => map.groups.includes(group) && !needs(group));
  if (others.length > 0) await placements.waitForRegistry(others, call, deadlineMs);
  for (let isRetry = false; ; isRetry = true) {
    const { groups, epoch } = map;
    const needed = groups.filter(needs);
    const withRemainingTime = (): Call => ({
      ...call,
      consistency: { ...call.consistency, maxWaitMs: Math.max(1, deadlineMs - sources.monotonicMs()) },
    });
    const attemptCall = isRetry ? withRemainingTime() : call;
    const read = async (group: string, query: Query<N>, groupCall: Call): Promise<ReadResult<QueryResult<N>>> =>
      groups.includes(group)
        ? reads.readGroup(group, query, groupCall)
        : { ...(await reads.readGroup(DEFAULT_GROUP, query, groupCall)), group, archived: true };
    const queries = new Map<string, Query<N>>();
    for (const group of needed) addTo(queries, group, queryOf(group));
    for (const { id } of map.archived) addTo(queries, id, archivedOf(id));
    const results = await readAll(queries, (group, query) => read(group, query, attemptCall));
    const requeries = results.failed === null ? requery(results.parts) : new Map<string, Query<N>>();
    const { failed, parts: reread } =
      requeries.size === 0
        ? { ...results, parts: [] }
        : await readAll(requeries, (group, query) => read(group, query, withRemainingTime()));
    const parts = results.parts.map((part) => reread.find(({ group }) => group === part.group) ?? part);
    map.refresh();
    const hasRetired = map.epoch !== epoch && groups.some((group) => !map.groups.includes(group));
    if (failed !== null && !hasRetired) throw failed.reason;
    const isComplete = !hasRetired && (among === undefined || map.groups.every((group) => needed.includes(group) || !needs(group)));
    if (isComplete && (!settled || (await agreeOnMoves(services, attemptCall, parts)))) return parts;
    if (!(await waits.pause(RETRY_MS, deadlineMs, call.disconnectSignal()))) throw movedError(null, map.epoch);
  }
}

function addTo<N extends QueryName>(queries: Map<string, Query<N>>, group: string, query: Query<N> | null): void {
  if (query !== null) queries.set(group, query);
}

interface GroupResults<N extends QueryName> {
  readonly parts: FanOutResult<N>;
  /** Failure of the first group that could not answer; null if all did. */
  readonly failed: PromiseRejectedResult | null;
}

async function readAll<N extends QueryName>(
  queries: ReadonlyMap<string, Query<N>>,
  read: (group: string, query: Query<N>) => Promise<ReadResult<QueryResult<N>>>,
): Promise<GroupResults<N>> {
  const results = await Promise.allSettled([...queries].map(async ([group, query]) => read(group, query)));
  return {
    parts: results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : [])),
    failed: results.find((result) => result.status === 'rejected') ?? null,
  };
}

/** The last states that were found to agree about all moves. They still do while neither the registry nor a group reports a newer move. */
const lastAgreement = new WeakMap<Services, { readonly registry: Registry; readonly states: string }>();

async function agreeOnMoves(services: Services, call: Call, parts: readonly ReadResult<unknown>[]): Promise<boolean> {
  if (parts.every(({ ownershipIndex = 0 }) => ownershipIndex === 0)) return true;
  const { registry } = services.map;
  const states = parts.map(({ group, ownershipIndex = 0 }) => `${group}:${ownershipIndex}`).join();
  const last = lastAgreement.get(services);
  if (last?.registry === registry && last.states === states) return true;
  const agreeing = await compareMoves(services, call, parts, registry);
  if (agreeing) lastAgreement.set(services, { registry, states });
  return agreeing;
}

async function compareMoves(
  services: Services,
  call: Call,
  parts: readonly ReadResult<unknown>[],
  { moves, ledger }: Registry,
): Promise<boolean> {
  const groupMoves = await Promise.all(
    parts.map(async ({ group, ownershipIndex = 0 }) => ({ group, records: await movesOf(services, call, group, ownershipIndex) })),
  );
  const reported = groupMoves.flatMap(({ group, records }) => (records === null ? [] : [{ group, records }]));
  if (reported.length < groupMoves.length) return false;
  const partiesOf = (move: string): { readonly from: string; readonly to: string } | null =>
    moves.find(({ id }) => id === move) ?? ledger.find((row) => row.move === move) ?? null;
  return findInconsistentMove(reported, partiesOf) === null;
}

/** Moves that a group knew in the state that it answered from; null if it knows of newer ones by now. */
async function movesOf(services: Services, call: Call, group: string, at: number): Promise<readonly MoveRecord[] | null> {
  if (at === 0) return [];
  const cache = moveCaches.get(services) ?? new Map<string, { readonly at: number; readonly records: readonly MoveRecord[] }>();
  moveCaches.set(services, cache);
  const found = cache.get(group);
  if (found?.at === at) return found.records;
  const localCall: Call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [] } };
  const { data, ownershipIndex = 0 } = await services.reads.readGroup(group, { type: 'moves' }, localCall);
  cache.set(group, { at: ownershipIndex, records: data });
  return ownershipIndex === at ? data : null;
}

const STRENGTH: Readonly<Record<ConsistencyMode, number>> = { eventual: 0, 'read-your-writes': 1, linearizable: 2 };

/**
 * Combines the facts of several reads. `default` comes first, and the strongest mode counts: groups that the token does not name have
 * honoured it as well.
 */
export function mergeReadFacts(parts: readonly ReadResult<unknown>[]): ReadFacts {
  const live = parts.filter(({ archived }) => archived !== true);
  const [first, ...others] = live.length > 0 ? live : parts.slice(0, 1).map((part) => ({ ...part, group: DEFAULT_GROUP }));
  if (first === undefined) throw new ServiceError('internal-error', 'no group was asked');
  const mode = others.reduce((strongest, part) => (STRENGTH[part.mode] > STRENGTH[strongest] ? part.mode : strongest), first.mode);
  const { group, applied, waitedMs, replica } = first;
  return {
    group,
    applied,
    waitedMs,
    replica,
    mode,
    also: others,
    restricted: parts.find(({ restricted }) => restricted === true)?.restricted,
  };
}
