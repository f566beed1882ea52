/** Searches keys and values in all namespaces that the caller may read. */
import type { SearchPage } from '../../../lib/contract/schemas/entries.ts';
import type { QueryResult, EntryRow, Query } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ClientGone, ServiceError } from '../../services/errors.ts';
import { type FanOutResult, mergeReadFacts, fanOut } from '../../services/lists/fan-out.ts';
import { fanOutPage } from '../../services/lists/fan-out-page.ts';
import { decodeGroupCursor, encodeGroupCursor, withCursorVersions, requireSameOwners } from '../../services/lists/group-cursor.ts';
import { requireRight } from '../../services/guards.ts';
import { PAGE_BYTES_MAX } from '../../services/lists/read-layer.ts';
import { toEntry } from '../../services/rows.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { MergedPage, MergeOrder } from '../../services/lists/merge-pages.ts';
import { scanValues } from './scan-values.ts';
import type { SearchQuery } from '../../../lib/contract/schemas/queries.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';

/** The cursor of a search in encrypted values ends with its progress. */
const PROGRESS = /\.(\d{1,15})\.(\d{1,15})$/;
const NAMESPACES_PER_READ = 200;

function isPosition(value: unknown): value is EntryName {
  return (
    typeof value === 'object' &&
    value !== null &&
    'namespace' in value &&
    typeof value.namespace === 'string' &&
    'key' in value &&
    typeof value.key === 'string'
  );
}

/** Compares names by their UTF-8 bytes, the order in which SQLite keeps them. */
function comparePositions(a: EntryName, _groupOfA: string, b: EntryName): number {
  if (a.namespace !== b.namespace) return a.namespace < b.namespace ? -1 : 1;
  return Buffer.compare(Buffer.from(a.key), Buffer.from(b.key));
}

export async function searchEntries(services: Services, call: Call, input: SearchQuery): Promise<ReadResult<SearchPage>> {
  requireRight(call.principal, 'read');
  const { prefix, search, values, limit } = input;
  const inKey = input.in.includes('key');
  const inValue = input.in.includes('value');
  const { scope } = call.principal;
  const listKey = ['configs', prefix, search, inKey, inValue, values, scope];
  const cursor = input.cursor === null ? null : decodeGroupCursor(services, listKey, input.cursor.replace(PROGRESS, ''), isPosition);
  // Without a search text this lists all entries, as exports do, and they must not take a missing value for an empty one.
  const readCall = values && search === '' ? call : withRestricted(call, 'omit');
  const groups = cursor?.positions.size ?? services.map.groups.length;
  const query = { type: 'search', prefix, scope, search, inKey, inValue, bytesMax: PAGE_BYTES_MAX } as const;
  const startOf = (group: string): EntryName | null => cursor?.positions.get(group)?.at ?? null;
  const order: MergeOrder<EntryRow, EntryName> = {
    positionOf: ({ namespace, key }) => ({ namespace, key }),
    compare: comparePositions,
    rowsMax: limit,
    bytesMax: PAGE_BYTES_MAX,
    bytesOf: ({ key, value = '' }) => key.length + value.length,
  };
  const { parts, page } = await fanOutPage<'search', EntryRow, EntryName>(services, withCursorVersions(readCall, cursor), {
    groups,
    queryOf: (group, rowsMax) => {
      const position = cursor?.positions.get(group);
      if (cursor !== null && position === undefined) return null;
      return { ...query, groups, after: startOf(group), asOf: position?.asOf ?? null, rowsMax };
    },
    pageOf: ({ group, data: { rows, next } }) => ({ group, rows, start: startOf(group), next }),
    order,
  });
  requireSameOwners(cursor, parts);
  const read = mergeReadFacts(parts);
  const expiredError = (): ServiceError =>
    new ServiceError('cursor-expired', 'the state of this cursor is no longer kept: start again without it', {}, { read });
  if (parts.some(({ data }) => data.asOfGone)) throw expiredError();
  const listOf = ({ rows, next }: MergedPage<EntryRow, EntryName>): SearchPage => ({
    items: rows.map(({ group, row }) => toEntry(group, values ? row : { ...row, value: undefined })),
    nextCursor: encodeGroupCursor(services, listKey, cursor, parts, next),
  });
  const firstPage = listOf(page);
  if (parts.every(({ data }) => data.scanned === undefined)) return { ...read, data: firstPage };

  // Further slices are read like further pages: as of the first states, which have already met the caller's consistency.
  const pinnedCursor = firstPage.nextCursor === null ? null : decodeGroupCursor(services, listKey, firstPage.nextCursor, isPosition);
  const sliceCall = withCursorVersions({ ...readCall, consistency: { ...readCall.consistency, mode: 'eventual' } }, pinnedCursor);
  const slices = parts.map(({ group, data }) => ({ group, data, start: startOf(group) }));
  const scan = await scanValues(slices, order, async (group, after, rowsMax) => {
    const asOf = pinnedCursor?.positions.get(group)?.asOf ?? null;
    const [slice] = await readGroup<'search'>(services, sliceCall, group, { ...query, after, asOf, rowsMax });
    if (slice === undefined || slice.data.asOfGone) throw expiredError();
    requireSameOwners(pinnedCursor, [slice]);
    return slice.data;
  });
  const { items, nextCursor } = listOf(scan);
  const [, scannedBefore = 0, knownTotal] = PROGRESS.exec(input.cursor ?? '') ?? [];
  const scanned = Number(scannedBefore) + scan.scanned;
  const total = nextCursor === null ? scanned : Math.max(scanned, Number(knownTotal ?? (await countEntries(services, sliceCall))));
  return { ...read, data: { items, nextCursor: nextCursor && `${nextCursor}.${scanned}.${total}`, progress: { scanned, total } } };
}

/** Reads one group, unless the client has disconnected. The result is empty if the group was removed. */
async function readGroup<N extends 'search' | 'namespaces'>(
  services: Services,
  call: Call,
  group: string,
  query: Query<N>,
): Promise<FanOutResult<N>> {
  if (call.disconnectSignal().aborted) throw new ClientGone();
  return fanOut(services, call, (each) => (each === group ? query : null), { settled: false });
}

/** Counts the entries in the caller's scope, as the list of namespaces shows them. */
async function countEntries(services: Services, call: Call): Promise<number> {
  const query = { type: 'namespaces', prefix: '', scope: call.principal.scope, rowsMax: NAMESPACES_PER_READ } as const;
  let total = 0;
  for (const group of services.map.groups) {
    let page: QueryResult<'namespaces'> | undefined;
    do {
      const after = page?.rows.at(-1)?.namespace ?? null;
      page = (await readGroup<'namespaces'>(services, call, group, { ...query, after }))[0]?.data;
      for (const { entries } of page?.rows ?? []) total += entries;
    } while (page?.more === true);
  }
  return total;
}
