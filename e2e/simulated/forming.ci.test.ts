/** Cluster formation: nodes start in any order, have different member lists, or are killed midway. */
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import { createServer } from 'node:net';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

const LINEARIZABLE = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '20s' };

let cluster: RealCluster | null = null;

afterEach(async () => {
  await cluster?.stop();
  cluster = null;
});

/** Expects all nodes to serve the same cluster, and to accept the admin key at once. */
async function expectOneCluster(formed: RealCluster): Promise<void> {
  await formed.ready();
  const sessions = await Promise.all(formed.nodes.map(async (node) => formed.api(node, '/session')));
  expect(sessions.map(({ status }) => status)).toEqual([200, 200, 200]);
  const ids = await Promise.all(formed.nodes.map(async (node) => (await formed.status(node)).cluster.id));
  expect(new Set(ids).size).toBe(1);
  const put = await formed.put(formed.nodes[1] as NodeProcess, 'forming', 'k', 'v');
  expect(put.status).toBe(201);
  for (const node of formed.nodes)
    expect(
      (await formed.get(node, 'forming', 'k', { 'x-confman-min-version': put.token, 'x-confman-max-wait': '20s' })).json['value'],
    ).toBe('v');
  await expectEqualContents(formed.nodes);
}

/** The disk of another cluster under the name and address of a member, with the right secret: it and the members refuse each other. */
async function expectStrangerRefused(formed: RealCluster, node: NodeProcess): Promise<void> {
  const others = formed.others(node);
  const own = `${node.id}=${node.spec.peer}`;
  const savedData = `${node.spec.data}-kept`;
  await node.terminate();
  await rename(node.spec.data, savedData);
  const elsewhere = { '--initial-cluster': own, '--cluster-name': 'elsewhere', '--form-alone-after': '0s' };
  // It serves only until a member reaches it.
  node.start({ ...elsewhere, '--cluster-secret': 'a-secret-of-somewhere-else' });
  await formed.ready([node]);
  const foreign = await formed.put(node, 'forming', 'k', 'foreign');
  expect(foreign.status).toBe(201);
  expect((await formed.status(node)).cluster.id).not.toBe((await formed.status(others[0] as NodeProcess)).cluster.id);
  await node.kill();
  node.start(elsewhere);
  for (const other of others)
    await until(`${other.id} refuses it`, () => other.logged('peer-refused').some((line) => line['reason'] === 'wrong-cluster'));
  await formed.leader(others);
  for (const other of others) {
    expect((await formed.get(other, 'forming', 'k', LINEARIZABLE)).json['value']).toBe('v');
    const foreignRead = await formed.get(other, 'forming', 'k', { 'x-confman-min-version': foreign.token });
    expect([foreignRead.status, foreignRead.code]).toEqual([409, expect.stringMatching(/^version-of/) as unknown]);
  }
  await node.kill();
  await node.wipe();
  await rename(savedData, node.spec.data);
  node.start();
  await formed.ready();
  expect((await formed.get(node, 'forming', 'k', LINEARIZABLE)).json['value']).toBe('v');
}

describe('a list of three nodes', () => {
  let three: RealCluster;
  beforeAll(async () => {
    three = await RealCluster.prepare();
  });
  afterAll(async () => {
    await three.stop();
  });

  test('forms nothing from lists that differ, and says where they do', async () => {
    const [n1, n2, n3] = three.nodes as [NodeProcess, NodeProcess, NodeProcess];
    n3.start();
    await n3.listening();
    expect((await three.api(n3, '/health/ready', { key: null })).status).toBe(503);
    n1.start();
    await until('n1 waits for n2', () => n1.logged('forming-waits').some((line) => line['for'] === 'n2'));
    await n1.listening();
    const early = await three.put(n1, 'forming', 'early', 'v', { headers: { 'x-confman-max-wait': '100ms' } });
    expect(early.status).toBe(503);
    const status = async (key: string, nodes: readonly NodeProcess[]): ReturnType<typeof confman> =>
      confman(['status'], { CONFMAN_ENDPOINT: nodes.map(({ url }) => url).join(), CONFMAN_KEY: key });
    for (const nodes of [[n1], [n2, n3], [n3, n2]]) {
      const { code, err } = await status(three.adminKey, nodes);
      expect([code, err]).toEqual([5, expect.stringContaining(`It waits for n2 at ${n2.spec.peer} (no response).`)]);
    }
    // This is what `login` asks, which is the first command after the start.
    expect((await three.api(n1, '/session')).json['detail']).toContain('It waits for n2');
    for (const key of [null, `${three.adminKey}x`])
      for (const path of ['/cluster', '/session', '/health/ready']) expect((await three.api(n1, path, { key })).text).not.toMatch(/\bn2\b/);
    n2.start({ '--cluster-secret': 'the secret of another cluster' });
    await until('n1 names the secret', async () =>
      (await three.api(n1, '/cluster')).text.includes(`${n2.spec.peer} (another cluster secret)`),
    );
    await n2.kill();
    const list = n2.spec.flags[n2.spec.flags.indexOf('--initial-cluster') + 1] ?? '';
    n2.start({ '--initial-cluster': list.replace(/n3=[^,]+/, 'n3=127.0.0.1:9') });
    const [logLine] = await until('n1 refuses', () => {
      const lines = n1.logged('forming-refused');
      return lines.length > 0 ? lines : null;
    });
    expect(logLine?.['reason']).toMatch(/initial-cluster differs at n2/);
    expect((await three.api(n1, '/cluster')).json['detail']).toContain('--initial-cluster differs at n2.');
    await n2.kill();
  });

  test('forms one cluster, whatever order the nodes come in, and lets no member of another one in', async () => {
    const [n1, n2, n3] = three.nodes as [NodeProcess, NodeProcess, NodeProcess];
    expect((await three.api(n1, '/health/ready', { key: null })).status).toBe(503);
    n2.start();
    await expectOneCluster(three);
    await expectStrangerRefused(three, n3);
  });
});

test.each(['n1', 'n2'])('forms one cluster when %s is killed in the middle', async (id) => {
  cluster = await RealCluster.prepare();
  const victim = cluster.node(id);
  for (const node of cluster.nodes) node.start();
  // Its identity is the first thing that it writes about a cluster.
  await until(
    `${id} has begun`,
    () => existsSync(victim.spec.data) && readdirSync(victim.spec.data).some((name) => name.startsWith('identity')),
  );
  await victim.kill();
  victim.start();
  await expectOneCluster(cluster);
  expect(victim.logged('wiped-node')).toEqual([]);
});

test('shows the first key of a cluster that was started without one, also when the first start has failed', async () => {
  cluster = await RealCluster.prepare({ nodes: 1, adminKey: null });
  const [node] = cluster.nodes as [NodeProcess];
  const { hostname: host, port } = new URL(node.url);
  const other = createServer().listen({ host, port: Number(port) });
  await once(other, 'listening');
  node.start();
  // The log usually has the key by then. The node shows it already if the cluster forms before the port is refused.
  expect((await node.ended()).code).toBe(1);
  const firstOutput = node.output;
  expect(firstOutput).toContain('EADDRINUSE');
  other.close();
  await once(other, 'close');
  node.start();
  await cluster.ready();
  const key = await until('the key is shown', () => /shown only now: (confman_\S+)/.exec(firstOutput + node.output)?.[1] ?? null);
  expect((await cluster.api(node, '/session', { key })).json['role']).toBe('admin');
});
