import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { syncWal } from './sync-wal.ts';

test('a write-ahead log that cannot be opened ends nothing, because a checkpoint syncs it as well', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'confman-sync-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  await expect(syncWal(join(dir, 'removed.db'))).resolves.toBeUndefined();
  mkdirSync(join(dir, 'other.db-wal'));
  await expect(syncWal(join(dir, 'other.db'))).resolves.toBeUndefined();
  writeFileSync(join(dir, 'state.db-wal'), 'frames');
  await expect(syncWal(join(dir, 'state.db'))).resolves.toBeUndefined();
});
