/** Rollouts that were started or scheduled at command level 6, whose plans have no `maxUnavailable`, and whose waits have no cause. */
import { expect, onTestFinished, test } from 'vitest';
import { completePlan } from '../../../lib/contract/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { put, write } from '../../state/testing/harness.ts';
import type { CommandBody, Step } from '../../state/types.ts';
import { stepBody } from '../change-requests/submit.ts';
import { TestNamespace } from '../change-requests/testing/review-fixture.ts';
import { ShardsFixture } from '../shards/testing/shards-fixture.ts';
import { TestClock } from '../testing/test-clock.ts';
import { RolloutFixture } from './testing/rollout-fixture.ts';

const LEVEL = 6;
const NAMESPACE = 'shop';
const plan = completePlan({ bake: '1s' });

/** Stores request 1 with one further step, and raises the level. */
async function raisedAfter(stepOf: (history: string) => Step): Promise<RolloutFixture> {
  const clock = new TestClock();
  const fixture = await ShardsFixture.start({ nodes: ['n1', 'n2'], level: LEVEL, runsJobs: true, sources: clock });
  const { cluster, adminKey } = fixture.apis;
  const run = (body: CommandBody): number => {
    return cluster.append({
      level: LEVEL,
      epoch: cluster.commitIndex,
      actor: { keyId: 'k', name: 'ann' },
      requestId: '',
      idempotency: null,
      body,
    });
  };
  const append = (number: number, step: Step): number => run(stepBody({ namespace: NAMESPACE, number }, number, step));
  run(write(NAMESPACE, [put('old', '0')]));
  const changes = [{ op: 'put', key: 'a', revision: 0, type: 'text', value: '1', description: null }] as const;
  append(0, { kind: 'create', title: 'Change', description: '', draft: false, reverts: null, aliases: [], changes });
  append(1, stepOf(historyOf(cluster.engine('n1'), CLUSTER_GROUP)));
  cluster.raiseLevel();
  const keys = new Map(['ann', 'vic'].map((name) => [name, adminKey]));
  const env = new RolloutFixture(new TestNamespace(fixture, keys, NAMESPACE), (ms) => clock.skip(ms));
  onTestFinished(async () => {
    for (const stream of env.streams.values()) stream.close();
    await fixture.apis.close();
  });
  return env;
}

async function connectTwoServices(env: RolloutFixture): Promise<void> {
  await Promise.all(['a', 'b'].map(async (service) => env.connect('vic', { 'x-confman-service': service })));
}

test('a running rollout goes on with all instances as one service', async () => {
  const env = await raisedAfter((history) => ({ kind: 'rollout-start', plan, history, approvals: [] }));
  await connectTwoServices(env);
  await env.until({ counts: { selected: 1 } });
  expect(JSON.stringify(await env.until({ state: 'published' }, 'accepted'))).not.toMatch(/maxUnavailable|service/);
  expect(await env.ns.entries()).toEqual(['a=1@1', 'old=0@1']);
});

test('a scheduled rollout gets the cause of its wait, and then counts per service', async () => {
  const env = await raisedAfter(() => ({ kind: 'auto-publish', text: '', plan }));
  await expect.poll(async () => (await env.ns.show()).waiting?.cause, { timeout: 30_000 }).toBe('no-instances');
  await connectTwoServices(env);
  const published = await env.until({ state: 'published' }, 'accepted');
  expect(published).toMatchObject({ plan: { maxUnavailable: '25%' }, services: [{ name: 'a' }, { name: 'b' }] });
});
