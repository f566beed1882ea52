/** A hold through a rolling upgrade, with the nodes and the CLI of the previous release. */
import { expect, onTestFinished, test } from 'vitest';
import type { Restarts } from '../../lib/contract/schemas/restarts.ts';
import { until } from '../../testing/harness/until.ts';
import { HAS_PREVIOUS_RELEASE, nextLevelBuild, previousRelease } from '../cluster/builds.ts';
import { finalize, restartWith, startRelease } from '../cluster/upgrade-steps.ts';
import { RAFT } from '../encryption/logs.ts';
import { Fleet } from './fleet.ts';

test.runIf(HAS_PREVIOUS_RELEASE)('a hold of the previous release lasts through the upgrade, and the fix alone ends it', async () => {
  const [release, next] = await Promise.all([previousRelease(), nextLevelBuild(onTestFinished)]);
  const cluster = await startRelease(release, RAFT);
  const fleet = await Fleet.open(cluster, onTestFinished);
  const { client, namespace } = fleet;
  const untilHeld = async (): Promise<Restarts> =>
    until('three are held back', async () => {
      const { data } = await client.restarts.status({ namespace });
      return data.counts.held === 3 && data.holds.length === 1 && data;
    });
  await client.policies.put(namespace, { rollout: { paceWrites: true, maxUnavailable: 3 } });
  fleet.run(3, ['--min-uptime', '1s'], release.cli);
  fleet.run(1);
  await fleet.confirmed(4);
  await client.config.put(namespace, 'v', { value: 'bad' });
  // The wording of the status may differ between versions.
  const status: unknown = expect.stringContaining('failed with the new values');
  const holds = (await untilHeld()).holds.map((hold) => ({ ...hold, status }));
  const expectHeld = async (): Promise<void> => {
    expect((await untilHeld()).holds).toEqual(holds);
    expect(fleet.starts.toSorted()).toEqual(['good', 'good', 'good', 'good bad']);
  };

  // A new leader with old followers, an old leader with new ones, and then only new nodes.
  for (const [upgraded, leader] of [
    ['n1', 'n1'],
    ['n2', 'n3'],
    ['n3', 'n2'],
  ] as const) {
    await restartWith(cluster.node(upgraded), next.program);
    await cluster.ready();
    await cluster.makeLeader(cluster.node(leader));
    await expectHeld();
  }
  await finalize(cluster);
  await client.config.put(namespace, 'other', { value: '1' });
  await expectHeld();

  await client.config.put(namespace, 'v', { value: 'fixed' });
  await expect.poll(() => fleet.starts.toSorted()).toEqual(['good bad', 'good fixed', 'good fixed', 'good fixed']);
  await expect.poll(async () => (await client.restarts.status({ namespace })).data.holds).toEqual([]);
});
