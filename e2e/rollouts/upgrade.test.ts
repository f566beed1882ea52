/** A paced write that has failed, through a rolling upgrade, with the nodes and the CLI of the previous release. */
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { HAS_PREVIOUS_RELEASE, nextLevelBuild, previousRelease } from '../cluster/builds.ts';
import { finalize, restartWith, startRelease } from '../cluster/upgrade-steps.ts';
import { RAFT } from '../encryption/logs.ts';
import { Fleet } from './fleet.ts';

test.runIf(HAS_PREVIOUS_RELEASE)('instances that the previous release holds back wait through the upgrade, and take the fix', async () => {
  const [release, next] = await Promise.all([previousRelease(), nextLevelBuild(onTestFinished)]);
  const cluster = await startRelease(release, RAFT);
  const fleet = await Fleet.open(cluster, onTestFinished);
  const { client, namespace } = fleet;
  await client.policies.put(namespace, { rollout: { paceWrites: true, maxUnavailable: 1 } });
  fleet.run(3, ['--min-uptime', '1s'], release.cli);
  fleet.run(1);
  await fleet.confirmed(4);
  await client.config.put(namespace, 'v', { value: 'bad' });
  await until('three are held back', async () => (await client.restarts.status({ namespace })).data.counts.held === 3);
  // A new leader knows of no exit, so the limit is kept full by an instance that reports its failure.
  const sick = await client.subscribe(namespace, { service: 'web', healthy: () => false, startupTimeoutMs: 1000 });
  onTestFinished(() => sick.close());
  const expectWaiting = async (): Promise<void> => {
    await until('three wait', async () => {
      const { counts } = (await client.restarts.status({ namespace })).data;
      return counts.held + counts.waiting === 3;
    });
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
    await expectWaiting();
  }
  await finalize(cluster);
  await expectWaiting();

  await client.config.put(namespace, 'v', { value: 'fixed' });
  sick.close();
  await expect.poll(() => fleet.starts.toSorted()).toEqual(['good bad', 'good fixed', 'good fixed', 'good fixed']);
});
