/** Works out the status of each client of a namespace and what it runs, from its reports, its restarts and the rollouts. */
import {
  CLIENT_STATUSES,
  type ClientStatus,
  type StatusCounts,
  type Trouble,
  lacksFailures,
  troublesOf,
} from '../../../lib/contract/client-status.ts';
import { CONDITIONS, UNAVAILABLE_STATES } from '../../../lib/contract/restarts.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { ReaderList, ReaderRow, ReaderStates, ReportedRunning } from '../../../lib/contract/schemas/readers.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import type { KnownSubscriber } from '../../services/streams/subscribers.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import type { KnownRollout } from '../rollouts/selections.ts';
import { type LatestChange, compareReaders, latestChange } from './compare-readers.ts';
import { toRow } from './relayed-readers.ts';

/** The readers of a namespace, and the same ones in each of its sources. */
export interface Layers {
  readonly namespace: string;
  readonly readers: readonly KnownSubscriber[];
  readonly inherited: readonly { readonly source: string; readonly readers: readonly KnownSubscriber[] }[];
}

interface Troubles {
  readonly byNamespace: ReadonlyMap<string, readonly Trouble[]>;
  readonly isTruncated: boolean;
  /** Nodes that did not respond. */
  readonly missing: readonly string[];
}

interface Clients extends Pick<ReaderList, 'rollouts' | 'sources'> {
  readonly rows: readonly ReaderRow[];
  /** Undefined if a source cannot be read. */
  readonly states: ReaderStates | undefined;
}

type Finding = Pick<ReaderRow, 'status' | 'source' | 'failure' | 'forMs'>;
type Candidate = NonNullable<ReportedRunning['candidates']>[number];
type LayerRollout = readonly [namespace: string, rollout: KnownRollout];

const STATES: Partial<Record<ClientStatus, keyof ReaderStates>> = {
  disconnected: 'disconnected',
  behind: 'behind',
  unconfirmed: 'told',
  current: 'has',
};

const worstFirst = (a: Finding, b: Finding): number => CLIENT_STATUSES.indexOf(a.status) - CLIENT_STATUSES.indexOf(b.status);

/** Asks all nodes what is wrong with the instances of these namespaces and their sources. */
export async function gatherTroubles({ restarts, rules }: RolloutServices, namespaces: readonly string[]): Promise<Troubles> {
  const [first, ...others] = new Set(namespaces.flatMap((namespace) => [namespace, ...rules.sources(namespace)]));
  if (first === undefined) return { byNamespace: new Map(), isTruncated: false, missing: [] };
  const selector = others.length === 0 ? { namespace: first, scope: null } : { namespace: null, scope: [first, ...others] };
  const lists = await restarts.gather(selector);
  return {
    byNamespace: groupBy(troublesOf(lists), ({ namespace }) => namespace),
    isTruncated: lacksFailures(lists),
    missing: lists.missing,
  };
}

/** @param entry the one that the readers are compared with; null for the latest change of each layer */
export async function describeClients(
  services: RolloutServices,
  call: Call,
  { namespace, readers, inherited }: Layers,
  troubles: Troubles,
  entry: LatestChange | null,
): Promise<Clients> {
  const affected = readers.filter(({ unaffected }) => !unaffected);
  const layers = [namespace, ...inherited.map(({ source }) => source)];
  const compareOwn = async (): Promise<readonly ReaderRow[]> =>
    compareReaders(services, call, entry ?? (await latestChange(services, call, namespace)), affected);
  const [compared, inSources, rollouts] = await Promise.all([
    affected.length === 0 ? [] : compareOwn(),
    Promise.all(inherited.map(async (layer) => compareInSource(services, call, layer))),
    affected.length === 0 ? [] : latestRollouts(services, layers),
  ]);
  const progress = groupBy([...compared, ...inSources.flat()], ({ name }) => name);
  const reported = new Map(readers.map(({ name, running }) => [name, running]));
  // The changes of a rollout that has ended are not known here.
  const lacksKey = ([, { changes }]: LayerRollout): boolean =>
    entry !== null && changes.length > 0 && !changes.some(({ key }) => key === entry.key);
  const active = rollouts.filter((one) => isActive(one[1].head.state) && !lacksKey(one));
  const isRelevant = ({ namespace: layer, id }: Candidate): boolean =>
    layers.includes(layer) && !rollouts.some((one) => one[1].head.id === id && lacksKey(one));
  const selected = await selectedWithoutReport(services, call, active, reported);
  const own = groupBy(troubles.byNamespace.get(namespace) ?? [], ({ name }) => name);
  const ofSources = groupBy(
    services.rules.sources(namespace).flatMap((source) => troubles.byNamespace.get(source) ?? []),
    ({ name }) => name,
  );
  const gone = [...own.keys()].filter((name) => !reported.has(name)).map(goneRow);

  const counts = new Map(readers.map((reader) => [reader.name, instanceCount(reader)]));
  const perInstance = <T>(name: string, rowOf: (at: number) => T): readonly T[] =>
    Array.from({ length: counts.get(name) ?? 1 }, (_, at) => rowOf(at));

  // Instances that share a name share their reports, but each trouble belongs to one of them.
  const describe = (row: ReaderRow, ownTroubles: readonly Trouble[], sourceTroubles: readonly Trouble[]): ReaderRow => {
    const { name, connected } = row;
    const candidates = (reported.get(name)?.candidates ?? selected.get(name) ?? []).filter(isRelevant);
    const isUntold = selected.get(name)?.length === 0;
    const findings: Finding[] = [
      ...ownTroubles.map((one): Finding => (one.status === 'exited' && connected ? { ...one, status: 'recovering' } : one)),
      // An instance reports everything else to its own namespace too.
      ...sourceTroubles.flatMap(({ namespace: source, status }) => (status === 'waiting' ? { status, source } : [])),
      ...(progress.get(name) ?? []).map(({ status }) => ({ status })),
      ...(candidates.length > 0 ? [{ status: 'candidate' as const }] : []),
      ...(isUntold || troubles.isTruncated ? [{ status: 'unknown' as const }] : []),
    ].toSorted(worstFirst);
    const [{ status, source, forMs } = row] = findings;
    // A program that only confirms values may have got newer ones, and be starting or failing with them.
    const isInDoubt = reported.get(name) === undefined && findings.some((one) => UNAVAILABLE_STATES.some((state) => state === one.status));
    const named = candidates.map(({ namespace: layer, id }) => ({ namespace: layer, number: Number.parseInt(id, 10) }));
    return {
      ...row,
      status,
      source,
      forMs,
      condition: CONDITIONS.find((condition) => ownTroubles.some((one) => one.status === condition)),
      failure: findings.find(({ failure }) => failure !== undefined)?.failure,
      running:
        row.running === null || status === 'exited' || isUntold || isInDoubt
          ? null
          : { ...row.running, candidates: named.filter(({ number }) => Number.isSafeInteger(number)) },
    };
  };
  const rows = [...compared, ...gone].flatMap((row) => {
    const [ownOf, sourcesOf] = [dealOut(own.get(row.name)), dealOut(ofSources.get(row.name))];
    return perInstance(row.name, (at) => describe(row, ownOf(at), sourcesOf(at)));
  });
  const underWay = active.map(([layer, { number, head }]) => ({
    namespace: layer,
    number,
    state: head.state === 'paused' ? head.state : ('running' as const),
  }));
  return {
    rows,
    states: statesOf([...progress].flatMap(([name, all]) => perInstance(name, () => all))),
    rollouts: underWay.length === 0 ? undefined : underWay,
    sources: inherited.length === 0 ? undefined : layers.slice(1),
  };
}

