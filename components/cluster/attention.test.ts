import { expect, test } from 'vitest';
import type { ClusterStatus, Verdict } from '../../lib/contract/cluster.ts';
import { statusOf } from '../shell/testing/status-fixture.ts';
import { type Health, isOnlyLagOf, needsAttention } from './attention.ts';

const withVerdict = (verdict: Verdict): ClusterStatus => ({ cluster: { verdict } }) as ClusterStatus;
const well: Health = { status: withVerdict('healthy'), samples: [{ atMs: 9_000, lag: 0 }], nowMs: 10_000 };

test('is quiet while all is well, and while a follower takes in a write', () => {
  expect(needsAttention(well)).toBe(false);
  expect(needsAttention({ ...well, samples: [...well.samples, { atMs: 9_800, lag: 3 }] })).toBe(false);
  expect(needsAttention({ ...well, status: null })).toBe(false);
});

test('speaks up when something is wrong, or a node stays behind', () => {
  expect(needsAttention({ ...well, status: withVerdict('degraded') })).toBe(true);
  expect(needsAttention({ ...well, samples: [{ atMs: 7_000, lag: 3 }] })).toBe(true);
  expect(
    needsAttention({
      ...well,
      nowMs: 12_500,
      samples: [
        { atMs: 9_000, lag: 0 },
        { atMs: 12_000, lag: 5 },
      ],
    }),
  ).toBe(true);
});

test.each([
  ['apply-stalled', 'n2', 0, true],
  ['apply-stalled', 'n2', 5000, false],
  ['node-unreachable', 'n3', 0, false],
  ['rollout-paused', undefined, 0, true],
  ['storage-low', 'n2', 0, false],
])('with %s on %s, and n3 %i ms behind, the lag of n2 is the only problem: %s', (code, node, lagMs, expected) => {
  const status = statusOf({
    commit: 9,
    replicas: [0, 5000, lagMs].map((ms, at) => ({ node: `n${at + 1}`, last: 9, applied: 8, lagMs: ms })),
  });
  const reasons = [{ code, node, text: '', help: '' }];
  expect(isOnlyLagOf('n2', { ...status, cluster: { ...status.cluster, verdict: 'degraded', reasons } })).toBe(expected);
});
