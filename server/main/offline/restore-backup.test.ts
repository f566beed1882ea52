import { createHash } from 'node:crypto';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type BackupHeader, encodeHead, encodeTail } from '../../libraries/backup/format.ts';
import { loadNodeSettings } from '../../libraries/config/load-node-settings.ts';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from '../../features/encryption/testing/encryption-fixture.ts';
import { entry } from '../../features/shards/testing/shards-fixture.ts';
import { Backups } from '../../node/snapshots/backups.ts';
import type { BackupSnapshot } from '../../node/snapshots/file-state-storage.ts';
import { statePath, writeStatePointer } from '../../node/snapshots/state-pointer.ts';
import { verifyAndHash } from '../../state/snapshot.ts';
import { connectWriter } from '../../state/database.ts';
import { SqliteStateReader } from '../../state/sqlite-state-reader.ts';
import { newMember, stateDirOf, writeNewIdentity } from './new-lineage.ts';
import { Recovery } from './recovery.ts';
import { type RestoreResult, restoreBackup } from './restore-backup.ts';

const [OLD, NEW] = [idOfKey(OLD_KEY), idOfKey(NEW_KEY)];

const ONE_NODE = { nodes: ['n1'] };

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-restore-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

function copyOf({ fixture }: EncryptionFixture, group: string): BackupSnapshot {
  const [path, bytes] = [join(dir, group), fixture.apis.cluster.engine('n1').serialize(group)];
  writeFileSync(path, bytes);
  return { ...verifyAndHash(path), path, sha256: createHash('sha256').update(bytes).digest('hex') };
}

function writeBackup(header: BackupHeader): BackupHeader {
  const head = encodeHead(header);
  const states = header.groups.map(({ group }) => readFileSync(join(dir, group)));
  writeFileSync(join(dir, 'backup'), Buffer.concat([head, ...states, encodeTail(head)]));
  return header;
}

/** Writes the file `backup`. @param before runs before each group is copied */
async function backUp(fixture: EncryptionFixture, before?: (group: string) => Promise<void>): Promise<BackupHeader> {
  const engine = fixture.fixture.apis.cluster.engine('n1');
  const begun = await new Backups({
    node: 'n1',
    clusterName: 'confman',
    version: '0',
    groups: () => [...new Set(['default', ...engine.groups()])].map((group) => ({ group, sizeBytes: 0 })),
    consistency: () => ({ epoch: 0, missing: [], moving: false, purges: '' }),
    barrier: async () => undefined,
    copy: async (group) => {
      await before?.(group);
      return copyOf(fixture, group);
    },
    freeBytes: () => 0,
    reserveBytes: 0,
    wallMs: () => 0,
    logger: () => undefined,
    damaged: () => undefined,
  }).begin('a');
  if (begun.kind !== 'ready') throw new Error(JSON.stringify(begun));
  return writeBackup(begun.header);
}

async function restore(...keys: readonly Buffer[]): Promise<RestoreResult> {
  writeFileSync(join(dir, 'keys'), keys.map((key) => key.toString('base64')).join('\n'));
  const argv = ['--data', 'data', ...(keys.length === 0 ? [] : ['--encryption-key-file', 'keys'])];
  return restoreBackup({ file: join(dir, 'backup'), settings: loadNodeSettings({ argv, env: {}, cwd: dir }) });
}

test('a backup names the keys that are in use, through activation and rotation', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  expect(await backUp(fixture)).not.toHaveProperty('keyIds');
  await restore();
  await fixture.activate(OLD_KEY);
  expect((await backUp(fixture)).keyIds).toEqual([OLD]);
  await fixture.settle();
  await fixture.activate(NEW_KEY);
  expect((await backUp(fixture)).keyIds).toEqual([OLD, NEW].sort());
  await fixture.settle();
  expect((await backUp(fixture)).keyIds).toEqual([NEW]);
});

test('a key is found if only an idempotency record uses it', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.write('plain');
  await fixture.activate(OLD_KEY);
  await fixture.fixture.api.put(entry('shop'), { value: 'secret' }, { headers: { 'idempotency-key': 'once' } });
  await backUp(fixture);
  const { sqlite } = connectWriter(join(dir, 'default'));
  sqlite.exec('DELETE FROM revisions');
  sqlite.close();
  expect(verifyAndHash(join(dir, 'default')).keys.stored).toEqual([OLD]);
});

test('a restore does not begin without all keys, and names the missing ones', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.activate(OLD_KEY);
  await fixture.write('one');
  await fixture.activate(NEW_KEY);
  await backUp(fixture);
  await expect(restore()).rejects.toThrow(`(${[OLD, NEW].sort().join(', ')}): set encryption-key-file`);
  await expect(restore(NEW_KEY)).rejects.toThrow(`(${OLD}): add them to the encryption-key-file ${join(dir, 'keys')}`);
  expect(existsSync(join(dir, 'data'))).toBe(false);
  await restore(NEW_KEY, OLD_KEY);
  expect(existsSync(join(dir, 'data', 'identity.json'))).toBe(true);
});

