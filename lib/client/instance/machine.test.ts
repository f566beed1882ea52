/** Tests the machine of an instance on virtual time. */
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { debounce, settledAtMs } from './debounce.ts';
import { afterCheck, beginHealth } from './health.ts';
import { candidate, healthy, status500, input, World } from '../testing/instance-world.ts';
import type { Failure } from '../../contract/instances.ts';

describe('settling', () => {
  test('waits for quiet, but not for ever, and adds the splay once', () => {
    let settling = debounce(null, 0, { settleMs: 100, splayMs: 50 }, 0.5);
    expect(settledAtMs(settling, { settleMs: 100, splayMs: 50 })).toBe(125);
    for (let now = 90; now <= 900; now += 90) settling = debounce(settling, now, { settleMs: 100, splayMs: 50 }, 0.9);
    expect(settledAtMs(settling, { settleMs: 100, splayMs: 50 })).toBe(425);
  });
});

describe('the supervisor', () => {
  test('restarts once for changes that come in a row, and not for one that was taken back', () => {
    const world = new World(input(1));
    world.offer(input(2));
    world.passTo(100);
    world.offer(input(3));
    world.passTo(349);
    expect(world.log).toEqual([]);
    world.passTo(400);
    world.allExited();
    expect(world.log).toEqual(['350 stop', '400 start 3']);
    world.offer(input(4));
    world.offer(input(3));
    world.passTo(5000);
    expect(world.log).toHaveLength(2);
  });

  test('puts what changes during a restart into the next start, and kills what does not end', () => {
    const world = new World(input(1));
    world.offer(input(2));
    world.passTo(250);
    world.offer(input(3));
    world.passTo(20_000);
    world.allExited();
    world.passTo(40_000);
    expect(world.log).toEqual(['250 stop', '10250 kill', '20000 start 3']);
  });

  test('counts the grace period from the end of a drain', () => {
    const world = new World(input(1));
    world.offer(input(2));
    world.passTo(250);
    world.event({ type: 'draining', isOver: false });
    world.passTo(30_000);
    world.event({ type: 'draining', isOver: true });
    world.passTo(60_000);
    expect(world.log).toEqual(['250 stop', '40000 kill']);
  });

  test('ends as the program does, and does not start again what was told to end', () => {
    const own = new World(input(1));
    own.exit(7);
    expect(own.log).toEqual(['0 failed program', '0 exit 7']);
    const stopped = new World(input(1));
    stopped.event({ type: 'shutdown' });
    stopped.offer(input(2));
    stopped.passTo(60_000);
    expect(stopped.log).toEqual([]);
    const amid = new World(input(1));
    amid.offer(input(2));
    amid.passTo(250);
    amid.event({ type: 'shutdown' });
    amid.exit(143);
    amid.allExited();
    expect(amid.log).toEqual(['250 stop', '250 exit 143']);
  });

  test('reloads a program when its files change, and leaves it alone when only its environment would change', () => {
    const world = new World({ environment: '1', files: 'a' }, { reloads: true });
    world.offer({ environment: '2', files: 'a' });
    world.passTo(1000);
    world.offer({ environment: '2', files: 'b' });
    world.passTo(2000);
    expect(world.log).toEqual(['1250 reload 2b']);
  });

  test('accepts values after the minimum uptime or a successful exit, and unused changes at once', () => {
    const world = new World(input(1), { minUptimeMs: 1000 });
    world.passTo(2000);
    world.offer(input(1));
    world.offer(input(2));
    world.passTo(2250);
    world.allExited();
    world.passTo(3000);
    world.exit(1);
    expect(world.log).toEqual(['1000 accept 1', '2000 accept 1', '2250 stop', '2250 start 2', '3000 failed program', '3000 exit 1']);
    const job = new World(input(1));
    job.exit(0);
    expect(job.log).toEqual(['0 accept 1', '0 exit 0']);
  });

  test('waits for the whole process tree at shutdown, up to the grace period', () => {
    const world = new World(input(1));
    world.event({ type: 'shutdown' });
    world.exit(143);
    world.passTo(11_000);
    world.allExited();
    expect(world.log).toEqual(['0 await-exit', '10000 kill', '11000 exit 143']);
  });

  test('never runs two programs, and ends up with the last settings, whatever happens when', () => {
    const action = fc.oneof(
      fc.record({ type: fc.constant('want' as const), value: fc.nat(4) }),
      fc.record({ type: fc.constant('pass' as const), value: fc.nat(3000) }),
      fc.record({ type: fc.constant('all-exited' as const), value: fc.constant(0) }),
    );
    fc.assert(
      fc.property(fc.array(action, { maxLength: 60 }), (actions) => {
        const world = new World(input(0));
        let last = 0;
        for (const { type, value } of actions) {
          if (type === 'want') world.offer(input((last = value)));
          else if (type === 'pass') world.passTo(world.now + value);
          else if (world.state.program.phase === 'stopping') world.allExited();
          expect(world.running).toBe(1);
        }
        for (let turn = 0; turn < 3; turn++) {
          world.passTo(world.now + 20_000);
          if (world.state.program.phase === 'stopping') world.allExited();
        }
        expect(world.state).toMatchObject({ program: { phase: 'running' }, current: input(last) });
      }),
      { numRuns: 300 },
    );
  });
});

