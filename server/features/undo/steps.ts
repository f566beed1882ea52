/** Decides for each entry, regardless of links, whether it is undone already, can be undone, or stays. */
import { liftedReason } from '../../../lib/contract/restricted.ts';
import type { KeptEntry } from '../../../lib/contract/schemas/undo.ts';
import { isMarked, labelKeysOf, type Masks, masksAmong, secrecyOf } from '../../../lib/contract/secrets.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { changesSecretField } from '../../../lib/values/mask-fields.ts';
import { ServiceError } from '../../services/errors.ts';
import { NOW, type Past, type Point, type Value, isAfter, justBefore, revisionAt } from './past.ts';
import { CONCURRENT_READS, type Goal, type Planner, type Step, entryId, isKeepRequested, may } from './planner.ts';

type Reason = Pick<KeptEntry, 'reason' | 'detail' | 'revision'>;
/** There is no step if the earlier value is gone. */
type Outcome = { readonly goal: Goal; readonly step: Step | null; readonly obstacle: Reason | null };

/** Values that the caller may not compare count as different. */
export function isSame(a: Value | null, b: Value | null | string): boolean {
  return a === null || b === null || typeof b === 'string' ? a === b : a.value !== null && a.value === b.value && a.type === b.type;
}

/** Whether a reverted key has had its earlier content in the meantime. What it has now is then a later write, even if it is equal. */
async function wasUndone(
  past: Past,
  { namespace, key, writtenAt = NOW, revision: goal = 0, after }: Omit<Step, 'state'>,
): Promise<boolean> {
  const later = (await past.history(namespace, key, writtenAt)).filter((one) => isAfter(one, writtenAt));
  for (const { revision, deleted } of later.slice(1))
    if (revision > goal && isSame(after, await past.value(namespace, key, deleted ? 0 : revision))) return true;
  return false;
}

/** How a key has changed since the write that is reverted; null if that is no conflict. */
async function conflictOf(past: Past, step: Omit<Step, 'state'>, isValueDone: boolean): Promise<string | null> {
  const { namespace, key, written, before, described, description } = step;
  if (written === undefined) return null;
  if (description !== undefined && described?.replaced.length !== 1) return 'given another description since';
  if (isValueDone) return null;
  if (step.isInterleaved === true) return 'changed between two writes of this change';
  const isUnchanged = written === (before?.revision ?? 0) || isSame(before, await past.value(namespace, key, written));
  if (isUnchanged && !(await wasUndone(past, step))) return null;
  return before === null ? 'deleted since' : `changed by ${before.author} since`;
}

function keepResolvedAtOf({ services }: Planner, { namespace, points }: Goal): string | undefined {
  const isLinked = services.rules.consumers(namespace).length + services.rules.sources(namespace).length > 0;
  if (!isLinked) return undefined;
  return `${new Date(points[0].timeMs).toISOString()}${points.length > 1 ? '/..' : ''}`;
}

/** Null if the key had no value at that point, or the value is gone. */
async function valueAt(past: Past, namespace: string, key: string, point: Point): Promise<Value | null> {
  const row = await past.value(namespace, key, revisionAt(await past.history(namespace, key, point), point));
  return typeof row === 'string' ? null : row;
}

/** The masks of a key at a point, with the name that it had if it is the value of a flattened pair. */
async function masksAt({ services, past }: Planner, { namespace, key }: Goal, point: Point): Promise<Masks> {
  const labels = await Promise.all(labelKeysOf(key).map(async (label) => (await valueAt(past, namespace, label, point)) ?? []));
  return masksAmong(services.rules.inForce(namespace), labels.flat());
}

/** Whether the earlier value is a secret, or differs from the current one in a secret field. */
async function changesSecret(planner: Planner, goal: Goal, before: Value | null, after: Value | null): Promise<boolean> {
  if (after === null) return false;
  const masks = await masksAt(planner, goal, goal.points[0]);
  if (after.restricted === true || secrecyOf(masks, goal.key, after.value) === 'whole') return true;
  return isMarked(masks, goal.key) === null && changesSecretField(before, after);
}

/** Whether an earlier value was restricted until it was replaced or deleted, but its key no longer is. */
async function hasLostRestriction({ past, wasRestricted }: Planner, { namespace, key, points }: Goal, row: Value | null): Promise<boolean> {
  if (row === null || row.restricted === true) return false;
  const next = (await past.history(namespace, key, points[0])).findLast(({ revision }) => revision > row.revision);
  return wasRestricted(namespace, key, next === undefined ? points[0] : justBefore(next));
}

