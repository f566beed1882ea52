/** Tests on virtual time when the machine asks for its permit, waits for it, and returns it. */
import { describe, expect, test } from 'vitest';
import { candidate, healthy, status500, input, World } from '../testing/instance-world.ts';
import type { Values } from './types.ts';

describe('permits', () => {
  test('a healthy program waits for its permit, and keeps it until the values are proven', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.check(null, null);
    expect(world.take()).toEqual(['ask 2']);
    world.event({ type: 'permitted' });
    world.allExited();
    world.check(null);
    expect(world.take()).toEqual(['stop', 'start 2']);
    world.check(null);
    expect(world.take()).toEqual(['release', 'accept 2']);
  });

  test('a request follows newer values, and ends when the change is taken back', () => {
    const world = healthy({ paced: true });
    for (const number of [2, 3, 1]) world.change(input(number));
    world.event({ type: 'permitted' });
    expect(world.take()).toEqual(['ask 2', 'ask 3', 'cancel', 'accept 1']);
  });

  test('a fallback without a health check counts as down for the minimum uptime', () => {
    const world = new World(input(2), { good: input(1), fallback: true, reported: true, minUptimeMs: 10_000 });
    const reports = (): readonly string[] => world.take().filter((line) => line.startsWith('availability'));
    world.exit(1);
    world.allExited();
    world.passTo(9999);
    expect(reports()).toEqual(['availability 2 failing', 'availability 1 unready']);
    world.passTo(10_000);
    expect(reports()).toEqual(['availability 1 ready']);
  });

  test('one failed check does not show that a program is down, so its next switch depends on the limit', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.event({ type: 'permitted' });
    world.allExited();
    world.check(null, status500);
    world.change(input(3));
    expect(world.state.permit?.state).toBe('extending');
  });

  test('a rollback returns its permit at the first pass', () => {
    const world = healthy({ paced: true });
    for (const values of [candidate(input(2), input(1)), input(1)]) {
      world.check(null, null);
      world.take();
      world.change(values);
      world.event({ type: 'permitted' });
      world.allExited();
    }
    world.check(null);
    expect(world.take()).toEqual(['ask 1', 'stop', 'start 1', 'release']);
  });

  test('a rollback by a reload keeps its permit for the minimum uptime', () => {
    const world = healthy({ paced: true, starts: false, reloads: true });
    for (const values of [candidate(input(1, 'b'), input(1)), input(1)]) {
      world.check(null, null);
      world.take();
      world.change(values);
      world.event({ type: 'permitted' });
    }
    world.check(null);
    expect(world.take()).toEqual(['ask 1', 'reload 1']);
    world.check(null);
    expect(world.take()).toEqual(['release', 'accept 1']);
  });

  test.for(['accepted', 'serving'])(
    'a rejection returns to what ran before and was %s, and asks again for the values that it has skipped',
    (was) => {
      const world =
        was === 'accepted' ? healthy({ paced: true }) : new World(input(1), { paced: true, checked: true, minUptimeMs: 10_000 });
      world.check(null);
      world.change(input(2));
      world.change(candidate(input(3), input(2)));
      world.event({ type: 'permitted' });
      world.allExited();
      world.take();
      world.exit(1);
      world.allExited();
      world.check(null, null);
      expect(world.take()).toEqual(['reject 3 program', 'stop', 'ask 1 at once', 'start 1', 'release', 'accept 1', 'ask 2']);
    },
  );

  test.for([
    { past: 'has skipped a write with the first', first: 2, second: 2, returnsTo: 1 },
    { past: 'skips a write with the second', first: 1, second: 2, returnsTo: 1 },
    { past: 'has the first, which is published', first: 2, second: 8, returnsTo: 8 },
  ])('the rejection of a second candidate returns to $returnsTo if the program $past', ({ first, second, returnsTo }) => {
    const world = healthy();
    world.change({ ...input(8), candidate: { ids: ['first'], published: input(first), needsStart: false } });
    world.check(null, null);
    world.change(candidate(input(9), input(second)));
    world.exit(1);
    world.allExited();
    expect(world.take().slice(-3)).toEqual(['reject 9 program', 'stop', `start ${returnsTo}`]);
  });

  test('a rollback while the program is being stopped for its candidate starts no values that it has skipped', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.change(candidate(input(3), input(2)));
    world.event({ type: 'permitted' });
    world.take();
    world.change(input(2));
    world.check(null, null);
    expect(world.take()).toEqual(['ask 1 at once', 'start 1', 'release', 'accept 1', 'ask 2']);
  });

  test('a pass within the minimum uptime of a reload may come from the old process, so the new one still counts as starting', () => {
    const world = healthy({ starts: false, reloads: true });
    world.change(candidate(input(1, 'b'), input(1)));
    world.check(null, status500);
    world.event({ type: 'shutdown' });
    expect(world.take()).toEqual(['reload 1b', 'abandon 1b http-probe']);
    const slow = new World(input(1), { starts: false, reloads: true, checked: true, minUptimeMs: 30_000 });
    slow.change(candidate(input(1, 'b'), input(1)));
    slow.check(null, status500, status500, status500, status500);
    expect(slow.take()).toEqual(['reload 1b']);
    slow.check(status500);
    expect(slow.take()).toEqual(['reject 1b http-probe', 'reload 1']);
  });

  test('a program that has failed without a switch does not wait at its origin for a recovery', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.change(candidate(input(1), input(2)));
    world.check(status500, status500, status500);
    world.change(input(3));
    expect(world.state.current).toEqual(input(3));
  });

  test('a program that fails with what ran before a candidate takes the values that it has skipped', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.change(candidate(input(3), input(2)));
    world.event({ type: 'permitted' });
    world.allExited();
    world.exit(1);
    world.allExited();
    expect(world.take().at(-1)).toBe('start 1');
    world.check(null, status500, status500, status500);
    world.change();
    expect([world.state.current, world.take().at(-1)]).toEqual([input(2), 'start 2']);
  });

  test('a shutdown while last known good values start is no failure', () => {
    const world = healthy();
    world.change(candidate(input(2), input(1)));
    world.check(null, null);
    world.change(input(1));
    world.check(status500);
    world.take();
    world.event({ type: 'shutdown' });
    expect(world.take()).toEqual([]);
  });

  test('a program that was failing before a candidate tries it without rejecting it, and reports its availability', () => {
    const world = new World(input(1), { checked: true, minUptimeMs: 0, limitsCandidates: true, startupMs: 5000, reported: true });
    world.check(null, status500, status500, status500);
    expect(world.take()).toEqual(['accept 1', 'proven 1', 'availability 1 unready', 'availability 1 failing', 'failed http-probe']);
    world.change(candidate(input(2), input(1)));
    world.check(status500, status500, status500, status500);
    expect(world.take()).toEqual(['stop', 'start 2']);
    world.check(null);
    expect(world.take()).toEqual(['availability 2 ready', 'accept 2']);
  });

  test.for([
    { checks: 1, verdict: ['reject 2 http-probe'] },
    { checks: 4, verdict: [] },
  ])('a program that has failed $checks checks of its start before a candidate has the verdict $verdict', ({ checks, verdict }) => {
    const world = new World(input(1), { checked: true, limitsCandidates: true });
    world.check(...Array.from({ length: checks }, () => status500));
    world.change(candidate(input(2), input(1)));
    world.check(...Array.from({ length: 13 }, () => status500));
    expect(world.take().filter((line) => line.startsWith('reject'))).toEqual(verdict);
  });

  test('a return to a fallback that fails ends its permit', () => {
    const world = healthy({ paced: true, fallback: true, keepsFallback: true });
    const switchTo = (values: Values): void => {
      world.change(values);
      world.event({ type: 'permitted' });
      world.allExited();
    };
    switchTo(input(2));
    world.exit(1);
    world.allExited();
    world.check(null, null);
    world.take();
    world.check(status500, status500, status500, null);
    expect(world.take()).toEqual(['failed http-probe']);
    switchTo(candidate(input(3), input(2)));
    world.exit(1);
    world.allExited();
    world.take();
    world.check(...Array.from({ length: 12 }, () => status500));
    expect([world.take(), world.state.permit]).toEqual([['failed http-probe'], null]);
    world.check(null);
    expect(world.take()).toEqual(['accept 1 as fallback']);
  });

  test.for([false, true])('a program that never reads is excused, unless it has passed a check: %s', (hasPassed) => {
    const world = new World(input(1), { starts: false, reloads: true, checked: true, minUptimeMs: 0, reported: true });
    world.check(hasPassed ? null : status500);
    world.change(candidate(input(2), input(1)));
    for (const type of ['absent', 'not-loaded'] as const) world.event({ type, failure: { source: 'fetch' } });
    expect(world.take().includes('reject 2 fetch')).toBe(hasPassed);
  });

  test('a program that recovers has its values accepted, unless it has fallen back', () => {
    for (const fallback of [false, true]) {
      const world = healthy({ paced: true, fallback });
      world.change(input(2));
      world.event({ type: 'permitted' });
      world.allExited();
      world.check(null, status500, status500, status500);
      world.change();
      world.check(null, null);
      expect(world.take().slice(3)).toEqual(
        fallback ? ['failed http-probe', 'stop', 'start 1 as fallback', 'accept 1 as fallback'] : ['failed http-probe', 'accept 2'],
      );
    }
  });

  test.for(['has its permit', 'is failing'])('changes that never stop do not keep a program from restarting that %s', (condition) => {
    const world = healthy({ paced: true });
    if (condition === 'is failing') world.check(status500, status500, status500);
    else world.change(input(2));
    for (let number = 3; number < 20; number++) {
      world.offer(input(number));
      world.passTo(world.now + 100);
      world.event({ type: 'permitted' });
    }
    expect(world.take()).toContain('stop');
  });

  test('a program that fails while it waits goes ahead', () => {
    const world = healthy({ paced: true });
    world.change(input(2));
    world.check(status500, status500);
    expect(world.take()).toEqual(['ask 2']);
    world.check(status500);
    expect(world.take()).toEqual(['failed http-probe', 'ask 2 at once', 'stop']);
  });
});
