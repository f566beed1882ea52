import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

import { watchNodeStarts } from './node-starts.mjs';

/** Each line of input makes it start three programs in sessions of their own, as `confman up` does, and print the id of the node. */
const LAUNCHER = `process.stdin.on('data', () => {
  const start = (file) => require('node:child_process').spawn(process.execPath, [process.cwd() + file], { detached: true }).pid;
  start('/cli.mjs');
  start('/stand-in/node.mjs');
  process.stdout.write(String(start('/node.mjs')));
}).on('end', process.exit);`;

test.runIf(process.platform === 'linux')('each node among the descendants is reported once, and no other program', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'confman-starts-'));
  mkdirSync(join(cwd, 'stand-in'));
  for (const file of ['node.mjs', 'consensus-thread.mjs', 'cli.mjs', 'stand-in/node.mjs'])
    writeFileSync(join(cwd, file), 'process.stdin.resume();');
  const launcher = spawn(process.execPath, ['-e', LAUNCHER], { cwd });
  const [started, reported]: [string[], string[]] = [[], []];
  launcher.stdout.on('data', (pid: Buffer) => started.push(pid.toString()));
  const end = watchNodeStarts(launcher.pid!, (pid) => reported.push(pid));
  onTestFinished(() => {
    end();
    launcher.stdin.end();
    rmSync(cwd, { recursive: true });
  });
  for (const count of [1, 2]) {
    launcher.stdin.write('\n');
    await expect.poll(() => [started.length, reported.length]).toEqual([count, count]);
  }
  expect(reported).toEqual(started);
});
