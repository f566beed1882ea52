/** Lists what changed in a namespace or a service, from its audit events and those of its sources. Each page does bounded work. */
import { HELD_KEYS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { TimelineQuery } from '../../../lib/contract/schemas/queries.ts';
import type { Timeline } from '../../../lib/contract/schemas/timeline.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { type FanOutResult, fanOut, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { groupsOfNamespace } from '../../services/lists/needed-groups.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { timeOf } from '../../services/rows.ts';
import { type LinkChanges, type Write, changesOf, messageOf, pageOf, writesOf } from './timeline-changes.ts';

/** Events that are read of each namespace to fill the first page, to fill a later one, and to complete a single change. */
const EVENTS_MAX = { first: 400, later: 4000, change: 25_000 } as const;
/** Sorts after every stamp. */
const NOW = '~';

/** The events of a namespace from a time on, and before a stamp. */
type EventRange = { readonly namespace: string; readonly subtree: boolean; readonly fromMs: number | null; readonly end: string };

const msOf = (hlc: string): number => Number.parseInt(hlc, 10);
const lastOfGroups = (reads: ReadResult<unknown>[]): ReadResult<unknown>[] => [...new Map(reads.map((one) => [one.group, one])).values()];
const mayRead = ({ principal }: Call, namespace: string): boolean => hasRightIn(principal.grants, 'read', namespace);

/** A reader of some environments gets their share of the service's timeline. */
function authorise(call: Call, namespace: string, subtree: boolean): void {
  const below = call.principal.scope?.map((scope) => [namespace, ...scope.split('/').slice(namespace.split('/').length)].join('/'));
  if (!subtree || below?.some((one) => mayRead(call, one)) !== true) requireNamespace(call.principal, 'read', namespace);
}

/** Each source, from its first link to the end of its last. */
function sourceRanges(links: LinkChanges): readonly EventRange[] {
  const spans = links.flatMap(({ consumer, hlc, after }, at) => {
    const next = links[at + 1];
    return after.map((source) => ({ source, stamps: [hlc, next?.consumer === consumer ? next.hlc : NOW] }));
  });
  return Array.from(
    groupBy(spans, ({ source }) => source),
    ([namespace, all]) => {
      const stamps = all.flatMap((span) => span.stamps).toSorted();
      return { namespace, subtree: false, fromMs: msOf(stamps[0] ?? ''), end: stamps.at(-1) ?? NOW };
    },
  );
}

async function readEvents(
  services: Services,
  call: Call,
  { end, ...range }: EventRange,
  start: string,
  rowsMax: number,
): Promise<FanOutResult<'audit'>> {
  const filter = { ...range, scope: call.principal.scope, key: null, actor: null, action: null, search: null, toMs: null };
  const query = {
    type: 'audit',
    ...filter,
    before: { hlc: end < start ? end : start, index: 0, ordinal: 0 },
    asOf: null,
    rowsMax,
  } as const;
  const among = groupsOfNamespace(services.map, range.namespace, range.subtree);
  return fanOut(services, call, () => query, { settled: false, among, archivedOf: (of) => ({ ...query, of }) });
}

/** Fills in `altered` and `consumers`, by the links and overrides at the time of each write. In doubt, a value counts as altered. */
async function markAltered(
  { engine, map, reads, remote, rules }: Services,
  call: Call,
  writes: readonly Write[],
  links: LinkChanges,
): Promise<void> {
  for (const [consumer, history] of groupBy(links, (link) => link.consumer)) {
    let candidates = writes.flatMap((write) => {
      const {
        event: { hlc },
        part,
      } = write;
      const sources = history.findLast((link) => link.hlc < hlc)?.after ?? [];
      if (!sources.includes(part.namespace)) return [];
      if (part.kind === 'namespace-deleted') part.consumers.push(consumer);
      const layers = [...sources.slice(sources.indexOf(part.namespace)), consumer];
      return part.keys.flatMap(({ key, action }) => (action === 'described' ? [] : { write, key, hlc, layers }));
    });
    for (const namespace of new Set(candidates.flatMap(({ layers }) => layers.toReversed()))) {
      // A node before 0.6.0 would not know the query.
      if (!remote.isHere(map.groupOf(namespace)) && engine.view(CLUSTER_GROUP).level < HELD_KEYS_LEVEL) continue;
      const asked = candidates.filter(({ layers }) => layers.includes(namespace));
      if (asked.length === 0 || !mayRead(call, namespace)) continue;
      const { data } = await reads.scan(namespace, { type: 'keysAt', namespace, keys: asked.map(({ key, hlc }) => ({ key, hlc })) }, call);
      // To tell that a restricted value has stayed the same would confirm a guess.
      const unaltered = new Set(
        asked.filter(({ key, layers }, at) =>
          layers[0] === namespace
            ? data[at] === 'rewritten' && !layers.some((layer) => isRestricted(rules.restrictions, layer, key))
            : data[at] !== 'absent',
        ),
      );
      candidates = candidates.filter((one) => !unaltered.has(one));
    }
    for (const { write, key } of candidates) write.altered.add(key);
    for (const { part } of new Set(candidates.map(({ write }) => write))) part.consumers.push(consumer);
  }
}

/** Fills in `head`, which only serves to join writes. */
async function readRequests({ reads }: Services, call: Call, writes: readonly Write[]): Promise<void> {
  await mapConcurrently(writes, 16, async (write) => {
    const { namespace, request } = write.part;
    const query = request && ({ type: 'changeRequest', namespace, number: request.number, detail: 'head' } as const);
    write.head = query && (await reads.read(namespace, query, withRestricted(call, 'unchecked'))).data;
  });
}

async function hiddenSource({ reads }: Services, call: Call, { namespace, end }: EventRange): Promise<Timeline['hiddenSources'][number]> {
  const row = end === NOW ? (await reads.read(namespace, { type: 'namespace', namespace }, call)).data : null;
  return { namespace, lastChanged: row && timeOf(row.changedMs ?? row.updatedAtMs) };
}

export async function listTimeline(
  services: Services,
  caller: Call,
  input: TimelineQuery & { readonly namespace: string },
): Promise<ReadResult<Timeline>> {
  const { namespace, subtree, limit } = input;
  authorise(caller, namespace, subtree);
  const listKey = ['timeline', namespace, subtree, caller.principal.scope];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isText);
  const call = withCursorVersion(caller, cursor);
  const start = cursor?.position ?? NOW;
  const isOwn = (one: string): boolean => (subtree ? isWithin(one, namespace) : one === namespace) && mayRead(call, one);
  const linksRead = await services.reads.readCluster({ type: 'linkChanges', path: namespace }, call);
  const links = linksRead.data.filter(({ consumer }) => isOwn(consumer));
  const sources = groupBy(sourceRanges(links), (one) => (isOwn(one.namespace) ? 'own' : mayRead(call, one.namespace) ? 'shown' : 'hidden'));
  const ranges = [{ namespace, subtree, fromMs: null, end: NOW }, ...(sources.get('shown') ?? [])];
  const budget = cursor === null ? EVENTS_MAX.first : EVENTS_MAX.later;

  for (let rows = limit + 16; ; rows = Math.max(budget, rows * 2)) {
    const reads = (await Promise.all(ranges.map(async (range) => readEvents(services, call, range, start, rows)))).flat();
    // All events after this stamp have been read. It is empty if there are no others.
    const horizon = reads.reduce((max, { data: { next } }) => (next !== null && next.hlc > max ? next.hlc : max), '');
    const events = reads.flatMap(({ data }) => data.rows.filter(({ hlc }) => hlc > horizon));
    const writes = writesOf(
      events.toSorted((a, b) => Number(a.hlc < b.hlc) - Number(a.hlc > b.hlc)),
      links,
      isOwn,
    );
    await markAltered(services, call, writes, links);
    await readRequests(services, call, writes);
    const changes = changesOf(writes);
    // The oldest change may go on beyond the horizon. It is left to the next page, unless it is the only one.
    const page = pageOf(changes, horizon === '' ? limit : Math.min(limit, Math.max(1, changes.length - 1)));
    const isCut = page.flat().some(({ event }) => event === writes.at(-1)?.event);
    const end = changes[page.length]?.[0].event.hlc ?? horizon;
    // Sorts right after `end`, so that the next page begins with that command.
    const next = `${end}!`;
    if (horizon !== '' && changes.length <= limit && (next === start || rows < (isCut ? EVENTS_MAX.change : budget))) continue;

    // Of each group, the token names the oldest state that was read, and the cursor the newest.
    const states = [linksRead, ...reads].filter(({ archived }) => archived !== true).toSorted((a, b) => a.applied.index - b.applied.index);
    const read = mergeReadFacts(lastOfGroups(states.toReversed()));
    const keptMs = Math.max(...reads.map(({ data }) => data.oldestKeptMs ?? 0));
    if (cursor === null && end === '' && events.length === 0 && keptMs === 0)
      throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}, and there never was`, {}, { read });
    const data = {
      items: page.map((change) => {
        const [{ event }] = change;
        const message = messageOf(change);
        return { version: event.version, time: event.time, author: event.actor, message, parts: change.map(({ part }) => part) };
      }),
      nextCursor: end === '' ? null : encodeVectorCursor(services.engine, listKey, lastOfGroups(states), next),
      searchedTo: end === '' ? null : timeOf(msOf(end)),
      oldestKept: keptMs === 0 ? null : timeOf(keptMs),
      hiddenSources: await Promise.all((sources.get('hidden') ?? []).map(async (range) => hiddenSource(services, call, range))),
    };
    return { ...read, data };
  }
}
