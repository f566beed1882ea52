/** The machine of an instance on virtual time. */
import { expect } from 'vitest';
import { type Health, afterCheck, beginHealth } from '../instance/health.ts';
import { isLive } from '../instance/program.ts';
import { begin, dueAtMs, step } from '../instance/machine.ts';
import type { Failure } from '../../contract/instances.ts';
import type { Instance, InstanceEffect, InstanceEvent, InstanceOptions, Values } from '../instance/types.ts';

const options: InstanceOptions = {
  settleMs: 250,
  splayMs: 0,
  graceMs: 10_000,
  minUptimeMs: 1_000_000,
  startupMs: 60_000,
  starts: true,
  reloads: false,
  checked: false,
  limitsCandidates: false,
  fallback: false,
};
export const input = (number: number, files = ' '): Values => ({ environment: String(number), files });
export const candidate = (values: Values, published: Values, needsStart = false): Values => ({
  ...values,
  candidate: { ids: ['r'], published, needsStart },
});
export const status500: Failure = { source: 'http-probe', status: 500 };

interface Setup extends Partial<InstanceOptions> {
  /** Whether permits are logged, and granted only by the test. */
  readonly paced?: boolean;
  /** Whether the reports of its availability are logged. */
  readonly reported?: boolean;
  readonly good?: Values;
  /** Why the first values failed in an earlier process. */
  readonly failure?: Failure;
}

function detailsOf(effect: InstanceEffect<Values>): readonly (string | number)[] {
  const values = 'values' in effect && effect.type !== 'failed' ? effect.values : 'to' in effect ? effect.to : null;
  const details = [
    values === null ? null : `${values.environment}${values.files}`.trim(),
    'outage' in effect ? (effect.outage?.status ?? 'ready') : null,
    'status' in effect ? effect.status : null,
    'failure' in effect ? (effect.failure?.source ?? null) : null,
    'failing' in effect && effect.failing ? 'at once' : null,
    'fallback' in effect && effect.fallback !== null ? 'as fallback' : null,
  ];
  return details.filter((detail) => detail !== null);
}

/** Runs a program on virtual time, and records what happens to it. */
export class World {
  readonly #options: InstanceOptions & Setup;
  #health: Health<Failure> = beginHealth(0, 0);
  now = 0;
  state: Instance;
  readonly log: string[] = [];
  running = 0;

  constructor(first: Values, setup: Setup = {}) {
    this.#options = { ...options, ...setup };
    this.state = begin(first, setup.good ?? null, setup.failure ?? null, 0);
    this.event({ type: 'begin' });
    this.log.length = 0;
  }

  get isLive(): boolean {
    return isLive(this.state.program, this.now, this.#options.startupMs);
  }

  event(event: InstanceEvent<Values>): void {
    const [state, effects] = step(this.state, event, this.now, this.#options);
    const { paced = false, startupMs } = this.#options;
    this.state = state;
    for (const effect of effects) {
      if (effect.type === 'start') this.running++;
      if (effect.type === 'check') this.#health = beginHealth(this.now, startupMs);
      if (
        [
          'check',
          'leave',
          ...(this.#options.reported === true ? [] : ['availability', 'proven']),
          ...(paced ? [] : ['ask', 'release', 'cancel']),
        ].includes(effect.type)
      )
        continue;
      this.log.push([this.now, effect.type, ...detailsOf(effect)].join(' '));
    }
    if (effects.some(({ type }) => type === 'start' || type === 'reload')) this.event({ type: 'loaded' });
    if (!paced && effects.some(({ type }) => type === 'ask')) this.event({ type: 'permitted' });
  }

  /** Returns the log since the last call, without its times. */
  take(): readonly string[] {
    return this.log.splice(0).map((line) => line.replace(/^\d+ /, ''));
  }

  allExited(): void {
    this.running--;
    this.event({ type: 'all-exited' });
  }

  exit(status: number): void {
    this.event({ type: 'ended', status, failure: { source: 'program', exitCode: status } });
  }

  /** Runs the health check once per result, 5 s apart. */
  check(...results: readonly (Failure | null)[]): void {
    for (const result of results) {
      this.passTo(this.now + 5000);
      this.#health = afterCheck(this.#health, result, this.now);
      this.event({ type: 'checked', health: this.#health });
    }
  }

  passTo(now: number): void {
    for (let due = dueAtMs(this.state, this.#options); due !== null && due <= now; due = dueAtMs(this.state, this.#options)) {
      this.now = Math.max(this.now, due);
      this.event({ type: 'time' });
    }
    this.now = now;
  }

  offer(value: Values): void {
    this.event({ type: 'offered', values: value, random: 0 });
  }

  /** Lets new values settle, and a program that is being stopped end. */
  change(value?: Values): void {
    if (value !== undefined) this.offer(value);
    this.passTo(this.now + 250);
    if (this.state.program.phase === 'stopping') this.allExited();
  }
}

/** A program with a health check, whose values 1 have been accepted. */
export function healthy(setup: Setup = {}): World {
  const world = new World(input(1), { checked: true, minUptimeMs: 10_000, ...setup });
  world.check(null, null);
  expect(world.take()).toEqual(['accept 1']);
  return world;
}
