import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { commandName } from './command-name.ts';

test('is a command where Confman is installed, and a file in a checkout', () => {
  const root = mkdtempSync(join(tmpdir(), 'confman-name-'));
  try {
    mkdirSync(join(root, 'scripts'));
    writeFileSync(join(root, 'scripts', 'installed.cjs'), '');
    expect(commandName(join(root, 'dist'))).toBe('confman');
    writeFileSync(join(root, 'scripts', 'confman.mjs'), '');
    expect(commandName(join(root, 'dist'))).toBe('./confman');
  } finally {
    rmSync(root, { recursive: true });
  }
});
