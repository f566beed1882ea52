import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Keyring, idOfKey } from '../libraries/encryption/keyring.ts';
import { UNENCRYPTED } from '../state/encryption/types.ts';
import { keyReloader } from './key-reload.ts';

const [OLD_KEY, NEW_KEY] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
const [OLD, NEW] = [idOfKey(OLD_KEY), idOfKey(NEW_KEY)];
const ROTATED = { ...UNENCRYPTED, keyId: NEW };

test.each([
  ['it is active', [], { ...UNENCRYPTED, keyId: OLD }],
  ['the scrub of its rotation is unfinished', [], { ...ROTATED, previousKeyIds: [OLD] }],
  ['a restarted node has no state', [OLD, NEW], undefined],
  ['a restarted node has yet to apply the activation', [OLD, NEW], UNENCRYPTED],
])('a reload keeps a removed key while %s', (_, inherited, state) => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-reload-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const settings = { encryptionKeyFile: join(folder, 'keys'), data: join(folder, 'data') };
  writeFileSync(settings.encryptionKeyFile, NEW_KEY.toString('base64'));
  const keyring = new Keyring().replace([OLD_KEY, NEW_KEY]);
  const reload = keyReloader(settings, keyring, inherited, () => undefined);
  expect([reload(state), keyring.ids()]).toEqual([[OLD], [OLD, NEW]]);
  expect([reload(ROTATED), keyring.ids()]).toEqual([null, [NEW]]);
});
