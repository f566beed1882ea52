/** Collects the writes that have one change id, through the index of each group. No text and no time decides anything here. */
import { withoutRequestNumber } from '../../../../lib/contract/text-v06.ts';
import { BATCH_OPERATIONS_MAX } from '../../../../lib/contract/batch-limits.ts';
import { EventReader, type EventRow, eventCountOf, justAfter } from './events.ts';
import { markAltered, shownOf } from './inherited.ts';
import { describeRollouts } from './rollouts.ts';
import { NOW, type Subject } from './subject.ts';
import { type Change, type Write, newestFirst, writesOf } from './writes.ts';

/** Events that are read to complete one change. */
export const CHANGE_EVENTS_MAX = 25 * BATCH_OPERATIONS_MAX;

export interface RecordedChange {
  /** Null if it did not reach the timeline. */
  readonly change: Change | null;
  /** Writes up to this stamp are not in it, because it is too large. Empty if it is complete. */
  readonly horizon: string;
  readonly eventCount: number;
}

/** Returns the writes among some events, with the state of their rollouts and the consumers that they reached. */
export async function readWrites(subject: Subject, events: readonly EventRow[]): Promise<readonly Write[]> {
  const writes = await describeRollouts(subject, writesOf(subject, events));
  await markAltered(subject, writes);
  return writes;
}

/** A publication appends the number of its request, which a row has as a field. */
function messageOf({ message, part: { request } }: Write): string {
  return withoutRequestNumber(message, request?.number);
}

/** Makes one row of some writes; null if none of them is shown. */
export function changeOf(all: readonly Write[]): Change | null {
  const ownKeys = new Set(all.flatMap(({ part }) => (part.inherited ? [] : part.keys.map(({ key }) => key))));
  const [newest, ...older] = all.flatMap((write) => shownOf(write, ownKeys) ?? []);
  if (newest === undefined) return null;
  const writes = [newest, ...older] as const;
  return { writes, message: messageOf(writes.find(({ part, message }) => part.keys.length > 0 && message !== '') ?? newest) };
}

/** A stretch of a timeline that has been read already. */
export interface KnownEvents {
  /** It has the events before `start`, and after `horizon`. */
  readonly start: string;
  readonly horizon: string;
  readonly events: readonly EventRow[];
  /** All of their writes, shown or not. */
  readonly allWrites: readonly Write[];
}

/** Reads the listed events of a change, newest first, to their end or until there are more than `countMax`. */
async function readListed(reader: EventReader, isListed: (event: EventRow) => boolean, countMax: number): Promise<readonly EventRow[]> {
  const events: EventRow[] = [];
  while (reader.horizon !== '' && eventCountOf(events) <= countMax) events.push(...(await reader.next()).filter(isListed));
  return events;
}

/** The stamp of the command with which some events, newest first, exceed the limit of a change; empty if they do not. */
function horizonOf(events: readonly EventRow[]): string {
  let count = 0;
  for (const event of events) {
    count += eventCountOf([event]);
    if (count > CHANGE_EVENTS_MAX) return event.hlc;
  }
  return '';
}

/**
 * Reads of a change only what lies outside of `known`.
 *
 * @param isListed whether an event is in the state that the list shows
 * @param unfinished its running and waiting rollouts. They may lie outside of the timeline's ranges, as one can begin before a link
 */
export async function readChange(
  subject: Subject,
  id: string,
  known: KnownEvents,
  isListed: (event: EventRow) => boolean,
  unfinished: readonly Write[] = [],
): Promise<RecordedChange> {
  const { start } = known;
  const filter = { change: id, fold: true };
  const isPart = (event: EventRow): boolean =>
    event.change === id && isListed(event) && !unfinished.some((one) => one.event.id === event.id);
  const newerReader = new EventReader(subject, start === NOW ? [] : subject.ranges, { ...filter, fromHlc: start });
  const newer = await readListed(newerReader, isPart, CHANGE_EVENTS_MAX);
  const inside = known.events.filter(isPart);
  const olderReader = new EventReader(subject, known.horizon === '' ? [] : subject.ranges, filter, justAfter(known.horizon));
  const older = await readListed(olderReader, isPart, CHANGE_EVENTS_MAX - eventCountOf(newer) - eventCountOf(inside));
  const events = [...newer, ...inside, ...older];
  const horizon = horizonOf(events);
  const outside = await readWrites(
    subject,
    [...newer, ...older].filter(({ hlc }) => hlc > horizon),
  );
  const writes = [...unfinished, ...outside, ...known.allWrites.filter(({ event }) => isPart(event) && event.hlc > horizon)];
  return { change: changeOf(writes.toSorted(newestFirst)), horizon, eventCount: eventCountOf(events) };
}
