/** Decisions that depend on services. */
import { expect, test } from 'vitest';
import type { Plan } from '../../../lib/contract/rollouts.ts';
import type { Observation } from './observation.ts';
import { Fleet, connect } from './testing/virtual-fleet.ts';

const fleetOf = (plan: Partial<Plan> = {}): Fleet => new Fleet(0, { maxUnavailable: '25%', bake: '10s', ...plan });
const steps = ({ selections }: Fleet): string => selections.map((ids) => ids.join(' ')).join(', ');

test('the first stage has a canary of each service, and later ones switch a quarter at a time', () => {
  const fleet = fleetOf().add('a', 8).add('b', 2);
  expect([fleet.run(100), steps(fleet)]).toEqual(['publish', 'a0 b0, a1 a2, a3, a4 b1 a5, a6 a7']);
});

test('an instance that has yet to accept keeps its slot in the limit', () => {
  const fleet = fleetOf({ stages: [100], maxUnavailable: 2 }).add('a', 6);
  fleet.behaviour.set('a0', 'applying').set('a2', 'failing');
  expect([fleet.run(100), steps(fleet)]).toEqual([null, 'a0 a1, a2']);
});

test('services of one instance share a limit', () => {
  const fleet = fleetOf();
  for (const service of 'abcdefgh') fleet.add(service, 1);
  expect([fleet.run(100), steps(fleet)]).toEqual(['publish', 'a0 b0, c0 d0, e0 f0, g0 h0']);
});

test('volunteers come first, then those that have another candidate, then the first name', () => {
  const fleet = fleetOf({ stages: [100], maxUnavailable: 1 })
    .add('a', 3)
    .add('a', 1, { canary: true }, 3)
    .add('a', 1, { name: 'a' }, 4);
  fleet.run(100, { elsewhere: () => new Set(['a2']) });
  expect(steps(fleet)).toBe('a3, a2, a4, a0, a1');
});

test('a service that connects in the last stage begins with a canary, and goes through every stage', () => {
  const fleet = fleetOf({ stages: [1, 50, 100], maxUnavailable: '100%' }).add('a', 2);
  fleet.run(20);
  fleet.add('b', 4);
  expect([fleet.head.stage, fleet.run(10), steps(fleet)]).toEqual([3, null, 'a0, a1, b0']);
  expect([fleet.run(100), steps(fleet)]).toEqual(['publish', 'a0, a1, b0, b1, b2 b3']);
});

test('the last stage repeats for more newcomers than may switch at once', () => {
  const fleet = fleetOf({ stages: [100] }).add('a', 1);
  fleet.run(5);
  fleet.add('a', 3, {}, 1);
  expect([fleet.run(100), steps(fleet)]).toEqual(['publish', 'a0, a1, a2, a3']);
});

test('searches a large unaffected service in steps of its first share, beside the bake', () => {
  const fleet = fleetOf({ bake: '2m' }).add('a', 1).add('b', 300);
  fleet.behaviour.set('b', 'unaffected');
  expect([fleet.run(125), fleet.selections.length]).toEqual(['publish', 100]);
});

test('unaffected instances do not raise the share of those that name no service', () => {
  const fleet = fleetOf({ stages: [10, 100], bake: 'manual' })
    .add('a', 27, { service: 'unnamed' })
    .add('b', 3, { service: 'unnamed' });
  for (let at = 0; at < 27; at++) fleet.behaviour.set(`a${at}`, 'unaffected');
  fleet.behaviour.set('unnamed', 'applying');
  fleet.run(60);
  expect(fleet.selections.flat().filter((id) => id.startsWith('b'))).toEqual(['b0']);
});

test('the silent canary of a small service is not outvoted by a large one', () => {
  const fleet = fleetOf({ stages: [100], maxUnavailable: '100%' })
    .add('a', 40)
    .add('b', 1);
  fleet.behaviour.set('b', 'dead');
  expect(fleet.run(100)).toBe('rollback silent');
});

test.each([
  ['stopped reporting', (fleet: Fleet): unknown => fleet.behaviour.set('a0', 'dead')],
  ['shut down', (fleet: Fleet): unknown => fleet.leave('a0')],
])('one of many that has %s after a failed check rejects', (what, end) => {
  const fleet = fleetOf({ stages: [100], maxUnavailable: '100%' }).add('a', 40);
  fleet.behaviour.set('a0', 'failing');
  fleet.run(3);
  end(fleet);
  expect([fleet.run(100), fleet.text]).toEqual([
    'rollback rejected',
    `a0 ${what} after a failed health check (the HTTP probe returned status 500)`,
  ]);
});

