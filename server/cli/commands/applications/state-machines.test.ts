/** Tests the state machines of `run` and `render` on virtual time. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { emptyQueue, ended, enqueue, next, nextDueMs, pendingCommands } from './render/command-queue.ts';
import { begin, dueAtMs, step } from './run/supervisor.ts';
import { debounce, settledAtMs } from './subscription/debounce.ts';
import type { Supervisor, SupervisorEvent, SupervisorOptions, Wanted } from './run/supervisor.ts';

const options: SupervisorOptions = { settleMs: 250, splayMs: 0, graceMs: 10_000, minUptimeMs: 1_000_000, signals: false };
const wanted = (number: number): Wanted => ({ environment: String(number), files: '' });

describe('settling', () => {
  test('waits for quiet, but not for ever, and adds the splay once', () => {
    let settling = debounce(null, 0, { settleMs: 100, splayMs: 50 }, 0.5);
    expect(settledAtMs(settling, { settleMs: 100, splayMs: 50 })).toBe(125);
    for (let now = 90; now <= 900; now += 90) settling = debounce(settling, now, { settleMs: 100, splayMs: 50 }, 0.9);
    expect(settledAtMs(settling, { settleMs: 100, splayMs: 50 })).toBe(425);
  });
});

/** Runs a program on virtual time, and records what happens to it. */
class World {
  readonly #options: SupervisorOptions;
  now = 0;
  state: Supervisor<Wanted>;
  readonly log: string[] = [];
  running = 1;

  constructor(first: Wanted, settings: SupervisorOptions = options) {
    this.#options = settings;
    [this.state] = begin(first, 0, settings);
  }

