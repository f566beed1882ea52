/** Work that needs more disk space than there is, and a kill while space is returned. */
import { once } from 'node:events';
import { appendFileSync, readdirSync, rmSync, statfsSync, statSync, watch, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { Database } from '../../server/libraries/sqlite/driver.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { mountVolume } from '../cluster/volume.ts';

const MIB = 2 ** 20;
const LARGE = '.'.repeat(MIB / 2);
const LINEARIZABLE = { 'x-confman-consistency': 'linearizable' };

async function prepared(options: RealClusterOptions): Promise<RealCluster> {
  const cluster = await RealCluster.prepare(options);
  onTestFinished(async () => cluster.stop());
  return cluster;
}

function freeBytes(path: string): number {
  const { bavail, bsize } = statfsSync(path);
  return bavail * bsize;
}

/** Puts a node on a volume of its own, which another file can fill. */
async function volumeOf(node: NodeProcess, mebibytes: number) {
  const volume = await mountVolume(node, mebibytes);
  onTestFinished(() => volume.close());
  const ballast = join(volume.path, 'ballast');
  return {
    path: volume.path,
    leaveFree: (left: number): void => appendFileSync(ballast, Buffer.alloc(freeBytes(volume.path) - left * MIB)),
    free: (): void => rmSync(ballast),
  };
}

async function writeLarge(cluster: RealCluster, node: NodeProcess, count: number): Promise<void> {
  for (let number = 0; number < count; number++)
    await until('it is written', async () => (await cluster.put(node, 'big', `k${number}`, LARGE)).status < 300);
}

test('a snapshot that does not fit on its sender or receiver is refused, and arrives once there is space', async () => {
  const flags = ['--disk-reserve', '1MiB', '--log-tail-entries', '1', '--checkpoint-interval', '1s'];
  const cluster = await prepared({ nodes: 2, joining: 1, flags });
  const [n1, n2] = cluster.nodes as [NodeProcess, NodeProcess];
  const [sender, receiver] = [await volumeOf(n1, 300), await volumeOf(n2, 200)];
  n1.start();
  await cluster.ready([n1]);
  // A snapshot needs these 40 MiB, and 32 MiB to spare.
  await writeLarge(cluster, n1, 80);
  await until('the log is cut', async () => ((await cluster.status(n1)).groups[0]?.members[0]?.snapshotIndex ?? 0) > 75);
  sender.leaveFree(20);
  receiver.leaveFree(68);
  const body = { id: n2.id, peer: n2.spec.peer, url: n2.url, readReplica: true };
  await until('n2 is added', async () => (await cluster.api(n1, '/cluster/members', { method: 'POST', body })).status < 300);
  n2.start();
  const refused = async (whose: string): Promise<void> => {
    const reportsNoSpace = ({ error }: Readonly<Record<string, unknown>>): boolean =>
      String(error).includes(`free disk space on the ${whose}`);
    await until(`the ${whose} refuses`, () => n1.logged('snapshot-not-sent').some(reportsNoSpace));
    expect((await cluster.put(n1, 'small', whose, 'v')).status).toBe(201);
  };

  await refused('sender');
  expect(n1.logged('snapshot-sending')).toEqual([]);
  sender.free();
  await refused('receiver');
  expect(readdirSync(join(receiver.path, 'state')).filter((name) => name.startsWith('side-'))).toEqual([]);
  receiver.free();
  await cluster.ready();
  const { token } = await cluster.put(n1, 'small', 'last', 'v');
  expect((await cluster.getAt(token, n2, 'big', 'k79')).json['value'] === LARGE).toBe(true);
});

test('a backup that does not fit deletes no older one, leaves nothing behind, and says what to do', async () => {
  const cluster = await prepared({ nodes: 2, joining: 1 });
  const [node, unused] = cluster.nodes as [NodeProcess, NodeProcess];
  const { path } = await volumeOf(unused, 8);
  node.start();
  await cluster.ready([node]);
  const env = { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: cluster.folder };
  const backup = async (): ReturnType<typeof confman> => confman(['backup', path, '--keep', '2'], env);
  await writeLarge(cluster, node, 4);
  // Three fit, and five are taken.
  for (let round = 0; round < 5; round++) expect(await backup()).toMatchObject({ code: 0 });
  const retained = readdirSync(path);
  expect(retained).toHaveLength(2);
  await writeLarge(cluster, node, 4);
  expect(await backup()).toMatchObject({ code: 1, err: expect.stringContaining('delete the oldest backups') as string });
  expect(readdirSync(path)).toEqual(retained);
  rmSync(join(path, retained.toSorted()[0] ?? ''));
  expect(await backup()).toMatchObject({ code: 0 });
});

test('a kill during a shrink loses nothing, and leaves no file behind', async () => {
  const cluster = await prepared({ nodes: 1 });
  const node = cluster.node('n1');
  const folder = join(node.spec.data, 'state');
  const databases = (): readonly string[] => readdirSync(folder).filter((name) => name.endsWith('.db'));
  const short = (): Record<string, string> => ({ '--disk-reserve': `${Math.round((1.4 * freeBytes(folder)) / MIB)}MiB` });
  const keys = Array.from({ length: 2_000 }, (_, at) => `k${at}`);
  node.start();
  await cluster.ready();
  await writeLarge(cluster, node, 30);
  for (let at = 0; at < keys.length; at += 100) {
    const operations = keys.slice(at, at + 100).map((key) => ({ op: 'put', key, value: 'v' }));
    expect((await cluster.api(node, '/namespaces/small/batch', { method: 'POST', body: { operations } })).status).toBe(200);
  }
  const deleted: string[] = [];
  /** Below the reserve, deletes are the only writes. */
  const deleteWhileItRuns = async (): Promise<void> => {
    while (node.isRunning) {
      const key = keys.at(-1) ?? 'none';
      const { status } = await cluster.api(node, entryPath('small', key), { method: 'DELETE' }).catch(() => ({ status: 0 }));
      if (status === 200) deleted.push(key);
      if (status === 200 || status === 404) keys.pop();
    }
  };

  await node.terminate();
  const [live = ''] = databases();
  // Expired revisions would leave such free pages only after a minute.
  const sqlite = new Database(join(folder, live));
  sqlite.exec(`CREATE TABLE filler AS SELECT zeroblob(${20 * MIB}); DROP TABLE filler`);
  sqlite.close();
  // The kill comes while the copy replaces the state. A scrub copies in the same way, and is killed at each step.
  const watcher = watch(folder, (_event, file) => {
    if (file !== live && /^state-default-\d+\.db$/.test(file ?? '')) void node.kill();
  });
  node.start(short());
  await until('it listens', () => !node.isRunning || node.logged('listening').length > 0);
  await deleteWhileItRuns();
  watcher.close();
  await once(watcher, 'close');
  expect(await node.ended()).toMatchObject({ signal: 'SIGKILL' });
  node.start();
  await cluster.ready();
  expect(databases()).toHaveLength(1);
  for (const key of deleted) expect((await cluster.get(node, 'small', key, LINEARIZABLE)).status).toBe(404);
  for (let number = 0; number < 30; number++) expect((await cluster.get(node, 'big', `k${number}`)).json['value'] === LARGE).toBe(true);

  await node.terminate();
  node.start(short());
  await until('it has shrunk', () => databases().length === 1 && statSync(join(folder, databases()[0] ?? '')).size < 25 * MIB);
});

test.runIf(hasPostgres)(
  'with an external log, a full node lets another write, and catches up after its disk had no space at all',
  async () => {
    const server = await PostgresServer.start();
    onTestFinished(async () => server.remove());
    const log = `postgres://confman@127.0.0.1:${server.port}/confman?sslmode=require`;
    const cluster = await prepared({ nodes: 2, log, compares: false, flags: ['--disk-reserve', '32MiB'] });
    const [n1, n2] = cluster.nodes as [NodeProcess, NodeProcess];
    const file = join(cluster.folder, 'password');
    writeFileSync(file, STORE_PASSWORD, { mode: 0o600 });
    expect(await confman(['log', 'create', '--log', log, '--log-password-file', file])).toMatchObject({ code: 0 });
    const volume = await volumeOf(n1, 96);
    const put = async (key: string): Promise<number> => (await cluster.put(n1, 'small', key, 'v')).status;
    const hasFullNode = async (): Promise<boolean> =>
      (await cluster.status(n2)).cluster.reasons.some(({ code, node }) => code === 'storage-full' && node === n1.id);
    n1.start();
    await cluster.ready([n1]);
    for (const key of ['kept', 'doomed']) expect(await put(key)).toBe(201);

    volume.leaveFree(4);
    await until('writes are refused', async () => (await put('probe')) === 507);
    expect((await cluster.api(n1, entryPath('small', 'doomed'), { method: 'DELETE' })).status).toBe(200);
    expect((await cluster.get(n1, 'small', 'kept', LINEARIZABLE)).status).toBe(200);

    n2.start();
    await until('the other node writes', async () => (await put('forwarded')) < 300);
    await until('the status names the full node', hasFullNode);
    await writeLarge(cluster, n2, 20);
    expect(await n1.ended()).toMatchObject({ code: 1 });
    expect(n1.output).toContain('writing the state failed');

    volume.free();
    n1.start();
    await cluster.ready();
    const { token } = await cluster.put(n2, 'small', 'last', 'v');
    expect((await cluster.getAt(token, n1, 'big', 'k19')).json['value'] === LARGE).toBe(true);
    for (const [key, status] of [
      ['kept', 200],
      ['forwarded', 200],
      ['doomed', 404],
    ] as const)
      expect((await cluster.get(n1, 'small', key)).status).toBe(status);
    await until('the cluster is healthy', async () => (await cluster.status(n1)).cluster.verdict === 'healthy');
  },
);
