/** Describes in words what a rollout protects and what it does not, for the console and the command line alike. */
import { effectiveBake } from '../contract/rollout-metrics.ts';
import { countOf } from '../kernel/count-of.ts';
import type { Rollout, RolloutInstance, RolloutPreview, RolloutService, ServicePreview } from '../contract/schemas/rollouts.ts';
import { type Plan, isActive, planMs } from '../contract/rollouts.ts';
import { truncateList } from '../kernel/truncate.ts';
import { unavailableLine } from './restart-text.ts';

const SERVICES_SHOWN_MAX = 10;

/** What the server has said about the change that is to be rolled out. */
export interface UndoFacts {
  readonly isUndo?: boolean | undefined;
  readonly skipsBake?: boolean | undefined;
}

export type ChangePreview = RolloutPreview & UndoFacts;

/** @param edits those of one namespace, as the plan of an undo has them */
export function undoFactsOf(edits: readonly Readonly<{ revertsTo?: number | undefined; skipsBake?: true | undefined }>[]): UndoFacts {
  const isUndo = edits.length > 0 && edits.every(({ revertsTo }) => revertsTo !== undefined);
  return { isUndo, skipsBake: isUndo && edits.every(({ skipsBake }) => skipsBake === true) };
}

export const NEW_NAMESPACE_TEXT = 'The namespace is new and has had no working instance, so the request is published without a rollout.';

/** Returns the texts whose count is not 0. */
function nonZero(...parts: readonly (readonly [count: number, text: string])[]): readonly string[] {
  return parts.flatMap(([count, text]) => (count > 0 ? [text] : []));
}

function serviceLine({ name, instances, withoutHealthCheck, disconnected }: ServicePreview): string {
  const gaps = nonZero(
    [withoutHealthCheck, `${withoutHealthCheck} without a health check`],
    [disconnected, `${disconnected} disconnected`],
  );
  return `${name}: ${[countOf(instances, 'instance'), ...gaps].join(', ')}`;
}

/** A line for each service whose instances can take part. */
export function serviceLines({ coverage }: RolloutPreview): readonly string[] {
  return truncateList(coverage.services.map(serviceLine), SERVICES_SHOWN_MAX, coverage.serviceCount);
}

/** A line for each kind of reader that a rollout does not protect. */
export function gapLines({ coverage, otherReaders }: RolloutPreview): readonly string[] {
  const { disconnected, consulReaders, withoutHealthCheck, missing } = coverage;
  const uncovered = nonZero(
    [disconnected, countOf(disconnected, 'disconnected instance')],
    [consulReaders, countOf(consulReaders, 'Consul reader')],
    [otherReaders - consulReaders, countOf(otherReaders - consulReaders, 'other reader')],
    [missing.length, `any readers of ${missing.join(' and ')} (no response)`],
  );
  return nonZero(
    [uncovered.length, `not covered: ${uncovered.join(', ')}; these get the change untested, all at once`],
    [withoutHealthCheck, `no health check: ${countOf(withoutHealthCheck, 'instance')}; errors and hangs go unnoticed there`],
  );
}

/** A line for the instances that can stop a rollout, if there are any. */
export function obstacleLines({ coverage }: RolloutPreview): readonly string[] {
  const { down = [] } = coverage;
  return nonZero([down.length, `${unavailableLine(down)}; these count against maxUnavailable`]);
}

/**
 * The coverage at the end of a rollout. Nodes forget a reader a few minutes after it has disconnected, so those that were missing at the
 * start still count, unless as many instances have connected since.
 */
export function finalCoverage(start: RolloutPreview, end: RolloutPreview): RolloutPreview {
  const stillMissing = start.coverage.disconnected - Math.max(0, end.instances - start.instances);
  return { ...end, coverage: { ...end.coverage, disconnected: Math.max(end.coverage.disconnected, stillMissing) } };
}

/** Each service rounds its share up. The instances of services that are not `listedSizes` count as one service. */
function instancesReached(percent: number, listedSizes: readonly number[], total: number): number {
  const others = Math.max(0, total - listedSizes.reduce((sum, size) => sum + size, 0));
  return [...listedSizes, others].reduce((sum, size) => sum + Math.ceil((percent * size) / 100), 0);
}

