/** What a node keeps on its disk, and the ways out of a full store that the manual gives. */
import { createHash } from 'node:crypto';
import { appendFileSync, readdirSync, statfsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { mountVolume } from '../cluster/volume.ts';

const MIB = 2 ** 20;
/** 400 KB of text that does not repeat, which gives the search index the most to do. */
const large = (number: number): string => createHash('shake128', { outputLength: 300_000 }).update(String(number)).digest('base64');

function bytesIn(folder: string, names = /./): number {
  const files = readdirSync(folder).filter((name) => names.test(name));
  return files.reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
}

async function singleNode({ onTestFinished }: TestContext, ...flags: readonly string[]): Promise<readonly [RealCluster, NodeProcess]> {
  const cluster = await RealCluster.prepare({ nodes: 1, flags });
  onTestFinished(async () => cluster.stop());
  return [cluster, cluster.node('n1')];
}

async function start(cluster: RealCluster, node: NodeProcess, changed: Readonly<Record<string, string>> = {}): Promise<void> {
  node.start(changed);
  await untilSettled(
    'it serves reads',
    async () => (await cluster.get(node, 'small', 'k', { 'x-confman-consistency': 'linearizable' })).status < 500,
  );
  // A search starts the index, which competes for the space.
  await cluster.api(node, '/configs?search=absent&in=key');
}

async function cli(cluster: RealCluster, ...args: readonly string[]): ReturnType<typeof confman> {
  return confman(args, { CONFMAN_ENDPOINT: cluster.node('n1').url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: cluster.folder });
}

/** Follows the steps under "Delete data" in the storage reference. */
async function deleteAsDocumented(
  { expect }: TestContext,
  cluster: RealCluster,
  node: NodeProcess,
  limit: string,
  lastKey: string,
): Promise<void> {
  const history = async (): Promise<string> => (await cli(cluster, 'history', 'big', lastKey)).out;
  expect((await cli(cluster, 'status')).out).toContain(limit);
  expect(await cli(cluster, 'rm', 'big', '--recursive', '--yes')).toMatchObject({ code: 0 });
  await until('the key is deleted', async () => (await history()).includes('deleted'));
  const lines = (await history()).split('\n').length;
  await node.terminate();
  await start(cluster, node, { '--history-keep': '1/90d' });
  await untilSettled('only the deletion is left', async () => (await cluster.history(node, 'big', lastKey)).items.length === 1);
  expect((await history()).split('\n')).toHaveLength(lines - 1);
  await untilSettled('it is healthy', async () => (await cluster.status(node)).cluster.verdict === 'healthy');
  await untilSettled('it has recovered', async () => (await cli(cluster, 'status', '--check')).code === 0);
  await node.terminate();
  await start(cluster, node);
  expect(await cli(cluster, 'put', 'small', 'k', 'v')).toMatchObject({ code: 0 });
}

// Both wait for the first expiry, which comes a minute after a start, so they run together.
test.concurrent('a store at state-bytes-max accepts writes again once the limit is raised, or its entries are deleted', async (context) => {
  const { expect } = context;
  const [cluster, node] = await singleNode(context);
  let count = 0;
  /** Writes until a write is refused. */
  const fill = async (): Promise<unknown> =>
    until('it is full', async () => {
      const { status } = await cluster.put(node, 'big', `k${count}`, large(count));
      if (status === 201) count += 1;
      return status === 507;
    });
  await start(cluster, node, { '--state-bytes-max': '2MiB' });
  await fill();
  await node.terminate();
  // The state is measured at intervals, so it may be well above the first limit.
  node.spec = { ...node.spec, flags: [...node.spec.flags, '--state-bytes-max', `${Math.ceil(count / 2) + 4}MiB`] };
  await start(cluster, node);
  expect((await cluster.put(node, 'big', 'raised', large(0))).status).toBe(201);
  await fill();
  await deleteAsDocumented(context, cluster, node, 'state-bytes-max', `k${count - 1}`);
});

test.concurrent('a node at disk-reserve shortens its logs, loses nothing to a kill, and reuses and returns the space of deleted entries', async (context) => {
  const { expect } = context;
  const [cluster, node] = await singleNode(context, '--disk-reserve', '64MiB');
  const volume = await mountVolume(node, 370);
  context.onTestFinished(() => volume.close());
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
  await fill();
  await node.kill();
  await start(cluster, node);
  await until('it stays full with short logs', async () => {
    await fill();
    return hasShortLogs() && (await hasMeasured()) && !(await fill());
  });
  // The last refusal can rest on a measurement that was only just below the reserve, and the next one be above it.
  appendFileSync(ballast, Buffer.alloc(MIB));
  await until('the node has measured', hasMeasured);
  for (const [number, key] of written.entries()) expect((await cluster.get(node, 'big', key)).json['value'] === large(number)).toBe(true);

  await deleteAsDocumented(context, cluster, node, 'disk-reserve', written.at(-1) ?? '');
  const put = async (): Promise<number> => (await cluster.put(node, 'small', 'k', 'next')).status;
  await leaveFree(24);
  expect(await put()).toBe(507);
  await leaveFree(48);
  expect(await put()).toBe(200);
  await leaveFree(128);
  await until('the state has shrunk', () => bytesIn(state, /\.db$/) < 90 * MIB);
  await untilSettled('a backup fits', async () => (await cli(cluster, 'backup', join(cluster.folder, 'after.confman-backup'))).code === 0);
  await node.kill();
  await start(cluster, node);
  context
    .expect([(await cluster.get(node, 'small', 'k')).json['value'], (await cluster.get(node, 'kept', 'k209')).status])
    .toEqual(['next', 200]);
});

test.concurrent('opening the console starts the search index, and a restart removes it', async (context) => {
  const { expect } = context;
  const [cluster, node] = await singleNode(context);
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
