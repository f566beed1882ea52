/** Reads the audit events of a timeline from all groups that have some. */
import { BATCH_OPERATIONS_MAX } from '../../../../lib/contract/batch-limits.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { formatClock } from '../../../clock/hlc.ts';
import type { ReadResult } from '../../../services/call.ts';
import { type FanOutResult, fanOut } from '../../../services/lists/fan-out.ts';
import { groupsOfNamespace } from '../../../services/lists/needed-groups.ts';
import type { Query, QueryResult } from '../../../state/types.ts';
import { type EventRange, NOW, type Subject, msOf } from './subject.ts';

export type EventRow = QueryResult<'audit'>['rows'][number];

type Position = NonNullable<Query<'audit'>['before']>;
type Filter = Partial<Pick<Query<'audit'>, 'action' | 'change' | 'toMs' | 'fromHlc' | 'fold'>>;

const UNFILTERED = { type: 'audit', key: null, actor: null, action: null, search: null, toMs: null, asOf: null } as const;
/** Rows of a read that expects a large batch, whose other events are folded. */
const FEW_ROWS = 16;
/** Rows of a first read, which cannot know whether it meets such a batch. */
const FIRST_ROWS_MAX = 128;
const SCAN_COST = BATCH_OPERATIONS_MAX;

const before = (hlc: string): Position => ({ hlc, index: 0, ordinal: 0 });
const newestFirst = (a: EventRow, b: EventRow): number => Number(a.hlc < b.hlc) - Number(a.hlc > b.hlc);

/** Sorts right after a stamp. */
export function justAfter(hlc: string): string {
  return `${hlc}!`;
}

/** The number of events in some rows. */
export function eventCountOf(rows: readonly EventRow[]): number {
  return rows.reduce((sum, { folded }) => sum + 1 + (folded?.length ?? 0), 0);
}

interface RangeCursor {
  readonly range: EventRange;
  /** Where the groups that have more events go on; null before the first read. */
  open: Map<string, Position> | null;
}

/** Reads the events of some ranges before a stamp, from newest to oldest, and each of them once. */
export class EventReader {
  /** All events after this stamp have been returned. It is empty if there are no others. */
  horizon: string;
  /** The work so far, in events of one range and group. A scan that has ended at its limit counts as `SCAN_COST`. */
  spent = 0;
  readonly reads: ReadResult<QueryResult<'audit'>>[] = [];
  readonly #subject: Subject;
  readonly #cursors: readonly RangeCursor[];
  readonly #filter: Filter;
  readonly #start: string;
  readonly #expected: number;
  #rowsMax: number;
  /** Events that have been read, but that an unread one may precede or complete. */
  protected pending: readonly EventRow[] = [];

  /** @param expected the number of events that the caller will probably need */
  constructor(subject: Subject, ranges: readonly EventRange[], filter: Filter, start = NOW, expected = FEW_ROWS) {
    this.#subject = subject;
    this.#cursors = ranges.map((range) => ({ range, open: null }));
    this.#filter = filter;
    this.#start = start;
    this.#expected = expected;
    this.#rowsMax = Math.min(expected, FIRST_ROWS_MAX);
    this.horizon = start;
  }

  /** Returns the next events, newest first, with all events of each command. There can be none before the end. */
  async next(): Promise<readonly EventRow[]> {
    const horizon = await this.advance();
    const events = this.pending.filter(({ hlc }) => hlc > horizon).toSorted(newestFirst);
    this.pending = this.pending.filter(({ hlc }) => hlc <= horizon);
    this.horizon = horizon;
    return events;
  }

