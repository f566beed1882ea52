/**
 * Reads one page of a list that spans groups. If every group sent a whole page, most of it would be thrown away, so each is first asked for
 * its share. A group whose share turns out too short is asked again for a whole page, which replaces the first answer: rows of one group
 * always come from one state.
 */
import type { QueryResult, Query, QueryName } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { type FanOutResult, fanOut } from './fan-out.ts';
import { type GroupPage, type MergedPage, type MergeOrder, mergePages, rowsPerGroup, groupsToRequery } from './merge-pages.ts';
import type { NeededGroups } from './needed-groups.ts';

export interface PageRequest<N extends QueryName, R, P> {
  /** Upper bound of the number of groups that have rows to add. */
  readonly groups: number;
  /** Returns the query for a group; null if it has nothing to add. */
  readonly queryOf: (group: string, rowsMax: number) => Query<N> | null;
  /** Returns the query for the archive of a retired group; null if it has nothing to add. */
  readonly archivedOf?: ((group: string, rowsMax: number) => Query<N> | null) | undefined;
  readonly settled?: boolean | undefined;
  readonly among?: NeededGroups | undefined;
  readonly pageOf: (part: ReadResult<QueryResult<N>>) => GroupPage<R, P>;
  readonly order: MergeOrder<R, P>;
}

/** @throws ServiceError of the first group that cannot answer */
export async function fanOutPage<N extends QueryName, R, P>(
  services: Services,
  call: Call,
  request: PageRequest<N, R, P>,
): Promise<{ readonly parts: FanOutResult<N>; readonly page: MergedPage<R, P> }> {
  const { groups, queryOf, archivedOf = () => null, settled, among, pageOf, order } = request;
  const { rowsMax } = order;
  const share = rowsPerGroup(rowsMax, groups);
  const fullPageQueries = (parts: FanOutResult<N>): ReadonlyMap<string, Query<N>> => {
    const queries = new Map<string, Query<N>>();
    if (share === rowsMax) return queries;
    const short = groupsToRequery(parts.map(pageOf), order, share);
    for (const { group, archived } of parts) {
      const query = short.has(group) ? (archived === true ? archivedOf : queryOf)(group, rowsMax) : null;
      if (query !== null) queries.set(group, query);
    }
    return queries;
  };
  const parts = await fanOut(services, call, (group) => queryOf(group, share), {
    settled,
    among,
    archivedOf: (group) => archivedOf(group, share),
    requery: fullPageQueries,
  });
  return { parts, page: mergePages(parts.map(pageOf), order) };
}
