import { expect, test, vi } from 'vitest';
import { formed, nodeFixture } from '../testing/one-node.ts';

/** Time limit that is long enough on a busy machine. */
const PATIENCE = { timeout: 20_000 };

test('a tick makes no turn for a group in which nothing has happened', async () => {
  const { node, published, failures } = nodeFixture(formed);
  await node.start();
  const host = node.host;
  if (host === null) throw new Error('the node serves');
  const tick = vi.spyOn(host, 'tick');
  const ticks = async (count: number): Promise<void> => {
    tick.mockClear();
    await vi.waitFor(() => expect(tick.mock.calls.length).toBeGreaterThanOrEqual(count), PATIENCE);
  };
  // The first entry of the leader may take long on a busy disk.
  const replica = host.replica('default');
  await vi.waitFor(() => expect(replica?.machine.applied().term).toBe(replica?.raft.term), PATIENCE);
  await ticks(3);
  published.length = 0;
  await ticks(10);
  expect(published).toEqual([]);
  // A group that was woken still gets its turn.
  host.wake('default');
  await vi.waitFor(() => expect(published).toEqual(['default']), PATIENCE);
  await node.stop(0);
  expect(failures).toEqual([]);
});

test('a leader that is alone goes on being shown as in contact with its quorum', async () => {
  const { node, published } = nodeFixture(formed, { electionTicks: 30 });
  await node.start();
  await vi.waitFor(() => expect(node.view('default').role).toBe('leader'), PATIENCE);
  for (let round = 0; round < 3; round += 1) {
    published.length = 0;
    await vi.waitFor(() => expect(published).toContain('default'), PATIENCE);
  }
  await node.stop(0);
});
