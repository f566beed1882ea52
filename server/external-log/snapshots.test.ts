import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test, vi } from 'vitest';
import type { CompareVerdict } from '../node/snapshots/compare-hashes.ts';
import { member } from '../state/testing/harness.ts';
import { SNAPSHOT_LIMITS, Snapshots, type SnapshotsOptions } from './snapshots.ts';

test('a scrub repeats a comparison that left out the maker of its snapshot, but not one that found a difference', async () => {
  const position = { term: 1, index: 9 };
  const self = member('n1').id;
  const [compareNow, trim] = [vi.fn<() => boolean>(() => true), vi.fn<() => void>()];
  let nowMs = 0;
  let verdict: CompareVerdict | null = null;
  const snapshots = new Snapshots({
    self,
    store: { snapshots: async () => [{ id: 's', position, maker: self }], read: async () => [{ first: 1 }], trim },
    limits: SNAPSHOT_LIMITS,
    runtime: { monotonicMs: () => nowMs },
    machine: () => ({ encryption: () => ({ scrubIndex: 5 }), applied: () => position }),
    verdict: () => verdict,
    members: () => [member('n1'), member('n2')],
    compareNow,
    proposeMarker: () => undefined,
  } as unknown as SnapshotsOptions);
  const poll = async (latest: CompareVerdict): Promise<void> => {
    verdict = latest;
    nowMs += SNAPSHOT_LIMITS.pollMs;
    snapshots.tick();
    await nextTurn();
  };
  const sides = ['n1', 'n2'].map((node) => ({ hash: node, nodes: [node] }));
  for (const index of [8, 9, 10]) await poll({ kind: 'differ', index, sides, odd: [] });
  expect(compareNow).toHaveBeenCalledTimes(1);
  expect(await snapshots.dropThrough('default', 5)).toContain('the replicas differ');
  await poll({ kind: 'equal', index: 11, nodes: ['n2', 'n3'] });
  expect(compareNow).toHaveBeenCalledTimes(2);
  expect(trim).not.toHaveBeenCalled();
  await poll({ kind: 'equal', index: 12, nodes: ['n1', 'n2'] });
  expect(trim).toHaveBeenCalledExactlyOnceWith('s');
});
