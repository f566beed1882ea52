/** Tests how a rollout treats instances that are down, or wait for a permit. */
import { expect, test } from 'vitest';
import type { Plan } from '../../../lib/contract/rollouts.ts';
import { Fleet } from './testing/virtual-fleet.ts';

const failure = { source: 'http-probe', status: 500 } as const;
const fleetOf = (size: number, plan: Partial<Plan> = {}): Fleet =>
  new Fleet(0, { maxUnavailable: '25%', bake: '10s', timeout: '1m', ...plan }).add('web', size);

function markFailing(fleet: Fleet, id: string): Fleet {
  fleet.behaviour.set(id, 'failing');
  return fleet.setCondition(id, 'failing', { failure });
}

test('the only serving instance is not selected, and the pause names the failing one', () => {
  const fleet = markFailing(fleetOf(2), 'web1');
  expect(fleet.run(120)).toBe('pause unhealthy');
  expect(fleet.selections.flat()).toEqual(['web1']);
  expect(fleet.text).toContain('web1 is down, independently of this rollout (the HTTP probe returned status 500)');
});

test('a fix reaches instances that are all failing, stage by stage', () => {
  const fleet = fleetOf(4);
  for (const { instance } of fleet.connected) fleet.setCondition(instance, 'failing', { failure });
  for (let second = 0; second < 100 && fleet.run(1) === null; second++)
    for (const id of fleet.instances.keys()) fleet.setCondition(id, null);
  expect([fleet.run(1), fleet.selections]).toEqual(['publish', [['web0'], ['web1'], ['web2'], ['web3']]]);
});

test('a stage is filled after its candidate has cured the instance that was selected first', () => {
  const fleet = markFailing(fleetOf(2, { stages: [100], bake: 'manual' }), 'web0');
  fleet.run(20);
  fleet.behaviour.clear();
  fleet.setCondition('web0', null).run(20);
  expect(fleet.selections.flat()).toEqual(['web0', 'web1']);
});

test('a value that fixes nothing reaches no more failing instances than the first stage asks for', () => {
  const fleet = ['web0', 'web1', 'web2', 'web3'].reduce(markFailing, fleetOf(4));
  expect([fleet.run(120), fleet.selections.flat()]).toEqual(['pause unhealthy', ['web0']]);
});

test('a larger service goes on in smaller batches', () => {
  const fleet = markFailing(fleetOf(8), 'web0');
  expect(fleet.run(300)).toBe('publish');
  expect(fleet.selections.filter(({ length }) => length > 0)).toEqual([1, 2, 3, 4, 5, 6, 7, 0].map((at) => [`web${at}`]));
});

test('a later stage waits for a starting instance, and is not skipped', () => {
  const fleet = fleetOf(3);
  fleet.run(5);
  expect([fleet.setCondition('web2', 'unready').run(40), fleet.selections.flat()]).toEqual([null, ['web0']]);
  expect([fleet.setCondition('web2', null).run(100), fleet.selections.flat()]).toEqual(['publish', ['web0', 'web1', 'web2']]);
});

test('waiting for a permit is no failure to accept', () => {
  const fleet = fleetOf(2).setCondition('web0', 'waiting');
  fleet.behaviour.set('web0', 'applying');
  expect([fleet.run(120), fleet.text]).toEqual(['pause unhealthy', expect.stringContaining('web0 got no restart permit')]);
});

test('the newest instance replaces a canary, and its shutdown while it starts pauses', () => {
  const fleet = fleetOf(3);
  fleet.run(3);
  fleet.add('web', 1, { connectedMs: 1 }, 7).leave('web0');
  fleet.behaviour.set('web7', 'failing');
  fleet.run(3);
  fleet.leave('web7', failure);
  expect([fleet.run(3), fleet.selections.flat()]).toEqual(['pause left', ['web0', 'web7']]);
});

test('a process with two streams counts once', () => {
  const fleet = fleetOf(0, { minInstances: 2 }).add('web', 1, { process: 'p' }).add('web@shop', 1, { process: 'p' });
  expect([fleet.run(100), fleet.text]).toEqual(['pause no-instances', expect.stringContaining('only 1 took part')]);
});

test('an instance that has accepted does not pause a long bake by waiting for the permit of a write', () => {
  const fleet = fleetOf(2, { bake: '5m' });
  fleet.run(120);
  expect(fleet.setCondition('web0', 'waiting', { kind: 'write' }).run(10)).toBeNull();
});

test('publication restarts no more newcomers than the limit allows beside a failing instance', () => {
  const fleet = markFailing(fleetOf(3, { stages: [100], bake: '30s', maxUnavailable: 2 }), 'web2');
  fleet.run(20);
  fleet.add('web', 3, {}, 3);
  expect([fleet.run(200), fleet.instances.size]).toEqual(['publish', 6]);
});

test('a canary waits for its permit as long as other instances switch', () => {
  const fleet = fleetOf(2).setCondition('web0', 'waiting').setCondition('web1', 'switching');
  fleet.behaviour.set('web0', 'applying');
  expect(fleet.run(120)).toBeNull();
});

test('a pause names a killed instance that still counts against the limit', () => {
  const fleet = fleetOf(0).add('web', 1, { process: 'web0' }).setCondition('web0', 'waiting');
  fleet.behaviour.set('web0', 'applying');
  const waiting = fleet.connected[0]!.condition!;
  const conditions = [waiting, { ...waiting, process: 'killed', name: 'web9', state: 'unready' } as const];
  expect([fleet.run(120, { conditions }), fleet.text]).toEqual(['pause unhealthy', expect.stringContaining('web9 is down')]);
});

test('repeated advances do not keep a blocked rollout from pausing', () => {
  const fleet = markFailing(fleetOf(2), 'web1');
  const outcomes = Array.from({ length: 6 }, () => {
    fleet.head = { ...fleet.head, sequence: fleet.head.sequence + 1, advanced: true };
    return fleet.run(20);
  });
  expect(outcomes).toContain('pause unhealthy');
});

test('a failing canary that recovers counts for its stage, also before it has reported that', () => {
  const names = ['web0', 'web1', 'web2', 'web3'];
  const fleet = names.reduce(markFailing, fleetOf(4, { bake: '1m' }));
  fleet.run(5);
  for (const name of names) fleet.setCondition(name, null);
  fleet.run(3);
  fleet.behaviour.clear();
  expect([fleet.run(20), fleet.selections.flat()]).toEqual([null, ['web0']]);
});

test('a shared value bakes first, also if a failing instance recovers with it', () => {
  const fleet = ['a', 'b', 'c'].reduce((all, service) => all.add(service, 2, { inherits: true }), fleetOf(0, { bake: '1m' }));
  fleet.run(3);
  // It was selected while it was failing, and has accepted since.
  fleet.instances.set('b0', { ...fleet.instances.get('a0')!, instance: 'b0', name: 'b0', service: 'b' });
  expect([fleet.run(30), fleet.selections.flat()]).toEqual([null, ['a0']]);
  fleet.run(40);
  expect(fleet.selections.flat()).toContain('c0');
});
