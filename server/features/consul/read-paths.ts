/** Reads entries by path: one entry, or all below a prefix, with the index that Consul's clients wait for. */
import { type EntryName, candidatesOf, namespacesAbove, pathOf } from '../../../lib/contract/paths.ts';
import { ROOT_NAMESPACE } from '../../../lib/contract/hierarchy.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { QueryResult, PathResult, PathLookup, PathRow, Query } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireRight } from '../../services/guards.ts';
import { mergeReadFacts, fanOut } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { narrowedCaller } from '../../services/reauthorize.ts';

/** Maximum bytes of entries in one response. A longer list is refused, never truncated. */
export const PATHS_BYTES_MAX = 64 * 1024 * 1024;

/** A query for one path, or for all paths that begin with a prefix. */
export type PathQuery =
  | { readonly kind: 'entry'; readonly path: string }
  | { readonly kind: 'entries'; readonly prefix: string; readonly values: boolean };

export interface PathEntry extends PathRow {
  readonly path: string;
  /** Group that the entry was read from. */
  readonly owner: string;
}

export interface PathMatches {
  /** Entries in the order of their paths' bytes, each path once. */
  readonly entries: readonly PathEntry[];
  /** Index that rises with every change below the path, deletions included; 0 if there never was one. */
  readonly index: number;
}

/** Runs all queries on one state of each group. */
export async function readPaths(
  services: Services,
  call: Call,
  queries: readonly PathQuery[],
): Promise<ReadResult<readonly PathMatches[]>> {
  requireRight(call.principal, 'read');
  const names = queries.map((query) => (query.kind === 'entry' ? readableNames(call, query.path) : []));
  const asks = queries.map((query, at): PathLookup =>
    query.kind === 'entry' ? { names: names[at] ?? [] } : { prefix: query.prefix, values: query.values },
  );
  const parts = await queryGroups(services, call, { type: 'paths', asks, scope: call.principal.scope, bytesMax: PATHS_BYTES_MAX });
  const principal = narrowedCaller(services, call);
  if (principal !== null) return readPaths(services, { ...call, principal }, queries);
  const facts = mergeReadFacts(parts);
  if (parts.some(({ data }) => data.isTooLarge))
    throw new ServiceError(
      'body-too-large',
      `these entries have more than ${PATHS_BYTES_MAX} bytes: ask for less at a time`,
      {},
      { read: facts },
    );
  const isSum = services.map.epoch > 0;
  const data = queries.map((query, at) => {
    const results = parts.map((part) => ({ owner: part.group, result: part.data.answers[at] ?? { rows: [], indexes: [] } }));
    return query.kind === 'entry' ? bestMatch(results, names[at] ?? [], services.map.groups.length > 1) : allMatches(results, isSum);
  });
  return { ...facts, data };
}

/** Queries every group that may have the paths. In a cluster of one group, short queries run on this thread. */
async function queryGroups(services: Services, call: Call, query: Query<'paths'>): Promise<readonly ReadResult<QueryResult<'paths'>>[]> {
  const isShort = query.asks.every((each) => 'names' in each);
  if (services.map.groups.length === 1 && isShort) return [await services.reads.readCluster(query, call)];
  const prefixes = query.asks.flatMap((each) => ('names' in each ? [] : each.prefix));
  const names = query.asks.flatMap((each) =>
    'names' in each ? each.names.map(({ namespace }) => namespace) : [ROOT_NAMESPACE, ...namespacesAbove(each.prefix)],
  );
  return fanOut(services, call, () => query, { among: new GroupsOfNamespaces(services.map, names, prefixes) });
}

function readableNames(call: Call, path: string): readonly EntryName[] {
  const names = candidatesOf(path);
  const readable = names.filter(({ namespace }) => hasRightIn(call.principal.grants, 'read', namespace));
  if (names.length > 0 && readable.length === 0)
    throw new ServiceError(
      'forbidden',
      `the key ${JSON.stringify(call.principal.name)} may not read ${JSON.stringify(path.slice(0, 100))}`,
    );
  return readable;
}

interface GroupResult {
  readonly owner: string;
  readonly result: PathResult;
}

/**
 * The entry of a path. If several groups have one, the one in the longest namespace counts, and `cas` compares with that entry's own
 * number.
 */
function bestMatch(results: readonly GroupResult[], names: readonly EntryName[], hasGroups: boolean): PathMatches {
  const found = results.flatMap(({ owner, result }) => result.rows.map((row) => entryOf(owner, row)));
  const [first] = found.toSorted((a, b) => rankIn(names, a) - rankIn(names, b));
  if (first === undefined) return { entries: [], index: combinedIndex(results, hasGroups) };
  const ownerResults = results.filter(({ owner }) => owner === first.owner);
  return { entries: [first], index: combinedIndex(ownerResults, false) };
}

function rankIn(names: readonly EntryName[], { namespace }: EntryName): number {
  return names.findIndex((name) => name.namespace === namespace);
}

function allMatches(results: readonly GroupResult[], isSum: boolean): PathMatches {
  const entries = results.flatMap(({ owner, result }) => result.rows.map((row) => entryOf(owner, row)));
  const inOrder = entries
    .map((entry) => ({ entry, bytes: Buffer.from(entry.path) }))
    .toSorted((a, b) => Buffer.compare(a.bytes, b.bytes) || b.entry.namespace.length - a.entry.namespace.length)
    .map(({ entry }) => entry);
  return { entries: inOrder.filter(({ path }, at) => at === 0 || path !== inOrder[at - 1]?.path), index: combinedIndex(results, isSum) };
}

function entryOf(owner: string, row: PathRow): PathEntry {
  return { ...row, path: pathOf(row), owner };
}

/**
 * Combines the indexes of all results. Groups have no common order, so over several of them the index is the sum of their namespaces'
 * numbers: it rises with every change, and does not fall when a namespace moves.
 *
 * @param isSum whether to add the numbers, even after all groups but one have ended. Otherwise the index would fall, and later repeat
 * numbers that clients have seen
 */
function combinedIndex(results: readonly GroupResult[], isSum: boolean): number {
  const indexes = results.flatMap(({ result }) => result.indexes.map(({ index }) => index));
  return indexes.reduce((combined, index) => (isSum ? combined + index : Math.max(combined, index)), 0);
}
