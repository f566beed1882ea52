import { chownSync, linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lockOffline } from './offline-lock.ts';

/** The user that owns the directory. Only root can give files to another one; anybody else has files of one owner in any case. */
const OWNER = process.geteuid?.() === 0 ? 12345 : process.geteuid!();

test('what a command leaves in a data directory belongs to the owner of the directory, whoever runs it', () => {
  const root = mkdtempSync(join(tmpdir(), 'confman-owner-'));
  try {
    const data = join(root, 'data');
    mkdirSync(data);
    chownSync(data, OWNER, process.getegid!());
    const lock = lockOffline(data);
    mkdirSync(join(data, 'before-recover-1/log'), { recursive: true });
    writeFileSync(join(data, 'before-recover-1/log/segment'), '');
    writeFileSync(join(data, 'identity.json'), '');
    writeFileSync(join(root, 'of-the-system'), '');
    linkSync(join(root, 'of-the-system'), join(data, 'linked'));
    lock.release();
    const names = readdirSync(data, { recursive: true, encoding: 'utf8' }).filter((name) => name !== 'linked');
    expect(names.toSorted()).toEqual([
      'before-recover-1',
      'before-recover-1/log',
      'before-recover-1/log/segment',
      'identity.json',
      'lock.db',
      'lock.pid',
    ]);
    for (const name of names) expect([name, statSync(join(data, name)).uid]).toEqual([name, OWNER]);
    expect(statSync(join(root, 'of-the-system')).uid).toBe(process.geteuid!());
  } finally {
    rmSync(root, { recursive: true });
  }
});
