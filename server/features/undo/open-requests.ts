/** Decides which rollouts an undo rolls back or cancels, which requests it closes, and which it only names. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { UndoRequest } from '../../../lib/contract/schemas/undo.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { hasLevel } from '../../services/levels.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { RequestRow } from '../../state/types.ts';
import { NOW } from './past.ts';
import { type Planner, type Step, entryId, isKeepRequested, isKeyWanted, may } from './planner.ts';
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

function reasonToLeave(planner: Planner, { namespace, keys }: RequestRow): string | null {
  if (!may(planner, 'write', namespace)) return `you may not change ${namespace}`;
  const wanted = keys.filter((key) => isKeyWanted(planner, key));
  if (wanted.length === 0 && planner.keys !== undefined) return 'it changes other keys';
  return wanted.every((key) => isKeepRequested(planner, { namespace, key })) ? 'its keys are kept' : null;
}

/** A request cannot end in part. Names the keys that end with it although the caller has not asked for them. */
function otherKeysText(planner: Planner, { keys }: RequestRow): string {
  const others = keys.filter((key) => !isKeyWanted(planner, key));
  return others.length === 0 ? '' : `. It ends as a whole, so ${joinTruncated(others, NAMED_MAX)} will not be published either`;
}

/** The undo may end a request that another one depends on, which then does not start. */
function dependenciesText({ dependsOn = [] }: RequestRow): string {
  const names = dependsOn.map(({ namespace, number }) => nameOf(namespace, number));
  return names.length === 0 ? '' : `, but only after the publication of ${joinTruncated(names, NAMED_MAX)}`;
}

/** @param unrelated why the undo does not concern the request; null if it does */
function decide(planner: Planner, row: RequestRow, action: 'close' | 'roll back', unrelated: string | null): UndoRequest {
  const { namespace, number, iteration, keys } = row;
  const reason = unrelated ?? reasonToLeave(planner, row);
  const rollout = isRollingOut(row) ? (row.rollout?.id ?? null) : null;
  const closes = reason === null && (action === 'close' || rollout === null);
  // Viewers do not see what a request contains.
  const isVisible = may(planner, 'write', namespace);
  const name = `${nameOf(namespace, number)}${isVisible ? ` (${joinTruncated(keys, NAMED_MAX)})` : ''}`;
  const request = { namespace, number, iteration, change: isVisible ? row.change : undefined, rollout, closes, rollsBack: false };
  const others = otherKeysText(planner, row);
  if (planner.isWaiting(row)) {
    const detail = closes
      ? `Cancels the waiting rollout ${name}, and closes its request${others}`
      : `The waiting rollout ${name} will start in its turn${isVisible ? dependenciesText(row) : ''}: ${reason}`;
    return { ...request, waiting: true, detail };
  }
  if (rollout === null)
    return { ...request, detail: closes ? `Closes ${name}, an open request of this change${others}` : `${name} stays open: ${reason}` };
  if (reason !== null) return { ...request, detail: `The rollout ${name} continues: ${reason}` };
  return {
    ...request,
    rollsBack: true,
    detail: `Rolls back the running rollout ${name}${closes ? ', and closes its request' : ''}${others}`,
  };
}

/** The end of a rollout starts the next one. So the waiting ones come first. @param requests newest first */
function inOrderOfEnding(requests: readonly UndoRequest[]): UndoRequest[] {
  const rankOf = ({ waiting, rollout }: UndoRequest): number => (waiting === true ? 0 : rollout === null ? 2 : 1);
  return requests.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** Whether a request changes a namespace at or below some paths, or a key that one of them would inherit. */
async function reaches(planner: Planner, { namespace, keys }: RequestRow, paths: readonly string[]): Promise<boolean> {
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

/** Ends the rollouts of the change that has the newest one. @param number names a request of the path instead */
export async function requestsOfRollback(planner: Planner, path: string, number?: number): Promise<UndoRequest[]> {
  const rows = await rolloutsReaching(planner, await openRequests(planner, [path]), [path]);
  const isNamed = (row: RequestRow): boolean => number === undefined || (row.namespace === path && row.number === number);
  const latest = rows.find((row) => isNamed(row) && reasonToLeave(planner, row) === null);
  // Others' waiting rollouts have reached no instance, so they must not keep the caller from reverting a published change.
  // Neither must a rollout of other keys than the named ones.
  const mayBeMeant = (row: RequestRow): boolean =>
    isRollingOut(row) && (planner.keys === undefined || !may(planner, 'write', row.namespace));
  if (latest === undefined && !rows.some(mayBeMeant)) return [];
  const isOfLatest = (row: RequestRow): boolean => row === latest || (row.change !== undefined && row.change === latest?.change);
  return inOrderOfEnding(
    rows.map((row) => decide(planner, row, 'roll back', reasonToLeave(planner, row) ?? (isOfLatest(row) ? null : 'it is another change'))),
  );
}

export async function requestsOfRestore(
  planner: Planner,
  { namespace }: RestoreTarget,
  open: readonly RequestRow[],
): Promise<UndoRequest[]> {
  const rows = await rolloutsReaching(planner, open, [namespace]);
  const unrelated = (row: RequestRow): string | null =>
    row.namespace === namespace ? null : `only the own entries of ${namespace} are restored`;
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
    return { ...request, detail: `The ${end} as soon as this undo of ${shared} is written or queued` };
  });
}

/** Corrects the text of running rollouts of other keys: they make way if the undo is rolled out in their namespace, or in a linked one. */
export function withPreempted(
  planner: Planner,
  requests: readonly UndoRequest[],
  rows: readonly RequestRow[],
  steps: readonly Step[],
): UndoRequest[] {
  const { services } = planner;
  const ready = steps.filter(({ state }) => state === 'ready');
  const written = new Set(ready.map(entryId));
  const stepsIn = groupBy(ready, ({ namespace }) => namespace);
  const rowByName = new Map(rows.map((row) => [nameOf(row.namespace, row.number), row]));
  const isRepairIn = (namespace: string): boolean =>
    stepsIn.get(namespace)?.every(({ revertsTo }) => revertsTo !== undefined) === true && hasLevel(services, namespace, REPAIRS_LEVEL);
  const requiresRollout = (namespace: string): boolean =>
    services.rules.rollout(
      namespace,
      stepsIn.get(namespace)?.map(({ key }) => key),
    ).requiredBy !== null;
  return requests.map((request) => {
    const { namespace, number, rollout, rollsBack, closes } = request;
    const name = nameOf(namespace, number);
    const row = rowByName.get(name);
    if (row === undefined || rollout === null || rollsBack || closes || row.isUndo === true) return request;
    const rivals = [namespace, ...services.rules.sources(namespace), ...services.rules.consumers(namespace)].filter(isRepairIn);
    if (rivals.length === 0 || row.keys.some((key) => written.has(entryId({ namespace, key })))) return request;
    const then = `and starts again afterwards${row.rollout?.state === 'paused' ? ', unless a user has paused it' : ''}`;
    const detail = rivals.some(requiresRollout)
      ? `The rollout ${name} is rolled back when this undo starts, ${then}`
      : `${request.detail}. If this undo is rolled out, that rollout makes way, ${then}`;
    return { ...request, detail };
  });
}
