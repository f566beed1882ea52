/** kill -9 at any time, of any node and of all of them, under load; and the lock that keeps a second process out. */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { expectAllWritten, expectEqualContents } from '../cluster/convergence.ts';
import { tearTail } from '../cluster/damage.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';
import { NodeProcess } from '../cluster/node-process.ts';
import { SeededRandom } from '../cluster/seeded-random.ts';
import { IN_PROCESS, until } from '../../testing/harness/until.ts';

const WRITERS = 8;
/** So large that nearly always another thread is copying a checkpoint of the state. */
const LARGE = 'x'.repeat(50_000);

let cluster: RealCluster;

beforeAll(async () => {
  cluster = await RealCluster.prepare({ flags: ['--checkpoint-interval', '100ms', '--log-tail-entries', '20'] });
  const victim = cluster.node('n1');
  for (const node of cluster.nodes) node.start();
  await until('a founder has begun', () => hasFile(victim.spec.data, 'identity'), { ...IN_PROCESS, intervalMs: 1 });
  await victim.kill();
  victim.start();
  await cluster.ready();
});
afterAll(async () => {
  await cluster.stop();
});

/** What an operator sees of a node that died: everything goes on, and no other one may be lost. */
async function expectDegraded(dead: NodeProcess): Promise<void> {
  for (const node of cluster.others(dead)) {
    const { verdict, reasons, canLose } = await until(`${node.id} misses ${dead.id}`, async () => {
      const { cluster: seen } = await cluster.status(node);
      const missed = seen.reasons.some((reason) => reason.code === 'node-unreachable' && reason.node === dead.id);
      // Without a leader, the status reports that first.
      return missed && seen.verdict !== 'unavailable' ? seen : null;
    });
    expect([verdict, canLose, reasons.map(({ code }) => code)]).toEqual([
      'degraded',
      0,
      expect.arrayContaining(['node-unreachable']) as unknown,
    ]);
  }
}

const hasFile = (folder: string, prefix: string): boolean =>
  existsSync(folder) && readdirSync(folder).some((name) => name.startsWith(prefix));

test('one cluster has formed, although a founder was killed in the middle', async () => {
  const ids = await Promise.all(cluster.nodes.map(async (node) => (await cluster.status(node)).cluster.id));
  expect([new Set(ids).size, cluster.node('n1').logged('wiped-node')]).toEqual([1, []]);
});

test('loses and repeats nothing when single nodes are killed under load', async () => {
  const seeded = new SeededRandom();
  const load = Load.begin(cluster, WRITERS);
  load.pauseMs = TRICKLE_MS;
  try {
    for (let round = 0; round < 2; round += 1) {
      // The one that leads, then one that follows; `npm run faults` goes on with many more.
      const leader = await cluster.leader();
      const victim = round === 0 ? leader : seeded.pick(cluster.others(leader));
      // The seed decides the count, so that the fault strikes at an arbitrary moment.
      await load.burst(40 + seeded.below(40));
      await victim.kill();
      await load.burst(1 + seeded.below(30));
      if (round === 0) await expectDegraded(victim);
      victim.start();
      await cluster.ready();
    }
  } finally {
    await cluster.ready();
    await load.end();
  }
  expect(load.readBack, `seed ${seeded.seed}`).toBeGreaterThan(0);
  await expectAllWritten(cluster, load);
});

test('loses and repeats nothing when all nodes are killed at once under load', async () => {
  const seeded = new SeededRandom();
  const load = Load.begin(cluster, WRITERS, LARGE);
  load.pauseMs = TRICKLE_MS;
  try {
    await load.burst(40 + seeded.below(40));
    // Some of them have recovered from a crash in the test before.
    await Promise.all(cluster.nodes.map(async (node) => node.kill()));
    // In any order, and while some are down still.
    const first = seeded.pick(cluster.nodes);
    first.start();
    for (const node of cluster.others(first)) node.start();
    await cluster.ready();
  } finally {
    await cluster.ready();
    await load.end();
  }
  expect(load.readBack, `seed ${seeded.seed}`).toBeGreaterThan(0);
  await expectAllWritten(cluster, load);
});

test('a follower with a torn log catches up, although it is killed again while it receives a snapshot', async () => {
  const [leader, value] = [await cluster.leader(), LARGE.repeat(10)];
  const [follower] = cluster.others(leader) as [NodeProcess];
  const before = await cluster.put(leader, 'big', 'before', 'v');
  await cluster.getAt(before.token, follower, 'big', 'before');
  await follower.kill();
  tearTail(follower);
  for (let at = 0; at < 20; at++)
    await until('it is written', async () => (await cluster.put(leader, 'big', `k${at}`, value)).status < 300);
  const { token } = await until('the log of the leader begins after that of the follower', async () => {
    const written = await cluster.put(leader, 'big', 'later', 'v');
    const row = (await cluster.status(leader)).groups[0]?.members.find(({ node }) => node === leader.id);
    return written.status < 300 && (row?.snapshotIndex ?? 0) > before.index + 10 && written;
  });
  const installed = follower.logged('snapshot-installed').length;
  follower.start();
  await until(
    'a snapshot arrives',
    // A slow test may see only its end.
    () => hasFile(join(follower.spec.data, 'state'), 'side-') || follower.logged('snapshot-installed').length > installed,
    { ...IN_PROCESS, intervalMs: 1 },
  );
  await follower.kill();
  follower.start();
  await cluster.ready();
  expect((await cluster.getAt(token, follower, 'big', 'k19')).json['value'] === value).toBe(true);
  expect(follower.logged('replica-quarantined')).toEqual([]);
  await expectEqualContents(cluster.nodes);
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
  await cluster.ready();
  expect((await cluster.put(node, 'locked', 'k', 'v')).status).toBe(201);
});
