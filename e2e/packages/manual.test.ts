/** Runs the `console` blocks of the README and the tutorial in a shell, and compares what they print. `…` stands for any text. */
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { launchUp } from '../../testing/harness/confman-up.ts';
import { freeClusterPort } from '../../testing/harness/ports.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const VERSION = /(?<=[Vv]ersion:? )\d+:\d+/g;
/** Just below the time limit of a hook, so that a cluster that hangs is stopped. */
const START_MS = 590_000;
const cwd = mkdtempSync(join(tmpdir(), 'confman-manual-'));
const env = { PATH: process.env['PATH'], HOME: cwd, NODE_ENV: 'production' } as const;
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

function stepsOf(page: string) {
  const blocks = [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```console\n(.*?)^```/gms)];
  return blocks
    .flatMap(([, block = '']) => block.replaceAll('\\\n', '').split(/^\$ /m).slice(1))
    .map((step) => {
      const [command = '', ...output] = step.trimEnd().split('\n');
      return { command, output: output.join('\n') };
    });
}

test.each(['README.md', 'docs/tutorial.md'])('the commands of %s print what it shows', async (page) => {
  let version = '';
  for (const { command, output } of stepsOf(page)) {
    const local = command.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (shown) => String(Number(shown) - 6100 + port)).replaceAll(VERSION, version);
    const printed = await text(spawn('sh', ['-c', `exec 2>&1; ${local}`], { cwd, env, stdio: ['ignore', 'pipe', 'ignore'] }).stdout);
    const pattern = output
      .replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      .replaceAll('…', '.*')
      .replaceAll(VERSION, '\\d+:\\d+');
    expect(printed.trimEnd(), `$ ${command}`).toMatch(new RegExp(`^${pattern}$`, 's'));
    version = printed.match(VERSION)?.[0] ?? version;
  }
});
