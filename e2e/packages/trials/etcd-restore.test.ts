/** Restores the etcd of running nodes from a snapshot, with the command of the manual. It has etcd's default kind of tokens. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { STORE_PASSWORD } from '../../../server/external-log/testing/credentials.ts';
import { ensureLog } from '../../../server/external-log/testing/ensure-log.ts';
import { ETCD_PROGRAM, EtcdServer } from '../../../server/external-log/testing/etcd-server.ts';
import { until } from '../../../testing/harness/until.ts';
import { RealCluster } from '../../cluster/cluster.ts';

const MANUAL = readFileSync(new URL('../../../docs/operating/external-log.md', import.meta.url), 'utf8');
const PROGRAMS = dirname(ETCD_PROGRAM);

function restoreCommand(): string {
  const command = must(/^ {7}(etcdutl snapshot restore .+)/m.exec(MANUAL)?.[1], 'the manual has the command');
  return existsSync(join(PROGRAMS, 'etcdutl')) ? command : command.replace('etcdutl', 'etcdctl');
}

test.each([
  ['has every write', []],
  ['lacks the newest writes', ['c', 'd']],
])('running nodes resume and lose nothing after a restore from a snapshot that %s', async (_name, laterKeys) => {
  const members = await EtcdServer.startCluster(3, { flags: { 'auth-token': 'simple' } });
  for (const member of members) onTestFinished(async () => member.remove());
  const urls = members.map(({ url }) => url);
  await ensureLog(urls);
  const cluster = await RealCluster.start({ nodes: 2, log: urls.join(',') });
  onTestFinished(async () => cluster.stop());
  const run = async (command: string, variables: Readonly<Record<string, string>>): Promise<unknown> =>
    promisify(execFile)('sh', ['-c', command], {
      cwd: cluster.folder,
      env: { ...process.env, PATH: `${PROGRAMS}:${process.env['PATH']}`, ...variables },
    });
  const writeAll = async (keys: readonly string[]): Promise<void> => {
    for (const key of keys)
      for (const node of cluster.nodes)
        await until(`${node.id} writes ${key}`, async () => (await cluster.put(node, 'shop', key, key)).status < 300);
  };

  await writeAll(['a', 'b']);
  const first = new URL(must(urls[0], 'there is a member'));
  await run('etcdctl snapshot save etcd.db', {
    ETCDCTL_ENDPOINTS: `https://${first.host}`,
    ETCDCTL_CACERT: first.searchParams.get('ca') ?? '',
    ETCDCTL_USER: `root:${STORE_PASSWORD}`,
  });
  await writeAll(laterKeys);
  for (const member of members) await member.end('SIGKILL');
  for (const member of members) await run(restoreCommand(), member.discardData());
  await Promise.all(members.map(async (member) => member.boot()));
  await writeAll(['e']);

  // Only etcd can have the writes now.
  for (const node of cluster.nodes) await node.terminate();
  for (const node of cluster.nodes) await node.wipe();
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
  const node = cluster.node('n1');
  for (const key of ['a', 'b', ...laterKeys, 'e'])
    expect((await cluster.get(node, 'shop', key, { 'x-confman-consistency': 'linearizable' })).json['value']).toBe(key);
  await until('it is healthy', async () => (await cluster.status(node)).cluster.verdict === 'healthy');
});
