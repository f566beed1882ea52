/** What an operator is told about key files that are not in use, lost or wrong, and about backups that a purge cannot reach. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { confman } from '../cluster/cli.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from './fixture.ts';
import { RAFT } from './logs.ts';

const KEY_ID = idOfKey(OLD_KEY);

async function cli({ cluster }: EncryptionFixture, ...args: readonly string[]): ReturnType<typeof confman> {
  return confman([...args, '--endpoint', cluster.node('n1').url], { CONFMAN_KEY: cluster.adminKey, HOME: cluster.folder });
}

test('a key file without encryption is reported, and so are nodes without the key', async () => {
  // The key comes later, because a cluster whose first leader has one is encrypted from the start.
  const fixture = await EncryptionFixture.start(RAFT, { nodes: 3 });
  const { cluster } = fixture;
  const [n1, n2, n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  await fixture.distribute([OLD_KEY], [n3]);
  const isOff = 'n3 has an encryption key, but encryption is off';
  await expect.poll(async () => (await cli(fixture, 'status')).out).toContain(isOff);
  await expect.poll(async () => (await cli(fixture, 'encryption', 'status')).out).toContain(isOff);
  await until('n3 logs it', () => n3.logged('encryption-off').length > 0);

  await fixture.distribute([OLD_KEY]);
  await fixture.activate(OLD_KEY);
  await fixture.idle();
  expect.soft((await cli(fixture, 'status')).out).not.toContain('encryption is off');

  await fixture.restartWithOnly([NEW_KEY], [n2, n3]);
  expect.soft((await cluster.status(n1)).cluster).toMatchObject({ canLose: 0 });
  await fixture.restartWithOnly([NEW_KEY], [n1]);
  const checked = await cli(fixture, 'status', '--check');
  expect.soft([checked.code, checked.out]).toEqual([5, expect.stringContaining('is unavailable; tolerates no node failures')]);
  expect.soft((await cluster.api(n1, '/metrics')).text).toContain('confman_cluster_verdict{verdict="unavailable"} 1');
});

test('a download that outlasts a purge, a key that only memory has, and the key file of a new member are named', async () => {
  const fixture = await EncryptionFixture.start(RAFT, { nodes: 1, keys: [OLD_KEY] });
  const { cluster } = fixture;
  const node = cluster.node('n1');
  // The backup has to be larger than the buffers of a connection.
  for (let at = 0; at < 40; at += 1) await fixture.ok('PUT', entryPath('shop', 'k'), { value: randomBytes(250_000).toString('hex') });
  const headers = { authorization: `Bearer ${cluster.adminKey}` };
  const download = await fetch(`${node.url}/api/v1/backup`, { method: 'POST', headers });
  await fixture.purge('shop', 'k', [1]);
  expect
    .soft((await cli(fixture, 'encryption', 'status', '--wait')).out)
    .toMatch(/Phase: idle[^]*Warning: n1 is sending a backup that began at/);
  await download.arrayBuffer();
  await until('the backup has ended', async () => !(await cli(fixture, 'encryption', 'status')).out.includes('Warning'));

  expect((await cli(fixture, 'backup', join(cluster.folder, 'first'))).err).toBe('');
  rmSync(join(cluster.folder, 'n1.keys'));
  await fixture.until('the node has noticed', ({ nodes }) => nodes[0]?.reloadFailed === true);
  const saved = await cli(fixture, 'backup', join(cluster.folder, 'second'));
  expect
    .soft([saved.code, saved.err])
    .toEqual([0, expect.stringMatching(`needs the encryption key ${KEY_ID}, which no reachable node has`)]);
  expect.soft((await cli(fixture, 'encryption', 'status')).out).toMatch(new RegExp(`${KEY_ID} +active +n1 \\(only in memory\\)`));

  const [peer, port] = await freePorts(2);
  const added = await cli(fixture, 'members', 'add', 'n2', '--peer', `127.0.0.1:${peer}`, '--url', `http://127.0.0.1:${port}`);
  expect.soft(added.out).toContain('--encryption-key-file FILE');
});
