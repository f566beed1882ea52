/**
 * Disks that are wiped or damaged: the node stays out, and the others go on. All of it happens to one cluster: damage first, which is
 * repaired, and then more and more disks are lost.
 */
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import { damageLog, damageState } from '../cluster/damage.ts';
import { expectFilled, fill } from '../cluster/sample-entries.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

let cluster: RealCluster;
/** Token of the last write. */
let token: string;

beforeAll(async () => {
  cluster = await RealCluster.start();
  token = await fill(cluster, 'before');
});
afterAll(async () => {
  await cluster?.stop();
});

/** Expects a node with an empty disk to refuse to act as the former member, and to report that everywhere. */
async function expectWiped(node: NodeProcess): Promise<void> {
  await until(`${node.id} knows that it was wiped`, () => node.logged('wiped-node').length > 0);
  await node.listening();
  const ready = await cluster.api(node, '/health/ready', { key: null });
  expect([ready.status, ready.text]).toEqual([503, expect.stringContaining('wiped-node') as unknown]);
  expect((await cluster.api(node, '/health', { key: null })).status).toBe(200);
  const read = await cluster.get(node, 'before', '0');
  expect([read.status, read.text]).toEqual([503, expect.stringContaining('wiped') as unknown]);
  expect(node.isRunning).toBe(true);
}

/** As an operator repairs it: with an empty disk the node replaces itself as a new member. */
async function replaceDisk(by: NodeProcess, node: NodeProcess): Promise<void> {
  await node.kill();
  await node.wipe();
  node.start();
  await until(`${node.id} is replaced`, async () => (await cluster.addMember(by, node, node.id)).status < 300);
  await until('one may be lost again', async () => (await cluster.status(by)).cluster.canLose === 1);
  await cluster.ready([node]);
}

test.each([
  ['log', damageLog],
  ['state', damageState],
])('puts a node with a damaged %s out of service, and goes on without it', async (what, damage) => {
  const leader = await cluster.leader();
  const victim = cluster.others(leader)[0] as NodeProcess;
  await expectFilled(cluster, victim, 'before', { 'x-confman-min-version': token });
  expect((await victim.terminate()).code).toBe(0);
  damage(victim);
  victim.start();
  await until(`${victim.id} is quarantined`, () => victim.logged('replica-quarantined').length > 0);
  await victim.listening();
  const ready = await cluster.api(victim, '/health/ready', { key: null });
  expect([ready.status, ready.text]).toEqual([503, expect.stringContaining('quarantined') as unknown]);
  for (const headers of [{}, { 'x-confman-min-version': token }, { 'x-confman-consistency': 'linearizable' }]) {
    const read = await cluster.get(victim, 'before', '0', headers);
    expect([read.status, read.json['value']]).toEqual([503, undefined]);
  }
  const after = await fill(cluster, `after-${what}`, cluster.others(victim));
  const status = await vi.waitFor(
    async () => {
      const found = await cluster.status(leader);
      expect(found.cluster.verdict).toBe('degraded');
      expect(found.cluster.reasons).toContainEqual(expect.objectContaining({ code: 'replica-quarantined', node: victim.id }));
      expect(found.groups[0]?.members).toContainEqual(expect.objectContaining({ node: victim.id, role: 'quarantined' }));
      return found;
    },
    { interval: 250 },
  );
  expect(status.cluster.canLose).toBe(0);
  for (const node of cluster.others(victim)) await expectFilled(cluster, node, `after-${what}`, { 'x-confman-min-version': after });
  await replaceDisk(leader, victim);
  await expectFilled(cluster, victim, `after-${what}`, { 'x-confman-min-version': after });
});

test('goes on with two nodes when the disk of one is wiped', async () => {
  const [wiped] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await wiped.kill();
  await wiped.wipe();
  wiped.start();
  await expectWiped(wiped);
  await cluster.leader(cluster.others(wiped));
  const after = await fill(cluster, 'after', cluster.others(wiped));
  for (const node of cluster.others(wiped)) {
    await expectFilled(cluster, node, 'before', { 'x-confman-min-version': after });
    await expectFilled(cluster, node, 'after', { 'x-confman-min-version': after });
  }
  const { canLose } = await until('the others miss it, and say why', async () => {
    const seen = (await cluster.status(cluster.others(wiped)[0] as NodeProcess)).cluster;
    return seen.reasons.some(({ code, node }) => code === 'wiped-node' && node === wiped.id) ? seen : null;
  });
  expect(canLose).toBe(0);
});

test('forms no new cluster when two of three disks are wiped while the third lives', async () => {
  const [first, second, survivor] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const wiped = [first, second];
  await Promise.all(wiped.map(async (node) => node.kill()));
  for (const node of wiped) {
    await node.wipe();
    node.start();
  }
  for (const node of wiped) await expectWiped(node);
  await expectFilled(cluster, survivor, 'before');
  const refused = await cluster.put(survivor, 'after', 'k', 'v', { headers: { 'x-confman-max-wait': '1s' } });
  expect([refused.status, refused.code]).toEqual([503, expect.stringMatching(/^(no-leader|write-outcome-unknown)$/) as unknown]);
});

test('forms no new cluster when two of three disks are wiped while the third is down, and knows it when it is back', async () => {
  const [a, b, survivor] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  for (const node of [a, b]) {
    await node.wipe();
    node.start();
  }
  // The two wiped nodes are running, and wait for the third.
  await until('the first waits', () => a.logged('forming-waits').some((line) => line['for'] === survivor.id));
  survivor.start();
  for (const node of [a, b]) await expectWiped(node);
  await until('the survivor reads', async () => (await cluster.get(survivor, 'before', '0')).status === 200);
  await expectFilled(cluster, survivor, 'before');
  expect((await cluster.status(survivor)).cluster.verdict).toBe('unavailable');
});
