/** Runs the commands of the README, the tutorial and two guides in a checkout. */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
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

const isMap = (data: unknown): data is Record<string, unknown> => typeof data === 'object' && data !== null && !Array.isArray(data);

function deepMerge(base: unknown, override: unknown): unknown {
  if (!isMap(base) || !isMap(override)) return override;
  return { ...base, ...Object.fromEntries(Object.entries(override).map(([name, value]) => [name, deepMerge(base[name], value)])) };
}

test('the guide to nested files gives each program the deep merge of its files', async () => {
  const page = 'docs/guides/nested-files.md';
  mkdirSync(join(cwd, 'settings'));
  for (const [, content = '', file = ''] of readFileSync(join(ROOT, page), 'utf8').matchAll(/^```yaml\n(# (\S+)\n.*?)^```/gms))
    writeFileSync(join(cwd, file), content);
  await expectConsoleBlocks(page, port, shell);
  const dataOf = (file: string): unknown => parse(readFileSync(join(cwd, file), 'utf8'));
  for (const [overrides, written] of [
    ['settings/staging.yaml', 'staging.json'],
    ['settings/production.yaml', 'production.yaml'],
  ] as const)
    expect(dataOf(written)).toEqual([dataOf('settings/default.yaml'), dataOf(overrides), { db: { pool: 20 } }].reduce(deepMerge));
});