async function readOutcome(planner: Planner, goal: Goal): Promise<Outcome> {
  const { past } = planner;
  const { namespace, key, described } = goal;
  const current = revisionAt(await past.history(namespace, key, NOW), NOW);
  const before = await past.value(namespace, key, current);
  if (typeof before === 'string') throw new ServiceError('cursor-expired', `${namespace} changed while it was read: retry`);
  const after = await past.value(namespace, key, goal.revision ?? current);
  if (typeof after === 'string') {
    const detail = `the earlier value of ${key} in ${namespace} ${after === 'purged' ? 'was purged' : 'is past the history retention'}`;
    return { goal, step: null, obstacle: { reason: after, detail } };
  }
  const earlier = described?.replaced.at(-1)?.description;
  const description = after === null || earlier === described?.current ? undefined : earlier;
  const isValueDone = goal.revision === undefined || isSame(before, after);
  const keepResolvedAt = after === null ? keepResolvedAtOf(planner, goal) : undefined;
  const wasRestricted = !isValueDone && (await hasLostRestriction(planner, goal, after)) ? true : undefined;
  const returnsSecret = !isValueDone && (await changesSecret(planner, goal, before, after)) ? true : wasRestricted;
  const revertsTo = after?.revision ?? 0;
  const step = { ...goal, before, after, description, keepResolvedAt, revertsTo, returnsSecret, wasRestricted };
  const conflict = await conflictOf(past, step, isValueDone);
  if (conflict === null)
    return { goal, step: { ...step, state: isValueDone && description === undefined ? 'done' : 'ready' }, obstacle: null };
  return {
    goal,
    step: { ...step, state: 'changed' },
    obstacle: { reason: 'changed', detail: `${key} in ${namespace} has been ${conflict}` },
  };
}

function reasonToKeep(planner: Planner, { goal, step, obstacle }: Outcome): Reason | null {
  const name = `${goal.key} in ${goal.namespace}`;
  if (step?.state === 'done') return obstacle;
  if (isKeepRequested(planner, goal)) return { reason: 'requested', detail: `${name} is kept as requested` };
  if (!planner.omitsForbidden) return obstacle;
  if (!may(planner, 'write', goal.namespace)) return { reason: 'forbidden', detail: `you may not change ${name}` };
  if (obstacle !== null || step?.after?.value !== null) return obstacle;
  return { reason: 'restricted', detail: `the earlier value of ${name} is restricted: restoring it needs the reveal permission` };
}

/** The steps that would bring back a secret or a text that contains one, or would change a secret field. */
function secretSteps({ services }: Planner, steps: readonly Step[]): ReadonlySet<Step> {
  const returning = steps.filter(({ revision, before, after }) => revision !== undefined && !isSame(before, after));
  const found = new Set<Step>();
  for (const [namespace, some] of groupBy(returning, (step) => step.namespace)) {
    const masks = masksAmong(
      services.rules.inForce(namespace),
      some.flatMap(({ after }) => after ?? []),
    );
    for (const step of some)
      if (step.returnsSecret === true || (step.after !== null && secrecyOf(masks, step.key, step.after.value) === 'whole')) found.add(step);
  }
  return found;
}

/** The steps that would delete a secret, so that the one of a source applies in its place. */
async function uncoveringSteps(planner: Planner, steps: readonly Step[]): Promise<readonly Step[]> {
  const { services, past } = planner;
  const { rules } = services;
  const deletions = steps.filter(({ before, after }) => before !== null && after === null);
  const deleted = new Set(deletions.map(entryId));
  const found = await mapConcurrently(deletions, CONCURRENT_READS, async (step) => {
    const { namespace, key, before } = step;
    const sources = rules.sources(namespace).filter((source) => !deleted.has(entryId({ namespace: source, key })));
    if (sources.length === 0) return [];
    const layers = [await masksAt(planner, step, NOW), ...sources.map((source) => rules.inForce(source))];
    const secrecies = new Set(layers.map((masks) => secrecyOf(masks, key, before?.value)));
    if (secrecies.has('whole')) return (await past.holders(sources, key, NOW)).length > 0 ? [step] : [];
    const inherited = secrecies.has('fields') ? await Promise.all(sources.map(async (source) => valueAt(past, source, key, NOW))) : [];
    return inherited.some((value) => value !== null && changesSecretField(before, value)) ? [step] : [];
  });
  return found.flat();
}

function secretReason({ services }: Planner, { namespace, key, before, after, revertsTo, wasRestricted }: Step): Reason {
  if (wasRestricted === true) return { reason: 'secret', detail: liftedReason({ namespace, key }) };
  const hasFields = secrecyOf(services.rules.inForce(namespace), key, before?.value, after?.value) === 'fields';
  const problem = `${key} in ${namespace} ${hasFields ? 'has a secret that would change' : 'is a secret'}`;
  if (after === null) return { reason: 'secret', detail: `${problem}: the inherited one comes back only if you delete it by name` };
  return {
    reason: 'secret',
    detail: `${problem}: its revision ${revertsTo} comes back only if you restore it by name`,
    revision: revertsTo,
  };
}

/** Returns the steps in the order of their goals, and adds the entries that stay to `planner.kept`. */
export async function planSteps(planner: Planner, goals: readonly Goal[]): Promise<readonly Step[]> {
  const outcomes = await mapConcurrently(goals, CONCURRENT_READS, async (goal) => readOutcome(planner, goal));
  const steps = outcomes.flatMap(({ step }) => step ?? []);
  const unnamed = planner.returnsSecrets ? [] : steps;
  const secrets = new Set([...secretSteps(planner, unnamed), ...(await uncoveringSteps(planner, unnamed))]);
  for (const outcome of outcomes) {
    const { goal, step } = outcome;
    const found = reasonToKeep(planner, outcome) ?? (step !== null && secrets.has(step) ? secretReason(planner, step) : null);
    if (found !== null) planner.kept.set(entryId(goal), { namespace: goal.namespace, key: goal.key, ...found });
  }
  return steps;
}
