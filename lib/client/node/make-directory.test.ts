import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { makeDirectory } from './make-directory.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'confman-directory-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

test('creates the missing directories, and returns the first of them', () => {
  const path = join(folder, 'a', 'b', 'c');
  expect(makeDirectory(path, 0o700)).toBe(join(folder, 'a'));
  expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(makeDirectory(path)).toBeUndefined();
  expect(makeDirectory(join(path, 'd'))).toBe(join(path, 'd'));
});

test('refuses a path through a file', () => {
  writeFileSync(join(folder, 'file'), '');
  expect(() => makeDirectory(join(folder, 'file'))).toThrow('EEXIST');
  expect(() => makeDirectory(join(folder, 'file', 'a'))).toThrow('ENOTDIR');
});

test.runIf(existsSync('/proc/self'))('comes to an end where nothing can be created (a file system like /proc)', () => {
  expect(() => makeDirectory('/proc/confman/a')).toThrow('ENOENT');
});
