/** A cluster of one node under `confman up`, for one test. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { launchUp } from '../../testing/harness/confman-up.ts';
import { confman } from '../cluster/cli.ts';
import { freeClusterPort } from '../../testing/harness/ports.ts';

export async function localCluster() {
  const folder = mkdtempSync(join(tmpdir(), 'confman-up-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const data = join(folder, 'data');
  const port = await freeClusterPort();
  const common = ['--nodes', '1', '--no-web', '--data', data];

  /** Starts the cluster, runs one command and stops the cluster. */
  async function during(flags: readonly string[], line: string): Promise<string> {
    const program = join(import.meta.dirname, '../../dist/cli.mjs');
    const up = await launchUp(
      (args) => spawn(process.execPath, [program, ...args, ...common, ...flags], { stdio: ['ignore', 'pipe', 'pipe'] }),
      { port },
    );
    try {
      const env = { CONFMAN_ENDPOINT: `http://127.0.0.1:${port}`, CONFMAN_KEY_FILE: join(data, 'admin-key'), XDG_STATE_HOME: folder };
      const { out, err } = await confman(line.split(' '), env);
      return out + err;
    } finally {
      await up.stop();
    }
  }
  const refusal = async (file: string): Promise<string> =>
    (await confman(['up', '--json', '--port', String(port), ...common, '--encryption-key-file', file])).err;

  return { folder, data, during, refusal };
}
