/** Runs the commands of the README, the tutorial and *Protect production* in a checkout. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, test } from 'vitest';
import { launchUp } from '../../testing/harness/confman-up.ts';
import { freeClusterPort } from '../../testing/harness/ports.ts';
import { TEST_SETTINGS } from '../cluster/cluster.ts';
import { expectConsoleBlocks } from './console-blocks.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** Just below the time limit of a hook, so that a cluster that hangs is stopped. */
const START_MS = 590_000;
const cwd = mkdtempSync(join(tmpdir(), 'confman-manual-'));
const { CONFMAN_ELECTION_TIMEOUT } = TEST_SETTINGS;
const env = { PATH: process.env['PATH'], HOME: cwd, NODE_ENV: 'production', CONFMAN_ELECTION_TIMEOUT } as const;
const port = await freeClusterPort();
let stop = async (): Promise<unknown> => null;

beforeAll(async () => {
  symlinkSync(join(ROOT, 'confman'), join(cwd, 'confman'));
  const up = await launchUp(
    (args) => spawn(join(cwd, 'confman'), [...args, '--demo', '--no-web'], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] }),
    { port, startMs: START_MS },
  );
  stop = up.stop;
});

afterAll(async () => {
  await stop();
  rmSync(cwd, { recursive: true });
});

const shell = async (line: string) => text(spawn('sh', ['-c', line], { cwd, env, stdio: ['ignore', 'pipe', 'ignore'] }).stdout);

test.each(['README.md', 'docs/tutorial.md', 'docs/guides/protect-production.md'])(
  'the commands of %s print what it shows',
  async (page) => {
    await expectConsoleBlocks(page, port, shell);
  },
);