describe('evidence', () => {
  test('values are accepted only by a pass at the end of the minimum uptime', () => {
    const world = new World(input(1), { checked: true, minUptimeMs: 10_000 });
    world.check(null, status500);
    world.passTo(100_000);
    expect(world.take()).toEqual([]);
    world.check(null);
    expect(world.take()).toEqual(['accept 1']);
    const stopped = new World(input(1), { checked: true });
    stopped.check(status500);
    stopped.event({ type: 'shutdown' });
    stopped.exit(0);
    expect(stopped.take()).toEqual(['await-exit']);
  });

  test('a program counts as down, and proves nothing, until its load balancer has noticed it', () => {
    const world = new World(input(1), { checked: true, minUptimeMs: 0, reported: true });
    world.event({ type: 'checked', health: afterCheck(beginHealth(0, 0), null, 0), isJoining: true });
    expect(world.take()).toEqual(['availability 1 unready']);
    world.check(null);
    expect(world.take()).toEqual(['availability 1 ready', 'accept 1', 'proven 1']);
  });

  test('a candidate that ends the program is rejected, and the program returns without splay', () => {
    const world = healthy({ splayMs: 60_000 });
    world.change(candidate(input(2), input(1)));
    world.take();
    world.exit(0);
    world.event({ type: 'offered', values: input(1), random: 0.9 });
    world.allExited();
    expect(world.take()).toEqual(['reject 2 program', 'stop', 'start 1']);
  });

  test('the return from a withdrawn candidate is not splayed', () => {
    const world = healthy({ splayMs: 60_000 });
    world.change(candidate(input(2), input(1)));
    world.take();
    world.event({ type: 'offered', values: input(1), random: 0.9 });
    world.passTo(world.now + 250);
    expect(world.take()).toContain('stop');
  });

  test('a job that has finished with a candidate does not run again', () => {
    const world = new World(input(1));
    world.change(candidate(input(2), input(1)));
    world.exit(0);
    expect(world.take()).toEqual(['stop', 'start 2', 'reject 2 program', 'exit 0']);
  });

  test.for([
    ['has not passed yet', [status500], null, ['abandon 2 http-probe']],
    ['gets no connection yet', [{ source: 'tcp-probe' }], null, ['abandon 2']],
    [
      'gets no connection for the minimum uptime',
      Array.from({ length: 4 }, () => ({ source: 'tcp-probe' }) as const),
      null,
      ['abandon 2 tcp-probe'],
    ],
    ['has not passed within the startup timeout', Array.from({ length: 12 }, () => status500), null, ['reject 2 http-probe']],
    ['has just failed', [null, status500], null, ['reject 2 http-probe']],
    ['fails now', [null], status500, ['last-check', 'reject 2 http-probe']],
    ['times out now', [null], { source: 'http-probe', timedOut: true }, ['last-check']],
    ['still passes', [null], null, ['last-check']],
  ] as const)('shutdown with a candidate whose check %s', ([, results, last, expected]) => {
    const world = healthy();
    world.change(candidate(input(2), input(1)));
    world.check(...results);
    world.take();
    world.event({ type: 'shutdown' });
    if (world.log[0]?.endsWith('last-check') === true) world.event({ type: 'last-check', failure: last });
    expect(world.take()).toEqual(expected);
  });

  test('a slow start rejects a candidate only if the limit was given', () => {
    for (const limitsCandidates of [false, true]) {
      const world = healthy({ startupMs: 12_000, limitsCandidates });
      world.change(candidate(input(2), input(1)));
      world.check(status500, status500, status500);
      expect(world.take().slice(2)).toEqual(limitsCandidates ? ['reject 2 http-probe', 'stop'] : []);
    }
  });

  test("a reloaded program is restarted to try a candidate's variables, and again only if they are withdrawn", () => {
    for (const [outcome, expected] of [
      [input(1), ['stop', 'start 1']],
      [input(2, 'b'), []],
    ] as const) {
      const world = healthy({ reloads: true });
      world.change(candidate(input(2, 'b'), input(1), true));
      expect(world.take()).toEqual(['stop', 'start 2b']);
      world.change(outcome);
      expect(world.take()).toEqual(expected);
      world.change(input(3, 'c'));
      expect(world.take()).toEqual(['reload 3c']);
    }
  });

  test('liveness passes during a restart, for a bounded time, and otherwise follows the check', () => {
    const world = healthy({ startupMs: 12_000 });
    const after = (result: Failure | null): boolean => {
      world.check(result);
      return world.isLive;
    };
    expect([after(status500), after(null)]).toEqual([false, true]);
    world.change(input(2));
    expect([after(status500), after(status500), after(status500), after(null)]).toEqual([true, true, false, true]);
  });
});

