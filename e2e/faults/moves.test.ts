/** Namespaces that change their group on real processes, while clients write to them and the node that drives the move dies. */
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { RealCluster } from '../cluster/cluster.ts';
import { takeCluster } from '../cluster/cluster-pool.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { movesEnd } from '../cluster/registry.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';

/** Pause between two writes, which leaves the processors to the move. */
const PAUSE_MS = 50;

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await takeCluster();
});

afterAll(async () => {
  await cluster?.stop();
});

async function registry(node: NodeProcess): Promise<Record<string, unknown>> {
  const headers = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '20s' };
  return (await cluster.api(node, '/cluster/registry', { headers })).json;
}

test('takes a namespace to another group and back under load, and loses nothing when the driver dies', async () => {
  const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  for (let i = 0; i < 40; i += 1) expect((await cluster.put(n1, 'teams/a', `k${i}`, `v${i}`)).status).toBe(201);
  const created = await accepted('the level has risen', async () =>
    cluster.api(n2, '/cluster/groups', { method: 'POST', body: { id: 'g' } }),
  );
  expect(created.json).toMatchObject({ epoch: 1 });

  const load = new AbortController();
  const written: string[] = [];
  const client = async (): Promise<void> => {
    for (let i = 0; !load.signal.aborted; i += 1) {
      await pause(PAUSE_MS);
      const node = cluster.nodes[i % 3] as NodeProcess;
      if (!node.isRunning) continue;
      const response = await cluster
        .put(node, 'teams/a', 'counter', `${i}`, { headers: { 'x-confman-max-wait': '20s' }, timeoutMs: 25_000 })
        .catch(() => null);
      if (response !== null && response.status < 300) written.push(`${response.json['revision'] as number}:${i}`);
    }
  };
  const writing = client();
  const routed = await cluster.api(n1, '/cluster/routes', { method: 'PUT', body: { prefix: 'teams', group: 'g' } });
  expect(routed.status).toBe(202);
  await movesEnd(cluster, n3);
  expect(await registry(n2)).toMatchObject({ epoch: 3, ledger: [{ from: 'default', to: 'g' }] });
  const before = written.length;
  await until('writes go on', () => written.length > before + 5);

  const leader = await cluster.leader();
  const back = await cluster.api(n2, '/cluster/routes/teams', { method: 'DELETE' });
  expect(back.status).toBe(202);
  await leader.kill();
  const others = cluster.others(leader);
  await movesEnd(cluster, others[0] as NodeProcess);
  const after = written.length;
  await until('writes go on', () => written.length > after + 5);
  load.abort();
  await writing;
  for (const node of others) {
    for (let i = 0; i < 40; i += 1) {
      const { status, json } = await cluster.get(node, 'teams/a', `k${i}`, { 'x-confman-consistency': 'linearizable' });
      expect([status, json['value'], json['revision']]).toEqual([200, `v${i}`, 1]);
    }
  }
  const { items } = await cluster.history(others[0] as NodeProcess, 'teams/a', 'counter', { 'x-confman-consistency': 'linearizable' });
  // Every write that was acknowledged is where its response put it.
  expect(items.map(({ revision, value }) => `${String(revision)}:${String(value)}`)).toEqual(expect.arrayContaining(written));
});

test('ends a group that nothing is routed to, also when the driver dies, and finds its history afterwards', async () => {
  for (const node of cluster.nodes) if (!node.isRunning) node.start();
  await cluster.ready();
  const audit = async (node: NodeProcess): Promise<readonly { readonly id: string; readonly group: string }[]> => {
    const { status, json, text } = await cluster.api(node, '/audit?namespace=teams%2Fa&limit=1000&consistency=linearizable');
    expect([status, text]).toEqual([200, text]);
    return json['items'] as { id: string; group: string }[];
  };
  const [n1] = cluster.nodes as [NodeProcess];
  const before = await audit(n1);
  expect(before.filter(({ group }) => group === 'g').length).toBeGreaterThan(5);
  const deletion = await cluster.api(n1, '/cluster/groups/g', { method: 'DELETE' });
  expect([deletion.status, deletion.text]).toEqual([200, deletion.text]);
  const leader = await cluster.leader();
  await leader.kill();
  leader.start();
  await cluster.ready();
  await untilSettled('the group has ended', async () => {
    const groups = (await registry(n1))['groups'] as { readonly id: string; readonly state: string }[];
    return groups.find(({ id }) => id === 'g')?.state === 'retired';
  });
  for (const node of cluster.nodes) {
    await untilSettled('its replicas are gone', async () => {
      const { groups } = await cluster.status(node);
      return groups.length === 1 && groups[0]?.id === 'default';
    });
    expect((await audit(node)).map(({ id }) => id)).toEqual(before.map(({ id }) => id));
  }
});
