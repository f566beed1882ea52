import type { UseQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import { type StatusCounts, countIn } from '../../lib/contract/client-status.ts';
import type { ActiveRollout, ReaderList } from '../../lib/contract/schemas/readers.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { type LiveChange, ONLY_WHILE_SHOWN, changesEntries, dependsOn, isWithin } from '../shell/queries/depends-on.ts';
import { fitsFilter } from '../../lib/contract/policy-selection.ts';
import { ROOT_NAMESPACE } from '../../lib/contract/hierarchy.ts';

/** Interval between reads, in case the event stream is lost. */
const IDLE_MS = 30_000;
/** Interval while clients are outdated. No event announces that one has stalled. */
const ROLLOUT_MS = 10_000;

/** Any path of Consul's protocol may be a key of the root. */
function changesReaders({ paths }: LiveChange, namespace: string): boolean {
  return paths?.some((path) => namespace === ROOT_NAMESPACE || isWithin(namespace, path) || isWithin(path, namespace)) ?? true;
}

function changesRollouts({ action, namespace }: LiveChange, namespaces: readonly string[]): boolean {
  return action.startsWith('rollout.') && namespaces.includes(namespace);
}

const areCurrent = (statuses: StatusCounts | undefined): boolean => statuses !== undefined && countIn(statuses) === (statuses.current ?? 0);

export interface ReaderTotal {
  readonly count: number;
  /** Undefined if the nodes cannot tell. */
  readonly statuses: StatusCounts | undefined;
  readonly rollouts?: readonly ActiveRollout[] | undefined;
  /** Whether there may be more, because a node has not responded. */
  readonly isPartial: boolean;
  /** The sources whose changes the statuses cover too. */
  readonly sources?: readonly string[] | undefined;
}

/** Splits namespaces into batches that each fit into a URL. */
export function inFilterBatches(namespaces: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const namespace of namespaces) {
    const last = batches.at(-1);
    if (last !== undefined && fitsFilter([...last, namespace])) last.push(namespace);
    else batches.push([namespace]);
  }
  return batches;
}

/** No event announces that a client has stalled, or that a node is no longer slow. */
function pollMsOf(totals: readonly ReaderTotal[] | undefined): number | false {
  if (
    totals === undefined ||
    totals.some(({ isPartial, statuses, rollouts }) => isPartial || !areCurrent(statuses) || rollouts !== undefined)
  )
    return ROLLOUT_MS;
  // A source that the user may not read causes no events.
  return totals.some(({ count, sources }) => count > 0 && sources !== undefined) ? IDLE_MS : false;
}

/** Query for the number and the statuses of the clients of each namespace of a batch, in their order. */
export function readerTotalsQuery(api: ConsoleApi, namespaces: readonly string[]): UseQueryOptions<readonly ReaderTotal[]> {
  const sets = namespaces.map((namespace) => [namespace]);
  return {
    queryKey: keys.readerTotals(sets),
    ...ONLY_WHILE_SHOWN,
    meta: dependsOn<readonly ReaderTotal[]>((change, totals) =>
      namespaces.some((namespace, at) => {
        const { count, statuses, sources = [] } = totals?.[at] ?? {};
        // The clients of other consumers follow the sources too, so those matter only while a confirmation is missing.
        if (change.action === 'readers')
          return [namespace, ...(areCurrent(statuses) ? [] : sources)].some((one) => changesReaders(change, one));
        return count !== 0 && (changesEntries(change, [namespace, ...sources]) || changesRollouts(change, [namespace, ...sources]));
      }),
    ),
    queryFn: async ({ signal }) => {
      const { totals = [], missing } = (await api.client.readers.totals(sets, { ...api.options(), signal })).data;
      return totals.map(({ count, statuses, rollouts, sources }) => ({
        count,
        statuses,
        rollouts,
        sources,
        isPartial: missing.length > 0,
      }));
    },
    refetchInterval: ({ state }) => pollMsOf(state.error === null ? state.data : undefined),
  };
}

/**
 * Query for the clients of a namespace, or of one key.
 *
 * @param minVersion version that the page shows. Counts for an older version are never returned for it
 */
export function readersQuery(
  api: ConsoleApi,
  namespace: string,
  key: string | undefined,
  minVersion: string | undefined,
): UseQueryOptions<Answer<ReaderList>> {
  return {
    queryKey: keys.readersOf(namespace, key, minVersion),
    ...ONLY_WHILE_SHOWN,
    meta: dependsOn<Answer<ReaderList>>((change, list) => {
      const layers = [namespace, ...(list?.data.readers.length === 0 ? [] : (list?.data.sources ?? []))];
      if (change.action !== 'readers') return changesEntries(change, layers) || changesRollouts(change, layers);
      // Events do not name a client that has only been sent a version.
      if (list?.data.readers.some(({ state, status, connected }) => (state === 'behind' || status === 'behind') && connected) === true)
        return true;
      return (
        namespace === ROOT_NAMESPACE || (areCurrent(list?.data.statuses) ? [namespace] : layers).some((one) => changesReaders(change, one))
      );
    }),
    queryFn: ({ signal }) =>
      api.client.readers.list(namespace, {
        ...api.options(),
        consistency: 'read-your-writes',
        key,
        minVersion,
        signal,
      }),
    refetchInterval: ({ state }) => (state.data === undefined || areCurrent(state.data.data.statuses) ? IDLE_MS : ROLLOUT_MS),
  };
}
