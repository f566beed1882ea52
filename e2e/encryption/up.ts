/** A cluster of one node under `confman up`, for one test. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { freeClusterPort } from '../../testing/harness/ports.ts';

export async function localCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'confman-up-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const data = join(folder, 'data');
  const port = String(await freeClusterPort());
  const up = ['up', '--nodes', '1', '--no-web', '--json', '--data', data, '--port', port];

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

  return { folder, data, during, refusal };
}
