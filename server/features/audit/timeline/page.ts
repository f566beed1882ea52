/**
 * Chooses the rows of one page, with bounded work. A change stands at its newest write, so a page skips the older writes of changes that
 * an earlier page had. Changes with an unfinished rollout are pinned to the top of the first page.
 */
import { BATCH_OPERATIONS_MAX } from '../../../../lib/contract/batch-limits.ts';
import { isUnfinished } from '../../../../lib/contract/timeline.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { FanOutResult } from '../../../services/lists/fan-out.ts';
import { type EventRow, TimelineReader } from './events.ts';
import { markAltered, shownOf } from './inherited.ts';
import { CHANGE_EVENTS_MAX, type KnownEvents, type RecordedChange, changeOf, readChange, readWrites } from './recorded-changes.ts';
import { ChangesV06 } from './changes-v06.ts';
import { NOW, type Subject } from './subject.ts';
import type { Change, Write } from './writes.ts';

/** Events that are searched for the rows of a page. The largest command fits. */
const WINDOW_EVENTS_MAX = 4 * BATCH_OPERATIONS_MAX;
/** The first page, which is polled, also ends its search after this many writes that it does not show. */
const FIRST_HIDDEN_MAX = 300;
/** Changes that a page looks up beyond its limit, only to find that an earlier page had them. */
const SKIPPED_MAX = 100;
/** Large changes that fit into a cursor. */
const LARGE_MAX = 8;

/** The writes from which a page is chosen. */
interface Window extends KnownEvents {
  readonly reads: FanOutResult<'audit'>;
  /** Those that are shown, newest first. */
  readonly writes: readonly Write[];
  /** The changes without an id, by their newest event. */
  readonly unrecorded: ReadonlyMap<EventRow, Change>;
  /** The newest event of a change without an id that may go on beyond the horizon. */
  readonly unfinished: EventRow | undefined;
}

/** The horizons of large changes that have been listed, by `pinOf`. They spare later pages reading those changes again. */
export type LargeChanges = ReadonlyMap<string, string>;

interface PageBounds {
  readonly limit: number;
  /** What `pinOf` returns for the pinned changes. */
  readonly pins: readonly string[];
  readonly large: LargeChanges;
  /** Whether an event is in the state that the list shows. */
  readonly isListed: (event: EventRow) => boolean;
}

interface Page {
  readonly changes: readonly Change[];
  /** Stamp of the command with which the next page begins. Empty for the last page. */
  readonly end: string;
  /** Those that this page has met. */
  readonly large: LargeChanges;
}

/** Whether a write is shown whatever else its change did. */
function isShown(write: Write): boolean {
  return shownOf(write, new Set()) !== null;
}

/** A short name of an event's change, for cursors. The end of an id is random. */
export function pinOf({ change, version }: EventRow): string {
  return change?.slice(-12) ?? version;
}

/** @param unfinished the running and waiting rollouts, newest first */
export async function pinnedChanges(
  subject: Subject,
  window: Window,
  unfinished: readonly Write[],
  isListed: PageBounds['isListed'],
): Promise<Change[]> {
  const pinned: Change[] = [];
  for (const writes of groupBy(unfinished, ({ event }) => pinOf(event)).values()) {
    const id = writes[0]?.event.change;
    await markAltered(subject, writes);
    const change = id === undefined ? changeOf(writes) : (await readChange(subject, id, window, isListed, writes)).change;
    if (change?.writes.some(({ part }) => isUnfinished(part)) === true) pinned.push(change);
  }
  return pinned;
}

/** Reads on before a stamp, until the events have more than `limit` changes, or the budget is spent. */
export async function findWindow(subject: Subject, start: string, limit: number): Promise<Window> {
  const reader = new TimelineReader(subject, start, limit + 16);
  const joiner = new ChangesV06(subject);
  const events: EventRow[] = [];
  const all: Write[] = [];
  const shown = new Set<Write>();
  for (;;) {
    const added = await reader.next();
    const addedWrites = await readWrites(subject, added);
    events.push(...added);
    all.push(...addedWrites);
    for (const write of addedWrites.filter(isShown)) shown.add(write);
    await joiner.add(addedWrites.filter(({ event }) => event.change === undefined));
    const { horizon, spent } = reader;
    const unrecorded = joiner.changes();
    const newest = new Map(unrecorded.map((change) => [change.writes[0].event, change]));
    const writes = all.filter((write) => newest.has(write.event) || (write.event.change !== undefined && shown.has(write)));
    const count = new Set(writes.map(({ event }) => pinOf(event))).size;
    const oldest = horizon === '' ? undefined : unrecorded.find((change) => change.writes.at(-1)?.event === all.at(-1)?.event);
    const unfinished = oldest?.writes[0].event;
    // An unfinished change is left to the next page, unless it is the first of this one.
    const budget = unfinished !== undefined && unfinished === writes[0]?.event ? CHANGE_EVENTS_MAX : WINDOW_EVENTS_MAX;
    const hiddenCount = start === NOW ? all.length - shown.size : 0;
    if (horizon === '' || count > limit || spent >= budget || hiddenCount >= FIRST_HIDDEN_MAX) {
      const reads = [...reader.reads, ...reader.restoreReads];
      return { start, horizon, events, reads, allWrites: all, writes, unrecorded: newest, unfinished };
    }
  }
}

/** The row that stands at a write with a change id, if any. Each write beyond the size limit of its change is a row by itself. */
function rowAt(write: Write, { change, horizon }: RecordedChange): Change | null {
  if (write.event.hlc <= horizon) return changeOf([write]);
  const newest = change?.writes.find(isShown);
  return newest?.event.id === write.event.id ? change : null;
}

export async function pageOf(subject: Subject, window: Window, { limit, pins, large, isListed }: PageBounds): Promise<Page> {
  const changes: Change[] = [];
  const recorded = new Map<string, RecordedChange>();
  const met = new Map<string, string>();
  let eventCount = 0;
  // The page can end only below this stamp, so that it cuts no change without an id.
  let floor: string | null = null;
  for (const write of window.writes) {
    const { event } = write;
    const isFull = changes.length >= limit || recorded.size >= limit + SKIPPED_MAX || eventCount >= CHANGE_EVENTS_MAX;
    if (floor !== null && event.hlc < floor && (isFull || event === window.unfinished)) return { changes, end: event.hlc, large: met };
    const unrecorded = window.unrecorded.get(event);
    const oldest = unrecorded?.writes.at(-1)?.event.hlc ?? event.hlc;
    if (floor === null || oldest < floor) floor = oldest;
    if (write.part.kind !== 'backup-restored' && pins.includes(pinOf(event))) continue;
    if (unrecorded !== undefined) changes.push(unrecorded);
    if (event.change === undefined) continue;
    const pin = pinOf(event);
    const horizon = large.get(pin);
    const earlier = horizon === undefined ? undefined : { change: null, horizon, eventCount: 0 };
    const found = recorded.get(event.change) ?? earlier ?? (await readChange(subject, event.change, window, isListed));
    if ((earlier !== undefined || found.eventCount > WINDOW_EVENTS_MAX) && met.size < LARGE_MAX) met.set(pin, found.horizon);
    if (!recorded.has(event.change)) eventCount += found.eventCount;
    recorded.set(event.change, found);
    const row = rowAt(write, found);
    if (row !== null) changes.push(row);
  }
  return { changes, end: window.horizon, large: met };
}
