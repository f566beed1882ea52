/** The queue of rollouts in a group that has room for one more. */
import { beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { phaseOf } from '../../../lib/contract/life-cycle.ts';
import { ACTIVE_MAX, completePlan } from '../../../lib/contract/rollouts.ts';
import { historyOf } from '../../consistency/token-check.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { stepBody } from '../change-requests/submit.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const make = rolloutFixture();
const POLICY = { rollout: { required: true, stages: [100], bake: 'manual' }, review: { approvals: 1 } };

// These rollouts have no instances, so they pause and stay.
beforeAll(async () => {
  const { ns } = await make();
  const engine = ns.fixture.apis.cluster.engine('n1');
  const step = { kind: 'rollout-start', plan: completePlan({}), history: historyOf(engine, CLUSTER_GROUP), approvals: [] } as const;
  for (let at = 1; at < ACTIVE_MAX; at++) {
    const other = ns.beside(`other${at}`);
    await other.endFirstValues();
    await other.propose('ann');
    const body = stepBody({ namespace: other.name, number: 1 }, 1, step);
    const command = { actor: { keyId: '', name: 'test' }, requestId: '', epoch: Number.MAX_SAFE_INTEGER, idempotency: null, body };
    const outcome = await engine.propose(CLUSTER_GROUP, command, { timeoutMs: 30_000, forward: 'always', frees: false, after: null });
    expect(outcome).toMatchObject({ applied: { result: { kind: 'request' } } });
  }
});

async function causesOf(all: readonly RolloutFixture[]): Promise<readonly string[]> {
  const requests = await Promise.all(all.map(async ({ ns }) => ns.show()));
  return requests.map((one) => one.waiting?.cause ?? phaseOf(one)).toSorted();
}

test('requests whose instances return together wait for the limit of their group', async () => {
  const all = [await make(POLICY), await make(POLICY), await make(POLICY)] as const;
  for (const r of all) {
    await r.start({}, { whenApproved: true });
    await r.ns.approve('bob');
  }
  await vi.waitFor(async () => expect(await causesOf(all)).toEqual(['no-instances', 'no-instances', 'no-instances']), 10_000);
  for (const r of all) await r.connect();
  all[0].skip(5000);
  await vi.waitFor(async () => expect(await causesOf(all)).toEqual(['limit', 'limit', 'running']), 10_000);
});

test('rollouts that are asked for together wait for the limit of their group', async () => {
  const all = [await make(), await make(), await make()] as const;
  for (const r of all) await r.connect();
  // No start is proposed before all have found room.
  let starts = 0;
  for (const engine of all[0].ns.fixture.apis.cluster.engines) {
    const propose = engine.propose.bind(engine);
    const held = vi.spyOn(engine, 'propose').mockImplementation(async (group, command, options) => {
      const { body } = command;
      if (body.type === 'step-change' && body.step.kind === 'rollout-start' && ++starts < all.length)
        await vi.waitUntil(() => starts >= all.length);
      return propose(group, command, options);
    });
    onTestFinished(() => held.mockRestore());
  }
  expect(await Promise.all(all.map(async (r) => r.start(undefined, { whenApproved: true })))).toEqual(['open', 'open', 'open']);
  expect(await causesOf(all)).toEqual(['limit', 'limit', 'running']);
});
