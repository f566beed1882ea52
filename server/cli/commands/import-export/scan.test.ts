import { mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scanTree } from './scan.ts';
import { TreeWriter } from './write-tree.ts';

test('an export keeps its keys on file systems that write accents as separate characters', () => {
  const root = mkdtempSync(join(tmpdir(), 'confman-scan-'));
  try {
    const writer = new TreeWriter(root, { overwrite: false, scope: 'namespace app', folders: [] });
    const keys = ['café', 'naïve.json', 'é/ü'];
    const about = { revision: 1, version: '1:1', createdAt: '', updatedAt: '', updatedBy: '', message: '' };
    for (const key of keys) writer.write({ namespace: 'app', key, value: '1', type: 'number', ...about }, '');
    writer.finish();
    for (const name of readdirSync(root)) renameSync(join(root, name), join(root, name.normalize('NFD')));
    const { entries, refused } = scanTree(root, { topNamespace: 'app', prefix: null, shownAs: root });
    expect(refused).toEqual([]);
    expect(entries.map(({ key, type }) => [key, type]).toSorted(([a], [b]) => (a! < b! ? -1 : 1))).toEqual(
      keys.map((key) => [key, 'number']),
    );
  } finally {
    rmSync(root, { recursive: true });
  }
});
