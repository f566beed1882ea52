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

export interface ReaderTotals {
  /** A namespace without clients is left out. */
  readonly totals: NonNullable<ReaderList['totals']>;
  /** Whether a node has not responded, so that there may be more. */
  readonly isPartial: boolean;
}

/** Splits names into lists that each fit into a URL. */
function inBatches(names: readonly string[]): readonly (readonly string[])[] {
  const batches: string[][] = [];
  for (const name of names) {
    const last = batches.at(-1);
    if (last !== undefined && fitsFilter([...last, name])) last.push(name);
    else batches.push([name]);
  }
  return batches;
}

/** Query for the numbers of clients of many namespaces. */
export function readerTotalsQuery(api: ConsoleApi, namespaces: readonly string[]) {
  return queryOptions({
    queryKey: keys.readerTotals(namespaces),
    meta: dependsOn((change) => change.action === 'readers' && namespaces.some((namespace) => changesReaders(change, namespace))),
    queryFn: async ({ signal }): Promise<ReaderTotals> => {
      const options = { ...api.options(), signal };
      const parts = await Promise.all(inBatches(namespaces).map(async (batch) => (await api.client.readers.totals(batch, options)).data));
      return { totals: parts.flatMap(({ totals = [] }) => totals), isPartial: parts.some(({ missing }) => missing.length > 0) };
    },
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
