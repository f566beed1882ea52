/** What a node keeps on its disk, and the ways out of a full store that the troubleshooting page gives. */
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { mountVolume } from '../cluster/volume.ts';

const MIB = 2 ** 20;
/** 400 KB of text that does not repeat, which gives the search index the most to do. */
const large = (number: number): string => createHash('shake128', { outputLength: 300_000 }).update(String(number)).digest('base64');

function bytesIn(folder: string, names = /./): number {
  const files = readdirSync(folder).filter((name) => names.test(name));
  return files.reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

async function singleNode(...flags: readonly string[]): Promise<readonly [RealCluster, NodeProcess]> {
  const cluster = await RealCluster.prepare({ nodes: 1, flags });
  onTestFinished(async () => cluster.stop());
  return [cluster, cluster.node('n1')];
}

async function start(cluster: RealCluster, node: NodeProcess, changed: Readonly<Record<string, string>> = {}): Promise<void> {
  node.start(changed);
  await until(
    'it serves reads',
    async () => (await cluster.get(node, 'small', 'k', { 'x-confman-consistency': 'linearizable' })).status < 500,
  );
  // A search starts the index, which competes for the space.
  await cluster.api(node, '/configs?search=absent&in=key');
}

async function cli(cluster: RealCluster, ...args: readonly string[]): ReturnType<typeof confman> {
  return confman(args, { CONFMAN_ENDPOINT: cluster.node('n1').url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: cluster.folder });
}

/** Follows the steps under "Delete data" in the troubleshooting page. */
async function deleteAsDocumented(cluster: RealCluster, node: NodeProcess, limit: string, lastKey: string): Promise<void> {
  const history = async (): Promise<string> => (await cli(cluster, 'history', 'big', lastKey)).out;
  expect((await cli(cluster, 'status')).out).toContain(limit);
  expect(await cli(cluster, 'rm', 'big', '--recursive', '--yes')).toMatchObject({ code: 0 });
  await until('the key is deleted', async () => (await history()).includes('deleted'));
  const lines = (await history()).split('\n').length;
  await node.terminate();
  await start(cluster, node, { '--history-keep': '1/90d' });
  await until('only the deletion is left', async () => (await history()).split('\n').length === lines - 1);
  await until('it has recovered', async () => (await cli(cluster, 'status', '--check')).code === 0);
  await node.terminate();
  await start(cluster, node);
  expect(await cli(cluster, 'put', 'small', 'k', 'v')).toMatchObject({ code: 0 });
}

test('a store at state-bytes-max accepts writes again once the limit is raised, or its entries are deleted', async () => {
  const [cluster, node] = await singleNode('--state-bytes-max', '5MiB');
  const isFull = async (): Promise<boolean> => (await cli(cluster, 'status')).out.includes('state-bytes-max');
  await start(cluster, node);
  let count = 0;
  await until('it is full', async () => (await cluster.put(node, 'big', `k${count}`, large(count++))).status === 507);
  await node.terminate();
  await start(cluster, node, { '--state-bytes-max': '1GiB' });
  expect((await cluster.put(node, 'big', 'last', large(0))).status).toBe(201);
  await node.terminate();
  await start(cluster, node);
  await until('it is full again', isFull);
  await deleteAsDocumented(cluster, node, 'state-bytes-max', 'last');
});

test('a node at disk-reserve shortens its logs, loses nothing to a kill, and reuses and returns the space of deleted entries', async () => {
  const [cluster, node] = await singleNode('--disk-reserve', '64MiB');
  const volume = await mountVolume(node, 420);
  onTestFinished(() => volume.close());
  const [log, state, ballast] = [join(volume.path, 'log'), join(volume.path, 'state'), join(volume.path, 'ballast')];
  const freeBytes = (): number => statfsSync(volume.path).bavail * statfsSync(volume.path).bsize;
  const hasMeasured = async (withinBytes = MIB / 4): Promise<boolean> =>
    Math.abs((await cluster.metric(node, 'confman_disk_free_bytes')) - freeBytes()) < withinBytes;
  const hasShortLogs = (): boolean => bytesIn(log) <= 64 * MIB && bytesIn(state, /\.db-wal$/) === 0;
  const leaveFree = async (mebibytes: number): Promise<void> => {
    const bytes = statSync(ballast).size + freeBytes() - mebibytes * MIB;
    if (bytes < statSync(ballast).size) truncateSync(ballast, bytes);
    else appendFileSync(ballast, Buffer.alloc(bytes - statSync(ballast).size));
    await until('the node has measured', async () => (await hasMeasured()) || node.logged('state-shrunk').length > 0);
  };
  const written: string[] = [];
  /** Writes until a write is refused. @returns whether any was accepted */
  const fill = async (): Promise<boolean> => {
    for (let isFirst = true; ; isFirst = false) {
      // The node measures twice a second, and memory is fast enough to fill so small a reserve in between.
      await until('the node has measured', async () => hasMeasured(8 * MIB));
      const key = `k${written.length}`;
      const { status, text } = await cluster.put(node, 'big', key, large(written.length));
      if (status === 507) return !isFirst;
      expect(status, text).toBe(201);
      written.push(key);
    }
  };
  writeFileSync(ballast, Buffer.alloc(100 * MIB));
  await start(cluster, node);
  // 80 MiB that stay, so that no copy of the state fits beside the ballast.
  for (let number = 0; number < 210; number++)
    await until('it is written', async () => (await cluster.put(node, 'kept', `k${number}`, '.'.repeat(400_000))).status === 201);
  for (let round = 0; round < 3; round++) {
    await fill();
    await node.kill();
    await start(cluster, node);
  }
  await until('it stays full with short logs', async () => {
    await fill();
    return hasShortLogs() && (await hasMeasured()) && !(await fill());
  });
  // The last refusal can rest on a measurement that was only just below the reserve, and the next one be above it.
  appendFileSync(ballast, Buffer.alloc(MIB));
  await until('the node has measured', hasMeasured);
  for (const [number, key] of written.entries()) expect((await cluster.get(node, 'big', key)).json['value'] === large(number)).toBe(true);

  await deleteAsDocumented(cluster, node, 'disk-reserve', written.at(-1) ?? '');
  const put = async (): Promise<number> => (await cluster.put(node, 'small', 'k', 'next')).status;
  await leaveFree(24);
  expect(await put()).toBe(507);
  await leaveFree(48);
  expect(await put()).toBe(200);
  await leaveFree(128);
  await until('the state has shrunk', () => bytesIn(state, /\.db$/) < 90 * MIB);
  await until('a backup fits', async () => (await cli(cluster, 'backup', join(cluster.folder, 'after.confman-backup'))).code === 0);
  await node.kill();
  await start(cluster, node);
  expect([(await cluster.get(node, 'small', 'k')).json['value'], (await cluster.get(node, 'kept', 'k209')).status]).toEqual(['next', 200]);
});

test('opening the console starts the search index, and a restart removes it', async () => {
  const [cluster, node] = await singleNode();
  const indexBytes = (): number => bytesIn(join(node.spec.data, 'state'), /-find/);
  node.start();
  await cluster.ready();
  const events = await fetch(`${node.url}/api/v1/events?topics=cluster`, { headers: { authorization: `Bearer ${cluster.adminKey}` } });
  await events.body?.cancel();
  await until('there is an index', () => indexBytes() > 0);
  await node.kill();
  node.start();
  await cluster.ready();
  expect(indexBytes()).toBe(0);
});

test('the log has a bound in bytes', async () => {
  const [cluster, node] = await singleNode('--history-keep', '1/1s');
  await start(cluster, node);
  const folder = join(node.spec.data, 'log');
  const logBytes = (): number =>
    readdirSync(folder).reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
  for (let number = 0; number < 500; number++) expect((await cluster.put(node, 'big', 'k', large(number))).status).toBeLessThan(300);
  await until('the log is compacted', async () => (await cluster.put(node, 'big', 'k', 'v')).status < 300 && logBytes() < 150 * MIB);
});

test('a node that restarts while all are below their reserve needs no snapshot, for which there is no room', async () => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const short = { '--disk-reserve': '1000000GiB' };
  const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  expect((await cluster.getAt((await cluster.put(n1, 'big', 'k', 'v')).token, n3, 'big', 'k')).status).toBe(200);
  await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
  for (const node of [n1, n2]) node.start(short);
  await until('the key is deleted', async () =>
    [200, 404].includes((await cluster.api(n1, '/namespaces/big/config/k', { method: 'DELETE' })).status),
  );
  // There is one checkpoint a second, and an absent follower holds the log for three.
  const checkpoints = async (node: NodeProcess): Promise<number> => cluster.metric(node, 'confman_state_checkpoints_total');
  const leader = await cluster.leader([n1, n2]);
  const before = await checkpoints(leader);
  await until('the log has been cut', async () => (await checkpoints(leader)) > before + 5);
  n3.start(short);
  await until('it has the deletion', async () => (await cluster.get(n3, 'big', 'k')).status === 404);
  expect([n1, n2].flatMap((node) => node.logged('snapshot-sending'))).toEqual([]);
});
