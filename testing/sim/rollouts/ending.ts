/** The end of a run: once the faults have stopped, whatever is stuck needs a true cause, and a repair has to reach every instance. */
import { REPORT_MS, planMs } from '../../../lib/contract/rollouts.ts';
import { minUptimeMs } from './instance.ts';
import type { Operator } from './operator.ts';
import { type Program, reactionMs } from './program.ts';
import type { Fleet, Guarantees } from './guarantees.ts';
import { SOURCE, describe, follows, keysOf, namespacesOf } from './scenario.ts';
import { kernel } from './system/kernel.ts';

/** Time in which the slowest fleet gets through all stages of two rollouts. */
const DEADLINE_MS = 900_000;
/** Added to the plan's timeout: the longest start that is not yet a failure, and the reports about it. */
const QUIET_MS = 35_000;
/** Longest time for which an instance counts as down after its exit. */
const EXIT_LEASE_MS = 330_000;

/** Without a health check, a program that has exited counts as down for its minimum uptime. */
function isBack(program: Program | undefined): boolean {
  if (program?.isServing !== true) return false;
  const { service, exits } = program.pod;
  return service.checked || exits === 0 || kernel().nowMs >= program.startedMs + minUptimeMs(service);
}

export class Ending {
  readonly #fleet: Fleet;
  readonly #guarantees: Guarantees;
  readonly #operator: Operator;
  /** When a program last got new values. */
  switchedMs = 0;

  constructor(fleet: Fleet, guarantees: Guarantees, operator: Operator) {
    this.#fleet = fleet;
    this.#guarantees = guarantees;
    this.#operator = operator;
  }

  async run(): Promise<void> {
    if (await this.#settles()) return;
    await this.#checkStatus();
    await this.#repair();
    // A pod that was down during the repair may still have caused a pause, and its successor another.
    for (let attempts = 0; attempts < 3; attempts++) {
      await this.#proceed(attempts);
      if (await this.#settles()) return;
    }
    const { history } = this.#fleet;
    const remaining = history.active.map(({ value }) => value);
    kernel().fail(
      `progress: after all repairs, these are left: ${[...remaining, ...this.#lagging().map(({ pod }) => pod.name)].join(', ')}`,
    );
  }

  get #programs(): readonly Program[] {
    return this.#fleet.deployments.flatMap(({ programs }) => programs);
  }

  /** Programs that do not run the published values. */
  #lagging(): readonly Program[] {
    const { history } = this.#fleet;
    return this.#programs.filter(({ pod, values }) =>
      Object.entries(history.published(pod.service.namespace)).some(([key, one]) => follows(pod.service, key) && values?.[key] !== one),
    );
  }

  /** Waits until nothing moves. @returns whether every program serves the published values then, without a rollout */
  async #settles(): Promise<boolean> {
    const { history, deployments, scenario } = this.#fleet;
    const startMs = kernel().nowMs;
    for (let movedMs = startMs; kernel().nowMs - startMs < DEADLINE_MS; await kernel().sleep(2000)) {
      const works = (program: Program): boolean => program.isServing && this.#guarantees.harmOf(program.pod, program.values ?? {}) === null;
      const isDone = history.active.length + this.#lagging().length === 0;
      if (isDone && this.#programs.every(works) && deployments.every(({ isComplete }) => isComplete)) return true;
      if (history.active.some(({ head }) => head.state === 'running')) movedMs = kernel().nowMs;
      if (kernel().nowMs - Math.max(movedMs, this.switchedMs) >= planMs(scenario.plan.timeout) + QUIET_MS) return false;
    }
    const running = history.active.filter(({ head }) => head.state === 'running');
    kernel().fail(`progress: without faults, this does not end: ${running.map(({ value }) => value).join(', ') || 'the restarts'}`);
    return false;
  }

  /** Every serving instance that lags is in the status, with a true reason. */
  async #checkStatus(): Promise<void> {
    const { history, deployments } = this.#fleet;
    const { data } = await this.#operator.client.restarts.status();
    for (const one of [...data.instances, ...(data.unavailable ?? [])]) kernel().log('status', describe(one));
    const { unavailable = [] } = data;
    const named = unavailable.map(({ name }) => name);
    for (const program of this.#lagging()) {
      const { name, service } = program.pod;
      const hasCandidate = history.active.some(({ key, value }) => program.values?.[key] === value);
      if (!program.isServing || hasCandidate) continue;
      const conditions = data.instances.filter((one) => one.name === name).map(({ condition }) => condition);
      // A pod that has been killed, or keeps exiting, is down too, until its lease has expired.
      const sinceMs = kernel().nowMs - EXIT_LEASE_MS - REPORT_MS;
      const isBlocked = deployments.some(
        (one) =>
          one.service === service &&
          one.podsSince(sinceMs).some((pod) => named.includes(pod.name) && !isBack(one.instanceOf(pod)?.program)),
      );
      // Behind an agent, the holder of a permit serves until its next fetch, so the service is still moving.
      if (unavailable.some((one) => one.service === service.name && one.state === 'switching' && one.forMs <= reactionMs(service)))
        continue;
      const reasons = { fallback: true, waiting: isBlocked };
      if (!conditions.some((condition) => reasons[condition]))
        kernel().fail(
          `status: ${name} keeps ${describe(program.values ?? {})}, and no cause is named (${conditions.join() || 'unlisted'})`,
        );
    }
  }

  /** Cures the pods, withdraws bad candidates, and overwrites bad values. */
  async #repair(): Promise<void> {
    const { history, deployments, scenario } = this.#fleet;
    const isBad = (value: string): boolean =>
      scenario.steps.some(({ action }) => 'harm' in action && action.value === value && action.harm);
    kernel().log('operator', 'repairs everything');
    for (const deployment of deployments) for (const pod of deployment.allPods) deployment.setIll(pod, false);
    for (const rollout of history.active) if (isBad(rollout.value)) await this.#operator.control(rollout, 'rollback');
    for (const namespace of namespacesOf(scenario))
      for (const key of keysOf(namespace)) {
        const value = history.published(namespace)[key] ?? '';
        if (isBad(value) && !scenario.paceWrites) this.#guarantees.forcedMs = Infinity;
        if (isBad(value)) await this.#operator.change({ type: 'write', namespace, key, value: `${value}-fixed` });
      }
  }

  /** Does what the status advises. Only a write ends a fallback. */
  async #proceed(attempt: number): Promise<void> {
    const { history, scenario } = this.#fleet;
    const { instances } = (await this.#operator.client.restarts.status()).data;
    kernel().log('operator', 'resumes');
    // With `--signal`, only a restart brings the fix of a variable.
    for (const instance of this.#fleet.deployments.flatMap((deployment) => deployment.instances)) {
      const { pod, values } = instance.program;
      const variables = Object.entries(values ?? {}).filter(([key]) => !follows(pod.service, key));
      if (this.#guarantees.harmOf(pod, Object.fromEntries(variables)) !== null) instance.terminate();
    }
    for (const namespace of new Set(
      instances.flatMap((one) => (one.condition === 'fallback' && one.namespace !== SOURCE ? one.namespace : [])),
    )) {
      if (!scenario.paceWrites) this.#guarantees.forcedMs = Infinity;
      await this.#operator.change({ type: 'write', namespace, key: 'mode', value: `retry${attempt}` });
    }
    for (const rollout of history.active) await this.#operator.control(rollout, 'resume');
  }
}
