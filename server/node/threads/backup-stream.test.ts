import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startBackup } from './backup-stream.ts';

test('allows the next backup before the last bytes are sent', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'confman-backup-'));
  try {
    const path = join(dir, 'copy');
    writeFileSync(path, 'state');
    const ended: string[] = [];
    const header = {
      clusterId: '0a0b0c0d',
      clusterName: 'c',
      lineageId: '00000001',
      createdAt: '2026-01-01T00:00:00.000Z',
      node: 'n1',
      version: '0',
      groups: [{ group: 'default', term: 1, index: 1, bytes: 5, sha256: '0'.repeat(64), stateHash: '1'.repeat(64) }],
    };
    const begin = async (): Promise<{ readonly kind: 'ready'; readonly header: typeof header; readonly paths: readonly string[] }> =>
      Promise.resolve({ kind: 'ready', header, paths: [path] });
    const started = await startBackup({ begin, end: (ticket) => void ended.push(ticket) }, new AbortController().signal);
    if (started.kind !== 'ready') throw new Error(`the backup was ${started.kind}`);
    let bytes = 0;
    for await (const chunk of started.backup.chunks()) {
      expect(ended).toHaveLength(bytes + chunk.byteLength === started.backup.sizeBytes ? 1 : 0);
      bytes += chunk.byteLength;
    }
    expect([bytes, ended.length]).toEqual([started.backup.sizeBytes, 1]);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
});
