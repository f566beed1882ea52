/**
 * One rollout to a fleet of several services, from a seed: the real decisions and the real state machine, in steps of a second. Drivers
 * change and overlap, nodes lose their reports, reports and commands get lost, and instances come and go.
 */
import { SERVICES_LEVEL } from '../../../lib/contract/command-levels.ts';
import { unavailableLimit } from '../../../lib/contract/instances.ts';
import { type Plan, completePlan, isActive } from '../../../lib/contract/rollouts.ts';
import { assert, must } from '../../../lib/kernel/assert.ts';
import { decide } from '../../features/rollouts/decide.ts';
import { judgeDeparture } from '../../features/rollouts/departure.ts';
import type { Decision, Report, Timers } from '../../features/rollouts/observation.ts';
import { Harness } from '../../state/testing/harness.ts';
import type { CommandBody, InstanceRow, RolloutHead, Step } from '../../state/types.ts';
import { Random } from '../random.ts';
import { Program, type Said, type ServiceProfile } from './program.ts';

const TARGET = { namespace: 'shop', number: 1, iteration: 1, after: null } as const;
const BAKE_MS = 40_000;
/** Faults end then, and the rollout has to end within the rest of the time. */
const HEALED_MS = 240_000;
const END_MS = 3_600_000;

export interface Outcome {
  /** The final state, or the cause of the rollback or pause. */
  readonly end: string;
  readonly driverChanges: number;
  readonly lostReports: number;
  readonly departures: number;
}

function drawService(random: Random, name: string, isFirst: boolean, isBad: boolean): ServiceProfile {
  const probe = { signal: random.pick(['SIGTERM', 'SIGTERM', 'SIGKILL'] as const), afterMs: 1000 * random.int(12) };
  return {
    name,
    size: random.pick([1, 2, 4, 8, 12]),
    fromMs: isFirst || random.chance(0.6) ? 0 : 1000 * random.int(200),
    isReleased: random.chance(0.25),
    effect: isBad ? random.pick(['exits', 'fails-check', 'fails-check'] as const) : !isFirst && random.chance(0.2) ? 'none' : 'works',
    startMs: random.pick([0, 5000, 10_000]),
    failsAfterMs: 1000 * random.int(BAKE_MS / 1000 - 10),
    probe: random.chance(0.7) ? probe : null,
  };
}

class FleetWorld {
  readonly #random: Random;
  readonly #h = new Harness();
  readonly #plan: Plan;
  readonly #services: readonly ServiceProfile[];
  readonly #isBad: boolean;
  readonly #lossRate: number;
  readonly #programs: Program[] = [];
  readonly #reports = new Map<string, Report>();
  /** What happens at a later second. */
  #later: { readonly atMs: number; readonly act: () => void }[] = [];
  /** The current driver last. A deposed one may go on for a while. */
  #drivers: { timers: Timers | null; untilMs: number }[] = [{ timers: null, untilMs: Infinity }];
  #state: { readonly head: RolloutHead; readonly instances: ReadonlyMap<string, InstanceRow> } | null = null;
  #nowMs = 0;
  readonly #counts = { driverChanges: 0, lostReports: 0, departures: 0 };

