import { expect, test } from 'vitest';
import { rangeText, seedRanges } from '../harness/seeds.ts';
import { tallyOf } from './test-seeds.ts';

// Among them is 11044, which found that counts of entries depended on how replicas had cut their log.
const RANGES = seedRanges({ from: 11_043, count: 2 }, { from: 11_041, count: 6 });

for (const range of RANGES)
  test(`moves lose nothing, double nothing and hide nothing under ${rangeText(range)}`, async ({ annotate }) => {
    const { counts, runs } = await tallyOf(range, { moves: true, groups: 2 }, annotate);
    expect(runs).toBe(range.count);
    if (!range.isFixed) return;
    // Runs in which nothing happens would prove nothing.
    expect(counts.moves / runs).toBeGreaterThan(3);
    expect(counts.publications / runs).toBeGreaterThan(1);
    expect(counts.rollouts).toBeGreaterThan(0);
    expect(counts.rejections).toBeGreaterThan(0);
    expect(counts.undone).toBeGreaterThan(0);
    expect(counts.crashes / runs).toBeGreaterThan(2);
    expect(counts.writes / runs).toBeGreaterThan(40);
    expect(counts.tokenReads / runs).toBeGreaterThan(10);
    expect(counts.linearizableReads / runs).toBeGreaterThan(5);
  });
