/** Crashes at every step of `commitStaging`. Each must leave a directory from which the work can continue, with the same result. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { beginStaging, isFullyStaged, dropStaging, finishStaging, hasUnfinishedStaging, commitStaging } from './staging.ts';

/** Steps that are still possible before the crash; null if there is no crash. */
let left: number | null = null;

class Crash extends Error {}

const real = { ...fs };
const STEPS = [
  'renameSync',
  'mkdirSync',
  'rmSync',
  'unlinkSync',
  'rmdirSync',
  'openSync',
  'fsyncSync',
  'fdatasyncSync',
  'writeSync',
] as const;

/** Replaces a function of `node:fs` for all modules that import it. It counts the step, and may crash before it. */
function counted(step: (typeof STEPS)[number]): (...args: readonly unknown[]) => unknown {
  return (...args) => {
    if (left !== null) {
      if (left === 0) throw new Crash();
      left -= 1;
    }
    // `rmSync` of a tree consists of many steps, and a crash may fall between any two of them.
    if (step === 'rmSync' && left !== null) return removeInSteps(String(args[0]));
    return (real[step] as (...all: readonly unknown[]) => unknown)(...args);
  };
}

beforeAll(() => {
  Object.assign(fs, Object.fromEntries(STEPS.map((step) => [step, counted(step)])));
  syncBuiltinESMExports();
});
afterAll(() => {
  Object.assign(fs, Object.fromEntries(STEPS.map((step) => [step, real[step]])));
  syncBuiltinESMExports();
});

function removeInSteps(path: string): void {
  if (!real.existsSync(path)) return;
  for (const name of real.statSync(path).isDirectory() ? real.readdirSync(path) : []) removeInSteps(join(path, name));
  if (left !== null) {
    if (left === 0) throw new Crash();
    left -= 1;
  }
  if (real.statSync(path).isDirectory()) real.rmdirSync(path);
  else real.unlinkSync(path);
}

const dirs: string[] = [];

afterEach(() => {
  left = null;
  for (const dir of dirs.splice(0)) fs.rmSync(dir, { recursive: true, force: true });
});

const PARTS = ['state/s.db', 'log/1.seg', 'identity.json'] as const;

function write(dir: string, what: string): void {
  for (const part of PARTS) {
    fs.mkdirSync(join(dir, part, '..'), { recursive: true });
    fs.writeFileSync(join(dir, part), what);
  }
}

function read(dir: string): readonly string[] {
  return PARTS.map((part) => (fs.existsSync(join(dir, part)) ? fs.readFileSync(join(dir, part), 'utf8') : 'nothing'));
}

/** Returns a directory with new contents in `staging/`, and with the contents `old` in place unless `old` is null. */
function prepared(old: string | null): string {
  const dir = fs.mkdtempSync(join(tmpdir(), 'confman-staging-'));
  dirs.push(dir);
  if (old !== null) write(dir, old);
  write(beginStaging(dir), 'new');
  return dir;
}

/** @returns whether the work ended before the crash */
function crashesAfter(steps: number, work: () => void): boolean {
  left = steps;
  try {
    work();
    return true;
  } catch (error) {
    if (!(error instanceof Crash)) throw error;
    return false;
  } finally {
    left = null;
  }
}

describe.each([
  ['a directory that holds a node', 'old', 'kept'],
  ['an empty directory', null, null],
])('what was prepared beside %s', (_what, old, keepAs) => {
  test('is fully installed, can still be installed, or was never begun, wherever a crash happens', () => {
    const before = PARTS.map(() => old ?? 'nothing');
    let crashes = 0;
    for (let steps = 0; ; steps += 1) {
      const dir = prepared(old);
      const ended = crashesAfter(steps, () => commitStaging(dir, keepAs));
      if (ended) {
        expect([hasUnfinishedStaging(dir), read(dir)]).toEqual([false, PARTS.map(() => 'new')]);
        break;
      }
      crashes += 1;
      // A second crash happens at every step of `finishStaging`.
      for (let more = 0; isFullyStaged(dir) && !crashesAfter(more, () => finishStaging(dir)); more += 1);
      if (hasUnfinishedStaging(dir)) {
        // The crash came during the preparation, so the old files are still in place.
        expect([steps, read(dir)]).toEqual([steps, before]);
        dropStaging(dir);
        expect(read(dir)).toEqual(before);
      } else {
        expect([steps, read(dir)]).toEqual([steps, PARTS.map(() => 'new')]);
        if (keepAs !== null) expect(read(join(dir, keepAs))).toEqual(before);
      }
      expect([steps, hasUnfinishedStaging(dir)]).toEqual([steps, false]);
      dropStaging(dir);
      expect(fs.readdirSync(dir).filter((name) => name.startsWith('staging'))).toEqual([]);
    }
    expect(crashes).toBeGreaterThan(10);
  });
});
