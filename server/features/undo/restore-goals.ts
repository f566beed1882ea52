/** Finds the point that a restore names, the entries that have changed since, and what it undoes. */
import { REPLACED_MAX } from '../../../lib/contract/command-levels.ts';
import { InstantText } from '../../../lib/contract/schemas/queries.ts';
import type { RestoreSummary, UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import { DEFAULT_GROUP, REGISTRY_GROUP, formatElement, formatVersion } from '../../../lib/contract/token.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { ServiceError } from '../../services/errors.ts';
import { resolvePointInTime } from '../../services/lists/point-in-time.ts';
import { parseVersion } from '../../services/routing/version-position.ts';
import { timeOf } from '../../services/rows.ts';
import { NOW, type Point, isAfter, revisionAt } from './past.ts';
import { CONCURRENT_READS, type Goal, type Planner, type Step, may, noteLostDescription } from './planner.ts';
import { groupsOf, lastEvent, readAllGroups, readEvents } from './read-groups.ts';

export type RestoreTarget = Extract<UndoTarget, { to: string }>;

const CLOCK_SKEW_MS = 60_000;
const WRITES_MAX = 100;
const BELOW_MAX = 1000;

/** Between the last event in a backup and its restore, the namespace may have had values that are now unknown. */
async function refuseLostTime(planner: Planner, { namespace, to }: RestoreTarget, timeMs: number): Promise<void> {
  if (planner.services.engine.identity(DEFAULT_GROUP)?.lineages.length === 1) return;
  const groups = groupsOf(planner, [namespace]);
  const restores = await Promise.all(
    groups.map(async (group) => readEvents(planner, group, { action: 'cluster.restored', fromMs: timeMs + 1 })),
  );
  const [restored] = restores
    .flat()
    .map(({ time }) => time)
    .toSorted();
  if (restored === undefined) return;
  const lastEvents = await Promise.all(groups.map(async (group) => lastEvent(planner, group, { toMs: Date.parse(restored) })));
  const knownMs = Math.max(0, ...lastEvents.flatMap((event) => (event === undefined ? [] : Date.parse(event.time))));
  if (timeMs <= knownMs) return;
  throw new ServiceError(
    'history-expired',
    `the values at ${to} are unknown, because a backup was restored: name a time up to ${timeOf(knownMs)}, or from ${restored} on`,
  );
}

async function pointOfTime(planner: Planner, target: RestoreTarget): Promise<Point> {
  const timeMs = Date.parse(target.to);
  const wallMs = planner.services.sources.wallMs();
  if (timeMs > wallMs + CLOCK_SKEW_MS)
    throw new ServiceError('invalid-parameter', `${target.to} is in the future: it is ${timeOf(wallMs)} now`);
  await refuseLostTime(planner, target, timeMs);
  return { ...NOW, timeMs };
}

/** A token has a version for each of several groups. Its time is that of the latest. */
async function pointOfToken({ services, call }: Planner, { namespace, to }: RestoreTarget): Promise<Point> {
  const versions = to.includes(',')
    ? parseVersion(to, { parameter: 'to' })
        .filter(({ group }) => group !== REGISTRY_GROUP)
        .map(formatElement)
    : [to];
  const points = await mapConcurrently(versions, CONCURRENT_READS, async (version): Promise<Point> => {
    const { group, index, call: callAtVersion } = await resolvePointInTime(services, call, namespace, version, 'to');
    const last = await lastEvent({ services, call: callAtVersion }, group, { asOf: index });
    return { group, index, timeMs: last === undefined ? 0 : Date.parse(last.time) };
  });
  const [latest] = points.toSorted((a, b) => b.timeMs - a.timeMs);
  if (latest === undefined || latest.timeMs === 0)
    throw new ServiceError('history-expired', `the audit log does not reach back to ${to}: name a time instead`);
  return { ...latest, indexes: new Map(points.map(({ group, index }) => [group, index])) };
}

/** The time of a namespace's first entry if that is after a point, and otherwise null. */
async function firstEntryAfter({ past }: Planner, namespace: string, point: Point): Promise<number | null> {
  const { heads } = await past.layer(namespace);
  if ([...heads.values()].some((head) => !isAfter(head, point))) return null;
  let firstMs = Number.POSITIVE_INFINITY;
  for (const history of await mapConcurrently([...heads.keys()], CONCURRENT_READS, async (key) => past.history(namespace, key, point))) {
    const oldest = history.at(-1);
    if (oldest?.revision !== 1 || !isAfter(oldest, point)) return null;
    firstMs = Math.min(firstMs, oldest.timeMs);
  }
  return firstMs;
}

/** @throws ServiceError if the namespace had no known state at that point */
export async function restorePoint(planner: Planner, target: RestoreTarget): Promise<Point> {
  const { namespace, to } = target;
  const isTime = InstantText.safeParse(to).success;
  const point = await (isTime ? pointOfTime : pointOfToken)(planner, target);
  if ((await planner.past.layer(namespace)).heads.size === 0)
    throw new ServiceError('namespace-not-found', `${namespace} has never had an entry of its own: name one environment`);
  const firstMs = await firstEntryAfter(planner, namespace, point);
  if (firstMs === null) return point;
  if (isTime)
    throw new ServiceError('invalid-parameter', `${to} is before the first entry of ${namespace}: name a time from ${timeOf(firstMs)} on`);
  planner.notes.add(`${namespace} had no entries at ${to}`);
  return point;
}

export async function restoreGoals(planner: Planner, { namespace, keys }: RestoreTarget, point: Point): Promise<readonly Goal[]> {
  const { services, past, notes } = planner;
  if (services.rules.sources(namespace).length + (await past.links(namespace))(point).length > 0)
    notes.add(`only the own entries of ${namespace} are restored: inherited values and links stay, and its history shows their changes`);
  const descriptions = await past.descriptions(namespace, point);
  const goalOf = async (key: string): Promise<Goal> => {
    const undone = await past.undone(namespace, key, point);
    const isLost = descriptions.get(key)?.replaced.length === REPLACED_MAX;
    if (isLost) noteLostDescription(planner, { namespace, key });
    const revision = undone.length === 0 ? undefined : revisionAt(await past.history(namespace, key, point), point);
    return { namespace, key, revision, described: isLost ? undefined : descriptions.get(key), points: [point, ...undone] };
  };
  const goals = await mapConcurrently([...new Set(keys ?? (await past.layer(namespace)).heads.keys())], CONCURRENT_READS, goalOf);
  return goals.filter(({ revision, described }) => revision !== undefined || described !== undefined);
}

async function namespacesBelow(planner: Planner, namespace: string): Promise<string[]> {
  const query = {
    type: 'namespaces',
    prefix: `${namespace}/`,
    scope: planner.call.principal.scope,
    after: null,
    rowsMax: BELOW_MAX,
  } as const;
  const groups = groupsOf(planner, [namespace]).filter((group) => planner.services.map.groups.includes(group));
  const rows = await readAllGroups(planner, [], async ({ services, call }, group) =>
    groups.includes(group) ? (await services.reads.readGroup(group, query, call)).data.rows : [],
  );
  const names = new Set(rows.map((row) => row.namespace).filter((name) => may(planner, 'read', name)));
  return [...names].toSorted().slice(0, BELOW_MAX);
}

export async function summarizeRestore(planner: Planner, namespace: string, point: Point, steps: readonly Step[]): Promise<RestoreSummary> {
  const { past } = planner;
  const keys = steps.filter((step) => step.namespace === namespace && step.state === 'ready').map(({ key }) => key);
  const histories = await mapConcurrently(keys, CONCURRENT_READS, async (key) =>
    (await past.history(namespace, key, point)).filter((one) => isAfter(one, point)).map((one) => ({ ...one, key })),
  );
  const newestFirst = histories.flat().toSorted((a, b) => b.timeMs - a.timeMs || b.index - a.index);
  const undone = [...groupBy(newestFirst, ({ group, index }) => `${group} ${index}`).values()];
  const writes = await mapConcurrently(undone.slice(0, WRITES_MAX), CONCURRENT_READS, async (revisions) => {
    const [first] = revisions;
    const row = first === undefined ? null : await past.revision(namespace, first.key, first.revision);
    if (row === null) return [];
    const { group, position, timeMs, author, message } = row;
    return [{ version: formatVersion(group, position), time: timeOf(timeMs), author, message, keys: revisions.map(({ key }) => key) }];
  });
  return { time: timeOf(point.timeMs), writes: writes.flat(), writeCount: undone.length, below: await namespacesBelow(planner, namespace) };
}
