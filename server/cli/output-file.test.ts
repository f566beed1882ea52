import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeOutputFile } from './output-file.ts';

test('a file may have the longest name that a file system allows', () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-place-'));
  try {
    const name = 'n'.repeat(255);
    for (const text of ['first', 'second']) writeOutputFile(join(folder, name), text, { mode: 0o600, inPlace: false });
    expect([readdirSync(folder), readFileSync(join(folder, name), 'utf8')]).toEqual([[name], 'second']);
  } finally {
    rmSync(folder, { recursive: true });
  }
});
