import { expect, test } from 'vitest';
import { tallyOf } from './test-seeds.ts';

// Among them is 11044, which found that counts of entries depended on how replicas had cut their log.
const [FROM, COUNT] = [11_041, 6];

test(`moves lose nothing, double nothing and hide nothing under the seeds ${FROM} to ${FROM + COUNT - 1}`, async ({ annotate }) => {
  // Runs in which nothing happens would prove nothing.
  const { counts, runs } = await tallyOf(FROM, COUNT, { moves: true, groups: 2 }, annotate);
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
