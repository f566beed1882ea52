/** What an operator is told about a lost key file, and about backups that a purge cannot reach. */
import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, OLD_KEY } from './fixture.ts';
import { RAFT } from './logs.ts';

const KEY_ID = idOfKey(OLD_KEY);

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
    .soft((await fixture.cli('encryption', 'status', '--wait')).out)
    .toMatch(/Phase: idle[^]*Warning: n1 is sending a backup that began at/);
  await download.arrayBuffer();
  await until('the backup has ended', async () => !(await fixture.cli('encryption', 'status')).out.includes('Warning'));

  expect((await fixture.cli('backup', join(cluster.folder, 'first'))).err).toBe('');
  rmSync(join(cluster.folder, 'n1.keys'));
  await fixture.until('the node has noticed', ({ nodes }) => nodes[0]?.reloadFailed === true);
  const saved = await fixture.cli('backup', join(cluster.folder, 'second'));
  expect
    .soft([saved.code, saved.err])
    .toEqual([0, expect.stringMatching(`needs the encryption key ${KEY_ID}, which no reachable node has`)]);
  expect.soft((await fixture.cli('encryption', 'status')).out).toMatch(new RegExp(`${KEY_ID} +active +n1 \\(only in memory\\)`));

  const [peer, port] = await freePorts(2);
  const added = await fixture.cli('members', 'add', 'n2', '--peer', `127.0.0.1:${peer}`, '--url', `http://127.0.0.1:${port}`);
  expect.soft(added.out).toContain('--encryption-key-file FILE');
});