  /** Reads on where the newest unread events are, and returns the new horizon. */
  protected async advance(): Promise<string> {
    const newest = this.#newestUnread();
    const reads = (await Promise.all(this.#cursors.map(async (cursor) => this.#read(cursor, newest)))).flat();
    const rows = reads.flatMap(({ data }) => data.rows);
    this.reads.push(...reads);
    this.pending = [...this.pending, ...rows];
    const costs = reads.map(({ data }) => (data.more && data.rows.length < this.#rowsMax ? SCAN_COST : eventCountOf(data.rows)));
    this.spent += Math.max(0, ...costs);
    const missing = this.#expected - this.spent;
    if (rows.some(({ folded }) => folded !== undefined)) this.#rowsMax = FEW_ROWS;
    else this.#rowsMax = missing > 0 ? missing : Math.min(4 * this.#rowsMax, BATCH_OPERATIONS_MAX);
    return this.#newestUnread();
  }

  #newestUnread(): string {
    const positions = this.#cursors.flatMap(({ open }) => [...(open?.values() ?? [])]);
    return positions.reduce((max, { hlc }) => (hlc > max ? hlc : max), '');
  }

  async #read(cursor: RangeCursor, newest: string): Promise<FanOutResult<'audit'>> {
    const { services, call } = this.#subject;
    const { end, ...range } = cursor.range;
    const { open } = cursor;
    const due = new Map([...(open ?? [])].filter(([, { hlc }]) => hlc === newest));
    if (open !== null && due.size === 0) return [];
    const query = { ...UNFILTERED, ...range, ...this.#filter, scope: call.principal.scope, rowsMax: this.#rowsMax };
    const queryOf = (group: string, of?: string): Query<'audit'> | null => {
      const position = open === null ? before(end < this.#start ? end : this.#start) : due.get(group);
      return position === undefined ? null : { ...query, before: position, of };
    };
    const among = groupsOfNamespace(services.map, range.namespace, range.subtree);
    const reads = await fanOut(services, call, queryOf, { settled: false, among, archivedOf: (of) => queryOf(of, of) });
    cursor.open = new Map([...(open ?? [])].filter(([group]) => !due.has(group)));
    for (const { group, data } of reads) if (data.next !== null) cursor.open.set(group, data.next);
    return reads;
  }
}

/** Reads the events of a timeline. A restore has an event in each group, of which that of `default` is taken. */
export class TimelineReader extends EventReader {
  readonly restoreReads: ReadResult<QueryResult<'audit'>>[] = [];
  readonly #subject: Subject;
  readonly #restoreRows: number;
  /** The horizon of the timeline's own events. */
  #ownHorizon: string;
  /** Where the restores go on, and whether their last read has stopped there before it reached that horizon. */
  #restores: { readonly before: Position; readonly isBehind: boolean };

  constructor(subject: Subject, start: string, expected: number) {
    super(subject, subject.ranges, { fold: true }, start, expected);
    this.#subject = subject;
    this.#restoreRows = expected;
    this.#ownHorizon = start;
    this.#restores = { before: before(start), isBehind: false };
  }

  protected override async advance(): Promise<string> {
    const { services, call, include } = this.#subject;
    if (this.#restores.isBehind) this.spent += SCAN_COST;
    else this.#ownHorizon = await super.advance();
    const oldest = this.#ownHorizon === '' ? this.#firstStamp() : this.#ownHorizon;
    if (!include.includes('restores') || oldest === undefined) return this.#ownHorizon;
    const bounds = { fromMs: msOf(oldest), before: this.#restores.before, rowsMax: this.#restoreRows };
    const query = { ...UNFILTERED, ...bounds, namespace: null, scope: null, action: 'cluster.restored' } as const;
    const read = await services.reads.readCluster(query, call, 'scan');
    const { rows, next } = read.data;
    this.restoreReads.push(read);
    this.pending = [...this.pending, ...rows];
    const reached = formatClock({ ms: bounds.fromMs, counter: 0 }, '');
    this.#restores = { before: next ?? (reached < bounds.before.hlc ? before(reached) : bounds.before), isBehind: next !== null };
    return next !== null && next.hlc > this.#ownHorizon ? next.hlc : this.#ownHorizon;
  }

  /** A restore before the first event did not concern this timeline, unless earlier events have expired. */
  #firstStamp(): string | undefined {
    if (this.reads.some(({ data }) => data.oldestKeptMs !== null)) return '0';
    return this.reads.flatMap(({ data }) => data.rows.at(-1)?.hlc ?? []).toSorted()[0];
  }
}

/** Of each group, the read of the oldest state. */
export function oldestStates(reads: readonly ReadResult<unknown>[]): readonly ReadResult<unknown>[] {
  const live = reads.filter(({ archived }) => archived !== true);
  return [...groupBy(live, ({ group }) => group).values()].map((all) => all.reduce((a, b) => (b.applied.index < a.applied.index ? b : a)));
}
