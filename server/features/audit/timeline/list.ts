/** Lists what changed in a namespace or a service, from its audit events and those of its sources. */
import type { TimelineQuery } from '../../../../lib/contract/schemas/queries.ts';
import type { Timeline, TimelineChange } from '../../../../lib/contract/schemas/timeline.ts';
import { type Token, formatFullVersion, parseToken } from '../../../../lib/contract/token.ts';
import { historyOf } from '../../../consistency/token-check.ts';
import type { Call, ReadResult } from '../../../services/call.ts';
import type { Services } from '../../../services/context.ts';
import { ServiceError } from '../../../services/errors.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../../services/lists/cursor.ts';
import { mergeReadFacts } from '../../../services/lists/fan-out.ts';
import { timeOf } from '../../../services/rows.ts';
import { type EventRow, justAfter, oldestStates } from './events.ts';
import { type LargeChanges, findWindow, pageOf, pinOf, pinnedChanges } from './page.ts';
import { withPreviews } from './previews.ts';
import { visiblePart } from './rollouts.ts';
import { NOW, type Subject, authorise, describeHiddenSources, msOf, subjectOf } from './subject.ts';
import { readUnfinished } from './unfinished.ts';
import type { Change } from './writes.ts';

/** The position of a cursor. It sorts right after the stamp `end`. */
function positionOf(end: string, pins: readonly string[], large: LargeChanges): string {
  return [justAfter(end), ...pins, ...Array.from(large, (pair) => pair.join('|'))].join(' ');
}

function parsePosition(position: string): { readonly start: string; readonly pins: readonly string[]; readonly large: LargeChanges } {
  const [start = NOW, ...words] = position.split(' ');
  const pairs = words.map((word) => word.split('|'));
  const large = new Map(pairs.flatMap(([pin = '', horizon]) => (horizon === undefined ? [] : [[pin, horizon] as const])));
  return { start, pins: words.filter((word) => !word.includes('|')), large };
}

function tokenOf({ engine }: Services, states: readonly ReadResult<unknown>[]): Token {
  return parseToken(states.map(({ group, applied }) => formatFullVersion(historyOf(engine, group), group, applied)).join());
}

/** Further reads need only the states that a linearizable call has confirmed, which spares a quorum for each row. */
function atStates(subject: Subject, asOf: Token): Subject {
  const { call } = subject;
  const mode = call.consistency.mode === 'linearizable' ? 'read-your-writes' : call.consistency.mode;
  return { ...subject, call: withCursorVersion({ ...call, consistency: { ...call.consistency, mode } }, { asOf }) };
}

function toItem(subject: Subject, { writes, message }: Change): TimelineChange {
  const { change: id, version, time, actor } = writes[0].event;
  return { id, version, time, author: actor, message, parts: writes.map(({ part }) => visiblePart(subject, part)) };
}

export async function listTimeline(
  services: Services,
  caller: Call,
  input: TimelineQuery & { readonly namespace: string },
): Promise<ReadResult<Timeline>> {
  const { namespace, subtree, limit, include } = input;
  authorise(caller, input);
  const listKey = ['timeline', namespace, subtree, caller.principal.scope];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isText);
  const earlier = parsePosition(cursor?.position ?? NOW);
  const call = withCursorVersion(caller, cursor);

  const links = await services.reads.readCluster({ type: 'linkChanges', path: namespace }, call);
  const subject = subjectOf(services, call, input, links.data);
  const unfinished = cursor === null ? await readUnfinished(subject) : [];
  const window = await findWindow(subject, earlier.start, limit);
  const states = oldestStates([links, ...window.reads]);
  const read = mergeReadFacts(states);
  const keptMs = Math.max(...window.reads.map(({ data }) => data.oldestKeptMs ?? 0));
  if (cursor === null && window.horizon === '' && window.events.length === 0 && keptMs === 0)
    throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}, and there never was`, {}, { read });

  // All pages see a change as the first one did. Otherwise a later part would move it to a page that has been sent.
  const asOf = cursor?.asOf ?? tokenOf(services, states);
  const isListed = ({ group, index }: EventRow): boolean => index <= Number(asOf.find((one) => one.group === group)?.index ?? Infinity);
  const confirmed = atStates(subject, tokenOf(services, states));
  const pinned = await pinnedChanges(confirmed, window, unfinished, isListed);
  const pins = [...earlier.pins, ...pinned.map(({ writes }) => pinOf(writes[0].event))];
  const { changes, end, large } = await pageOf(confirmed, window, { limit, pins, large: earlier.large, isListed });

  const items = [...pinned, ...changes].map((change) => toItem(subject, change));
  const data = {
    items: include.includes('previews') ? await withPreviews(confirmed, items) : items,
    nextCursor: end === '' ? null : encodeVectorCursor(services.engine, listKey, asOf, positionOf(end, pins, large)),
    searchedTo: end === '' ? null : timeOf(msOf(end)),
    oldestKept: keptMs === 0 ? null : timeOf(keptMs),
    hiddenSources: await describeHiddenSources(subject),
  };
  return { ...read, data };
}
