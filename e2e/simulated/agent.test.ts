/** An agent, while nodes, namespaces and the agent itself come and go. */
import { expect, onTestFinished, test } from 'vitest';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Fleet } from '../rollouts/fleet.ts';
import { follow } from '../rollouts/follow.ts';

test('a blocking query misses no change through a move, a dead leader, a killed agent and an outage', async () => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const fleet = await Fleet.open(cluster, onTestFinished);
  const listen = ['--listen', `127.0.0.1:${(await freePorts(1))[0]}`];
  const seen = follow(await fleet.agent(listen), fleet.namespace);
  const arrived = async (value: string) => until(`${value} has arrived`, () => seen.at(-1)?.value === value);
  const write = async (value: string) => fleet.client.config.put(fleet.namespace, 'v', { value }, { timeoutMs: 120_000 });
  await arrived('good');

  expect(await fleet.cli('groups', 'create', 'second')).toMatchObject({ code: 0 });
  expect(await fleet.cli('routes', 'set', fleet.namespace, 'second')).toMatchObject({ code: 0 });
  await write('moved');
  await arrived('moved');
  const leader = await cluster.leader();
  await leader.kill();
  await write('elected');
  await arrived('elected');
  await fleet.stop(0, 'SIGKILL');
  await write('meanwhile');
  await fleet.agent(listen);
  await arrived('meanwhile');

  await until('they are last known good', async () =>
    (await fleet.client.readers.list(fleet.namespace, { key: 'v' })).data.readers.some(({ revision }) => revision === 4),
  );
  await Promise.all([fleet.stop(1, 'SIGKILL'), ...cluster.others(leader).map(async (node) => node.kill())]);
  await fleet.agent(listen);
  await until('it responds without a cluster', () => seen.length === 5);
  expect(seen.map(({ value }) => value)).toEqual(['good', 'moved', 'elected', 'meanwhile', 'meanwhile']);
  expect(seen.every(({ index }, at) => index > (seen[at - 1]?.index ?? 0))).toBe(true);
});
