/** Rollouts while the cluster fails. */
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, test } from 'vitest';
import { isConfmanError } from '../../lib/client/errors.ts';
import { createNodeClient } from '../../lib/client/node/create-node-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import { PostgresPair } from '../../server/external-log/testing/postgres-pair.ts';
import type { CliResult } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { SHARED } from '../nemesis/workload.ts';
import { runSeed } from '../nemesis/run.ts';
import { Fleet } from './fleet.ts';

/** Longer than an instance may be silent, so that lost reports would roll back. */
const BAKE_S = 35;

// Creating the log has a short timeout, so it must not compete with the start of all clusters.
let store: PostgresPair;
beforeAll(async () => {
  store = await PostgresPair.start('synchronous', 'confman');
});
afterAll(async () => store.remove());

/** Less of the bake than this remains when a fault begins, so more shows that it has started over. */
const PART_MS = (BAKE_S - 15) * 1000;

/** Each fault resolves with whether the bake has to start over. */
const FAULTS: Readonly<Record<string, (cluster: RealCluster) => Promise<boolean>>> = {
  'the death of the leader': async (cluster) => {
    await (await cluster.leader()).kill();
    return true;
  },
  'the partition of the node with the streams': (cluster) => {
    for (const other of ['n2', 'n3']) {
      cluster.network.cut('n1', other);
      cluster.network.cut(other, 'n1');
    }
    return Promise.resolve(false);
  },
  'two minutes without a quorum': async (cluster) => {
    const followers = cluster.others(await cluster.leader());
    await Promise.all(followers.map(async (node) => node.kill()));
    await delay(120_000);
    for (const node of followers) node.start();
    return true;
  },
  'a PostgreSQL failover': async () => {
    await store.failOver(async () => delay(BAKE_S * 1000));
    await store.restore();
    return true;
  },
};

test.concurrent.for(Object.entries(FAULTS))(
  '%s causes no rollback, and an interrupted bake starts over',
  async ([name, fault], { expect, onTestFinished }) => {
    const cluster = await RealCluster.start({
      // Each election starts the bake over.
      proxied: name.includes('partition'),
      log: name.includes('PostgreSQL') ? store.url : undefined,
    });
    onTestFinished(async () => cluster.stop());
    const fleet = await Fleet.open(cluster, onTestFinished);
    fleet.run(2);
    await fleet.connected();
    await fleet.start('better', { stages: [100], bake: `${BAKE_S}s` });
    await fleet.until(({ bakeRemainingMs }) => (bakeRemainingMs ?? Infinity) < PART_MS);
    const startsOver = await fault(cluster);
    const resumed = startsOver ? await fleet.until(({ bakeRemainingMs }) => (bakeRemainingMs ?? 0) > PART_MS) : null;
    const { status } = await fleet.until();
    expect({ bakesAgain: resumed?.state === 'running', status, starts: fleet.starts }).toEqual({
      bakesAgain: startsOver,
      status: 'published',
      starts: ['good better', 'good better'],
    });
  },
);

test.concurrent('without a quorum, the commands of a rollout say so', async ({ expect, onTestFinished }) => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1);
  await fleet.connected();
  await fleet.start('better', { bake: 'manual' });
  await fleet.until(({ counts }) => counts.accepted === 1);
  expect(await fleet.cli('rollout', 'status', fleet.namespace)).toMatchObject({ code: 0, out: expect.stringContaining('#1') as unknown });
  const leader = await cluster.leader();
  await Promise.all(cluster.others(leader).map(async (node) => node.kill()));
  const cli = async (action: string): Promise<CliResult> => fleet.cli('rollout', action, fleet.namespace, '--endpoint', leader.url);
  const [status, rollback] = await Promise.all([cli('status'), cli('rollback')]);
  expect([status.code, status.err]).toEqual([0, expect.stringContaining('may be out of date; without a quorum')]);
  expect([rollback.code, rollback.err]).toEqual([5, expect.stringMatching(/^.*\n {2}without a quorum.*\n$/)]);
});

// The checker blocks this process, in which the proxies of the partition run.
test('the history checker passes while candidates for a contended key come and go', async ({ expect }) => {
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
  const { findings } = await runSeed({ seed: 1, seconds: 40, alongside });
  expect(findings, JSON.stringify(findings)).toEqual([]);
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