test.each([
  ['has only received a write', false],
  ['has been rewritten', true],
])('a backup names a key that is activated while it is made, if another group %s', async (_, isRewritten) => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  for (const key of [OLD_KEY, NEW_KEY]) {
    const { keyIds } = await backUp(fixture, async (group) => {
      if (group !== 'b') return;
      await fixture.activate(key);
      await (isRewritten ? fixture.settle() : fixture.write(idOfKey(key)));
    });
    expect(keyIds).toContain(idOfKey(key));
  }
});

async function setPolicy({ fixture }: EncryptionFixture, path: string, policy: object): Promise<void> {
  const response = await fixture.api.put(`/api/v1/namespaces/${encodeURIComponent(path)}/policy`, policy);
  expect(response.status, response.text).toBeLessThan(300);
}

function restoredPolicies(): Record<string, unknown> {
  const reader = SqliteStateReader.open(join(dir, 'data', 'state', 'state-default-1.db'));
  const { rows } = reader.read({ type: 'documents', kind: 'policy' }).data;
  reader.close();
  return Object.fromEntries(rows.map(({ name, content }) => [name, JSON.parse(content ?? 'null') as unknown]));
}

test('a restriction that is lifted during a backup is put back only where the backup has a key that needs it', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  await fixture.fixture.api.put(entry('shop', 'public'), { value: 'v' });
  await setPolicy(fixture, 'shop', { restricted: ['k', 'public', 'unused'] });
  await setPolicy(fixture, 'shop', { restricted: ['k', 'unused'] });
  await backUp(fixture, async (group) => {
    if (group !== 'default') return;
    await fixture.fixture.api.delete(entry('shop'));
    await setPolicy(fixture, 'shop', { label: 'open' });
  });
  expect((await restore()).warnings).toEqual([expect.stringMatching(/in force again.*: shop \(k\)/)]);
  expect(restoredPolicies()).toEqual({ shop: { label: 'open', restricted: ['k'] } });
});

test('the recovery of a survivor whose group is behind default puts the restriction back too', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  await setPolicy(fixture, 'shop', { restricted: ['k'] });
  const header = await backUp(fixture, async (group) => (group === 'default' ? setPolicy(fixture, 'shop', {}) : undefined));
  const [data, groups] = [join(dir, 'data'), header.groups.map(({ group }) => group)];
  mkdirSync(stateDirOf(data), { recursive: true });
  for (const group of groups) {
    copyFileSync(join(dir, group), statePath(stateDirOf(data), group, 1));
    writeStatePointer(stateDirOf(data), group, { format: 1, generation: 1, installedAt: null });
  }
  const starts = groups.map((group) => ({ group }));
  writeNewIdentity(data, header, newMember('n1', 'n1.invalid:1', 'http://n1.invalid'), starts);
  const recovery = Recovery.open(data) as Recovery;
  const { warnings } = await recovery.run().finally(() => recovery.close());
  expect([warnings, restoredPolicies()]).toEqual([[expect.stringContaining('shop (k)')], { shop: { restricted: ['k'] } }]);
});

test('a restriction that another one has replaced during a backup stays lifted', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  await setPolicy(fixture, 'shop', { restricted: ['k'] });
  await backUp(fixture, async (group) => (group === 'default' ? setPolicy(fixture, 'shop', { restricted: ['**'] }) : undefined));
  expect((await restore()).warnings).toEqual([]);
  expect(restoredPolicies()).toEqual({ shop: { restricted: ['**'] } });
});

test('the restore of a backup whose default is older than another group names the namespaces at risk', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  const header = await backUp(fixture);
  await setPolicy(fixture, 'shop/prod', { restricted: ['k'] });
  await fixture.fixture.api.put(entry('shop/prod'), { value: 'secret' });
  const { applied, sizeBytes: bytes, sha256, stateHash } = copyOf(fixture, 'b');
  writeBackup({
    ...header,
    groups: header.groups.map((one) => (one.group === 'b' ? { ...one, ...applied, bytes, sha256, stateHash } : one)),
  });
  expect((await restore()).warnings).toEqual([expect.stringMatching(/^group b is newer than group default.*shop\/prod$/)]);
});

test('a restore names a finished purge that the snapshot of a group has missed', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  await fixture.scatter('one', 'two', 'three');
  await fixture.purge([1]);
  await backUp(fixture, async (group) => void (group === 'default' && (await fixture.purge([2]))));
  expect((await restore()).warnings).toEqual([expect.stringMatching(/Purge them again: shop k revision 2$/)]);
});

test('a restore lists the keys that give access, those of administrators first', async () => {
  const fixture = await EncryptionFixture.start(ONE_NODE);
  const { api } = fixture.fixture;
  await api.post('/api/v1/keys', { name: 'deploy', role: 'editor' });
  await api.post('/api/v1/keys', { name: 'nightly', role: 'viewer', backupOnly: true });
  await api.delete(`/api/v1/keys/${String((await api.post('/api/v1/keys', { name: 'gone', role: 'admin' })).json['id'])}`);
  await backUp(fixture);
  const { keys, ...rest } = (await restore()).access;
  expect([keys[0], keys.slice(1).toSorted(), rest]).toEqual([
    expect.stringContaining('(admin)'),
    ['deploy (editor)', 'nightly (backup-only)'],
    { users: [], rules: [] },
  ]);
});
