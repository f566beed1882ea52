/** Holds and waiting rollouts through a rolling upgrade, with the nodes and the CLI of a release. */
import { expect, onTestFinished, test } from 'vitest';
import { CHANGES_LEVEL, COMMAND_LEVEL_MAX, HELD_KEYS_LEVEL } from '../../lib/contract/command-levels.ts';
import type { Restarts } from '../../lib/contract/schemas/restarts.ts';
import { until } from '../../testing/harness/until.ts';
import { RELEASES, hasCommit, releaseOf } from '../cluster/builds.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { type NodeProcess, PROGRAM } from '../cluster/node-process.ts';
import { Fleet } from './fleet.ts';

async function untilHeld({ client, namespace }: Fleet, count: number): Promise<Restarts> {
  return until(`${count} are held back`, async () => {
    const { data } = await client.restarts.status({ namespace });
    return data.counts.held === count && data.holds.length === 1 && data;
  });
}

async function untilLevel(cluster: RealCluster, level: number): Promise<void> {
  for (const node of cluster.nodes)
    await until(`${node.id} is at level ${level}`, async () => (await cluster.status(node)).cluster.level === level);
}

/** Starts a release with three of its own instances and a current one. A write crashes one of them, so the others are held back. */
async function startWithHold(commit: string, level: number): Promise<{ cluster: RealCluster; fleet: Fleet; holds: readonly object[] }> {
  const release = await releaseOf(commit);
  const cluster = await RealCluster.start({ program: release.program });
  onTestFinished(async () => cluster.stop());
  await untilLevel(cluster, level);
  const fleet = await Fleet.open(cluster, onTestFinished);
  const { client, namespace } = fleet;
  await client.policies.put(namespace, { rollout: { paceWrites: true, maxUnavailable: 3 } });
  fleet.run(3, ['--min-uptime', '1s'], release.cli);
  fleet.run(1);
  await fleet.confirmed(4);
  await client.config.put(namespace, 'v', { value: 'bad' });
  const { holds } = await untilHeld(fleet, 3);
  // The wording of the status differs between versions.
  const status: unknown = expect.stringContaining('failed with the new values');
  return { cluster, fleet, holds: holds.map((hold) => ({ ...hold, status })) };
}

async function upgrade(cluster: RealCluster, node: NodeProcess): Promise<void> {
  await node.terminate();
  node.program = PROGRAM;
  node.start();
  await cluster.ready();
}

test.runIf(hasCommit(RELEASES['0.6.0']))('a hold of 0.6.0 lasts through the upgrade, and the fix alone ends it', async () => {
  const { cluster, fleet, holds } = await startWithHold(RELEASES['0.6.0'], HELD_KEYS_LEVEL);
  const { client, namespace } = fleet;
  const expectHeld = async (): Promise<void> => {
    expect((await untilHeld(fleet, 3)).holds).toEqual(holds);
    expect(fleet.starts.toSorted()).toEqual(['good', 'good', 'good', 'good bad']);
  };

  // A new leader with old followers, and then an old leader with new ones.
  for (const [upgraded, leader] of [
    ['n1', 'n1'],
    ['n2', 'n3'],
  ] as const) {
    await upgrade(cluster, cluster.node(upgraded));
    await cluster.makeLeader(cluster.node(leader));
    await expectHeld();
  }
  await upgrade(cluster, cluster.node('n3'));
  await untilLevel(cluster, COMMAND_LEVEL_MAX);
  await client.config.put(namespace, 'other', { value: '1' });
  await expectHeld();

  await client.config.put(namespace, 'v', { value: 'fixed' });
  await expect.poll(() => fleet.starts.toSorted()).toEqual(['good bad', 'good fixed', 'good fixed', 'good fixed']);
  await expect.poll(async () => (await client.restarts.status({ namespace })).data.holds).toEqual([]);
});

test.runIf(hasCommit(RELEASES['0.5.0']))('a hold of 0.5.0 survives the upgrade, and its clients are still held', async () => {
  const { cluster, fleet, holds } = await startWithHold(RELEASES['0.5.0'], HELD_KEYS_LEVEL - 1);
  const { client, namespace } = fleet;

  for (const node of cluster.nodes) await upgrade(cluster, node);
  await untilLevel(cluster, COMMAND_LEVEL_MAX);
  expect((await fleet.cli('put', namespace, 'other', '1')).err).toContain('has a hold');
  expect((await untilHeld(fleet, 3)).holds).toEqual(holds);

  await client.restarts.release(namespace);
  await until('another has tried the write', () => fleet.starts.filter((starts) => starts === 'good bad').length === 2);
  expect((await untilHeld(fleet, 2)).holds[0]?.keys).toContainEqual(expect.objectContaining({ key: 'v', revision: 2 }));
  await client.config.put(namespace, 'v', { value: 'fixed' });
  await until('the rest have the fix', () => fleet.starts.filter((starts) => starts === 'good fixed').length === 2);
});

test.runIf(hasCommit(RELEASES['0.7.0']))(
  'requests that wait in 0.7.0 keep waiting through the upgrade, and start oldest first',
  async () => {
    const release = await releaseOf(RELEASES['0.7.0']);
    const cluster = await RealCluster.start({ program: release.program });
    onTestFinished(async () => cluster.stop());
    await untilLevel(cluster, CHANGES_LEVEL);
    const fleet = await Fleet.open(cluster, onTestFinished);
    const { client, namespace } = fleet;
    const cliV07 = async (...args: string[]): Promise<string> => {
      const { code, out, err } = await confman(args, fleet.env, release.cli);
      expect(code, err).toBe(0);
      return out;
    };
    await client.config.put('shared', 's', { value: '0' });
    await client.policies.put('shared', { sharedWith: [namespace] });
    await client.policies.put(namespace, { inherits: ['shared'] });
    fleet.run(1, ['--min-uptime', '1s'], release.cli);
    await fleet.connected();
    await cliV07('put', 'shared', 's', '1', '--bake', 'manual', '--detach');
    for (const key of ['a', 'b']) await cliV07('put', namespace, key, '1', '--bake', '1s', '--detach');
    const states = async (): Promise<unknown> =>
      (await client.changeRequests.list({ namespace, consistency: 'linearizable' }).all()).map(({ state, whenApproved, rollout }) => [
        state,
        whenApproved !== null,
        rollout,
      ]);
    const waiting = [
      ['open', true, undefined],
      ['open', true, undefined],
    ];

    for (const [upgraded, leader] of [
      ['n1', 'n1'],
      ['n2', 'n3'],
      ['n3', 'n2'],
    ] as const) {
      await upgrade(cluster, cluster.node(upgraded));
      await cluster.makeLeader(cluster.node(leader));
      expect(await states()).toEqual(waiting);
    }
    await untilLevel(cluster, COMMAND_LEVEL_MAX);
    await expect.poll(async () => cliV07('requests', 'show', namespace, '2')).toContain('Waiting for the rollout of shared #1.');
    expect(await states()).toEqual(waiting);
    expect(await cliV07('history', namespace)).not.toMatch(/undefined|waiting/);

    const watched = cliV07('rollout', 'start', namespace, '2', '--bake', '1s');
    await cliV07('rollout', 'rollback', 'shared');
    expect(await watched).toContain('published');
    const started = await client.audit({ namespace, action: 'rollout.started' }).all();
    expect(started.map(({ request }) => request).toReversed()).toEqual([1, 2]);
  },
);
