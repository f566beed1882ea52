/** Plans every undo: that of the console, of the CLI, and of a change request. The plan is then written like any other change. */
import { REPLACED_MAX, UNDO_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { InstantText } from '../../../lib/contract/schemas/queries.ts';
import type { UndoPlan, UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { versionPosition } from '../../services/routing/version-position.ts';
import { resolvePointInTime } from '../../services/lists/point-in-time.ts';
import { hasLevel } from '../../services/routing/has-level.ts';
import type { DescriptionHistory } from '../../state/descriptions/history.ts';
import { consumerName } from './keep-resolved.ts';
import { NOW, Past, type Point, type Value, isAfter, justBefore, revisionAt } from './past.ts';

/** A key, and the revision that it has to get back. Revision 0 means no entry, and none that the value stays. */
interface Goal {
  readonly namespace: string;
  readonly key: string;
  readonly revision?: number;
  /** Its oldest description is the one to restore. */
  readonly described?: DescriptionHistory | undefined;
  /** The points before the undone changes, oldest first. */
  readonly points: readonly [Point, ...Point[]];
  /** What a reverted change has left. Any other content is a conflict. */
  readonly written?: number;
  readonly warning?: string;
}

interface Step extends Goal, Pick<UndoPlan['edits'][number], 'description' | 'keepResolvedAt'> {
  readonly before: Value | null;
  readonly after: Value | null;
  readonly state: 'ready' | 'changed' | 'done';
}
type Plan = Omit<UndoPlan, 'edits'> & { readonly steps: Step[] };
type Planner = { readonly services: Services; readonly call: Call; readonly past: Past; readonly plan: Plan };

const CLOCK_SKEW_MS = 60_000;

/** Values that the caller may not compare count as different. */
function isSame(a: Value | null, b: Value | null | string): boolean {
  return a === null || b === null || typeof b === 'string' ? a === b : a.value !== null && a.value === b.value && a.type === b.type;
}

/** Whether a reverted key has had its earlier content in the meantime. What it has now is then a later write, even if it is equal. */
async function wasUndone(
  past: Past,
  { namespace, key, points, written, revision: goal = 0 }: Goal,
  content: Value | null,
): Promise<boolean> {
  const later = written === undefined ? [] : (await past.history(namespace, key, points[0])).filter((one) => isAfter(one, points[0]));
  for (const { revision, deleted } of later.slice(1))
    if (revision > goal && isSame(content, await past.value(namespace, key, deleted ? 0 : revision))) return true;
  return false;
}

function lostDescription({ plan }: Planner, namespace: string, key: string): undefined {
  return void plan.notes.push(`the description of ${key} in ${namespace} stays: no earlier one is retained for this change`);
}

async function addStep({ services, past, plan }: Planner, goal: Goal): Promise<void> {
  const { namespace, key, described } = goal;
  const current = revisionAt(await past.history(namespace, key, NOW), NOW);
  const before = await past.value(namespace, key, current);
  if (typeof before === 'string') throw new ServiceError('cursor-expired', `${namespace} changed while it was read: retry`);
  const after = await past.value(namespace, key, goal.revision ?? current);
  if (typeof after === 'string') {
    const detail = `the earlier value of ${key} in ${namespace} ${after === 'purged' ? 'was purged' : 'is past the history retention'}`;
    return void plan.obstacles.push({ key, reason: after, detail });
  }
  const earlier = described?.replaced.at(-1)?.description;
  const description = after === null || earlier === described?.current ? undefined : earlier;
  const isDone = goal.revision === undefined || isSame(before, after);
  const conflict = await conflictOf(past, { ...goal, before, after, description }, isDone);
  if (conflict !== null) plan.obstacles.push({ key, reason: 'changed', detail: `${key} in ${namespace} has been ${conflict} since` });
  const state = conflict === null ? (isDone && description === undefined ? 'done' : 'ready') : 'changed';
  const isLinked = services.rules.consumers(namespace).length + services.rules.sources(namespace).length > 0;
  const time = `${new Date(goal.points[0].timeMs).toISOString()}${goal.points.length > 1 ? '/..' : ''}`;
  const keepResolvedAt = after === null && isLinked && hasLevel(services, namespace, UNDO_LEVEL) ? time : undefined;
  plan.steps.push({ ...goal, before, after, state, description, keepResolvedAt });
}

/** How a key has changed since the write that is reverted; null if that is no conflict. */
async function conflictOf(past: Past, step: Omit<Step, 'state'>, isValueDone: boolean): Promise<string | null> {
  const { namespace, key, written, before, after, described, description } = step;
  if (written === undefined) return null;
  if (description !== undefined && described?.replaced.length !== 1) return 'given another description';
  if (isValueDone) return null;
  const isUnchanged = written === (before?.revision ?? 0) || isSame(before, await past.value(namespace, key, written));
  return isUnchanged && !(await wasUndone(past, step, after)) ? null : before === null ? 'deleted' : `changed by ${before.author}`;
}

/** @param history the key's descriptions from the event on */
function goalsOf(
  planner: Planner,
  event: AuditEvent & { namespace: string },
  index: number,
  history?: DescriptionHistory,
): Omit<Goal, 'points'>[] {
  const { action, group, namespace, key, oldRevision, newRevision } = event;
  if (key === null || !/^config\.(?:created|updated|deleted|restored|described)$/.test(action)) return [];
  const described = history?.replaced.some((one) => one.group === group && one.index === index) === true ? history : undefined;
  if (described === undefined && (action === 'config.described' || history?.replaced.length === REPLACED_MAX))
    lostDescription(planner, namespace, key);
  if (action === 'config.described') return described === undefined ? [] : [{ namespace, key, written: 0, described }];
  return [{ namespace, key, revision: oldRevision ?? 0, written: action === 'config.deleted' ? 0 : (newRevision ?? 0), described }];
}

async function planRevert(planner: Planner, { writes }: Extract<UndoTarget, { writes: unknown }>): Promise<void> {
  const { services, call, past } = planner;
  const goals: Omit<Goal, 'points'>[] = [];
  let start = NOW;
  for (const [at, { namespace, version }] of writes.entries()) {
    const position = await versionPosition(services, call, version, { pointer: `/writes/${at}/version` });
    const name = formatVersion(position.group, position);
    const events = (await past.events(position)).filter((one) => one.version === name && one.namespace === namespace).toReversed();
    if (events[0] === undefined)
      throw new ServiceError('revision-not-found', `${version} is not a change of ${namespace}, or is past the audit retention`);
    const point = justBefore({ ...position, timeMs: Date.parse(events[0].time) });
    if (isAfter(start, point)) start = point;
    const descriptions = await past.descriptions(namespace, point);
    for (const event of events) {
      goals.push(...goalsOf(planner, { ...event, namespace }, position.index, descriptions.get(event.key ?? '')));
      // The deletion of a namespace has no event for each key.
      for (const deleted of event.action === 'namespace.deleted' ? (await past.layer(namespace)).heads.keys() : []) {
        const revision = revisionAt(await past.history(namespace, deleted, point), point);
        if (revision > 0) goals.push({ namespace, key: deleted, revision, written: 0 });
      }
    }
  }
  for (const [name, { length }] of groupBy(goals, ({ namespace, key }) => `${key} in ${namespace}`))
    if (length > 1) throw new ServiceError('invalid-body', `several writes have changed ${name}: revert them one by one, newest first`);
  for (const goal of goals) await addStep(planner, { ...goal, points: [start] });
}

async function planRestore(planner: Planner, { namespace, to, keys }: Extract<UndoTarget, { to: unknown }>): Promise<void> {
  const { services, call, past } = planner;
  let point = { ...NOW, timeMs: Date.parse(to) };
  if (!InstantText.safeParse(to).success) {
    const { group, index, call: callAtVersion } = await resolvePointInTime(services, call, namespace, to, 'to');
    const [last] = await new Past(services, callAtVersion).events({ group, index });
    if (last === undefined) throw new ServiceError('history-expired', `the audit log does not reach back to ${to}: name a time instead`);
    point = { group, index, timeMs: Date.parse(last.time) };
  } else if (point.timeMs > services.sources.wallMs() + CLOCK_SKEW_MS)
    throw new ServiceError('invalid-parameter', `${to} is in the future: it is ${new Date(services.sources.wallMs()).toISOString()} now`);
  const { heads } = await past.layer(namespace);
  if (heads.size === 0)
    throw new ServiceError('namespace-not-found', `${namespace} has never had an entry of its own: name one environment`);
  if (services.rules.sources(namespace).length + (await past.links(namespace))(point).length > 0)
    planner.plan.notes.push(
      `only the own entries of ${namespace} are restored: inherited values and links stay, and its history shows their changes`,
    );
  const descriptions = await past.descriptions(namespace, point);
  for (const key of new Set(keys ?? heads.keys())) {
    const history = await past.history(namespace, key, point);
    const undone = await past.undone(namespace, key, point);
    const described =
      descriptions.get(key)?.replaced.length === REPLACED_MAX ? lostDescription(planner, namespace, key) : descriptions.get(key);
    const goal: Goal = { namespace, key, described, points: [point, ...undone] };
    if (undone.length > 0) await addStep(planner, { ...goal, revision: revisionAt(history, point) });
    else if (described !== undefined) await addStep(planner, goal);
  }
  if (planner.plan.steps.filter(({ after }) => after === null).length === heads.size)
    planner.plan.notes.push(`${namespace} had no entries at ${to}, so this deletes all of them`);
}

/** Gives a consumer its own entry back where it would lose a key that it resolved before, or the value that was moved from it. */
async function protect(planner: Planner, consumer: string, steps: ReadonlyMap<string, readonly Step[]>): Promise<void> {
  const { services, call, past, plan } = planner;
  const sourcesAt = await past.links(consumer);
  const may = (right: 'read' | 'write'): boolean => hasRightIn(call.principal.grants, right, consumer);
  const name = consumerName(call, consumer);
  const layers = [...services.rules.sources(consumer), consumer];
  for (const [key, keySteps] of steps) {
    const stepIn = (layer: string | undefined): Step | undefined => keySteps.find(({ namespace }) => namespace === layer);
    const current = await past.holders(layers, key, NOW);
    const step = stepIn(current.at(-1));
    const refuse = (text: string): unknown => plan.obstacles.push({ key, reason: 'consumer', detail: `${name} ${text}` });
    const isLastFallback = current.length === 2 && current[1] === consumer && stepIn(current[0])?.after === null;
    if (step === undefined && isLastFallback && (await past.isProposed(consumer, key)))
      refuse(`has an open change request for ${key}, which may rely on inheriting it: publish or close that first`);
    if (step === undefined) continue;
    const isLost = layers.every((layer) => (stepIn(layer) === undefined ? !current.includes(layer) : stepIn(layer)?.after === null));
    const origins = new Set<string | undefined>();
    for (const point of step.points) origins.add((await past.holders([...sourcesAt(point), consumer], key, point)).at(-1));
    const earlier = [...origins].filter((layer) => layer !== undefined && layer !== step.namespace);
    const hadOwn = earlier.includes(consumer) && stepIn(consumer) === undefined;
    // Its newest revision is the deletion.
    const revision = ((await past.layer(consumer)).heads.get(key)?.revision ?? 1) - 1;
    // To compare with a value that the caller may not read would confirm a guess.
    const isMoved = hadOwn && (isLost || !may('read') || isSame(step.before, await past.value(consumer, key, revision)));
    const warning = `${consumer} gets back its own ${key}, which it now inherits from ${step.namespace}`;
    const remedy = step.namespace === consumer ? 'one of its sources needs the key first' : 'it needs an entry of its own first';
    if (isMoved && may('write')) await addStep(planner, { namespace: consumer, key, revision, points: step.points, warning });
    else if (isMoved || (isLost && earlier.length > 0))
      refuse(`would lose ${isLost ? '' : 'the value of '}${key}, which it had before: ${remedy}`);
  }
}

/** Reads linearizably, because a lagging replica would report as undone what is not. The steps may hold restricted values. */
export async function planUndo(services: Services, caller: Call, target: UndoTarget): Promise<ReadResult<Plan>> {
  const { reads, rules } = services;
  const call: Call = { ...caller, consistency: { ...caller.consistency, mode: 'linearizable' } };
  const namespaces = ('writes' in target ? target.writes : [target]).map(({ namespace }) => namespace);
  for (const namespace of namespaces) requireNamespace(call.principal, 'read', namespace);
  const cluster = await reads.readCluster({ type: 'guard' }, call);
  rules.hasReached(cluster.data);
  const past = new Past(services, call);
  past.reads.set(cluster.group, cluster);
  const plan: Plan = { steps: [], obstacles: [], notes: [] };
  const planner = { services, call, past, plan };
  await ('writes' in target ? planRevert(planner, target) : planRestore(planner, target));
  const pending = plan.steps.filter(({ revision, before, after }) => revision !== undefined && !isSame(before, after));
  const byKey = groupBy(pending, ({ key }) => key);
  for (const consumer of new Set(namespaces.flatMap((one) => [one, ...rules.consumers(one)]))) await protect(planner, consumer, byKey);
  return { ...mergeReadFacts([...past.reads.values()]), data: plan };
}
