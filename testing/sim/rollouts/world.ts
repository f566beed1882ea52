/** Plays a scenario: real nodes and real instances, with simulated programs, time and network. */
import process from 'node:process';
import { setImmediate } from 'node:timers';
import { Random } from '../random.ts';
import { Cluster } from './cluster.ts';
import { Deployment } from './deployment.ts';
import { Director } from './director.ts';
import { Ending } from './ending.ts';
import { History } from './history.ts';
import type { Instance, InstanceListener } from './instance.ts';
import { MetricRule } from './metric-rule.ts';
import { Network, RECOVERY_MS } from './network.ts';
import { Operator } from './operator.ts';
import { type Fleet, Guarantees } from './guarantees.ts';
import { Prometheus } from './prometheus.ts';
import { checkRead, readAll } from './reads.ts';
import { type Action, SETTLE_MS, type Scenario, type Target, describe } from './scenario.ts';
import { Kernel, kernel } from './system/kernel.ts';
import { prometheusServers } from './system/modules.ts';

export interface Result {
  readonly alarm: Error | null;
  /** How each rollout has ended, and what else the run has met. */
  readonly seen: readonly string[];
  readonly events: number;
  readonly atMs: number;
  readonly traceHash: number;
}

/** Takes the place of the steps and of the repairs at the end. */
type Script = (director: Director) => Promise<void>;

/** Time after an operator's call at which the agents are read. */
const READ_MS = [50, 1500, 6000];

class World implements Fleet {
  readonly scenario: Scenario;
  readonly cluster = new Cluster();
  readonly network = new Network(this.cluster);
  readonly history: History;
  readonly deployments: readonly Deployment[];
  readonly seen = new Set<string>();
  readonly #operator = new Operator(this.network);
  readonly #guarantees: Guarantees;
  readonly #ending: Ending;
  readonly #prometheus: Prometheus;
  /** Faults that wait for the next instance of a service that gets new values. */
  #armed: { readonly target: Target; readonly strike: (instance: Instance) => void }[] = [];
  /** Steps and faults that have not ended. */
  #pending = 0;

  constructor(scenario: Scenario) {
    const guarantees = new Guarantees(this, scenario);
    this.scenario = scenario;
    this.#guarantees = guarantees;
    this.#ending = new Ending(this, guarantees, this.#operator);
    this.#prometheus = new Prometheus(this);
    prometheusServers.set(kernel().world, async (_, query, timeoutMs, atMs) =>
      this.#prometheus.query(query, timeoutMs, atMs !== undefined),
    );
    const metricRule = new MetricRule(this, this.#prometheus.queries, this.#operator.advances);
    this.history = new History(this.cluster.log, scenario, {
      onRollout: (rollout) => {
        this.seen.add(`${rollout.head.state} ${rollout.head.cause?.code ?? ''}`.trim());
        if (rollout.head.resumeCount !== undefined) this.seen.add('resumed by itself');
        guarantees.onRollout(rollout);
        metricRule.onRollout(rollout);
      },
      onStageEnd: (rollout) => metricRule.onStageEnd(rollout).forEach((outcome) => this.seen.add(outcome)),
    });
    const listener: InstanceListener = {
      harmOf: (pod, values) => guarantees.harmOf(pod, values),
      onInterrupt: (program) => guarantees.onInterrupt(program),
      onPermit: (program, status, state, sentMs) => {
        if (status === 'waiting' && this.deployments.some(({ programs }) => programs.some(({ isHarmed }) => isHarmed)))
          this.seen.add('waits for a failing instance');
        guarantees.onPermit(program, status, state, sentMs);
      },
      onWorked: (program, values) => guarantees.onWorked(program, values),
      onAccepted: (program, report) => {
        guarantees.onAccepted(program, report);
        metricRule.onAccepted(program, report);
      },
      onRead: (instance, reply, values) => checkRead(this.history, instance, reply, values),
      onValues: (program, values) => {
        guarantees.onValues(program, values);
        if (program.wasServing) this.#ending.switchedMs = kernel().nowMs;
        this.#trigger(this.#deploymentOf(program.pod.service.name)?.instanceOf(program.pod));
      },
    };
    this.deployments = scenario.services.map((service) => new Deployment(service, this.network, listener));
  }

  async play(script?: Script): Promise<void> {
    const { scenario, deployments } = this;
    await this.#operator.prepare(scenario);
    for (const deployment of deployments) {
      const { fromMs, size } = deployment.service;
      this.#after(SETTLE_MS + fromMs, () => Array.from({ length: size }, () => deployment.add()));
    }
    if (script !== undefined) {
      await kernel().sleep(SETTLE_MS);
      return script(new Director(this, this.#guarantees, this.#operator.client));
    }
    if (scenario.advanceMs !== undefined) void this.#keepAdvancing(scenario.advanceMs);
    for (const { id, atMs, action } of scenario.steps)
      this.#after(SETTLE_MS + atMs, async () => {
        kernel().log(`step ${id}`, describe(action));
        await this.#perform(action);
      });
    await this.#untilHealed();
    if (this.#armed.length > 0) await kernel().sleep(RECOVERY_MS);
    this.#armed = [];
    await this.#untilHealed();
    kernel().log('world', 'the faults have ended');
    await this.#ending.run();
  }

  async #keepAdvancing(everyMs: number): Promise<void> {
    for (; ; await kernel().sleep(everyMs)) await this.#controlAll('advance');
  }

  async #controlAll(action: 'advance' | 'pause' | 'resume'): Promise<void> {
    for (const rollout of this.history.active) await this.#operator.control(rollout, action);
  }

