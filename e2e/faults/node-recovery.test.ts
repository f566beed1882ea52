/** Mishaps that a node comes back from: a torn write, a second process on its data, a full disk. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { tearTail } from '../cluster/damage.ts';
import { expectFilled, fill } from '../cluster/sample-entries.ts';
import { releaseCluster, takeCluster } from '../cluster/cluster-pool.ts';
import { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

const NAMESPACE = 'mishaps';

let cluster: RealCluster;
/** Token of the last write before the mishaps. */
let token: string;

beforeAll(async () => {
  cluster = await takeCluster();
  token = await fill(cluster, 'mishaps/before');
});
afterAll(async () => {
  await releaseCluster(cluster);
});

test('starts on a log whose last record was torn', async () => {
  const victim = cluster.others(await cluster.leader())[0] as NodeProcess;
  await victim.kill();
  tearTail(victim);
  const after = await fill(cluster, 'mishaps/after-torn', cluster.others(victim));
  victim.start();
  await cluster.ready();
  await expectFilled(cluster, victim, 'mishaps/before', { 'x-confman-min-version': after });
  await expectFilled(cluster, victim, 'mishaps/after-torn', { 'x-confman-min-version': after });
  await expectEqualContents(cluster.nodes);
  expect(victim.logged('replica-quarantined')).toEqual([]);
});

test('refuses a second process on the same data, with a message', async () => {
  const [node] = cluster.nodes as [NodeProcess];
  const second = new NodeProcess(node.spec);
  try {
    second.start();
    const ending = await second.ended();
    expect([ending.code, second.output]).toEqual([1, expect.stringMatching(/confman node: .*(in use|locked|held).*/) as unknown]);
    expect(second.output).toContain(node.spec.data);
    expect(second.output).not.toMatch(/^\s+at /m);
  } finally {
    await second.kill();
  }
  await expectFilled(cluster, node, 'mishaps/before', { 'x-confman-min-version': token });
});

test('a full leader hands over, and writes are refused only when no node with space can lead', async () => {
  const [spare, ...full] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  for (const node of full) node.start({ '--disk-reserve': '500TiB' });
  const leader = await cluster.leader(full);
  const put = async (node: NodeProcess): Promise<number> =>
    until(`${node.id} hears from the leader`, async () => {
      const { status } = await cluster.put(node, NAMESPACE, `full-${node.id}`, 'v');
      return status !== 503 && status;
    });
  for (const node of full) {
    expect(await put(node)).toBe(507);
    expect((await cluster.api(node, '/health/ready', { key: null })).json['failing']).toContain('disk');
    expect((await cluster.api(node, '/health/readable', { key: null })).status).toBe(200);
    expect(node.logged('storage-full')).toMatchObject([{ dir: node.spec.data }]);
    expect(await cluster.metric(node, 'confman_cluster_verdict{verdict="unavailable"}')).toBe(1);
    expect(await cluster.metric(node, `confman_cluster_reason{code="storage-full",member="${node.id}"}`)).toBe(1);
  }
  await expectFilled(cluster, leader, 'mishaps/before', { 'x-confman-consistency': 'linearizable' });
  const deletion = await cluster.api(leader, entryPath('mishaps/before', '0'), { method: 'DELETE' });
  expect(deletion.status).toBe(200);
  expect((await cluster.get(leader, 'mishaps/before', '0', { 'x-confman-min-version': deletion.token })).status).toBe(404);

  spare.start();
  await until('the node with space leads', async () => (await cluster.leader()) === spare);
  for (const node of cluster.nodes) expect(await put(node)).toBeLessThan(300);
  const back = await cluster.api(leader, '/cluster/groups/default/leader', { method: 'POST', body: { node: leader.id } });
  expect([back.status, back.code]).toEqual([507, 'storage-full']);

  for (const node of full) await node.kill();
  for (const node of full) node.start();
  await cluster.ready();
  await fill(cluster, 'mishaps/after-full');
});
