import { expect, test, vi } from 'vitest';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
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
