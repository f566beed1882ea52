import { expect, test } from 'vitest';
import type { GroupLog } from '../../log/types.ts';
import type { RawNode } from '../../raft/raw-node.ts';
import type { Entry } from '../../raft/types.ts';
import type { StateMachine } from '../../state/types.ts';
import { ApplyLoop } from './apply-loop.ts';

type Followers = readonly (readonly [match: number, recentActive: boolean])[];

test.each<[string, Followers | null, number]>([
  ['a follower, once they are applied', null, 50],
  [
    'a leader, once every follower that is there has them',
    [
      [60, true],
      [42, true],
    ],
    42,
  ],
  [
    'a leader, though one is gone',
    [
      [60, true],
      [7, false],
    ],
    50,
  ],
])('entries are released by %s', (_who, followers, expected) => {
  const released: number[] = [];
  const progress = followers?.map(([match, recentActive], at) => [`n${at}@0`, { match, recentActive }] as const);
  const loop = new ApplyLoop({
    group: 'default',
    log: { release: (index) => void released.push(index) } as Partial<GroupLog> as GroupLog,
    core: { progress: progress === undefined ? null : new Map(progress) } as Partial<RawNode> as RawNode,
    machine: () => ({ applied: () => ({ term: 1, index: 50 }) }) as Partial<StateMachine> as StateMachine,
    monotonicMs: () => 0,
    applied: () => undefined,
    confChanged: () => undefined,
  });
  loop.run(1);
  expect(released).toEqual([expected]);
});

test('a backlog of large batches is applied in turns that end, however long each batch takes', () => {
  const BATCHES = 200;
  const BATCH_MS = 10;
  let nowMs = 0;
  let applied = 0;
  const entryAt = (index: number): Entry => ({ term: 1, index, type: 'normal', data: new Uint8Array(40_000) });
  const log: Partial<GroupLog> = {
    release: () => undefined,
    entries: (lo, hi, bytesMax) =>
      Array.from({ length: Math.max(1, Math.min(hi - lo, Math.floor(bytesMax / 40_000))) }, (_, at) => entryAt(lo + at)),
  };
  const machine: Partial<StateMachine> = {
    applied: () => ({ term: 1, index: applied }),
    apply: (inputs) => {
      nowMs += BATCH_MS * inputs.length;
      applied = inputs.at(-1)?.entry.index ?? applied;
      return [];
    },
  };
  const loop = new ApplyLoop({
    group: 'default',
    log: log as GroupLog,
    core: { progress: null, appliedTo: () => undefined } as Partial<RawNode> as RawNode,
    machine: () => machine as StateMachine,
    monotonicMs: () => nowMs,
    applied: () => undefined,
    confChanged: () => undefined,
  });
  loop.markCommitted(BATCHES);
  const turns: number[] = [];
  while (loop.due) {
    const startMs = nowMs;
    loop.run(1);
    turns.push(nowMs - startMs);
  }
  expect(applied).toBe(BATCHES);
  expect(Math.max(...turns)).toBeLessThan(50);
});
