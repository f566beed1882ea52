/**
 * Replaces an installed Confman by a newer version, node by node and under load: `npm run test:release -- upgrade`. The older version is
 * packed from the git URL of a clone, which takes minutes. It is the one before the last change of the program, or that of
 * `CONFMAN_UPGRADE_FROM`.
 */
import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import { makePackages } from '../../../scripts/package.mjs';
import { expectAllWritten } from '../../cluster/convergence.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { Load } from '../../cluster/load.ts';
import { InstallDirectory } from '../install-directory.ts';

/** The newest commit that has changed the program, and not only its tests. */
const changed = execFileSync(
  'git',
  ['rev-list', '-1', 'HEAD', '--', 'server', 'lib', ':(exclude,glob)**/*.test.ts', ':(exclude,glob)**/testing/**'],
  { cwd: join(import.meta.dirname, '..', '..', '..'), encoding: 'utf8' },
).trim();
const FROM = process.env['CONFMAN_UPGRADE_FROM'] ?? `${changed}~1`;

let directory: InstallDirectory;
let cluster: RealCluster;
let newer = '';

/** Returns the installation of a node. Each node has its own, as if it were on a separate machine. */
const installation = (node: string): string => join(directory.dir, node, 'lib', 'node_modules', '@confman', 'confman');
/** When the program of a node was installed. Its text may be that of the older version, where only comments have changed since. */
const installedAtMs = (node: string): number => statSync(join(installation(node), 'dist', 'node.mjs')).ctimeMs;

async function install(node: string, what: string): Promise<void> {
  const ending = await directory.run('npm', ['install', '--global', '--prefix', directory.put(node), what]);
  expect(ending, ending.err).toMatchObject({ code: 0 });
}

beforeAll(async () => {
  directory = new InstallDirectory();
  newer = (await makePackages(directory.put('files'))).product;
  cluster = await RealCluster.prepare();
  const commit = execFileSync('git', ['rev-parse', '--verify', `${FROM}^{commit}`], { cwd: import.meta.dirname, encoding: 'utf8' }).trim();
  await install('n1', await directory.pack(`${directory.clone('clone')}#${commit}`));
  for (const node of cluster.nodes) {
    if (node.id !== 'n1') await directory.run('cp', ['-a', 'n1', node.id]);
    node.program = join(installation(node.id), 'dist', 'node.mjs');
    node.start();
  }
  await cluster.ready();
});
afterAll(async () => {
  await cluster?.stop();
  directory.remove();
});

test('node by node: stopped, installed, started; no acknowledged write is lost, and a client sees no error', async () => {
  const load = Load.begin(cluster, 4);
  const { client, close } = createNodeClient({ endpoints: cluster.nodes.map(({ url }) => url), key: cluster.adminKey });
  const stop = new AbortController();
  let written = 0;
  const work = (async () => {
    while (!stop.signal.aborted) await client.config.put('client', 'counter', { value: String((written += 1)), type: 'number' });
  })();
  for (const node of cluster.nodes) {
    await load.burst(25);
    expect((await node.terminate()).code).toBe(0);
    const older = installedAtMs(node.id);
    await install(node.id, newer);
    expect(installedAtMs(node.id)).toBeGreaterThan(older);
    node.start();
    await cluster.ready();
  }
  stop.abort();
  await Promise.all([work, load.end()]);
  const { data } = await client.config.get('client', 'counter', { consistency: 'linearizable' });
  expect(Number(data.value)).toBe(written);
  await close();
  await expectAllWritten(cluster, load);
});
