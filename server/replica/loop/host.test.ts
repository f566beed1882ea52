import { expect, test, vi } from 'vitest';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { MemoryDisk } from '../../log/testing/memory-device.ts';
import { formed, newDisk, nodeFixture } from '../testing/one-node.ts';

test('a group with much to apply lets other input in between two turns', async () => {
  const one = nodeFixture(formed, { disk: newDisk(formed), electionTicks: 2 });
  await one.node.start();
  await vi.waitFor(() => expect(one.node.view(DEFAULT_GROUP).role).toBe('leader'));
  const [host, replica] = [one.node.host!, one.node.host!.replica(DEFAULT_GROUP)!];
  replica.applying.setPaused('lab', true);
  // Entries without content are committed at once in a group of one.
  let last = 0;
  for (let entry = 0; entry < 3_000; entry += 1) last = replica.proposeMarker() ?? last;
  // The leader appends entries of its own.
  await vi.waitFor(() => expect(replica.raft.commit).toBeGreaterThanOrEqual(last));
  replica.applying.setPaused('lab', false);
  const seen = new Set<number>();
  host.wake();
  while (replica.machine.applied().index < last) {
    seen.add(replica.machine.applied().index);
    await new Promise((resolve) => {
      setImmediate(resolve);
    });
  }
  expect(seen.size).toBeGreaterThan(3);
  expect(one.failures).toEqual([]);
  await one.node.stop(0);
  one.log.close();
});

test('a new member that loses power before its log has the mark of its first snapshot completes the installation', async () => {
  const joined = { ...formed, awaiting: [DEFAULT_GROUP] };
  let isSyncing = true;
  const disk = { ...newDisk(joined), log: new MemoryDisk((task) => void (isSyncing && setImmediate(task))) };
  const first = nodeFixture(joined, { disk });
  await first.node.start();
  const host = first.node.host!;

  isSyncing = false;
  const position = { term: 3, index: 40 };
  const confState = { voters: ['n1@0'], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };
  const message = { type: 'snap', from: 'n2@0', to: 'n1@0', term: 3, snapshot: { ...position, confState } } as const;
  const append = vi.spyOn(first.log, 'append');
  host.onSnapshot(DEFAULT_GROUP, message, { position, discard: () => undefined });
  await vi.waitFor(() => expect([disk.installed.size, append.mock.calls.length]).toEqual([1, 1]));
  disk.log.crash('lose-unsynced');
  await first.node.stop(0);

  isSyncing = true;
  const second = nodeFixture(joined, { disk });
  await second.node.start();
  expect(second.node.host?.replica(DEFAULT_GROUP)?.machine.applied()).toMatchObject(position);
  expect([disk.identity.began, first.failures, second.failures]).toEqual([true, [], []]);
  await second.node.stop(0);
  second.log.close();
});