  async #untilHealed(): Promise<void> {
    do await kernel().sleep(1000);
    while (this.#pending > 0);
  }

  /** Runs something later, and keeps the faults from ending before that is done. */
  #after(ms: number, work: () => unknown): void {
    const run = async (): Promise<void> => {
      await work();
      this.#pending -= 1;
    };
    this.#pending += 1;
    kernel().after(ms, kernel().world, () => void run());
  }

  #disturbed(forMs: number): void {
    this.network.disturbed(forMs);
    this.#after(forMs + RECOVERY_MS, () => undefined);
  }

  #deploymentOf(service: string): Deployment | undefined {
    return this.deployments.find((one) => one.service.name === service);
  }

  async #perform(action: Action): Promise<void> {
    if ('namespace' in action) return this.#operate(action);
    if ('service' in action) return this.#supervise(action);
    if (action.type === 'prometheus') {
      this.#prometheus.disturb(action);
      return kernel().sleep(action.forMs);
    }
    if (action.type === 'pause') {
      await this.#controlAll('pause');
      return this.#after(action.forMs, async () => this.#controlAll('resume'));
    }
    this.#disturbed(action.forMs);
    if (action.type === 'loss') this.network.lose(action.rate, action.forMs);
    else kernel().after(0, this.cluster.process, () => this.cluster.disturb(action));
  }

  async #operate(action: Extract<Action, { namespace: string }>): Promise<void> {
    const [operator, guarantees] = [this.#operator, this.#guarantees];
    if (action.type === 'rollback') {
      const rollout = [...this.history.rollouts.values()].findLast(({ namespace }) => namespace === action.namespace);
      // The call may take effect at any time until it returns.
      if (action.immediate) guarantees.forcedMs = Infinity;
      if (rollout !== undefined) await operator.control(rollout, 'rollback', action.immediate);
      if (action.immediate) guarantees.forcedMs = kernel().nowMs;
    } else await operator.change(action);
    for (const ms of READ_MS)
      kernel().after(ms, kernel().world, () => {
        for (const { instances } of this.deployments) for (const instance of instances) readAll(this.history, instance, operator.token);
      });
  }

  async #supervise(action: Extract<Action, { service: string }>): Promise<void> {
    const deployment = this.#deploymentOf(action.service);
    if (deployment === undefined || deployment.allPods.length === 0) return;
    if (!('pod' in action)) return action.type === 'scale-up' ? void deployment.add() : deployment.restartAll();
    const strike = (instance: Instance): void => {
      const { pod } = instance.program;
      if (action.type === 'illness') {
        if (action.crashes === true) deployment.setCrashing(pod, true);
        else deployment.setIll(pod, true);
        if (action.forMs < Infinity) this.#after(action.forMs, () => deployment.setIll(pod, false));
      } else if (action.type === 'disconnect') {
        kernel().log(pod.name, 'is disconnected');
        instance.cutUntilMs = kernel().nowMs + action.forMs;
        this.#disturbed(action.forMs);
      } else if (action.type === 'kill') instance.kill();
      else if (action.type === 'vanish') deployment.vanish(pod);
      else {
        if (action.type === 'replace') deployment.add();
        deployment.remove(pod);
      }
    };
    if (action.pod === 'switching') return void this.#armed.push({ target: action, strike });
    const instance = deployment.instances[action.pod % deployment.instances.length];
    if (instance !== undefined) strike(instance);
  }

  #trigger(instance: Instance | undefined): void {
    const at = this.#armed.findIndex(({ target }) => target.service === instance?.program.pod.service.name);
    if (instance === undefined || at < 0) return;
    for (const { target, strike } of this.#armed.splice(at, 1)) this.#after(target.afterMs, () => strike(instance));
  }
}

export async function simulate(scenario: Scenario, trace?: (line: string) => void, script?: Script): Promise<Result> {
  const system = Kernel.boot(new Random(scenario.seed, 'world'), trace);
  const { scheduler } = system;
  const world = new World(scenario);
  const fail = (error: unknown): void => system.fail(error);
  let isOver = false;
  process.on('unhandledRejection', fail);
  system.after(1, system.world, () => void world.play(script).then(() => (isOver = true), fail));
  await scheduler
    .run(
      Number.MAX_SAFE_INTEGER,
      () => undefined,
      () => isOver || system.alarm !== null,
    )
    .catch(fail);
  // Rejections are reported only once the real event loop turns.
  await new Promise((resolve) => void setImmediate(resolve));
  process.off('unhandledRejection', fail);
  world.cluster.log.close();
  return { alarm: system.alarm, seen: [...world.seen], events: scheduler.events, atMs: system.nowMs, traceHash: scheduler.trace };
}