  constructor(seed: number) {
    const random = (this.#random = new Random(seed, 'fleet'));
    const count = 1 + random.int(3);
    const bad = random.chance(0.6) ? random.int(count) : -1;
    this.#isBad = bad !== -1;
    this.#lossRate = random.pick([0, 0.05, 0.2]);
    this.#services = Array.from({ length: count }, (_, at) => drawService(random, `s${at}`, at === 0, at === bad));
    const stages = random.pick([
      [1, 10, 50, 100],
      [1, 100],
      [30, 100],
    ]);
    this.#plan = completePlan({ stages, bake: `${BAKE_MS / 1000}s`, timeout: '1m', maxUnavailable: random.pick(['25%', '50%', 1]) });
  }

  run(): Outcome {
    try {
      this.#begin();
      for (; this.#nowMs < END_MS && this.#goesOn(); this.#nowMs += 1000) this.#second();
      const { state, cause } = this.#read().head;
      this.#checkEnd();
      return { end: cause === null ? state : `${state} ${cause.code}`, ...this.#counts };
    } finally {
      this.#h.machine.close();
    }
  }

  #begin(): void {
    this.#h.run({ type: 'raise-level', level: SERVICES_LEVEL });
    this.#h.log.level = SERVICES_LEVEL;
    const changes = [{ op: 'put', key: 'k', revision: 0, type: 'text', value: 'new', description: null }] as const;
    const step = { kind: 'create', title: 'Change', description: '', draft: false, reverts: null, aliases: [], changes } as const;
    this.#apply({ type: 'step-change', ...TARGET, number: 0, iteration: 0, step });
    this.#step({ kind: 'rollout-start', plan: this.#plan, history: '', approvals: [] });
    for (const service of this.#services)
      for (let at = 0; at < service.size; at++) this.#after(service.fromMs, () => this.#spawn(service, `${service.name}-${at}`));
  }

  /** The operator resumes the rollout of a good value. With a bad one, the first pause is the end. */
  #goesOn(): boolean {
    const { id, state } = this.#read().head;
    if (state !== 'paused') return isActive(state);
    if (!this.#isBad && this.#nowMs % 20_000 === 0)
      this.#step({ kind: 'rollout-control', id, sequence: null, action: 'resume', cause: 'manual', text: '', blamed: [] });
    return !this.#isBad;
  }

  #second(): void {
    const nowMs = this.#nowMs;
    const due = this.#later.filter(({ atMs }) => atMs <= nowMs);
    this.#later = this.#later.filter(({ atMs }) => atMs > nowMs);
    for (const { act } of due) act();
    if (nowMs < HEALED_MS) this.#disturb();
    for (const program of this.#programs.filter(({ isAlive }) => isAlive)) {
      const { head, instances } = this.#read();
      if (isActive(head.state) && program.awayMs <= nowMs && instances.has(program.identity.instance)) program.sinceMs ??= nowMs;
      this.#hear(program, program.tick(nowMs));
    }
    this.#checkSecond();
    this.#drivers = this.#drivers.filter(({ untilMs }) => untilMs > nowMs);
    for (const driver of this.#drivers) if (isActive(this.#read().head.state)) this.#drive(driver);
  }

  #disturb(): void {
    const [random, nowMs] = [this.#random, this.#nowMs];
    if (random.chance(0.01)) {
      this.#counts.driverChanges += 1;
      for (const driver of this.#drivers) driver.untilMs = Math.min(driver.untilMs, nowMs + 1000 * random.int(4));
      this.#drivers.push({ timers: null, untilMs: Infinity });
      if (random.chance(0.5)) this.#reports.clear();
    }
    const alive = this.#programs.filter(({ isAlive }) => isAlive);
    if (alive.length === 0) return;
    if (random.chance(0.02)) random.pick(alive).awayMs = nowMs + 1000 * random.int(8);
    const leaving = random.pick(alive);
    // One that has not learnt of its selection would look silent.
    const isAware = leaving.sinceMs !== null || !this.#read().instances.has(leaving.identity.instance);
    if (random.chance(0.03) && isAware) this.#hear(leaving, leaving.terminate(nowMs));
  }

  #spawn(service: ServiceProfile, name: string): void {
    this.#programs.push(new Program(service, name, `i${this.#programs.length}`));
  }

  /** Takes what a program has said, and restarts it if it has ended. Final reports are retried, so they only arrive late. */
  #hear(program: Program, said: Said | null): void {
    const { instance, name } = program.identity;
    const isLost = this.#nowMs < HEALED_MS && said !== null && (program.awayMs > this.#nowMs || this.#random.chance(this.#lossRate));
    if (!program.isAlive) this.#after(1000 * this.#random.pick([1, 5, 20]), () => this.#spawn(program.profile, name));
    if (said === null) return;
    const { status, failure } = said;
    if (isLost) this.#counts.lostReports += 1;
    if (status === 'applying' || status === 'accepted') {
      if (!isLost) this.#reports.set(instance, { status, failure, atMs: this.#nowMs });
      return;
    }
    if (status === 'left') this.#counts.departures += 1;
    this.#after(isLost ? 2000 : 0, () => {
      const { head, instances } = this.#read();
      const row = instances.get(instance);
      if (row === undefined) return;
      const own = { status, failure, reason: status === 'rejected' ? 'unhealthy' : null } as const;
      const verdict = status === 'left' ? judgeDeparture(row, this.#reports.get(instance), this.#nowMs, true) : own;
      this.#step({ kind: 'rollout-report', id: head.id, instance, ...verdict });
    });
  }

  #drive(driver: { timers: Timers | null }): void {
    const nowMs = this.#nowMs;
    const connected = this.#connected().map(({ identity }) => identity);
    const state = this.#read();
    const rest = { missing: [], healthFailures: null, history: '', nowMs, wallMs: state.head.startedMs };
    const [timers, decision] = decide(driver.timers, { ...state, connected, reports: this.#reports, ...rest });
    driver.timers = timers;
    if (decision !== null && (nowMs >= HEALED_MS || !this.#random.chance(this.#lossRate))) this.#propose(state.head, decision);
  }

  #propose({ id, sequence }: RolloutHead, decision: Decision): void {
    if (decision.kind !== 'publish') return this.#step(decision);
    this.#checkPublication();
    const more = { approvals: [], emergency: null, createNamespace: true, rollout: { id, sequence }, silent: decision.silent };
    return this.#apply({ type: 'publish-change', ...TARGET, ...more });
  }

  #connected(): readonly Program[] {
    return this.#programs.filter(({ isAlive, awayMs }) => isAlive && awayMs <= this.#nowMs);
  }

  #after(ms: number, act: () => void): void {
    this.#later.push({ atMs: this.#nowMs + ms, act });
  }

  #step(step: Step): void {
    this.#apply({ type: 'step-change', ...TARGET, step });
  }

