import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { prune } from './retention.ts';

test('backups that are dated after the new one are named, and displace no other', () => {
  const directory = mkdtempSync(join(tmpdir(), 'confman-keep-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const names = [2020, 2021, 2022, 2098, 2099].map((year) => `abc-${year}0101T000000000Z.confman-backup`);
  for (const name of names) writeFileSync(join(directory, name), '');
  expect(prune(directory, names[2] ?? '', 2)).toEqual({ deleted: names.slice(0, 1), future: names.slice(3) });
});
