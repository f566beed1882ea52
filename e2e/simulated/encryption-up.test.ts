/** `confman up --encryption-key-file` and the commands of the guide, on one node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { launchUp } from '../../testing/harness/confman-up.ts';
import { freeClusterPort } from '../../testing/harness/ports.ts';
import { confman } from '../cluster/cli.ts';

async function localCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'confman-up-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const data = join(folder, 'data');
  const port = await freeClusterPort();
  const common = ['--nodes', '1', '--no-web', '--data', data];

  /** Starts the cluster, runs commands and stops the cluster. @returns the output of the last */
  async function during(flags: readonly string[], ...lines: readonly string[]): Promise<string> {
    const program = join(import.meta.dirname, '../../dist/cli.mjs');
    const up = await launchUp(
      (args) => spawn(process.execPath, [program, ...args, ...common, ...flags], { stdio: ['ignore', 'pipe', 'pipe'] }),
      { port },
    );
    try {
      const env = { CONFMAN_ENDPOINT: `http://127.0.0.1:${port}`, CONFMAN_KEY_FILE: join(data, 'admin-key'), XDG_STATE_HOME: folder };
      let last = { out: '', err: '' };
      for (const line of lines) last = await confman(line.split(' '), env);
      return last.out + last.err;
    } finally {
      await up.stop();
    }
  }
  const refusal = async (file: string): Promise<string> =>
    (await confman(['up', '--json', '--port', String(port), ...common, '--encryption-key-file', file])).err;

  return { folder, data, during, refusal };
}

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

test('after a refused activation, up starts the cluster as it was', async () => {
  const { folder, during, refusal } = await localCluster();
  const silent = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const address = `127.0.0.1:${(silent.address() as AddressInfo).port}`;
  await during([], 'put shop password hunter2', `members add absent --peer ${address} --url http://${address}`);
  expect(await refusal(join(folder, 'keys'))).toMatch(/encryption was not enabled: .*absent does not respond/);
  expect(await during([], 'get shop password')).toBe('hunter2');
});
