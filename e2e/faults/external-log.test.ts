/** The log in a store that fails over: a few of the runs that `npm run faults -- --standby …` makes. */
import { describe, expect, test } from 'vitest';
import { hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres } from '../../server/external-log/testing/postgres-server.ts';
import { formatLoss, LOSSES, runLoss } from '../nemesis/lossy-failover.ts';
import { formatRun } from '../nemesis/report.ts';
import { runSeed } from '../nemesis/run.ts';

const SECONDS = 4;

/** What a run has found, with how to repeat it; and whether the store has failed over. */
async function outcomeOf(standby: 'synchronous' | 'etcd'): Promise<{ readonly found: string | null; readonly failedOver: boolean }> {
  const result = await runSeed({ seed: 1, seconds: SECONDS, standby });
  const replay = `npm run faults -- --seed 1 --seconds ${SECONDS} --standby ${standby}`;
  return {
    found: result.findings.length === 0 ? null : formatRun(result, replay),
    failedOver: result.faults.some(({ kind }) => kind === 'fail-over'),
  };
}

const EVERY_PROMISE_KEPT = { found: null, failedOver: true };

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  test('keeps every promise while primaries are killed and synchronous standbys take over', async () => {
    expect(await outcomeOf('synchronous')).toEqual(EVERY_PROMISE_KEPT);
  });

  test.each([...LOSSES.entries()])(
    'finds and says what an asynchronous standby lacks, and serves none of it (%i: %s)',
    async (seed, kind) => {
      const result = await runLoss(seed);
      expect(result.findings, formatLoss(result)).toEqual([]);
      expect(result.kind).toBe(kind);
      expect(result.atRisk).toBeGreaterThan(0);
    },
  );
});

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  test('keeps every promise while leading members are killed and others take over', async () => {
    expect(await outcomeOf('etcd')).toEqual(EVERY_PROMISE_KEPT);
  });
});
