import { createHash } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type BackupHeader, encodeHead, encodeTail } from '../../backup/format.ts';
import { loadNodeSettings } from '../../config/load-node-settings.ts';
import { idOfKey } from '../../encryption/keyring.ts';
import { EncryptionBed, NEW_KEY, OLD_KEY } from '../../http/testing/encryption-bed.ts';
import { entry } from '../../http/testing/shards-bed.ts';
import { Backups } from '../../node/copies/backups.ts';
import { verifyAndHash } from '../../state/copy.ts';
import { connectWriter } from '../../state/database.ts';
import { type Restored, restoreBackup } from './restore-backup.ts';

const [OLD, NEW] = [idOfKey(OLD_KEY), idOfKey(NEW_KEY)];

let dir: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'confman-restore-'));
});
afterEach(() => rmSync(dir, { recursive: true, force: true }));

/** Writes the file `backup`. @param before runs before each group is copied */
async function backUp({ bed }: EncryptionBed, before?: (group: string) => Promise<void>): Promise<BackupHeader> {
  const engine = bed.apis.cluster.engine('n1');
  const begun = await new Backups({
    node: 'n1',
    clusterName: 'confman',
    version: '0',
    groups: () => [...new Set(['default', ...engine.groups()])].map((group) => ({ group, sizeBytes: 0 })),
    moment: () => ({ epoch: 0, missing: [], moving: false }),
    copy: async (group) => {
      await before?.(group);
      const [path, bytes] = [join(dir, group), engine.serialize(group)];
      writeFileSync(path, bytes);
      return { ...verifyAndHash(path), path, sha256: createHash('sha256').update(bytes).digest('hex') };
    },
    freeBytes: () => 0,
    reserveBytes: 0,
    wallMs: () => 0,
    logger: () => undefined,
    damaged: () => undefined,
  }).begin('a');
  if (begun.kind !== 'ready') throw new Error(JSON.stringify(begun));
  const head = encodeHead(begun.header);
  writeFileSync(join(dir, 'backup'), Buffer.concat([head, ...begun.paths.map((path) => readFileSync(path)), encodeTail(head)]));
  return begun.header;
}

async function restore(...keys: readonly Buffer[]): Promise<Restored> {
  writeFileSync(join(dir, 'keys'), keys.map((key) => key.toString('base64')).join('\n'));
  const argv = ['--data', 'data', ...(keys.length === 0 ? [] : ['--encryption-key-file', 'keys'])];
  return restoreBackup({ file: join(dir, 'backup'), settings: loadNodeSettings({ argv, env: {}, cwd: dir }) });
}

test('a backup names the keys that are in use, through activation and rotation', async () => {
  const bed = await EncryptionBed.start();
  await bed.scatter('one', 'two', 'three');
  expect(await backUp(bed)).not.toHaveProperty('keyIds');
  await restore();
  await bed.activate(OLD_KEY);
  expect((await backUp(bed)).keyIds).toEqual([OLD]);
  await bed.settle();
  await bed.activate(NEW_KEY);
  expect((await backUp(bed)).keyIds).toEqual([OLD, NEW].sort());
  await bed.settle();
  expect((await backUp(bed)).keyIds).toEqual([NEW]);
});

test('a key is found if only an idempotency record uses it', async () => {
  const bed = await EncryptionBed.start();
  await bed.write('plain');
  await bed.activate(OLD_KEY);
  await bed.bed.api.put(entry('shop'), { value: 'secret' }, { headers: { 'idempotency-key': 'once' } });
  await backUp(bed);
  const { sqlite } = connectWriter(join(dir, 'default'));
  sqlite.exec('DELETE FROM revisions');
  sqlite.close();
  expect(verifyAndHash(join(dir, 'default')).keys.stored).toEqual([OLD]);
});

test('a restore does not begin without all keys, and names the missing ones', async () => {
  const bed = await EncryptionBed.start();
  await bed.activate(OLD_KEY);
  await bed.write('one');
  await bed.activate(NEW_KEY);
  await backUp(bed);
  await expect(restore()).rejects.toThrow(`(${[OLD, NEW].sort().join(', ')}): set encryption-key-file`);
  await expect(restore(NEW_KEY)).rejects.toThrow(`(${OLD}): add them to the encryption-key-file ${join(dir, 'keys')}`);
  expect(existsSync(join(dir, 'data'))).toBe(false);
  await restore(NEW_KEY, OLD_KEY);
  expect(existsSync(join(dir, 'data', 'identity.json'))).toBe(true);
});

test.each([
  ['has only received a write', false],
  ['has been rewritten', true],
])('a backup is refused if a key is activated after the copy of default, and another group %s', async (_, isRewritten) => {
  const bed = await EncryptionBed.start();
  await bed.scatter('one', 'two', 'three');
  for (const key of [OLD_KEY, NEW_KEY]) {
    const overtaken = backUp(bed, async (group) => {
      if (group !== 'b') return;
      await bed.activate(key);
      await (isRewritten ? bed.settle() : bed.write(idOfKey(key)));
    });
    await expect(overtaken).rejects.toThrow(/group b: .*encryption/);
    expect(existsSync(join(dir, 'default'))).toBe(false);
    expect((await backUp(bed)).keyIds).toContain(idOfKey(key));
  }
});
