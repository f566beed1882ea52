/** A cluster from `init-cluster` grows from one node to three, and the first one loses its disk. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { addressesOf } from '../cluster/advice.ts';
import { startInitialized } from '../cluster/init-cluster.ts';

test('the wiped first node forms no cluster, and rejoins with its unchanged settings', async () => {
  const { cluster, folder, run, start } = await startInitialized({ nodes: 3, spare: 2 });
  const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  for (const node of [n2, n3]) {
    const address = `${new URL(node.url).host}:${node.spec.peer.split(':')[1]}`;
    const added = await run(['init-cluster', 'add', folder, `${node.id}=${address}`]);
    await run(['members', 'add', node.id, ...addressesOf(node)]);
    await start(added);
    await until(`${node.id} votes`, async () => (await cluster.status(n1)).cluster.reasons.length === 0);
  }
  const { token } = await cluster.put(n1, 'shop', 'k', 'v');
  await n1.kill();
  rmSync(join(folder, 'nodes', 'n1', 'data'), { recursive: true });

  n1.start();
  await until('n1 is wiped', async () => (await cluster.api(n1, '/health/ready', { key: null })).text.includes('wiped-node'));
  expect((await cluster.put(n1, 'shop', 'k', 'lost', { headers: { 'x-confman-max-wait': '100ms' } })).status).toBe(503);
  await cluster.leader([n2, n3]);
  // The context names only n1.
  const connection = ['--endpoint', n2.url, '--ca', join(folder, 'ca.pem'), '--key-file', join(folder, 'admin-key')];
  expect(await run(['members', 'replace', n1.id, '--yes', ...connection])).toContain(`--join ${n2.url},${n3.url}\n`);
  await cluster.ready([n1]);
  expect((await cluster.getAt(token, n1, 'shop', 'k')).json['value']).toBe('v');
  await until('it is healthy', async () => (await cluster.status(n1)).cluster.canLose === 1);
  expect(await run(['status', '--check'])).toContain('is healthy; tolerates 1 node failure');
});
