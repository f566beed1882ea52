import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Recovery } from './recovery.ts';

test('a directory that belongs to no member is refused, and nothing is created in it', () => {
  const root = mkdtempSync(join(tmpdir(), 'confman-recovery-'));
  try {
    mkdirSync(join(root, 'empty'));
    for (const name of ['empty', 'misspelt']) expect(() => Recovery.open(join(root, name))).toThrow('nothing to recover from');
    expect(readdirSync(root, { recursive: true })).toEqual(['empty']);
  } finally {
    rmSync(root, { recursive: true });
  }
});
