import { copyFileSync, existsSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { must } from '../../../lib/kernel/assert.ts';
import { GENESIS, inTempDir, member } from '../../state/testing/harness.ts';
import { FileStateStorage } from './file-state-storage.ts';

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
