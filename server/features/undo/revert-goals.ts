/** Finds the entries that a change has written, from its audit events. */
import { REPLACED_MAX } from '../../../lib/contract/command-levels.ts';
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import type { UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import { formatVersion, parseToken } from '../../../lib/contract/token.ts';
import { cliCommand, sentence } from '../../../lib/contract/sentence.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { versionPosition } from '../../services/routing/version-position.ts';
import type { RequestHead } from '../../state/types.ts';
import { type Point, justBefore, revisionAt } from './past.ts';
import { CONCURRENT_READS, type Goal, type Planner, entryId, isKeyWanted, keepEntry, may, noteLostDescription } from './planner.ts';
import { lastEvent, readAllGroups, readEvents } from './read-groups.ts';

export type RevertTarget = Extract<UndoTarget, { writes: unknown } | { change: string }>;
type Write = Extract<RevertTarget, { writes: unknown }>['writes'][number];
type RequestName = Pick<RequestHead, 'namespace' | 'number'>;
export type ChangeEvent = AuditEvent & { readonly namespace: string };

const NAMED_MAX = 3;
const ENTRY_ACTION = /^config\.(?:created|updated|deleted|restored|described)$/;

export const writesEntries = ({ action }: AuditEvent): boolean => ENTRY_ACTION.test(action) || action === 'namespace.deleted';
const hasNamespace = (event: AuditEvent): event is ChangeEvent => event.namespace !== null;
const oldestFirst = (a: AuditEvent, b: AuditEvent): number => Number(a.hlc > b.hlc) - Number(a.hlc < b.hlc);

function pointOf({ group, version, time }: AuditEvent): Point {
  return { group, index: Number(parseToken(version)[0]?.index), timeMs: Date.parse(time) };
}

export function isInScope({ within }: RevertTarget, namespace: string): boolean {
  return within?.some((path) => isWithin(namespace, path)) ?? true;
}

/** The paths whose groups have to be available; undefined for all. */
export function pathsOf(target: RevertTarget): readonly string[] | undefined {
  return target.within ?? ('writes' in target ? target.writes.map(({ namespace }) => namespace) : undefined);
}

export async function eventsOfWrite(planner: Planner, { namespace, version }: Write, at: number): Promise<readonly AuditEvent[]> {
  requireNamespace(planner.call.principal, 'read', namespace);
  const position = await versionPosition(planner.services, planner.call, version, { pointer: `/writes/${at}/version` });
  const { group, index } = position;
  const previous = await lastEvent(planner, group, { asOf: index - 1 });
  const recent = await readEvents(planner, group, { asOf: index, fromMs: previous === undefined ? null : Date.parse(previous.time) });
  const events = recent.filter((one) => one.version === formatVersion(group, position) && one.namespace === namespace);
  if (events.length > 0) return events;
  throw new ServiceError('revision-not-found', `${version} is not a change of ${namespace}, or is past the audit retention`);
}

async function eventsOfChange(planner: Planner, target: RevertTarget, change: string): Promise<readonly AuditEvent[]> {
  return readAllGroups(planner, pathsOf(target), async (reader, group) => readEvents(reader, group, { change }));
}

/** Lists what a change wrote besides the reverted entries. Names that the caller may not read are left out. */
function keepOthers(planner: Planner, others: readonly ChangeEvent[]): void {
  for (const { namespace, key, action, newRevision } of others.toSorted(oldestFirst)) {
    if (key !== null && !isKeyWanted(planner, key)) continue;
    if (key !== null && newRevision !== null && action !== 'config.deleted' && action !== 'config.described')
      planner.writtenOutside.set(entryId({ namespace, key }), newRevision);
    if (!may(planner, 'read', namespace)) planner.notes.add('the change also wrote to namespaces that you cannot read: those entries stay');
    else if (key === null) planner.notes.add(`the change also deleted ${namespace}, which stays deleted`);
    else keepEntry(planner, { namespace, key }, 'outside', `${key} in ${namespace} is part of the change, but outside of what you revert`);
  }
}

/** The requests that a change has opened, or that it has kept as a rerun of `apply`. Their own change id may be another one by now. */
function requestsIn(events: readonly AuditEvent[]): readonly RequestName[] {
  return events.flatMap(({ action, namespace, request: number }) =>
    (action === 'request.opened' || action === 'request.kept') && namespace !== null && number !== undefined ? { namespace, number } : [],
  );
}

/**
 * The publication of a request of the change, if it has the id of another change. A kept request had exactly the edits of the change. One
 * without an id has somebody else's edits too, so it is only named.
 */
async function eventsOfAdopted(planner: Planner, name: RequestName, changes: readonly string[]): Promise<readonly AuditEvent[]> {
  const { services, call, notes } = planner;
  const { namespace, number } = name;
  const query = { type: 'changeRequest', namespace, number, detail: 'head' } as const;
  const { published, change } = (await services.reads.read(namespace, query, withRestricted(call, 'omit'))).data ?? {};
  if (!published || (change !== undefined && changes.includes(change))) return [];
  const version = formatVersion(published.at.group, published.at);
  if (change !== undefined) return eventsOfWrite(planner, { namespace, version }, 0);
  notes.add(
    sentence`${namespace} #${number} was published apart from this change, and stays: ${cliCommand(`revert ${namespace} ${version}`)} undoes it`,
  );
  return [];
}

export interface Reverted {
  /** Oldest first. */
  readonly events: readonly ChangeEvent[];
  readonly requests: readonly RequestName[];
}

/** Finds what to revert, and keeps the other entries of its changes. */
export async function findReverted(planner: Planner, target: RevertTarget): Promise<Reverted> {
  const writes = 'writes' in target ? [...target.writes.entries()] : [];
  const named = (await mapConcurrently(writes, CONCURRENT_READS, async ([at, write]) => eventsOfWrite(planner, write, at))).flat();
  const changes = 'change' in target ? [target.change] : [...new Set(named.flatMap(({ change }) => change ?? []))];
  const own = (await mapConcurrently(changes, CONCURRENT_READS, async (change) => eventsOfChange(planner, target, change))).flat();
  const requests = requestsIn(own);
  const covered = requests.filter(({ namespace }) => 'change' in target && isInScope(target, namespace) && may(planner, 'read', namespace));
  const distinct = [...new Map(covered.map((one) => [`${one.namespace} ${one.number}`, one])).values()];
  const adopted = await mapConcurrently(distinct, CONCURRENT_READS, async (name) => eventsOfAdopted(planner, name, changes));
  const whole = [...own, ...adopted.flat()];
  const readable = ('change' in target ? whole : named).filter(hasNamespace).filter(({ namespace }) => may(planner, 'read', namespace));
  if (readable.length === 0)
    throw new ServiceError(
      'revision-not-found',
      'there is no such change in a namespace that you may read, or it is past the audit retention',
    );
  const reverted = readable.filter(({ namespace }) => isInScope(target, namespace));
  const subjectOf = ({ namespace, key }: ChangeEvent): string => entryId({ namespace, key: key ?? '' });
  const subjects = new Set(reverted.filter(writesEntries).map(subjectOf));
  keepOthers(
    planner,
    [...named, ...whole].filter(hasNamespace).filter((one) => writesEntries(one) && !subjects.has(subjectOf(one))),
  );
  return { events: reverted.toSorted(oldestFirst), requests };
}

/** The deletion of a namespace has no event for each key. */
async function goalsOfDeletion({ past }: Planner, namespace: string, writtenAt: Point, start: Point): Promise<readonly Goal[]> {
  const before = justBefore(writtenAt);
  const keys = [...(await past.layer(namespace)).heads.keys()];
  const goals = await mapConcurrently(keys, CONCURRENT_READS, async (key): Promise<Goal> => {
    const revision = revisionAt(await past.history(namespace, key, before), before);
    return { namespace, key, revision, written: 0, writtenAt, points: [start] };
  });
  return goals.filter(({ revision }) => revision !== 0);
}

/** @param start the point before the whole change */
async function goalsOfWrite(planner: Planner, events: readonly ChangeEvent[], start: Point): Promise<readonly Goal[]> {
  const [first] = events;
  if (first === undefined) return [];
  const { namespace } = first;
  const point = pointOf(first);
  if (events.some(({ action }) => action === 'namespace.deleted')) return goalsOfDeletion(planner, namespace, point, start);
  const descriptions = await planner.past.descriptions(namespace, justBefore(point));
  return events.flatMap(({ action, key, oldRevision, newRevision }): Goal | [] => {
    if (key === null) return [];
    const history = descriptions.get(key);
    const described =
      history?.replaced.some((one) => one.group === point.group && one.index === point.index) === true ? history : undefined;
    const goal: Goal = { namespace, key, described, written: 0, writtenAt: point, points: [start] };
    if (described === undefined && (action === 'config.described' || history?.replaced.length === REPLACED_MAX))
      noteLostDescription(planner, goal);
    if (action === 'config.described') return described === undefined ? [] : goal;
    return { ...goal, revision: oldRevision ?? 0, written: action === 'config.deleted' ? 0 : (newRevision ?? 0) };
  });
}

/** Joins two writes of one entry. */
function joined(older: Goal, newer: Goal): Goal {
  const described = older.described ?? newer.described;
  if (older.revision === undefined) return { ...newer, described };
  if (newer.revision === undefined) return { ...older, described };
  return {
    ...older,
    described,
    written: newer.written,
    writtenAt: newer.writtenAt,
    isInterleaved: older.isInterleaved === true || older.written !== newer.revision,
  };
}

/** @param events oldest first */
export async function revertGoals(planner: Planner, target: RevertTarget, events: readonly ChangeEvent[]): Promise<readonly Goal[]> {
  const written = events.filter(writesEntries);
  if (written[0] === undefined) return [];
  const start = justBefore(pointOf(written[0]));
  const writes = [...groupBy(written, ({ namespace, version }) => `${namespace} ${version}`).values()];
  const goals = new Map<string, Goal>();
  for (const goal of (await mapConcurrently(writes, CONCURRENT_READS, async (write) => goalsOfWrite(planner, write, start))).flat()) {
    if (!isKeyWanted(planner, goal.key)) continue;
    const older = goals.get(entryId(goal));
    if (older !== undefined && 'writes' in target)
      throw new ServiceError(
        'invalid-body',
        `several writes have changed ${goal.key} in ${goal.namespace}: revert them one by one, newest first`,
      );
    goals.set(entryId(goal), older === undefined ? goal : joined(older, goal));
  }
  return [...goals.values()];
}

/** @throws ServiceError if a change has neither written nor proposed a key that the caller has named, as with a typo */
export async function requireKeysInChange(planner: Planner, { events }: Reverted, goals: readonly Goal[]): Promise<void> {
  const { services, call, keys } = planner;
  const missing = new Set(keys);
  for (const { key } of [...goals, ...events.filter(writesEntries)]) missing.delete(key ?? '');
  for (const { namespace, number } of requestsIn(events)) {
    // A viewer may not learn which keys a request has.
    if (missing.size === 0 || !may(planner, 'write', namespace)) return;
    const query = { type: 'changeRequest', namespace, number, detail: 'changes' } as const;
    const { data } = await services.reads.read(namespace, query, withRestricted(call, 'omit'));
    for (const { key } of data?.changes ?? []) missing.delete(key);
  }
  if (missing.size > 0 && events.length > 0)
    throw new ServiceError(
      'revision-not-found',
      `this change does not have ${joinTruncated([...missing], NAMED_MAX)}: name only its keys, or another change`,
    );
}
