/** `confman up --encryption-key-file` and the commands of the guide, on real processes. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { freeClusterPort } from '../cluster/ports.ts';

test('up encrypts an existing cluster, remembers the key file, and refuses to start without its keys', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-up-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [data, keys, other] = [join(folder, 'data'), join(folder, 'keys'), join(folder, 'other')];
  const port = String(await freeClusterPort());
  const up = ['up', '--nodes', '1', '--no-web', '--json', '--data', data, '--port', port];
  const isOnDisk = (text: string): boolean =>
    readdirSync(data, { recursive: true, withFileTypes: true }).some(
      (file) => file.isFile() && readFileSync(join(file.parentPath, file.name)).includes(text),
    );

  /** Starts the cluster, runs one command and stops the cluster. */
  async function during(flags: readonly string[], line: string): Promise<string> {
    const program = join(import.meta.dirname, '../../dist/cli.mjs');
    const child = spawn(process.execPath, [program, ...up, ...flags], { stdio: ['ignore', 'pipe', 'ignore'] });
    const closed = once(child, 'close');
    try {
      await Promise.race([once(child.stdout, 'data'), closed]);
      const env = { CONFMAN_ENDPOINT: `http://127.0.0.1:${port}`, CONFMAN_KEY_FILE: join(data, 'admin-key'), XDG_STATE_HOME: folder };
      const { out, err } = await confman(line.split(' '), env);
      return out + err;
    } finally {
      child.kill('SIGINT');
      await closed;
    }
  }
  const refusal = async (file: string): Promise<string> => (await confman([...up, '--encryption-key-file', file])).err;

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
