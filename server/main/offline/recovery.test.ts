import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Recovery } from './recovery.ts';

test('a directory that belongs to no member is refused, and nothing is created in it', () => {
  const place = mkdtempSync(join(tmpdir(), 'confman-recovery-'));
  try {
    mkdirSync(join(place, 'empty'));
    for (const name of ['empty', 'misspelt']) expect(() => Recovery.open(join(place, name))).toThrow('nothing to recover from');
    expect(readdirSync(place, { recursive: true })).toEqual(['empty']);
  } finally {
    rmSync(place, { recursive: true });
  }
});
