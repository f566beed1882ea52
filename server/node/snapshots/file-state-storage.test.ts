import { copyFileSync, existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { Database } from '../../libraries/sqlite/driver.ts';
import { copyTo, verifySnapshot } from '../../state/snapshot.ts';
import { GENESIS, inTempDir, member, put, TestLog, write } from '../../state/testing/harness.ts';
import { FileStateStorage } from './file-state-storage.ts';
import { statePath } from './state-pointer.ts';

const NO_COPIES = {
  copy: () => Promise.reject(new Error()),
  backup: () => Promise.reject(new Error()),
  verify: () => Promise.reject(new Error()),
};

test('a group that begins again after its removal never has the files of before: another thread may still be opening them', () => {
  inTempDir((dir) => {
    const storage = new FileStateStorage(dir, NO_COPIES);
    const { identity } = GENESIS;
    const paths = [1, 2].map(() => {
      storage.create(identity, { position: { term: 1, index: 1 }, voters: [member('n1')], level: 1 });
      const { machine } = must(storage.open(identity.group), 'just created');
      expect(machine.path).toBe(storage.livePath(identity.group));
      machine.close();
      storage.remove(identity.group);
      expect(readdirSync(dir)).toEqual([]);
      return machine.path;
    });
    expect(paths[0]).not.toBe(paths[1]);
  });
});

test('a snapshot is announced while the file that it replaces can still be opened', () => {
  inTempDir((dir) => {
    const storage = new FileStateStorage(dir, NO_COPIES);
    const { group } = GENESIS.identity;
    const position = { term: 1, index: 1 };
    storage.create(GENESIS.identity, { position, voters: [member('n1')], level: 1 });
    const before = storage.livePath(group);
    const staged = { position, path: `${dir}/side-in.db`, discard: () => undefined };
    copyFileSync(before, staged.path);
    const announced: unknown[] = [];
    const { machine } = storage.install(group, staged, must(storage.open(group), 'just created'), ({ generation }) => {
      announced.push([generation, existsSync(before)]);
    });
    machine.close();
    expect([announced, existsSync(before)]).toEqual([[[2, true]], false]);
  });
});

/** Leaves what a crash leaves while SQLite switches a copy to WAL mode: the copy, and a rollback journal that records its size. */
function crashWhileOpening(source: string, path: string): void {
  const side = `${path}.interrupted`;
  copyTo(source, side);
  const sqlite = new Database(side);
  sqlite.exec('PRAGMA synchronous = OFF; BEGIN; PRAGMA application_id = 1');
  for (const suffix of ['', '-journal']) copyFileSync(`${side}${suffix}`, `${path}${suffix}`);
  sqlite.close();
  rmSync(side);
}

test.each(['scrub', 'snapshot'])('the rollback journal of an interrupted scrub does not damage the state of the next %s', async (next) => {
  const dir = mkdtempSync(join(tmpdir(), 'confman-state-'));
  onTestFinished(() => rmSync(dir, { recursive: true }));
  const storage = new FileStateStorage(dir, {
    ...NO_COPIES,
    copy: (from, to) => Promise.resolve(copyTo(from, to)),
    verify: (path) => Promise.resolve(verifySnapshot(path)),
  });
  const { group } = GENESIS.identity;
  storage.create(GENESIS.identity, { position: { term: 0, index: 0 }, voters: GENESIS.members, level: 1 });
  crashWhileOpening(storage.livePath(group), statePath(dir, group, 2));

  let state = must(storage.open(group), 'just created');
  const leftOver = readdirSync(dir).filter((name) => name.includes('-2.db'));
  state.machine.apply([new TestLog().command(write('shop', [put('k', 'grown'.repeat(20_000))]))]);
  const hash = state.machine.hash();
  if (next === 'scrub') {
    await storage.switchToFreshCopy(group, { switched: () => undefined, fatal: () => expect.unreachable() });
  } else {
    const { applied } = copyTo(storage.livePath(group), join(dir, 'sent'));
    state = storage.install(group, await storage.stage(group, applied, Readable.from([readFileSync(join(dir, 'sent'))])), state);
  }
  expect([state.machine.path, state.machine.hash(), leftOver]).toEqual([statePath(dir, group, 2), hash, []]);
  state.machine.close();
});
