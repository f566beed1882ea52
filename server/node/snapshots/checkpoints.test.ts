import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { StateSnapshot } from '../../state/snapshot.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import { GENESIS, Harness, inTempDir, put, write } from '../../state/testing/harness.ts';
import { CHECKPOINT_LIMITS, Checkpointer } from './checkpoints.ts';

const WAL_BYTES = 256 * 1024;

test.each(['the read ends', 'space is freed'])(
  'on a short disk, a write-ahead log that a long read holds stops growing until %s',
  (end) => {
    inTempDir((dir) => {
      const path = join(dir, 'state.db');
      const h = new Harness(SqliteStateMachine.open(path, { create: GENESIS }));
      const holds = new Set<string>();
      const hold = (reason: string, held: boolean): void => void (held ? holds.add(reason) : holds.delete(reason));
      let [isShort, nowMs] = [true, 0];
      const point = new Checkpointer({
        limits: { ...CHECKPOINT_LIMITS, walBytes: WAL_BYTES },
        isDiskShort: () => isShort,
        syncWal: async () => undefined,
        logger: () => undefined,
        completed: () => undefined,
        resume: (_group, run) => run(),
      });
      /** @returns the number of writes that were applied */
      const run = (ticks: number): number => {
        const before = h.machine.applied().index;
        for (let tick = 0; tick < ticks; tick += 1) {
          if (holds.size === 0) h.run(write('a', [put('k', String(nowMs).padEnd(20_000))]));
          point.run({ group: 'default', serving: true, machine: h.machine, applying: { setPaused: hold } }, (nowMs += 500));
        }
        return h.machine.applied().index - before;
      };
      expect(run(40)).toBe(40);

      const read = new StateSnapshot(path);
      read.begin();
      run(60);
      expect(run(5)).toBe(0);
      expect(statSync(`${path}-wal`).size).toBeLessThan(5 * WAL_BYTES);

      if (end === 'the read ends') read.close();
      else isShort = false;
      run(3);
      expect(run(5)).toBe(5);
      if (end === 'the read ends') expect(statSync(`${path}-wal`).size).toBeLessThan(WAL_BYTES);
      else read.close();
      h.machine.close();
    });
  },
);
