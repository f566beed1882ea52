/** Checks the verdicts of metrics, from what instances, operators and Prometheus have sent. It reads none of the leader's timers or flags. */
import { planMs } from '../../../lib/contract/rollouts.ts';
import type { Fleet } from './guarantees.ts';
import type { Rollout } from './history.ts';
import type { AcceptedReport } from './instance.ts';
import type { Advance } from './operator.ts';
import type { Program } from './program.ts';
import type { Query } from './prometheus.ts';
import { kernel } from './system/kernel.ts';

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
   * Each metric needs a passing value that was requested after the bake, and covers all instances that have accepted. A waiver also admits
   * missing data, but no high value.
   * @returns how each metric has let the stage end
   */
  onStageEnd(rollout: Rollout): readonly string[] {
    const { plan, metrics = [] } = this.#fleet.scenario;
    const startMs = this.#stageStartMs.get(rollout) ?? 0;
    this.#stageStartMs.set(rollout, kernel().nowMs);
    const advances = this.#advances.filter((one) => one.rollout === rollout && one.untilMs >= startMs);
    const accepted = this.#accepted.filter(({ id, program }) => id === `${rollout.namespace} ${rollout.head.id}` && !program.isLeaving);
    // An advance publishes a value that no instance uses.
    if (accepted.length === 0 && advances.length > 0) return [];
    const acceptedMs = Math.max(startMs, ...accepted.map(({ atMs }) => atMs));
    const bakeEndMs = Math.max(acceptedMs, Math.min(acceptedMs + planMs(plan.bake), advances[0]?.sentMs ?? Infinity));
    const isWaived = advances.length >= (plan.bake === 'manual' ? 2 : 1);
    return metrics.map((metric) => {
      const results = this.#responses(rollout, metric)
        .filter(({ requestedMs, matched }) => requestedMs >= bakeEndMs && accepted.every(({ program }) => matched.includes(program)))
        .map(({ result }) => result);
      if (results.includes('passing')) return 'metric passed';
      if (!isWaived || !results.includes('no-data')) {
        const names = accepted.map(({ program }) => program.pod.name).join(', ');
        kernel().fail(`metric: a stage of ${rollout.value} ends, and ${metric} of ${names} was [${results.join()}] since ${bakeEndMs} ms`);
      }
      return 'metric waived';
    });
  }

  /** A rollback needs three high values without a passing one between them, and a pause needs missing data. */
  onRollout(rollout: Rollout): void {
    const { code, text = '' } = rollout.head.cause ?? {};
    if (code !== 'metric' && code !== 'no-data') return;
    const results = this.#responses(rollout, /^the metric (\w+)/.exec(text)?.[1]).map(({ result }) => result);
    const values = results.filter((result) => result !== 'no-data');
    // A further response may arrive between a decision and its commit.
    const isTrue = code === 'metric' ? values.slice(-4).join().includes('high,high,high') : results.slice(-2).includes('no-data');
    if (!isTrue) kernel().fail(`metric: ${rollout.value} is ${rollout.head.state} after [${results.join()}]: ${text}`);
  }

  #responses(rollout: Rollout, metric: string | undefined): readonly Query[] {
    return this.#queries.filter((one) => one.rollout === rollout && one.metric === metric && one.respondedMs <= kernel().nowMs);
  }
}
