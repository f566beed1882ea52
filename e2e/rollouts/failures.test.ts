/** Rollouts while the cluster fails. */
import { setTimeout as delay } from 'node:timers/promises';
import { test } from 'vitest';
import { PostgresPair } from '../../server/external-log/testing/postgres-pair.ts';
import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { Fleet } from './fleet.ts';

/** Longer than an instance may be silent, so that lost reports would roll back. */
const BAKE_S = 35;

/** Less of the bake than this remains when a fault begins, so more shows that it has started over. */
const PART_MS = (BAKE_S - 15) * 1000;

/** Starts a rollout to two programs, and waits until a part of its bake has passed. */
async function baking(options: RealClusterOptions, onEnd: (stop: () => Promise<void>) => void): Promise<readonly [RealCluster, Fleet]> {
  const cluster = await RealCluster.start(options);
  onEnd(async () => cluster.stop());
  const fleet = await Fleet.open(cluster, onEnd);
  fleet.run(2);
  await fleet.connected();
  await fleet.start('better', { stages: [100], bake: `${BAKE_S}s` });
  await fleet.until(({ bakeRemainingMs }) => (bakeRemainingMs ?? Infinity) < PART_MS);
  return [cluster, fleet];
}

const PUBLISHED = ['published', ['good better', 'good better']];

for (const fault of ['the death of the leader', 'two minutes without a quorum', 'a PostgreSQL failover'])
  test.concurrent(`${fault} causes no rollback, and the interrupted bake starts over`, async ({ expect, onTestFinished }) => {
    const store = fault.includes('PostgreSQL') ? await PostgresPair.start('synchronous', 'confman') : undefined;
    onTestFinished(async () => store?.remove());
    const [cluster, fleet] = await baking({ log: store?.url }, onTestFinished);
    const leader = await cluster.leader();
    const killed = fault.includes('quorum') ? cluster.others(leader) : store === undefined ? [leader] : [];
    await Promise.all(killed.map(async (node) => node.kill()));
    if (fault.includes('quorum')) await delay(120_000).then(() => killed.forEach((node) => node.start()));
    await store?.failOver(async () => delay(BAKE_S * 1000));
    await store?.restore();
    expect((await fleet.until(({ bakeRemainingMs }) => (bakeRemainingMs ?? 0) > PART_MS)).state).toBe('running');
    expect([(await fleet.until()).status, fleet.starts]).toEqual(PUBLISHED);
  });
