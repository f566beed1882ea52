/** A cluster from `init-cluster` grows from one node to three, and the first one loses its disk. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { addressesOf } from '../cluster/advice.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { printedBlock, startInitialized } from '../cluster/init-cluster.ts';

/** n1 has only itself in its settings. It is killed, and its data deleted. */
async function grownAndWiped() {
  const site = await startInitialized({ nodes: 3, spare: 2 });
  const { cluster, folder, run, start } = site;
  const [n1, n2, n3] = [cluster.node('n1'), cluster.node('n2'), cluster.node('n3')];
  for (const node of [n2, n3]) {
    const address = `${new URL(node.url).host}:${node.spec.peer.split(':')[1]}`;
    const added = await run(['init-cluster', 'add', folder, `${node.id}=${address}`]);
    await run(['members', 'add', node.id, ...addressesOf(node)]);
    await start(added);
    await until(`${node.id} votes`, async () => (await cluster.voters(n1)).includes(node.id));
  }
  const key = (await run(['keys', 'create', 'shop', '--role', 'viewer'])).trim();
  await run(['put', 'shop', 'k', 'v']);
  await n1.kill();
  const wipe = (): void => rmSync(join(folder, 'nodes', 'n1', 'data'), { recursive: true });
  wipe();
  // The context names only n1.
  const connection = ['--endpoint', n2.url, '--ca', join(folder, 'ca.pem'), '--key-file', join(folder, 'admin-key')];
  return { ...site, n1, n2, n3, key, wipe, connection };
}

test('the wiped first node forms no cluster, and rejoins with its unchanged settings', async () => {
  const { cluster, run, n1, n2, n3, connection } = await grownAndWiped();
  n1.start();
  await until('n1 is wiped', async () => (await cluster.api(n1, '/health/ready', { key: null })).text.includes('wiped-node'));
  expect((await cluster.put(n1, 'shop', 'k', 'lost', { headers: { 'x-confman-max-wait': '100ms' } })).status).toBe(503);
  await cluster.leader([n2, n3]);
  expect(await run(['members', 'replace', n1.id, '--yes', ...connection])).toContain(`--join ${n2.url},${n3.url}\n`);
  await cluster.ready([n1]);
  expect(await run(['get', 'shop', 'k'])).toBe('v');
  await until('it is healthy', async () => (await cluster.status(n1)).cluster.canLose === 1);
  expect(await run(['status', '--check'])).toContain('is healthy; tolerates 1 node failure');
});

test('if it has formed a cluster, programs pass it by, and the runbook rescues its writes', async () => {
  const { cluster, shell, run, n1, n2, n3, key, wipe, connection } = await grownAndWiped();
  for (const node of [n2, n3]) await node.kill();
  n1.start();
  await cluster.ready([n1]);
  expect((await cluster.put(n1, 'shop', 'late', 'rescued')).status).toBe(201);
  for (const node of [n2, n3]) node.start();
  await until('n1 has stopped serving', async () => (await cluster.api(n1, '/health/readable', { key: null })).status === 503);
  await cluster.ready([n2, n3]);
  const endpoints = cluster.nodes.map(({ url }) => url).join();
  expect(await shell(`CONFMAN_KEY=${key} confman run -n shop --endpoint ${endpoints} --ca prod/ca.pem -- printenv K`)).toBe('v\n');
  expect(await run(['status'])).toMatch(/is unavailable[^]*\(accidental-cluster\)/);
  expect(await run(['status', '--endpoint', endpoints, ...connection.slice(2)])).not.toContain('(accidental-cluster)');
  expect(await run(['backup', join(cluster.folder, 'scheduled'), '--endpoint', endpoints, ...connection.slice(2)])).toMatch(
    /made by n[23]/,
  );

  await shell(printedBlock('operating/troubleshooting.md', 'accident.backup'));
  await n1.kill();
  wipe();
  await run(['members', 'replace', n1.id, '--yes', ...connection]);
  n1.start();
  await cluster.ready([n1]);

  const spare = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey });
  onTestFinished(async () => spare.stop());
  const { spec, url } = spare.node('n1');
  await shell(
    `CONFMAN_CLUSTER_SECRET=${spec.env['CONFMAN_CLUSTER_SECRET']} confman restore-backup accident.backup ${spec.flags.join(' ')}`,
  );
  spare.node('n1').start();
  await spare.ready();
  await shell(`XDG_STATE_HOME=$PWD/scratch-cli confman export prod.json -n shop --format json --endpoint ${url} --key-file prod/admin-key`);
  await shell('confman apply prod.json -n shop --yes');
  expect([await run(['get', 'shop', 'k']), await run(['get', 'shop', 'late'])]).toEqual(['v', 'rescued']);
});
