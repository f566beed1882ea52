/**
 * Reads that span groups. Each group honours its own element of the token, and all of them answer or none. Their states need not be from
 * the same moment, but each range that is moving is in exactly one of the results.
 */
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { disagreement } from '../../shards/agreement.ts';
import type { MoveRecord } from '../../shards/import.ts';
import type { Registry } from '../../shards/registry.ts';
import type { ConsistencyMode } from '../../../lib/contract/model.ts';
import type { AnswerOf, Query, QueryName } from '../../state/types.ts';
import { maxWaitOf } from '../routing/replica-reads.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { type ReadFacts, ServiceError } from '../errors.ts';
import { movedError, tokenOfRead } from '../routing/placement.ts';
import type { NeededGroups } from './needed-groups.ts';

/** Interval between two attempts while ranges are moving. */
const HOLD_MS = 15;

/** Moves that each group has reported, with the index at which they last changed. */
const recordsOf = new WeakMap<Services, Map<string, { readonly at: number; readonly records: readonly MoveRecord[] }>>();

export type FanOutResult<N extends QueryName> = readonly ReadResult<AnswerOf<N>>[];

export interface FanOutOptions<N extends QueryName> {
  /** Whether each moving range has to be in exactly one result. True by default. */
  readonly settled?: boolean | undefined;
  /** The groups to ask; all by default. */
  readonly among?: NeededGroups | undefined;
  /** Returns the query for the archive of a retired group, which `default` keeps; null if it has nothing to add. */
  readonly archivedOf?: ((group: string) => Query<N> | null) | undefined;
  /** Returns larger queries for groups whose results are too short. The new results replace the first ones. Called once. */
  readonly again?: ((parts: FanOutResult<N>) => ReadonlyMap<string, Query<N>>) | undefined;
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
  { settled = true, among, archivedOf = () => null, again = () => new Map() }: FanOutOptions<N> = {},
): Promise<FanOutResult<N>> {
  const { map, places, reads, sources, waits } = services;
  const needs = (group: string): boolean => among?.needs(group) ?? true;
  const startedMs = sources.monotonicMs();
  const deadlineMs = startedMs + maxWaitOf(call);
  await places.ready(tokenOfRead(call), call, deadlineMs);
  // A version of another group may be from after a move that makes it needed.
  const others = tokenOfRead(call).filter(({ group }) => map.groups.includes(group) && !needs(group));
  if (others.length > 0) await places.registryReady(others, call, deadlineMs);
  for (let held = false; ; held = true) {
    const { groups, epoch } = map;
    const needed = groups.filter(needs);
    const within = (): Call => ({
      ...call,
      consistency: { ...call.consistency, maxWaitMs: Math.max(1, deadlineMs - sources.monotonicMs()) },
    });
    const rest = held ? within() : call;
    const ask = async (group: string, query: Query<N>, by: Call): Promise<ReadResult<AnswerOf<N>>> =>
      groups.includes(group)
        ? reads.ofGroup(group, query, by)
        : { ...(await reads.ofGroup(DEFAULT_GROUP, query, by)), group, archived: true };
    const first = new Map<string, Query<N>>();
    for (const group of needed) addTo(first, group, queryOf(group));
    for (const { id } of map.archived) addTo(first, id, archivedOf(id));
    const answers = await answersOf(first, (group, query) => ask(group, query, rest));
    const better = answers.failed === null ? again(answers.parts) : new Map<string, Query<N>>();
    const { failed, parts: news } =
      better.size === 0 ? { ...answers, parts: [] } : await answersOf(better, (group, query) => ask(group, query, within()));
    const parts = answers.parts.map((part) => news.find(({ group }) => group === part.group) ?? part);
    map.refresh();
    const gone = map.epoch !== epoch && groups.some((group) => !map.groups.includes(group));
    if (failed !== null && !gone) throw failed.reason;
    const isComplete = !gone && (among === undefined || map.groups.every((group) => needed.includes(group) || !needs(group)));
    if (isComplete && (!settled || (await agree(services, rest, parts)))) return parts;
    if (!(await waits.pause(HOLD_MS, deadlineMs, call.gone()))) throw movedError(null, map.epoch);
  }
}

function addTo<N extends QueryName>(questions: Map<string, Query<N>>, group: string, query: Query<N> | null): void {
  if (query !== null) questions.set(group, query);
}

interface Answers<N extends QueryName> {
  readonly parts: FanOutResult<N>;
  /** Failure of the first group that could not answer; null if all did. */
  readonly failed: PromiseRejectedResult | null;
}

async function answersOf<N extends QueryName>(
  questions: ReadonlyMap<string, Query<N>>,
  ask: (group: string, query: Query<N>) => Promise<ReadResult<AnswerOf<N>>>,
): Promise<Answers<N>> {
  const answers = await Promise.allSettled([...questions].map(async ([group, query]) => ask(group, query)));
  return {
    parts: answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : [])),
    failed: answers.find((answer) => answer.status === 'rejected') ?? null,
  };
}

/** The last states that were found to agree about all moves. They still do while neither the registry nor a group reports a newer move. */
const agreed = new WeakMap<Services, { readonly registry: Registry; readonly states: string }>();

async function agree(services: Services, call: Call, parts: readonly ReadResult<unknown>[]): Promise<boolean> {
  if (parts.every(({ ownershipIndex = 0 }) => ownershipIndex === 0)) return true;
  const { registry } = services.map;
  const states = parts.map(({ group, ownershipIndex = 0 }) => `${group}:${ownershipIndex}`).join();
  const last = agreed.get(services);
  if (last?.registry === registry && last.states === states) return true;
  const agreeing = await compare(services, call, parts, registry);
  if (agreeing) agreed.set(services, { registry, states });
  return agreeing;
}

async function compare(
  services: Services,
  call: Call,
  parts: readonly ReadResult<unknown>[],
  { moves, ledger }: Registry,
): Promise<boolean> {
  const known = await Promise.all(
    parts.map(async ({ group, ownershipIndex = 0 }) => ({ group, records: await movesOf(services, call, group, ownershipIndex) })),
  );
  const told = known.flatMap(({ group, records }) => (records === null ? [] : [{ group, records }]));
  if (told.length < known.length) return false;
  const partiesOf = (move: string): { readonly from: string; readonly to: string } | null =>
    moves.find(({ id }) => id === move) ?? ledger.find((row) => row.move === move) ?? null;
  return disagreement(told, partiesOf) === null;
}

/** Moves that a group knew in the state that it answered from; null if it knows of newer ones by now. */
async function movesOf(services: Services, call: Call, group: string, at: number): Promise<readonly MoveRecord[] | null> {
  if (at === 0) return [];
  const kept = recordsOf.get(services) ?? new Map<string, { readonly at: number; readonly records: readonly MoveRecord[] }>();
  recordsOf.set(services, kept);
  const found = kept.get(group);
  if (found?.at === at) return found.records;
  const local: Call = { ...call, consistency: { ...call.consistency, mode: 'eventual', token: [] } };
  const { data, ownershipIndex = 0 } = await services.reads.ofGroup(group, { type: 'moves' }, local);
  kept.set(group, { at: ownershipIndex, records: data });
  return ownershipIndex === at ? data : null;
}

const STRENGTH: Readonly<Record<ConsistencyMode, number>> = { eventual: 0, 'read-your-writes': 1, linearizable: 2 };

/**
 * Combines the facts of several reads. `default` comes first, and the strongest mode counts: groups that the token does not name have
 * honoured it as well.
 */
export function factsOf(parts: readonly ReadResult<unknown>[]): ReadFacts {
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