describe('fallback', () => {
  const fallenBack = (): World => {
    const world = healthy({ fallback: true });
    world.change(input(2));
    world.exit(1);
    world.allExited();
    expect(world.take()).toEqual(['stop', 'start 2', 'failed program', 'stop', 'start 1 as fallback']);
    return world;
  };

  test('lasts through unrelated changes and a failed fix, until a fix works', () => {
    const world = fallenBack();
    world.check(null, null);
    world.change(input(2));
    world.change(candidate(input(3), input(2)));
    world.exit(1);
    world.allExited();
    expect(world.take()).toEqual(['accept 1 as fallback', 'stop', 'start 3', 'reject 3 program', 'stop', 'start 1 as fallback']);
    world.change(input(4));
    world.check(null, null);
    expect(world.take()).toEqual(['stop', 'start 4', 'accept 4']);
  });

  test('ends with the program if the last known good values fail too', () => {
    const world = fallenBack();
    world.exit(3);
    expect(world.take()).toEqual(['failed program', 'exit 3']);
  });

  test('retries the published values after an outage that the last known good ones did not cure', () => {
    const world = fallenBack();
    world.check(null, status500, status500, status500, null);
    expect(world.take()).toEqual(['failed http-probe', 'accept 1 as fallback', 'stop']);
    world.allExited();
    expect(world.take()).toEqual(['start 2']);
  });

  test('does not happen for values that have worked', () => {
    const world = healthy({ fallback: true });
    world.exit(1);
    expect(world.take()).toEqual(['failed program', 'exit 1']);
  });

  test('begins at once if an earlier process has failed', () => {
    const world = new World(input(2), { fallback: true, good: input(1), failure: status500 });
    expect(world.state.current).toEqual(input(1));
  });

  test('reloads what was reloaded, and restarts what was started', () => {
    const reloaded = healthy({ fallback: true, reloads: true });
    reloaded.change(input(2, 'b'));
    reloaded.check(null, status500, status500, status500);
    expect(reloaded.take()).toEqual(['reload 2b', 'failed http-probe', 'reload 1 as fallback']);
    const started = new World(input(2), { checked: true, fallback: true, reloads: true, good: input(1) });
    started.check(null, status500, status500, status500);
    started.allExited();
    expect(started.take()).toEqual(['failed http-probe', 'stop', 'start 1 as fallback']);
  });
});

test('whatever fails when, one program ends up with the last values, accepted, and without a permit', () => {
  const action = fc.tuple(fc.constantFrom('write', 'offer', 'pass', 'fail', 'exit', 'grant', 'all-exited', 'wait'), fc.nat(3));
  const setup = fc.record({ checked: fc.boolean(), reloads: fc.boolean(), fallback: fc.boolean() });
  fc.assert(
    fc.property(setup, fc.array(action, { maxLength: 40, size: 'max' }), (given, actions) => {
      const world = new World(input(0, '0'), { ...given, paced: true, minUptimeMs: 10_000, startupMs: 12_000 });
      let published = input(0, '0');
      const act = (type: string, number: number): void => {
        const isRunning = world.state.program.phase === 'running';
        if (type === 'write') world.offer((published = input(number, String(number % 2))));
        if (type === 'offer') world.offer(candidate(input(number + 4, String(number)), published, number > 1));
        if ((type === 'pass' || type === 'fail') && isRunning && given.checked) world.check(type === 'pass' ? null : status500);
        if (type === 'exit' && isRunning) world.exit(1);
        if (type === 'grant') world.event({ type: 'permitted' });
        if (type === 'all-exited' && world.state.program.phase === 'stopping') world.allExited();
        if (type === 'wait') world.passTo(world.now + number * 4000);
        expect(world.running).toBe(1);
      };
      for (const [type, number] of actions) act(type, number);
      if (world.state.program.phase === 'ended') return;
      world.offer(input(9, '9'));
      for (let turn = 0; turn < 5; turn++) for (const type of ['wait', 'grant', 'all-exited', 'pass']) act(type, 3);
      expect(world.state).toMatchObject({
        current: input(9, '9'),
        program: { trial: { status: 'accepted' } },
        permit: null,
        knownBad: null,
      });
      // The variables of a candidate never outlast it.
      expect(['0', '1', '2', '3', '9']).toContain(world.state.started?.environment);
    }),
    { seed: 1, numRuns: 300 },
  );
});