type EffectiveStage = Rollout['stages'][number] & { readonly stage: number; readonly reach: number; readonly pending: number };

/**
 * The stages that have added an instance or are expected to. `reach` includes the instances of earlier stages, and the `pending` ones
 * that a stage which has begun is yet to select.
 */
export function effectiveStages({ stages, stage, state, total, services = [] }: Rollout): readonly EffectiveStage[] {
  const sizes = services.map(({ selected, waiting }) => selected + waiting);
  let [selected, reach] = [0, 0];
  return stages.flatMap((one, at) => {
    const before = reach;
    selected += one.selected;
    reach = Math.max(selected, isActive(state) && at + 1 >= stage ? instancesReached(one.percent, sizes, total) : 0);
    return reach > before || one.selected > 0 ? { ...one, stage: at + 1, reach, pending: one.selected > 0 ? reach - selected : 0 } : [];
  });
}

/** How many stages run unless the rollout fails; null if that is unknown, because a rollback does not keep the sizes of several services. */
export function stageCount(rollout: Rollout): number | null {
  if (rollout.state !== 'rolled-back') return effectiveStages(rollout).length;
  return (rollout.services?.length ?? 0) > 1 ? null : effectiveStages({ ...rollout, state: 'running', services: [] }).length;
}

export type TimedPlan = Pick<Plan, 'stages' | 'bake' | 'metrics'>;

/** How many instances a plan has reached after each stage. A stage that adds no instance is skipped. */
export function plannedCounts({ stages }: TimedPlan, { coverage, instances }: RolloutPreview): readonly number[] {
  const listedSizes = coverage.services.map((service) => service.instances);
  return [...new Set(stages.map((percent) => instancesReached(percent, listedSizes, instances)))];
}

/** Only the bake times are known: no instance reports how long it takes to start, or its `--min-uptime`. */
export function planTime(plan: TimedPlan, preview: ChangePreview): string {
  if (preview.skipsBake === true) return 'It undoes a recent change, so each stage ends as soon as its instances accept the values.';
  const bake = effectiveBake({ bake: plan.bake, metrics: plan.metrics ?? preview.plan.metrics });
  const seconds = (plannedCounts(plan, preview).length * planMs(bake)) / 1000;
  if (seconds === Infinity) return 'You advance each stage by hand.';
  return `It takes at least ${seconds < 120 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`}, plus each stage's restarts and --min-uptime.`;
}

/** A plan in instances and minutes. */
export function planEffect(plan: TimedPlan, preview: ChangePreview): string {
  if (preview.isNew === true) return NEW_NAMESPACE_TEXT;
  if (preview.instances > 0) return `${planReach(plan, preview)} ${planTime(plan, preview)}`;
  return `No instance is connected.${preview.isUndo === true ? ' If none works for 60 s, the undo is published untested.' : ''}`;
}

export function planReach(plan: TimedPlan, preview: RolloutPreview): string {
  const { instances } = preview;
  const steps = plannedCounts(plan, preview).map((count) => (count === instances && count > 1 ? `all ${count}` : String(count)));
  return `Reaches ${steps.join(', then ')} ${instances === 1 ? 'instance' : 'instances'}.`;
}

/** The status of an instance for display. After a rollback the API keeps the last one, although the instance no longer takes the candidate. */
export function instanceStatus(
  { state }: Pick<Rollout, 'state'>,
  { status }: Pick<RolloutInstance, 'status'>,
): RolloutInstance['status'] | 'withdrawn' | 'timed out' {
  if (state !== 'rolled-back') return status;
  return status === 'selected' ? 'withdrawn' : status === 'applying' ? 'timed out' : status;
}

/** How far a rollout has got in one service. */
export function serviceProgress({ state }: Pick<Rollout, 'state'>, service: RolloutService): string {
  const { selected, accepted, left, unaffected, waiting } = service;
  const reach = isActive(state)
    ? `${selected} of ${selected + waiting} selected, ${accepted} accepted`
    : `reached ${countOf(selected, 'instance')}`;
  return [reach, ...nonZero([left, `${left} shut down`], [unaffected, `${unaffected} unaffected`])].join(', ');
}
