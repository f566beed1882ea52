/** Mishaps that a node comes back from: a torn write, and a full disk. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { tearTail } from '../cluster/damage.ts';
import { expectFilled, fill } from '../cluster/sample-entries.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

const NAMESPACE = 'mishaps';

let cluster: RealCluster;
/** Token of the last write before the mishaps. */
let token: string;

beforeAll(async () => {
  cluster = await RealCluster.start();
  token = await fill(cluster, 'mishaps/before');
});
afterAll(async () => {
  await cluster.stop();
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

describe('with nodes below their disk reserve', () => {
  const NO_SPACE = { '--disk-reserve': '500TiB' };
  let spare: NodeProcess;
  let full: readonly NodeProcess[];
  let leader: NodeProcess;

  const put = async (node: NodeProcess): Promise<number> =>
    until(`${node.id} hears from the leader`, async () => {
      const { status } = await cluster.put(node, NAMESPACE, `full-${node.id}`, 'v');
      return status !== 503 && status;
    });

  beforeAll(async () => {
    [spare, ...full] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
    await cluster.getAt(token, spare, 'mishaps/before', '0');
    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    for (const node of full) node.start(NO_SPACE);
    leader = await cluster.leader(full);
  });

  test('writes are refused while no node with space can lead, but reads and deletes are served', async () => {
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
  });

  test('a node that was down needs no snapshot, for which there is no room', async () => {
    // There is one checkpoint a second, and an absent follower holds the log for three election timeouts of 4 s.
    const checkpoints = async (): Promise<number> => cluster.metric(leader, 'confman_state_checkpoints_total');
    const before = await checkpoints();
    await until('the log has been cut', async () => (await checkpoints()) > before + 20);
    spare.start(NO_SPACE);
    await until('it has the deletion', async () => (await cluster.get(spare, 'mishaps/before', '0')).status === 404);
    expect(full.flatMap((node) => node.logged('snapshot-sending'))).toEqual([]);
  });

  test('a full leader hands over to a node with space', async () => {
    await spare.kill();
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
});