  #apply(body: CommandBody): void {
    this.#h.run(body);
    this.#state = null;
  }

  #read(): { readonly head: RolloutHead; readonly instances: ReadonlyMap<string, InstanceRow> } {
    if (this.#state !== null) return this.#state;
    const read = this.#h.ask('rollout', { namespace: TARGET.namespace, number: 1, known: null });
    const { head, instances } = must(read?.rollout ?? undefined, 'the rollout has started');
    return (this.#state = { head, instances: new Map(instances.map((one) => [one.instance, one])) });
  }

  #limitOf({ size }: ServiceProfile): number {
    // An instance that has ended counts until the cluster knows, and its successor may be there before.
    return unavailableLimit(this.#plan.maxUnavailable ?? 1, size + 1);
  }

  #checkSecond(): void {
    for (const service of this.#services) {
      const { name, size, effect } = service;
      const own = this.#programs.filter(({ profile }) => profile === service);
      const switching = own.filter(({ isSwitching }) => isSwitching).length;
      assert(switching <= this.#limitOf(service), () => `${switching} of ${size} instances of ${name} switch at once`);
      if (effect === 'works' || effect === 'none') continue;
      const reached = own.filter(({ sinceMs, leftHealthy }) => sinceMs !== null && !leftHealthy).length;
      const share = Math.ceil(((this.#plan.stages[0] ?? 0) * (size + 1)) / 100);
      assert(reached <= share, () => `a bad value has reached ${reached} of ${size} instances of ${name}`);
    }
  }

  #checkPublication(): void {
    for (const service of this.#services) {
      const { name, effect } = service;
      if (effect === 'none') continue;
      const own = this.#programs.filter(({ profile }) => profile === service);
      const connected = this.#connected().filter(({ profile }) => profile === service);
      const hasTried = own.some(({ sinceMs }) => sinceMs !== null);
      assert(effect === 'works' || !hasTried, () => `a value is published although it breaks ${name}`);
      assert(
        connected.length === 0 || own.some(({ hasAccepted }) => hasAccepted),
        () => `a value is published that ${name} has not tested`,
      );
      const rest = connected.filter(({ sinceMs }) => sinceMs === null).length;
      assert(rest <= this.#limitOf(service), () => `the publication restarts ${rest} instances of ${name} at once`);
    }
  }

  #checkEnd(): void {
    const { state, cause } = this.#read().head;
    assert(this.#nowMs < END_MS, () => `the rollout is still ${state}`);
    // Lost reports look like silence, or like the failing check of a released client.
    const isExcused = this.#counts.lostReports > 0 && (cause?.code === 'silent' || cause?.text.includes('skipped a report') === true);
    assert(this.#isBad || state === 'published' || isExcused, () => `a good value was ${state}: ${cause?.text}`);
  }
}

/** @throws if a promise is broken */
export function simulateFleet(seed: number): Outcome {
  try {
    return new FleetWorld(seed).run();
  } catch (error) {
    throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
  }
}
