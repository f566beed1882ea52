/** A policy that takes priority over stricter plans below it is reported as weaker. */
import { expect, test, vi } from 'vitest';
import type { RolloutRule } from '../../../lib/contract/policy.ts';
import * as inForce from '../../../lib/contract/in-force.ts';
import type { PolicyChange } from '../../../lib/contract/schemas/policies.ts';
import { shardsFixture } from '../shards/testing/shards-fixture.ts';

const fixture = shardsFixture(() => ({ nodes: ['n1'] }));

async function save(path: string, policy: object, query = ''): Promise<readonly string[]> {
  const { api } = fixture();
  const { json, status } = await api.put(`/api/v1/namespaces/${encodeURIComponent(path)}/policy${query}`, policy);
  expect(status).toBe(200);
  return (json as PolicyChange).weaker;
}

test('requiring a rollout names the stricter plan that it replaces, once, and is audited', async () => {
  const plan = { stages: [50, 100], bake: '30s' };
  await save('shop', { rollout: plan });
  await save('shop/prod', { rollout: { stages: [1, 50, 100], bake: '5m' } });
  await save('shop/dev', { rollout: { stages: [100], bake: '1s' } });
  for (const query of ['?dryRun=true', ''])
    expect(await save('shop', { rollout: { ...plan, required: true } }, query)).toEqual([
      'the rollout plan of shop/prod is replaced by that of shop: stages 50%, 100% instead of 1%, 50%, 100%; bake 30s instead of 5m',
    ]);
  expect(await save('shop', { rollout: { ...plan, required: true }, label: 'shop' })).toEqual([]);
  expect((await fixture().api.get('/api/v1/audit')).text.match(/"policy\.weakened"/g)).toHaveLength(1);
});

test.each<[RolloutRule, RolloutRule, string | null]>([
  [{ bake: 'manual' }, { bake: '9m' }, 'bake 9m instead of manual'],
  [{ maxSilent: 0 }, {}, '5% may stop reporting instead of 0%'],
  [{ maxUnavailable: 1 }, {}, '25% may be unavailable instead of 1'],
  [{ minInstances: 3 }, {}, 'no minimum of 3 instances'],
  [{ requireHealthCheck: true }, {}, 'no required health checks'],
  [{ required: true, bake: '3m' }, {}, 'bake 2m instead of 3m'],
  [{ paceWrites: true, maxUnavailable: 2 }, { required: false, paceWrites: true, maxUnavailable: 3 }, '3 instances may restart'],
  [{ stages: [1, 50, 100], bake: '120s' }, {}, null],
  [{ maxUnavailable: 3, minInstances: 2 }, { maxUnavailable: 2, minInstances: 3 }, null],
  [{ bake: '9m' }, { required: false, bake: '1s' }, null],
])('%j below %j: %s', async (below, above, text) => {
  await save('shop/prod', { rollout: below });
  expect(await save('shop', { rollout: { required: true, ...above } })).toEqual(text === null ? [] : [expect.stringContaining(text)]);
});

test('an exempt path keeps its plan until the exemption ends', async () => {
  await save('shop/prod', { rollout: { bake: '9m' } });
  expect(await save('shop', { rollout: { required: true }, except: ['shop/prod'] })).toEqual([]);
  expect(await save('shop', { rollout: { required: true } })).toEqual([expect.stringContaining('bake 2m instead of 9m')]);
});

test('only the plans below are compared, and a long report is cut', async () => {
  for (let n = 0; n < 23; n += 1) await save(`org/s${n}`, { rollout: { bake: '9m' } });
  await save('shop/prod', { rollout: { bake: '9m' } });
  const spy = vi.spyOn(inForce, 'rolloutRules');
  await save('shop', { rollout: { required: true } }, '?dryRun=true');
  expect(spy.mock.calls.map(([path]) => path)).toEqual(['shop/prod', 'shop/prod']);
  spy.mockRestore();
  expect((await save('org', { rollout: { required: true } })).slice(20)).toEqual(['3 more rules below org are replaced by looser ones']);
});
