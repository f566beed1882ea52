import { type UseQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import type { ReaderList } from '../../lib/contract/schemas/readers.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { type LiveChange, changesEntries, dependsOn, isWithin } from '../shell/queries/depends-on.ts';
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

export interface ReaderTotal {
  readonly count: number;
  /** Whether there may be more, for example because a node has not responded. */
  readonly isPartial: boolean;
}

type Sets = readonly (readonly string[])[];

/** Splits sets into batches that each fit into a URL. A set that is too large for one loses its first names. */
function inBatches(sets: Sets): readonly Sets[] {
  const batches: (readonly string[])[][] = [];
  for (const whole of sets) {
    const set = whole.slice(whole.findIndex((_, at) => fitsFilter(whole.slice(at))));
    const last = batches.at(-1);
    if (last !== undefined && fitsFilter([...last.flat(), ...set])) last.push(set);
    else batches.push([set]);
  }
  return batches;
}

/** Query for the number of clients of each set of namespaces, in their order. A client of several namespaces of a set counts once. */
export function readerTotalsQuery(api: ConsoleApi, sets: Sets) {
  return queryOptions({
    queryKey: keys.readerTotals(sets),
    meta: dependsOn((change) => change.action === 'readers' && sets.flat().some((namespace) => changesReaders(change, namespace))),
    queryFn: async ({ signal }): Promise<readonly ReaderTotal[]> => {
      const options = { ...api.options(), signal };
      const parts = await Promise.all(inBatches(sets).map(async (batch) => (await api.client.readers.totals(batch, options)).data));
      return parts
        .flatMap(({ totals = [], missing }) => totals.map(({ count }) => ({ count, missing })))
        .map(({ count, missing }, at) => ({ count, isPartial: missing.length > 0 || !fitsFilter(sets[at] ?? []) }));
    },
    // No event announces that a node is no longer slow.
    refetchInterval: ({ state }) => (state.data?.some(({ isPartial }) => isPartial) === true ? IDLE_MS : false),
  });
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
    meta: dependsOn<Answer<ReaderList>>((change, list) => {
      if (change.action !== 'readers') return changesEntries(change, [namespace]);
      // Events do not name a client that has only been sent a version.
      if (list?.data.readers.some(({ state, connected }) => state === 'behind' && connected) === true) return true;
      return namespace === ROOT_NAMESPACE || changesReaders(change, namespace);
    }),
    queryFn: ({ signal }) =>
      api.client.readers.list(namespace, {
        ...api.options(),
        consistency: 'read-your-writes',
        key,
        minVersion,
        signal,
      }),
    refetchInterval: ({ state }) => (state.data?.data.readers.some((row) => row.state !== 'has') === true ? ROLLOUT_MS : IDLE_MS),
  };
}
