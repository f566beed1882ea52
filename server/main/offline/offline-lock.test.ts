import { chownSync, linkSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { type Ownership, lockOffline } from './offline-lock.ts';

/** The user that owns the directory. */
const OWNER = 12345;

/** Owners by inode, for a command that root runs. */
function simulatedOwnership(): Ownership {
  const owners = new Map<number, { uid: number; gid: number }>();
  return {
    isRoot: true,
    ownerOf: (path) => owners.get(statSync(path).ino) ?? { uid: 0, gid: 0 },
    give: (path, uid, gid) => void owners.set(statSync(path).ino, { uid, gid }),
  };
}

const KINDS = process.geteuid?.() === 0 ? ['simulated', 'real'] : ['simulated'];

test.each(KINDS)('what root leaves in a data directory belongs to the owner of the directory, with %s owners', (kind) => {
  const simulated = kind === 'simulated' ? simulatedOwnership() : undefined;
  const uidOf = (path: string): number => (simulated?.ownerOf(path) ?? statSync(path)).uid;
  const root = mkdtempSync(join(tmpdir(), 'confman-owner-'));
  try {
    const data = join(root, 'data');
    mkdirSync(data);
    if (simulated === undefined) chownSync(data, OWNER, 0);
    else simulated.give(data, OWNER, 0);
    const lock = lockOffline(data, simulated);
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
    for (const name of names) expect([name, uidOf(join(data, name))]).toEqual([name, OWNER]);
    expect(uidOf(join(root, 'of-the-system'))).toBe(0);
  } finally {
    rmSync(root, { recursive: true });
  }
});
