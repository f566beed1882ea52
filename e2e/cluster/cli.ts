/** Runs the command line client as a process. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { withoutProgress } from '../../server/cli/testing/progress-lines.ts';
import { environmentWith } from './environment.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const CLI = join(ROOT, 'dist', 'cli.mjs');

export interface CliResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** Runs one command until it ends, without a terminal. */
export async function confman(args: readonly string[], env: Readonly<Record<string, string>> = {}, cli = CLI): Promise<CliResult> {
  const child = spawn(process.execPath, [cli, ...args], {
    cwd: ROOT,
    // On a busy machine, the login of `log create` can take longer than the default.
    env: environmentWith({ PGCONNECT_TIMEOUT: '120', CONFMAN_CONTEXT: 'none', ...env }),
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let [out, err] = ['', ''];
  child.stdout.on('data', (chunk: Buffer) => (out += chunk.toString()));
  child.stderr.on('data', (chunk: Buffer) => (err += chunk.toString()));
  const [code] = (await once(child, 'close')) as [number | null];
  return { code, out, err: withoutProgress(err) };
}
