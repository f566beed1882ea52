/**
 * One page of a search in encrypted values, which have no index. The groups are read in short slices, one at a time, so that other reads
 * get the reader thread in between. Only the group that is furthest behind is read, so a page discards at most one slice of each group.
 */
import { must } from '../../../lib/kernel/assert.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';
import type { QueryResult, EntryRow } from '../../state/types.ts';
import type { MergedPage, MergeOrder } from '../../services/lists/merge-pages.ts';

/** A count and not a time, so that the end of a page reveals nothing through timing. */
const SLICES_PER_PAGE = 64;

export interface Slice {
  readonly group: string;
  /** Position after which it begins. */
  readonly start: EntryName | null;
  readonly data: QueryResult<'search'>;
}

export interface ScannedPage extends MergedPage<EntryRow, EntryName> {
  /** Entries between the start of the page and `next`. */
  readonly scanned: number;
}

/** A slice of which the first `taken` rows are in the page. */
interface SliceCursor extends Slice {
  taken: number;
}

/** @param firstSlices a slice of each group */
export async function scanValues(
  firstSlices: readonly Slice[],
  { positionOf, compare, rowsMax, bytesMax = Infinity, bytesOf }: MergeOrder<EntryRow, EntryName>,
  readSlice: (group: string, after: EntryName, rowsMax: number) => Promise<QueryResult<'search'>>,
): Promise<ScannedPage> {
  const heads = new Map(firstSlices.map((slice): [string, SliceCursor] => [slice.group, { ...slice, taken: 0 }]));
  const rows: { group: string; row: EntryRow }[] = [];
  let [scanned, bytes, slices] = [0, 0, 0];
  while (rows.length < rowsMax) {
    let least: { head: SliceCursor; position: EntryName } | null = null;
    for (const head of heads.values()) {
      const position = head.data.rows[head.taken] ?? head.data.next;
      if (position !== null && (least === null || compare(position, head.group, least.position, least.head.group) < 0))
        least = { head, position };
    }
    if (least === null) break;
    const { head, position } = least;
    const { group } = head;
    const row = head.data.rows[head.taken];
    if (row === undefined) {
      if (slices++ === SLICES_PER_PAGE) break;
      scanned += scannedCount(head);
      heads.set(group, { group, start: position, data: await readSlice(group, position, rowsMax - rows.length), taken: 0 });
    } else {
      bytes += bytesOf?.(row) ?? 0;
      if (bytes > bytesMax && rows.length > 0) break;
      rows.push({ group, row });
      head.taken += 1;
    }
  }
  const next = new Map<string, EntryName | null>();
  for (const head of heads.values()) {
    const { group, start, data, taken } = head;
    scanned += scannedCount(head);
    if (taken < data.rows.length) next.set(group, taken === 0 ? start : positionOf(must(data.rows[taken - 1], 'a row was taken')));
    else if (data.next !== null) next.set(group, data.next);
  }
  return { rows, next, scanned };
}

/** Entries of a slice that the next page will not read again. */
function scannedCount({ data: { rows, scanned }, taken }: SliceCursor): number {
  return (taken === rows.length ? scanned?.all : scanned?.upToRow[taken - 1]) ?? 0;
}