  event(event: SupervisorEvent<Wanted>): void {
    const [state, effects] = step(this.state, event, this.now, this.#options);
    this.state = state;
    for (const effect of effects) {
      if (effect.type === 'start') this.running++;
      const what =
        'wanted' in effect ? ` ${effect.wanted.environment}${effect.wanted.files}` : 'status' in effect ? ` ${effect.status}` : '';
      this.log.push(`${this.now} ${effect.type}${what}`);
    }
  }

  gone(): void {
    this.running--;
    this.event({ type: 'gone' });
  }

  passTo(now: number): void {
    for (let due = dueAtMs(this.state, this.#options); due !== null && due <= now; due = dueAtMs(this.state, this.#options)) {
      this.now = Math.max(this.now, due);
      this.event({ type: 'time' });
    }
    this.now = now;
  }

  want(value: Wanted): void {
    this.event({ type: 'wanted', wanted: value, random: 0 });
  }
}

describe('the supervisor', () => {
  test('restarts once for changes that come in a row, and not for one that was taken back', () => {
    const world = new World(wanted(1));
    world.want(wanted(2));
    world.passTo(100);
    world.want(wanted(3));
    world.passTo(349);
    expect(world.log).toEqual([]);
    world.passTo(400);
    world.gone();
    expect(world.log).toEqual(['350 stop', '400 start 3']);
    world.want(wanted(4));
    world.want(wanted(3));
    world.passTo(5000);
    expect(world.log).toHaveLength(2);
  });

  test('puts what changes during a restart into the next start, and kills what does not end', () => {
    const world = new World(wanted(1));
    world.want(wanted(2));
    world.passTo(250);
    world.want(wanted(3));
    world.passTo(20_000);
    world.gone();
    world.passTo(40_000);
    expect(world.log).toEqual(['250 stop', '10250 kill', '20000 start 3']);
  });

  test('ends as the program does, and does not start again what was told to end', () => {
    const own = new World(wanted(1));
    own.event({ type: 'ended', status: 7 });
    expect(own.log).toEqual(['0 exit 7']);
    const told = new World(wanted(1));
    told.event({ type: 'told-to-end' });
    told.want(wanted(2));
    told.passTo(60_000);
    expect(told.log).toEqual([]);
    const amid = new World(wanted(1));
    amid.want(wanted(2));
    amid.passTo(250);
    amid.event({ type: 'told-to-end' });
    amid.event({ type: 'ended', status: 143 });
    amid.gone();
    expect(amid.log).toEqual(['250 stop', '250 exit 143']);
  });

  test('tells a program of its files, and leaves it alone when only its environment would change', () => {
    const world = new World({ environment: '1', files: 'a' }, { ...options, signals: true });
    world.want({ environment: '2', files: 'a' });
    world.passTo(1000);
    world.want({ environment: '2', files: 'b' });
    world.passTo(2000);
    expect(world.log).toEqual(['1250 tell 2b']);
  });

  test('accepts values after the minimum uptime or a successful exit, and unused changes at once', () => {
    const world = new World(wanted(1), { ...options, minUptimeMs: 1000 });
    world.passTo(2000);
    world.want(wanted(1));
    world.want(wanted(2));
    world.passTo(2250);
    world.gone();
    world.passTo(3000);
    world.event({ type: 'ended', status: 1 });
    expect(world.log).toEqual(['1000 accept 1', '2000 accept 1', '2250 stop', '2250 start 2', '3000 exit 1']);
    const job = new World(wanted(1));
    job.event({ type: 'ended', status: 0 });
    expect(job.log).toEqual(['0 accept 1', '0 exit 0']);
  });

  test('waits for the whole process tree at shutdown, up to the grace period', () => {
    const world = new World(wanted(1));
    world.event({ type: 'told-to-end' });
    world.event({ type: 'ended', status: 143 });
    world.passTo(11_000);
    world.gone();
    expect(world.log).toEqual(['0 drain', '10000 kill', '11000 exit 143']);
  });

  test('never runs two programs, and ends up with the last settings, whatever happens when', () => {
    const action = fc.oneof(
      fc.record({ type: fc.constant('want' as const), value: fc.nat(4) }),
      fc.record({ type: fc.constant('pass' as const), value: fc.nat(3000) }),
      fc.record({ type: fc.constant('gone' as const), value: fc.constant(0) }),
    );
    fc.assert(
      fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
        const world = new World(wanted(0));
        let last = 0;
        for (const { type, value } of actions) {
          if (type === 'want') world.want(wanted((last = value)));
          else if (type === 'pass') world.passTo(world.now + value);
          else if (world.state.phase === 'stopping') world.gone();
          expect(world.running).toBe(1);
        }
        for (let turn = 0; turn < 3; turn++) {
          world.passTo(world.now + 20_000);
          if (world.state.phase === 'stopping') world.gone();
        }
        expect(world.state).toMatchObject({ phase: 'running', has: wanted(last) });
      }),
      { numRuns: 300 },
    );
  });
});

describe('commands after a change', () => {
  test('run one by one, equal ones once, and a failed one again with growing pauses until it succeeds', () => {
    let queue = enqueue(emptyQueue, ['a', 'b', 'a'], 0);
    const ran: string[] = [];
    const turn = (now: number, succeeds: boolean): void => {
      const found = next(queue, now);
      if (found === null) return;
      ran.push(`${now} ${found[1]}`);
      queue = ended(found[0], succeeds, now);
    };
    turn(0, false);
    turn(0, true);
    for (let failures = 0; failures < 3; failures++) turn(nextDueMs(queue) ?? -1, false);
    expect(pendingCommands(queue)).toEqual(['a']);
    turn(nextDueMs(queue) ?? -1, true);
    expect(ran).toEqual(['0 a', '0 b', '1000 a', '3000 a', '7000 a', '15000 a']);
    expect([nextDueMs(queue), pendingCommands(queue)]).toEqual([null, []]);
  });

  test('run again when their file changes while they run', () => {
    const [running] = next(enqueue(emptyQueue, ['a'], 0), 0) ?? [emptyQueue];
    const queue = ended(enqueue(running, ['a'], 5), true, 10);
    expect(next(queue, 10)?.[1]).toBe('a');
    expect(next(running, 10)).toBeNull();
  });
});
