import { expect, test } from 'vitest';
import type { ClusterStatus, Verdict } from '../../lib/contract/cluster.ts';
import { type Health, needsAttention } from './attention.ts';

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
