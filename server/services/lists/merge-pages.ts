/** Merges pages of several groups into one page, and says where each group continues. */

export interface GroupPage<R, P> {
  readonly group: string;
  /** Rows in the order of the list. */
  readonly rows: readonly R[];
  /** Position after which the page begins; null at the start of the list. */
  readonly start: P | null;
  /** Position up to which the group was searched; null if it has no more rows. */
  readonly next: P | null;
}

export interface MergeOrder<R, P> {
  readonly positionOf: (row: R) => P;
  /** Compares positions, also of different groups. Negative if `a` comes first. */
  readonly compare: (a: P, groupOfA: string, b: P, groupOfB: string) => number;
  readonly rowsMax: number;
  /** Maximum bytes in a page. A single larger row still makes a page of its own. */
  readonly bytesMax?: number | undefined;
  readonly bytesOf?: ((row: R) => number) | undefined;
}

export interface MergedPage<R, P> {
  readonly rows: readonly { readonly group: string; readonly row: R }[];
  /** Position at which each group with more rows continues; null for its start. Empty after the last page. */
  readonly next: ReadonlyMap<string, P | null>;
}

interface Candidate<R, P> {
  readonly group: string;
  readonly row: R;
  readonly position: P;
}

function sortedCandidates<R, P>(pages: readonly GroupPage<R, P>[], { positionOf, compare }: MergeOrder<R, P>): Candidate<R, P>[] {
  const candidates = pages.flatMap(({ group, rows }) => rows.map((row) => ({ group, row, position: positionOf(row) })));
  return candidates.sort((a, b) => compare(a.position, a.group, b.position, b.group));
}

/**
 * Number of rows that each group is asked for first: its share of a page of `rowsMax`, plus about as many as chance may add for one group.
 * Asking a few groups again costs less than asking all of them for more.
 */
export function rowsPerGroup(rowsMax: number, groups: number): number {
  const mean = rowsMax / Math.max(1, groups);
  return groups <= 1 ? rowsMax : Math.min(rowsMax, Math.ceil(mean + Math.sqrt(mean)) + 1);
}

/**
 * Groups that may have more rows for this page, but were asked for only `requested`. Once they have sent a whole page, no group is short any
 * more.
 */
export function groupsToRequery<R, P>(pages: readonly GroupPage<R, P>[], order: MergeOrder<R, P>, requested: number): ReadonlySet<string> {
  // A group that sent fewer rows than it was asked for has reached its limit of rows to search: asking again would not help.
  const fullPages = pages.filter(({ rows, next }) => next !== null && rows.length >= requested);
  const last = fullPages.length === 0 ? undefined : sortedCandidates(pages, order)[order.rowsMax - 1];
  const short = fullPages.filter(
    ({ group, next }) => last === undefined || (next !== null && order.compare(last.position, last.group, next, group) > 0),
  );
  return new Set(short.map(({ group }) => group));
}

/** Merges pages in order. The page ends where a group may still have an earlier row that it has not sent. */
export function mergePages<R, P>(pages: readonly GroupPage<R, P>[], order: MergeOrder<R, P>): MergedPage<R, P> {
  const { compare, rowsMax, bytesMax = Infinity, bytesOf } = order;
  const candidates = sortedCandidates(pages, order);
  const takenByGroup = new Map<string, { count: number; last: P }>();
  const rows: { readonly group: string; readonly row: R }[] = [];
  let bytes = 0;
  for (const { group, row, position } of candidates) {
    const maySkipRows = pages.some((page) => page.next !== null && compare(position, group, page.next, page.group) > 0);
    bytes += bytesOf?.(row) ?? 0;
    if (maySkipRows || rows.length === rowsMax || (bytes > bytesMax && rows.length > 0)) break;
    rows.push({ group, row });
    takenByGroup.set(group, { count: (takenByGroup.get(group)?.count ?? 0) + 1, last: position });
  }
  const next = new Map<string, P | null>();
  for (const page of pages) {
    const taken = takenByGroup.get(page.group);
    if ((taken?.count ?? 0) < page.rows.length) next.set(page.group, taken?.last ?? page.start);
    else if (page.next !== null) next.set(page.group, page.next);
  }
  return { rows, next };
}
