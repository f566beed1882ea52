/** Agents as processes on a real cluster, while nodes, namespaces and the agents themselves come and go. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { rawRequest } from '../cluster/http.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';
import { Fleet } from './fleet.ts';

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => cluster.stop());

/** Sends blocking queries as a Consul library does, and records each response. */
function follow(url: string, namespace: string): { readonly value: string; readonly index: number }[] {
  const seen: { value: string; index: number }[] = [];
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const next = async (): Promise<boolean> => {
    const response = await fetch(`${url}/v1/kv/${namespace}/v?raw&index=${seen.at(-1)?.index ?? 0}`, { signal: ended.signal });
    const value = await response.text();
    if (response.ok) seen.push({ value, index: Number(response.headers.get('x-consul-index')) });
    return response.ok;
  };
  void (async () => {
    while (!ended.signal.aborted) await until('the agent responds', async () => ended.signal.aborted || next());
  })();
  return seen;
}

test('a candidate that fails the health check is withdrawn, but a drained agent leaves without a verdict', async () => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  const check = ['--health-command', '! test -e failing', '--health-interval', '200ms', '--min-uptime', '0s'];
  const url = await fleet.agent(check);
  const seen = follow(url, fleet.namespace);
  await until('it has the published value', () => seen.length === 1);
  await fleet.connected();
  await fleet.start('bad', { bake: 'manual' });
  await fleet.until(({ bakeRemainingMs, instances }) => bakeRemainingMs !== null || instances[0]?.status === 'accepted');
  writeFileSync(join(fleet.folder, 'failing'), '');
  expect(await fleet.until()).toMatchObject({
    state: 'rolled-back',
    status: expect.stringContaining('the health command exited with code 1') as unknown,
  });
  await until('it has returned', () => seen.length === 3);
  expect([seen.map(({ value }) => value), await fleet.revision()]).toEqual([['good', 'bad', 'good'], 1]);

  const other = await Fleet.open(cluster, onTestFinished);
  const drained = await other.agent(check);
  const values = follow(drained, other.namespace);
  await until('it has the published value', () => values.length === 1);
  await other.connected();
  await other.start('better', { bake: 'manual' });
  await other.until(({ instances }) => instances[0]?.status === 'accepted');
  other.members[0]!.child.kill('SIGUSR2');
  await until('it serves the published value again', () => values.length === 3);
  writeFileSync(join(other.folder, 'failing'), '');
  expect((await rawRequest(`${drained}/health`)).json).toMatchObject({ status: 'draining' });
  await other.stop(0);
  expect([other.members[0]!.child.exitCode, await other.until(({ instances }) => instances[0]?.status === 'left')]).toMatchObject([
    0,
    { state: expect.not.stringMatching('rolled-back') as unknown, instances: [{ status: 'left' }] },
  ]);
});

test('a blocking query misses no change through a move, a dead leader, a killed agent and an outage', async () => {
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
