/** One of the runs that `npm run faults` makes, with faults of disks and members. `e2e/rollouts/history.test.ts` has the other kinds. */
import { expect, test } from 'vitest';
import type { FaultKind } from '../nemesis/profile.ts';
import { formatRun } from '../nemesis/report.ts';
import { runSeed } from '../nemesis/run.ts';

const [SEED, SECONDS] = [2, 4];
const KINDS: readonly FaultKind[] = ['kill-all', 'stop', 'disk-full', 'disk-fails', 'tear', 'flip', 'wipe', 'replace', 'rejoin'];

test('keeps every promise while disks fail and members change', async () => {
  const result = await runSeed({ seed: SEED, seconds: SECONDS, only: KINDS });
  const replay = `npm run faults -- --seed ${SEED} --seconds ${SECONDS} --only ${KINDS.join(',')}`;
  expect(result.findings, formatRun(result, replay)).toEqual([]);
  expect(result.faults.length).toBeGreaterThan(1);
  expect(result.counts['watch change']).toBeGreaterThan(0);
});
