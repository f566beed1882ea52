/** `confman up --encryption-key-file` and the commands of the guide, on real processes. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { localCluster } from '../encryption/up.ts';

test('up encrypts an existing cluster, remembers the key file, and refuses to start without its keys', async () => {
  const { folder, data, during, refusal } = await localCluster();
  const [keys, other] = [join(folder, 'keys'), join(folder, 'other')];
  const isOnDisk = (text: string): boolean =>
    readdirSync(data, { recursive: true, withFileTypes: true }).some(
      (file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes(text),
    );

  await during([], 'put shop password hunter2-hunter2');
  expect(isOnDisk('hunter2')).toBe(true);
  expect(await refusal(join(data, 'keys'))).toContain('outside the data directory');
  expect(await during(['--encryption-key-file', keys], 'encryption status --wait')).toMatch(/^Encryption: on.*\nPhase: idle/);
  expect(isOnDisk('hunter2')).toBe(false);

  expect(await refusal(other)).toContain('does not exist');
  expect([existsSync(other), existsSync(join(data, 'keys'))]).toEqual([false, false]);
  await confman(['encryption', 'keygen', other]);
  expect(await refusal(other)).toContain('lacks the key');
  expect(await during([], 'get shop password')).toBe('hunter2-hunter2');
});
