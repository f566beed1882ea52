/** Checks the verdicts of metrics, from what instances, operators and Prometheus have sent. It reads none of the leader's timers or flags. */
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { planMs } from '../../../lib/contract/rollouts.ts';
import type { Fleet } from './guarantees.ts';
import type { Rollout } from './history.ts';
import type { AcceptedReport } from './instance.ts';
import type { Advance } from './operator.ts';
import type { Program } from './program.ts';
import { type Query, WINDOW_MS } from './prometheus.ts';
import { hostOf } from './scenario.ts';
import { kernel } from './system/kernel.ts';

/** Each consumer's services count separately. */
function serviceOf({ pod: { service, number } }: Program): string {
  return `${service.name}@${service.hosts === 'inheriting' ? hostOf(service, number) : service.namespace}`;
}

export class MetricRule {
  readonly #fleet: Fleet;
  readonly #queries: readonly Query[];
  readonly #advances: readonly Advance[];
  /** When each program first accepted each rollout. */
  readonly #accepted: { readonly id: string; readonly program: Program; readonly atMs: number }[] = [];
  readonly #stageStartMs = new Map<Rollout, number>();

  constructor(fleet: Fleet, queries: readonly Query[], advances: readonly Advance[]) {
    this.#fleet = fleet;
    this.#queries = queries;
    this.#advances = advances;
  }

  onAccepted(program: Program, { namespace, rollout }: AcceptedReport): void {
    const id = `${namespace} ${rollout}`;
    if (!this.#accepted.some((one) => one.id === id && one.program === program)) this.#accepted.push({ id, program, atMs: kernel().nowMs });
  }

  /**
   * For each service alone, each metric needs a passing value that was requested after the bake, and covers all its instances that have
   * accepted. A waiver also admits missing data, but no high value.
   * @returns how each metric has let the stage end
   */
  onStageEnd(rollout: Rollout): readonly string[] {
    const { plan, metrics = [] } = this.#fleet.scenario;
    const startMs = this.#stageStartMs.get(rollout) ?? 0;
    this.#stageStartMs.set(rollout, kernel().nowMs);
    const advances = this.#advances.filter((one) => one.rollout === rollout && one.untilMs >= startMs);
    const accepted = this.#accepted.filter(({ id, program }) => id === `${rollout.namespace} ${rollout.head.id}` && !program.isLeaving);
    const acceptedMs = Math.max(startMs, ...accepted.map(({ atMs }) => atMs));
    const bakeEndMs = Math.max(acceptedMs, Math.min(acceptedMs + planMs(plan.bake), advances[0]?.sentMs ?? Infinity));
    const isWaived = advances.length >= (plan.bake === 'manual' ? 2 : 1);
    const services = [
      ...groupBy(
        accepted.map(({ program }) => program),
        serviceOf,
      ).values(),
    ];
    const judge = (metric: string, programs: readonly Program[]): string => {
      const results = this.#responses(rollout, metric)
        .filter(({ requestedMs, matched }) => requestedMs >= bakeEndMs && programs.every((program) => matched.includes(program)))
        .filter(({ matched }) => new Set(matched.map(serviceOf)).size === 1)
        .map(({ result }) => result);
      if (results.includes('passing')) return 'metric passed';
      if (!isWaived || !results.includes('no-data')) {
        const names = programs.map(({ pod }) => pod.name).join(', ');
        kernel().fail(`metric: a stage of ${rollout.value} ends, and ${metric} of ${names} was [${results.join()}] since ${bakeEndMs} ms`);
      }
      return 'metric waived';
    };
    return metrics.flatMap((metric) => services.map((programs) => judge(metric, programs)));
  }

  /** A rollback needs three high values of one service, each of a whole window, without a passing one between them. A pause needs missing data. */
  onRollout(rollout: Rollout): void {
    const { code, text = '' } = rollout.head.cause ?? {};
    if (code !== 'metric' && code !== 'no-data') return;
    const accepted = this.#accepted.filter(({ id }) => id === `${rollout.namespace} ${rollout.head.id}`);
    const isWhole = ({ matched, requestedMs }: Query): boolean =>
      matched.every(({ pod }) => accepted.some(({ program, atMs }) => program.pod.name === pod.name && atMs <= requestedMs - WINDOW_MS));
    const responses = this.#responses(rollout, /^the metric (\w+)/.exec(text)?.[1]).filter((one) => one.result !== 'high' || isWhole(one));
    const byService = groupBy(responses, ({ matched }) => matched.map(serviceOf)[0] ?? '');
    const histories = [...byService.values()].map((queries) => queries.map(({ result }) => result));
    // A further response may arrive between a decision and its commit.
    const isTrue = histories.some((results) => {
      const values = results.filter((result) => result !== 'no-data');
      return code === 'metric' ? values.slice(-4).join().includes('high,high,high') : results.slice(-2).includes('no-data');
    });
    if (!isTrue) kernel().fail(`metric: ${rollout.value} is ${rollout.head.state} after [${histories.join('; ')}]: ${text}`);
  }

  #responses(rollout: Rollout, metric: string | undefined): readonly Query[] {
    return this.#queries.filter((one) => one.rollout === rollout && one.metric === metric && one.respondedMs <= kernel().nowMs);
  }
}
