/** Rollouts under fault injection. */
import { test } from 'vitest';
import { isConfmanError } from '../../lib/client/errors.ts';
import { createNodeClient } from '../../lib/client/node/create-node-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { SHARED } from '../nemesis/workload.ts';
import { type RunOptions, runSeed } from '../nemesis/run.ts';

/** Faults of processes, links and clocks. `e2e/faults/seeded.test.ts` has the other kinds. */
const SHORT: RunOptions = {
  seed: 1,
  seconds: 6,
  readReplicas: 1,
  only: ['kill', 'pause', 'isolate', 'one-way', 'partial', 'delay', 'reset', 'transfer', 'hold-apply', 'clock'],
};
const RUNS = [SHORT, { seed: 1, seconds: 40 }];

test.for(RUNS)('the history checker passes while candidates for a contended key come and go for $seconds s', async (run, { expect }) => {
  const seen: Snapshot[] = [];
  const alongside = async ({ nodes, adminKey }: RealCluster) => {
    const { client, close } = createNodeClient({ endpoints: nodes.map(({ url }) => url), key: adminKey });
    // A new leader grants no permit for longer than these rollouts last.
    await client.subscribe(SHARED, { paced: false, apply: (snapshot) => seen.push(snapshot) });
    const offer = async (key: string, signal?: AbortSignal): Promise<void> => {
      const operations = [{ op: 'put' as const, key, value: 'candidate' }];
      const { data } = await client.changeRequests.create(SHARED, { title: 'Change', operations }, { signal });
      const before = seen.length;
      const isOver = async (): Promise<boolean> =>
        signal?.aborted === true ||
        seen.slice(before).some(({ rollout }) => rollout !== undefined) ||
        (await client.changeRequests.get(data, { signal })).data.rollout?.state !== 'running';
      try {
        await client.changeRequests.publish(data, { iteration: 1, rollout: { bake: 'manual' } }, { signal });
        await until('the candidate has arrived, or its rollout has ended', isOver);
      } finally {
        await client.changeRequests.close(data, {}, { signal });
      }
    };
    await offer('begin');
    return async (healed: AbortSignal): Promise<void> => {
      // Writes end most rollouts of `s0` before an instance is selected, so every other one changes a key that nobody writes.
      for (let round = 0; !healed.aborted; round++)
        await offer(round % 2 === 0 ? 's0' : 'begin', healed).catch((error: unknown) => {
          if (!isConfmanError(error)) throw error;
        });
      await close();
    };
  };
  const { findings, faults, counts } = await runSeed({ ...run, alongside });
  expect(findings, JSON.stringify(findings)).toEqual([]);
  expect(faults.length).toBeGreaterThan(1);
  expect(counts['watch change']).toBeGreaterThan(0);
  const offers = seen.flatMap(({ rollout }, at) => (rollout === undefined || rollout.id === seen[at - 1]?.rollout?.id ? [] : rollout.id));
  expect(offers.length).toBeGreaterThan(0);
  expect(offers).toEqual([...new Set(offers)]);
  const bases = seen.flatMap(({ rollout, entries }) =>
    [...entries.values()]
      .filter(({ value }) => value === 'candidate')
      .map(({ key }) => `${rollout?.id} ${rollout?.published.entries.get(key)?.revision}`),
  );
  expect(new Set(bases).size).toBe(offers.length);
});
