import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { getEnvironmentData, setEnvironmentData, Worker } from 'node:worker_threads';
import { transform } from 'esbuild';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { copiesOfSqlite, DRIVER } from './driver.ts';

const PATH = 'confman:sqlite-driver';
/** A folder with this module and a driver of its own, as a packed checkout has them. */
let folder = '';

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-driver-'));
  const { resolve } = createRequire(import.meta.url);
  for (const name of [DRIVER, 'bindings', 'file-uri-to-path']) {
    const from = dirname(resolve(`${name}/package.json`));
    const isNeeded = (path: string): boolean => !/better-sqlite3[^/]*\/(?:deps|src|build\/Release\/(?:obj|\.deps|test))/.test(path);
    cpSync(from, join(folder, 'node_modules', name), { recursive: true, filter: isNeeded });
  }
  const { code } = await transform(readFileSync(join(import.meta.dirname, 'driver.ts'), 'utf8'), { loader: 'ts', format: 'esm' });
  writeFileSync(join(folder, 'driver.mjs'), code);
  writeFileSync(
    join(folder, 'thread.mjs'),
    "import { parentPort } from 'node:worker_threads';\nimport { copiesOfSqlite } from './driver.mjs';\nparentPort.postMessage(copiesOfSqlite());\n",
  );
});
afterAll(() => rmSync(folder, { recursive: true }));

/** How many copies of SQLite a thread in the folder finds. */
async function inThread(): Promise<number> {
  const thread = new Worker(join(folder, 'thread.mjs'));
  return new Promise((resolve, reject) => {
    thread.on('message', resolve).on('error', reject);
  });
}

describe('a process', () => {
  test('has one copy of SQLite, also when a thread has another driver beside it', async () => {
    expect(await inThread()).toBe(1);
  });

  test.runIf(process.platform === 'linux')('starts no thread with a second copy', async () => {
    const own = getEnvironmentData(PATH);
    setEnvironmentData(PATH, createRequire(join(folder, 'driver.mjs')).resolve(DRIVER));
    try {
      await expect(inThread()).rejects.toThrow(/SQLite was replaced at .* Start the process again/);
    } finally {
      setEnvironmentData(PATH, own);
    }
  });
});

test("reports the loader's error, and the glibc that the binaries need", () => {
  const prebuilds = join(dirname(createRequire(import.meta.url).resolve('better-sqlite3/package.json')), 'prebuilds');
  const binaries = ['x64', 'arm64'].map((arch) => readFileSync(join(prebuilds, `linux-${arch}.node`), 'latin1')).join('');
  const minimum = `glibc 2.${Math.max(...binaries.match(/(?<=GLIBC_2\.)\d+/g)!.map(Number))} or later`;
  const script = `process.dlopen = () => { throw new Error('libm.so.6 is too old'); };
    import('./driver.mjs').catch((error) => console.log(error.message));`;
  const { stdout } = spawnSync(process.execPath, ['--eval', script], { cwd: folder, encoding: 'utf8' });
  expect(stdout).toContain('libm.so.6 is too old');
  expect(stdout).toContain(minimum);
  expect(readFileSync(join(import.meta.dirname, '../../../docs/operating/installation.md'), 'utf8')).toContain(minimum);
});

test.runIf(process.platform === 'linux')('distinguishes files that had the same path one after the other', () => {
  const line = (inode: number, rest: string) => `7f00-7f01 r-xp 00012000 fe:00 ${inode}    ${rest}\n`;
  const path = '/x/node_modules/better-sqlite3/build/Release/better_sqlite3.node';
  const maps = line(7, `${path} (deleted)`) + line(7, `${path} (deleted)`) + line(8, '/usr/lib/libc.so.6');
  expect(copiesOfSqlite(() => maps)).toBe(1);
  expect(copiesOfSqlite(() => maps + line(9, path))).toBe(2);
});
