import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, expect, test } from 'vitest';

let root: string;
let runner: ChildProcess;
const IDENTITY = ['-c', 'user.name=test', '-c', 'user.email=test@example.com', '-c', 'commit.gpgsign=false'];
const git = (...args: string[]): string => execFileSync('git', [...IDENTITY, ...args], { cwd: root, encoding: 'utf8' }).trim();
const logOf = (name: string): string => readFileSync(join(root, '.build', 'release', git('rev-parse', 'HEAD'), `${name}.log`), 'utf8');

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'confman-release-'));
  writeFileSync(join(root, '.gitignore'), '.build\n');
  git('init', '-q');
  git('add', '.');
  git('commit', '-qm', 'first');
});
afterEach(() => {
  runner.kill();
  rmSync(root, { recursive: true, force: true });
});

/**
 * Runs commands as checks. The one named `unmet` lacks a prerequisite, and `hangs` has a short time limit.
 * @returns the exit code, followed by the rows of the table without their times
 */
async function release(commands: Readonly<Record<string, string>>, ...args: string[]): Promise<readonly unknown[]> {
  const script = `import { runRelease } from ${JSON.stringify(new URL('release-runner.mjs', import.meta.url))};
    const special = { unmet: { needs: [{ title: 'buildah', isMet: () => false }] }, hangs: { minutesMax: 0 } };
    const checks = ${JSON.stringify(Object.entries(commands))}.map(([name, command]) => ({ name, command, ...special[name] }));
    process.exitCode = await runRelease(checks, ${JSON.stringify({ root, script: 'test:release', args })});`;
  runner = spawn(process.execPath, ['--input-type=module', '-e', script]);
  const [output] = await Promise.all([text(runner.stdout!), once(runner, 'exit')]);
  const rows = output.split('\n\n')[1]?.split('\n').slice(1) ?? [];
  return [
    runner.exitCode,
    ...rows.map((row) =>
      row
        .replace(/\d+\.\d/, '')
        .replaceAll(/ +/g, ' ')
        .trim(),
    ),
  ];
}

test('continues after a failure, and counts skipped tests as no pass', async () => {
  const skips = String.raw`printf 'the tests with Vault are left out\n\033[2m      Tests \033[22m 3 passed | 12 skipped (15)\n'`;
  expect(await release({ bad: 'echo why >&2; exit 3', hangs: 'exec sleep 600', unmet: 'true', skips, good: 'true' })).toEqual([
    1,
    'bad failed ended with 3',
    'hangs failed exceeded 0 minutes',
    'unmet could not run needs buildah',
    'skips could not run 12 skipped, needs Vault',
    'good passed',
  ]);
  expect(logOf('bad.1')).toBe('why\n');
});

test('keeps the results of a commit, and shows a failure that was retried', async () => {
  await release({ a: 'true', b: 'false' });
  const swapped = { a: 'false', b: 'true' };
  expect(await release(swapped)).toEqual([1, 'a passed', 'b failed ended with 1']);
  expect(await release(swapped, '--retry')).toEqual([0, 'a passed', 'b passed attempts: failed, passed']);
  git('commit', '--allow-empty', '-qm', 'second');
  expect(await release(swapped, '--only', 'a')).toEqual([1, 'a failed ended with 1']);
  expect(await release(swapped, 'b')).toEqual([0, 'b passed']);
  for (const args of [
    ['b', 'typo'],
    ['--only', 'b,typo'],
  ])
    expect(await release(swapped, ...args)).toEqual([2]);
});

test('a tree that is or becomes dirty does not count for the commit', async () => {
  expect(await release({ a: 'touch new', b: 'true' })).toEqual([1, 'a interrupted the tree has changed', 'b not started']);
  expect(await release({ b: 'true' })).toEqual([1, 'b passed']);
  rmSync(join(root, 'new'));
  expect(await release({ b: 'false' })).toEqual([1, 'b failed ended with 1']);
});

test('a signal ends the descendants of a check, and the next run continues there', async () => {
  const server = `process.on('SIGTERM', () => { console.log('stopped'); process.exit(); }); console.log('ready'); setTimeout(() => {}, 600000)`;
  const ended = release({ a: 'true', b: `trap wait TERM; "${process.execPath}" -e "${server}" & wait`, c: 'true' });
  await expect.poll(() => logOf('b.1')).toBe('ready\n');
  runner.kill('SIGINT');
  expect(await ended).toEqual([1, 'a passed', 'b interrupted', 'c not started']);
  expect(await release({ a: 'false', b: 'true' })).toEqual([0, 'a passed', 'b passed attempts: interrupted, passed']);
  expect(logOf('b.1')).toBe('ready\nstopped\n');
});
