/** Decides which rollouts an undo rolls back or cancels, which requests it closes, and which it only names. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { UndoRequest } from '../../../lib/contract/schemas/undo.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { RequestRow } from '../../state/types.ts';
import { NOW } from './past.ts';
import { type Planner, type Step, entryId, isKeepRequested, may } from './planner.ts';
import { readAllGroups, readRequests } from './read-groups.ts';
import type { RestoreTarget } from './restore-goals.ts';
import { type RevertTarget, type Reverted, isInScope } from './revert-goals.ts';

const NAMED_MAX = 3;

const isRollingOut = ({ rollout }: RequestRow): boolean => isActive(rollout?.state);
const newestFirst = (a: RequestRow, b: RequestRow): number => b.createdMs - a.createdMs || b.number - a.number;
const nameOf = (namespace: string, number: number | null | undefined): string => `${namespace} #${number}`;

/** Oldest first, so that a part comes after the one that it follows. During a move, two groups can have a request. */
export async function openRequests(planner: Planner, paths: readonly string[] | undefined): Promise<readonly RequestRow[]> {
  const rows = await readAllGroups(planner, paths, readRequests);
  return [...new Map(rows.map((row) => [nameOf(row.namespace, row.number), row])).values()].toSorted((a, b) => a.number - b.number);
}

function reasonToLeave(planner: Planner, { namespace, keys = [] }: RequestRow): string | null {
  if (!may(planner, 'write', namespace)) return `you may not change ${namespace}`;
  return keys.every((key) => isKeepRequested(planner, { namespace, key })) ? 'its keys are kept' : null;
}

/** @param unrelated why the undo does not concern the request; null if it does */
function decide(planner: Planner, row: RequestRow, action: 'close' | 'roll back', unrelated: string | null): UndoRequest {
  const { namespace, number, iteration, keys = [] } = row;
  const reason = unrelated ?? reasonToLeave(planner, row);
  const rollout = isRollingOut(row) ? (row.rollout?.id ?? null) : null;
  const closes = reason === null && (action === 'close' || rollout === null);
  // Viewers do not see what a request contains.
  const isVisible = may(planner, 'write', namespace);
  const name = `${nameOf(namespace, number)}${isVisible ? ` (${joinTruncated(keys, NAMED_MAX)})` : ''}`;
  const request = { namespace, number, iteration, change: isVisible ? row.change : undefined, rollout, closes, rollsBack: false };
  if (planner.isWaiting(row)) {
    const detail = closes
      ? `Cancels the waiting rollout ${name}, and closes its request`
      : `The waiting rollout ${name} will start in its turn: ${reason}`;
    return { ...request, waiting: true, detail };
  }
  if (rollout === null)
    return { ...request, detail: closes ? `Closes ${name}, an open request of this change` : `${name} stays open: ${reason}` };
  if (reason !== null) return { ...request, detail: `The rollout ${name} continues: ${reason}` };
  return { ...request, rollsBack: true, detail: `Rolls back the running rollout ${name}${closes ? ', and closes its request' : ''}` };
}

