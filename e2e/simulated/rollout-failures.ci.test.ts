/** Rollouts while the cluster fails. */
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import type { CliResult } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Fleet } from '../rollouts/fleet.ts';
import { installFleetProgram } from './fleet-program.ts';

beforeAll(installFleetProgram);

test.each(['n1', 'n2'])('the partition of n1, which has the streams, causes no rollback while %s leads', async (leader) => {
  const cluster = await RealCluster.start({ proxied: true });
  onTestFinished(async () => cluster.stop());
  await cluster.makeLeader(cluster.node(leader));
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(2);
  await fleet.connected();
  // Longer than an instance may be silent, so that lost reports would roll back.
  await fleet.start('better', { stages: [100], bake: '45s' });
  await fleet.until(({ bakeRemainingMs }) => typeof bakeRemainingMs === 'number');
  for (const other of ['n2', 'n3']) {
    cluster.network.cut('n1', other);
    cluster.network.cut(other, 'n1');
  }
  expect([(await fleet.until()).status, fleet.starts]).toEqual(['published', ['good better', 'good better']]);
});

test('without a quorum, the commands of a rollout say so', async () => {
  const cluster = await RealCluster.start({ nodes: 2 });
  onTestFinished(async () => cluster.stop());
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1);
  await fleet.connected();
  await fleet.start('better', { bake: 'manual' });
  await fleet.until(({ counts }) => counts.accepted === 1);
  expect(await fleet.cli('rollout', 'status', fleet.namespace)).toMatchObject({ code: 0, out: expect.stringContaining('#1') as unknown });
  const leader = await cluster.leader();
  await Promise.all(cluster.others(leader).map(async (node) => node.kill()));
  const cli = async (action: string): Promise<CliResult> => fleet.cli('rollout', action, fleet.namespace, '--endpoint', leader.url);
  const [status, rollback] = await Promise.all([cli('status'), cli('rollback')]);
  expect([status.code, status.err]).toEqual([0, expect.stringContaining('may be out of date; without a quorum')]);
  expect([rollback.code, rollback.err]).toEqual([5, expect.stringMatching(/^.*\n {2}without a quorum.*\n$/)]);
});
