/** The core of the tests in `e2e/rollouts`. */
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import type { RealCluster } from '../cluster/cluster.ts';
import { takeCluster } from '../cluster/cluster-pool.ts';
import { until } from '../../testing/harness/until.ts';
import { Deployment, trigger } from '../rollouts/deployment.ts';
import { Fleet } from '../rollouts/fleet.ts';

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await takeCluster();
});
afterAll(async () => cluster.stop());

test('a value that crashes a program while the leader or all nodes are frozen reaches no other', async () => {
  const web = await Deployment.open(cluster, onTestFinished);
  await web.add(2);
  for (const frozen of [[await cluster.leader()], cluster.nodes]) {
    const canary = await web.canaryOf('crash-later');
    for (const node of frozen) node.pause();
    await trigger(canary);
    await web.serve('good');
    for (const node of frozen) node.resume();
    expect(await web.fleet.until()).toMatchObject({ state: 'rolled-back', cause: 'rejected' });
    expect(web.reachedBy('crash-later')).toHaveLength(1);
    for (const { values } of web.pods) values.length = 0;
    await web.fleet.connected(2);
  }
});

test('a bad value reaches one program and is rolled back, and a good one reaches all although the leader dies', async () => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(2);
  await fleet.connected();
  await until('both programs run', () => fleet.starts.join() === 'good,good');

  const bad = await fleet.put('bad');
  expect([bad.code, bad.out]).toEqual([7, expect.stringMatching(/rolled back: web-\d exited .*; 1 instance never saw it\n$/)]);
  await until('the program has recovered', () => fleet.starts.includes('good bad good'));
  expect([fleet.starts.toSorted(), await fleet.revision()]).toEqual([['good', 'good bad good'], 1]);

  const good = fleet.put('better', '--bake', '2s');
  await until('the first program has the candidate', () => fleet.starts.some((values) => values.endsWith('better')));
  await (await cluster.leader()).kill();
  const { code, out, err } = await good;
  expect(code, out + err).toBe(0);
  expect([fleet.starts.toSorted(), await fleet.revision()]).toEqual([['good bad good better', 'good better'], 2]);
});