/** Two instances may have one name, as when `run --name web` is started twice. */
export function instanceCount({ processes = [] }: KnownSubscriber): number {
  return Math.max(1, processes.length);
}

/** Returns the troubles of each instance of one name. Of two that are `failing`, the first and the second instance get one each. */
function dealOut(troubles: readonly Trouble[] = []): (at: number) => readonly Trouble[] {
  const kinds = [...groupBy(troubles, ({ namespace, status }) => `${namespace} ${status}`).values()];
  return (at) => kinds.flatMap((same) => same[at] ?? []);
}

export function countStatuses(rows: readonly ReaderRow[]): StatusCounts {
  return Object.fromEntries([...groupBy(rows, ({ status }) => status)].map(([status, { length }]) => [status, length]));
}

/** An instance that has failed, and follows the namespace no longer. */
function goneRow(name: string): ReaderRow {
  return toRow({ name, told: [], has: [], reports: [], reportedAtMs: null, connected: false, unaffected: false });
}

/** If the source's group cannot serve the read, their status is unknown. */
async function compareInSource(
  services: RolloutServices,
  call: Call,
  { source, readers }: Layers['inherited'][number],
): Promise<readonly ReaderRow[]> {
  try {
    // The readers of a consumer may be unable to read its sources.
    return readers.length === 0 ? [] : await compareReaders(services, call, await latestChange(services, call, source, null), readers);
  } catch (error) {
    if (error instanceof ServiceError) return readers.map(toRow);
    throw error;
  }
}

async function latestRollouts({ selections }: RolloutServices, namespaces: readonly string[]): Promise<readonly LayerRollout[]> {
  const reads = namespaces.map(async (namespace): Promise<readonly LayerRollout[]> => {
    const rollout = (await selections.current(namespace).catch(() => null))?.rollout ?? null;
    return rollout === null ? [] : [[namespace, rollout]];
  });
  return (await Promise.all(reads)).flat();
}

/** By name, the instances that a rollout has selected and that do not say what they run, with the candidates that they have accepted. */
async function selectedWithoutReport(
  { instances }: RolloutServices,
  call: Call,
  active: readonly LayerRollout[],
  reported: ReadonlyMap<string, ReportedRunning | undefined>,
): Promise<ReadonlyMap<string, readonly Candidate[]>> {
  const selected = new Map<string, readonly Candidate[]>();
  for (const [namespace, rollout] of active) {
    const { id } = rollout.head;
    const rows = [...rollout.instances.values()].filter(
      ({ name, status }) => status === null && reported.has(name) && reported.get(name) === undefined,
    );
    const census = rows.length === 0 ? null : await instances.census(call, { namespace, id });
    for (const { name, instance } of rows)
      selected.set(name, [
        ...(selected.get(name) ?? []),
        ...(census?.reports.get(instance)?.status === 'accepted' ? [{ namespace, id }] : []),
      ]);
  }
  return selected;
}

/** @param readers the rows of each in all layers */
function statesOf(readers: readonly (readonly ReaderRow[])[]): ReaderStates | undefined {
  const states = { stuck: 0, disconnected: 0, behind: 0, told: 0, has: 0 };
  for (const rows of readers) {
    if (rows.some(({ status }) => status === 'unknown')) return undefined;
    const [worst] = rows.toSorted(worstFirst);
    if (worst !== undefined) states[STATES[worst.status] ?? 'stuck'] += 1;
  }
  return states;
}
