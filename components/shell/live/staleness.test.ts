import { expect, test } from 'vitest';
import type { Reason } from '../../../lib/contract/cluster.ts';
import { statusOf } from '../testing/status-fixture.ts';
import { stalenessOf } from './staleness.ts';

function liveState(lagMs: number, ...reasons: readonly Omit<Reason, 'text' | 'help'>[]): Parameters<typeof stalenessOf>[0] {
  const status = statusOf({ commit: 9, leader: 'n2', replicas: [{ node: 'n1', last: 9, applied: 8, lagMs }] });
  const cluster = { ...status.cluster, reasons: reasons.map((reason) => ({ ...reason, text: '', help: '' })) };
  return { status: { ...status, cluster }, connection: 'live', statusAtMs: 1000, heardAtMs: 1000, isNodeSilent: false };
}

test('a node is current while it applies a write, and while another node or group has a problem', () => {
  expect(stalenessOf(liveState(100), 1500)).toBeNull();
  expect(stalenessOf(liveState(0, { code: 'read-replica-stale', node: 'eu1', group: 'default' }), 1500)).toBeNull();
  expect(stalenessOf(liveState(0, { code: 'no-leader', group: 'far' }), 1500, ['default'])).toBeNull();
});

test('a node whose store refuses writes is cut off only if it cannot vouch for that store', () => {
  const live = liveState(0, { code: 'store-refuses-writes', node: 'n1', group: 'default' });
  const causeAt = (lastContactMs: number | null): string | undefined => {
    const groups = live.status!.groups.map((group) => ({ ...group, members: group.members.map((row) => ({ ...row, lastContactMs })) }));
    return stalenessOf({ ...live, status: { ...live.status!, groups } }, 1500)?.cause;
  };
  expect([100, 3000, null].map(causeAt)).toEqual([undefined, 'is cut off', 'is cut off']);
});

test('names the cause, with an age that grows between two statuses', () => {
  expect(stalenessOf(liveState(4000), 1500)).toEqual({ node: 'n1', cause: 'is behind', ageMs: 4500 });
  expect(stalenessOf({ ...liveState(0), isNodeSilent: true }, 7000)).toMatchObject({ cause: 'does not respond', ageMs: 6000 });
  expect(stalenessOf(liveState(0, { code: 'store-unreachable', node: 'n1', group: 'default' }), 1500)?.cause).toBe('is cut off');
  expect(stalenessOf(liveState(0, { code: 'no-leader', group: 'far' }), 1500, ['default', 'far'])?.cause).toBe('has no leader');
});

test('a page without a status warns, also while it is connecting, and does not blame the node without a reason', () => {
  const connecting = { ...liveState(0), connection: 'connecting' } as const;
  expect(stalenessOf(connecting, 6000)).toBeNull();
  for (const live of [liveState(0), connecting, { ...connecting, status: null }])
    expect(stalenessOf(live, 6001)).toMatchObject({ node: 'This tab', cause: 'gets no live updates' });
});

test("the server's clock does not make a page warn", () => {
  expect(stalenessOf({ ...liveState(0), connection: 'connecting', heardAtMs: 60_000 }, 61_000)).toBeNull();
});