test('a timeout names the failing check', () => {
  const fleet = fleetOf({ timeout: '20s' }).add('a', 2);
  fleet.behaviour.set('a', 'failing');
  expect([fleet.run(30), fleet.text]).toEqual(['rollback timeout', 'a0 did not accept within 20s (the HTTP probe returned status 500)']);
});

test('an instance that has revoked its acceptance has time for two switches', () => {
  const fleet = fleetOf({ timeout: '20s' }).add('a', 1);
  fleet.run(5);
  fleet.behaviour.set('a', 'applying');
  expect(fleet.run(35)).toBeNull();
  expect(fleet.run(10)).toBe('rollback timeout');
});

test('one failed check delays the end of a bake, but does not restart it', () => {
  const fleet = fleetOf().add('a', 1);
  fleet.run(9);
  fleet.behaviour.set('a', 'failing');
  expect(fleet.run(5)).toBeNull();
  fleet.behaviour.clear();
  expect(fleet.run(1)).toBe('publish');
});

test.each([
  ['without a failed check once', undefined, 2],
  ['with a failed check never', { source: 'http-probe' } as const, 1],
])('replaces a canary that shuts down %s, also under new drivers', (_, failure, reached) => {
  const fleet = fleetOf().add('a', 8).add('b', 8);
  fleet.behaviour.set('b', 'applying');
  for (let at = 0; at < reached; at++) {
    expect(fleet.run(3)).toBeNull();
    fleet.leave(`b${at}`, failure);
    fleet.timers = null;
  }
  expect([fleet.run(1), fleet.instances.size]).toEqual(['pause left', 1 + reached]);
  expect(fleet.text).toContain('of the service b shut down during this stage: b0');
});

test('a service whose only instance has left holds up the stage until another has baked', () => {
  const fleet = fleetOf({ timeout: '1m' }).add('a', 2).add('b', 1);
  fleet.run(3);
  fleet.leave('b0');
  expect([fleet.run(60), fleet.run(1), steps(fleet)]).toEqual([null, 'pause no-instances', 'a0 b0']);
  fleet.add('b', 1, {}, 1);
  expect(fleet.run(20)).toBe('resume no-instances');
  expect([fleet.run(10), steps(fleet), fleet.run(100)]).toEqual([null, 'a0 b0, b1', 'publish']);
});

const unused = (plan: Partial<Plan> = {}): Fleet => {
  const fleet = fleetOf(plan).add('a', 2);
  fleet.behaviour.set('a', 'unaffected');
  return fleet;
};

test('a change that no instance uses is published', () => {
  expect(unused().run(20)).toBe('publish');
});

test.each<[string, Partial<Observation>]>([
  ['a node does not respond', { missing: ['n2'] }],
  ['an instance has lost its connection', { disconnected: [connect('gone')] }],
  ['a consumer lacks instances', { minimums: [{ consumer: 'pay', instances: 1 }] }],
])('a change that no connected instance uses pauses while %s, and is published afterwards', (_, absence) => {
  const fleet = unused();
  expect([fleet.run(60, absence), fleet.run(60, absence), fleet.run(60)]).toEqual(['pause no-instances', null, 'publish']);
});

test('a change that no instance uses still needs minInstances', () => {
  const fleet = unused({ minInstances: 3 });
  expect([fleet.run(60), fleet.add('a', 1, {}, 2).run(60), fleet.run(60)]).toEqual([
    'pause no-instances',
    'resume no-instances',
    'publish',
  ]);
});

test('a rollout that an earlier release has paused as unaffected is published', () => {
  const fleet = unused();
  fleet.run(60, { missing: ['n2'] });
  fleet.head = { ...fleet.head, cause: { code: 'unaffected', text: '', blamed: [] } };
  expect(fleet.run(60)).toBe('publish');
});

test('the requirements of a plan apply until the end', () => {
  const unchecked = fleetOf({ requireHealthCheck: true }).add('a', 2);
  unchecked.run(3);
  expect(unchecked.add('b', 1, { checked: undefined }).run(1)).toBe('pause not-allowed');
  const few = fleetOf({ minInstances: 3 }).add('a', 2);
  expect([few.run(100), few.text]).toEqual(['pause no-instances', 'the plan requires 3 instances, and only 2 took part']);
  expect([few.add('a', 1, {}, 2).run(100), few.run(100)]).toEqual(['resume no-instances', 'publish']);
});

test('selects 10,000 instances of 1,000 services in a few steps', () => {
  const fleet = fleetOf({ stages: [100], bake: '1s' });
  for (let at = 0; at < 1000; at++) fleet.add(`s${at}-`, 10);
  expect([fleet.run(30), fleet.instances.size, fleet.selections.length]).toEqual(['publish', 10_000, 10]);
});