/** The end of a rollout starts the next one. So the waiting ones come first. @param requests newest first */
function inOrderOfEnding(requests: readonly UndoRequest[]): UndoRequest[] {
  const rankOf = ({ waiting, rollout }: UndoRequest): number => (waiting === true ? 0 : rollout === null ? 2 : 1);
  return requests.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Whether a request changes a namespace at or below some paths, or a key that one of them would inherit. */
async function reaches(planner: Planner, { namespace, keys = [] }: RequestRow, paths: readonly string[]): Promise<boolean> {
  const { services, past } = planner;
  const isNamed = (one: string): boolean => may(planner, 'read', one) && paths.some((path) => isWithin(one, path));
  if (isNamed(namespace)) return true;
  for (const consumer of services.rules.consumers(namespace).filter(isNamed)) {
    const layers = [...services.rules.sources(consumer), consumer];
    const overriding = layers.slice(layers.indexOf(namespace) + 1);
    for (const key of keys) if ((await past.holders(overriding, key, NOW)).length === 0) return true;
  }
  return false;
}

/** The running and waiting rollouts, newest request first. */
async function rolloutsReaching(planner: Planner, rows: readonly RequestRow[], paths: readonly string[]): Promise<readonly RequestRow[]> {
  const found: RequestRow[] = [];
  for (const row of rows) if ((isRollingOut(row) || planner.isWaiting(row)) && (await reaches(planner, row, paths))) found.push(row);
  return found.toSorted(newestFirst);
}

/** Ends the rollouts of the change that has the newest one. */
export async function requestsOfRollback(planner: Planner, path: string): Promise<UndoRequest[]> {
  const rows = await rolloutsReaching(planner, await openRequests(planner, [path]), [path]);
  const latest = rows.find((row) => reasonToLeave(planner, row) === null);
  // Others' waiting rollouts have reached no instance, so they must not keep the caller from reverting a published change.
  if (latest === undefined && !rows.some(isRollingOut)) return [];
  const isOfLatest = (row: RequestRow): boolean => row === latest || (row.change !== undefined && row.change === latest?.change);
  return inOrderOfEnding(
    rows.map((row) => decide(planner, row, 'roll back', reasonToLeave(planner, row) ?? (isOfLatest(row) ? null : 'it is another change'))),
  );
}

export async function requestsOfRestore(planner: Planner, { namespace, keys }: RestoreTarget): Promise<UndoRequest[]> {
  const rows = await rolloutsReaching(planner, await openRequests(planner, [namespace]), [namespace]);
  const unrelated = (row: RequestRow): string | null => {
    if (row.namespace !== namespace) return `only the own entries of ${namespace} are restored`;
    // The reason must not tell a viewer which keys the request has.
    if (keys === undefined || !may(planner, 'write', namespace)) return null;
    return keys.some((key) => row.keys?.includes(key)) ? null : 'it changes other keys';
  };
  return inOrderOfEnding(rows.map((row) => decide(planner, row, 'roll back', unrelated(row))));
}

export async function requestsOfRevert(
  planner: Planner,
  target: RevertTarget,
  { events, requests }: Reverted,
  rows: readonly RequestRow[],
): Promise<UndoRequest[]> {
  const changes = new Set('change' in target ? [target.change] : events.map(({ change }) => change));
  const parts = new Set(events.flatMap(({ namespace, request }) => (request === undefined ? [] : nameOf(namespace, request))));
  const members = new Set(requests.map(({ namespace, number }) => nameOf(namespace, number)));
  const own: RequestRow[] = [];
  const others: RequestRow[] = [];
  for (const row of rows) {
    const { namespace, number, change, part } = row;
    const isMember = (change !== undefined && changes.has(change)) || members.has(nameOf(namespace, number));
    const belongs = isMember || parts.has(nameOf(namespace, part?.follows));
    if (belongs) parts.add(nameOf(namespace, number));
    if (!belongs) others.push(row);
    else if (!may(planner, 'read', namespace))
      planner.notes.add('the change has requests in namespaces that you cannot read: they stay open');
    else own.push(row);
  }
  const running = await rolloutsReaching(planner, others, target.within ?? [...new Set(events.map(({ namespace }) => namespace))]);
  const outside = ({ namespace }: RequestRow): string | null => (isInScope(target, namespace) ? null : 'it is outside of what you revert');
  return inOrderOfEnding([
    ...own.toSorted(newestFirst).map((row) => decide(planner, row, 'close', outside(row))),
    ...running.map((row) => decide(planner, row, 'roll back', 'it is another change')),
  ]);
}

/** Corrects the text of rollouts that were to continue: a write of one of their keys ends them. */
export function withOverwritten(
  planner: Planner,
  requests: readonly UndoRequest[],
  rows: readonly RequestRow[],
  steps: readonly Step[],
): UndoRequest[] {
  const written = new Set(steps.filter(({ state, revision }) => state === 'ready' && revision !== undefined).map(entryId));
  const keysByName = new Map(rows.map(({ namespace, number, keys }) => [nameOf(namespace, number), keys]));
  return requests.map((request) => {
    const { namespace, number, rollout, waiting, rollsBack, closes } = request;
    if ((rollout === null && waiting !== true) || rollsBack || closes || !may(planner, 'write', namespace)) return request;
    const name = nameOf(namespace, number);
    const shared = keysByName.get(name)?.find((key) => written.has(entryId({ namespace, key })));
    if (shared === undefined) return request;
    const end = waiting === true ? `waiting rollout ${name} ends` : `rollout ${name} is rolled back`;
    return { ...request, detail: `The ${end} as soon as this undo writes ${shared}` };
  });
}
