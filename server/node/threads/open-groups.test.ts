import { expect, test, vi } from 'vitest';
import { SharedStatus, type SharedStatusRow } from './shared-status.ts';
import { OpenGroups } from './open-groups.ts';
import type { GroupOpened } from './protocol.ts';

const ROW: SharedStatusRow = {
  term: 1,
  commitIndex: 0,
  appliedIndex: 0,
  commonIndex: 0,
  role: 'follower',
  condition: 'ok',
  level: 1,
  leader: null,
  contactAtMs: null,
  behindSinceMs: null,
  stalledSinceMs: null,
  generation: 0,
};
const OPENED: GroupOpened = { group: 'default', slot: 0, path: null, generation: 0, identity: null };

function groups() {
  const sharedStatus = new SharedStatus();
  const open = new OpenGroups({ sharedStatus, client: 0, waitersMax: 10, openReader: () => expect.unreachable('nothing is read here') });
  /** Applies an index as the consensus thread does. */
  const apply = (index: number): void => {
    sharedStatus.write(0, { ...ROW, commitIndex: index, appliedIndex: index });
    if (sharedStatus.takeWakes(0).includes(0)) open.wake(0);
  };
  return { sharedStatus, open, apply };
}

test('a listener that is added before its group is notified of what is applied there later', () => {
  const { open, apply } = groups();
  const listener = vi.fn<(index: number) => void>();
  const end = open.onApplied('default', listener);
  open.addOrReplace(OPENED);
  listener.mockClear();
  apply(5);
  expect(listener.mock.calls).toEqual([[5]]);
  end();
  apply(6);
  expect(listener).toHaveBeenCalledTimes(1);
});

test('a listener goes on when the state of its group is replaced', () => {
  const { open, apply } = groups();
  open.addOrReplace(OPENED);
  const listener = vi.fn<(index: number) => void>();
  open.onApplied('default', listener);
  open.addOrReplace({ ...OPENED, generation: 1 });
  listener.mockClear();
  apply(7);
  expect(listener.mock.calls).toEqual([[7]]);
});

test('the consensus thread learns that a request waits, or would have had to', async () => {
  const { sharedStatus, open, apply } = groups();
  open.addOrReplace(OPENED);
  expect(sharedStatus.hasWaiters(0)).toBe(false);
  expect(await open.waitApplied('default', 3, { timeoutMs: 0 })).toEqual({ kind: 'timeout' });
  expect(sharedStatus.hasWaiters(0)).toBe(true);
  apply(3);
  expect(sharedStatus.hasWaiters(0)).toBe(false);
  const waiting = open.waitApplied('default', 4, { timeoutMs: 1_000 });
  expect(sharedStatus.hasWaiters(0)).toBe(true);
  apply(4);
  expect(await waiting).toEqual({ kind: 'applied' });
  expect(sharedStatus.hasWaiters(0)).toBe(false);
});
