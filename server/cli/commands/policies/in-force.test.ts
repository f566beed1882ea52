/** `policy get` shows every rule in force, with the path whose policy sets it. */
import { beforeEach, expect, test } from 'vitest';
import { Policy, type PolicyAnswer } from '../../../../lib/contract/schemas/policies.ts';
import { RolloutRule } from '../../../../lib/contract/schemas/rollouts.ts';
import { rulesInForce } from '../../../../lib/contract/in-force.ts';
import { CliFixture } from '../../testing/cli-fixture.ts';

const cli = new CliFixture({ runsJobs: true });
const { confman } = cli;

beforeEach(() => {
  for (const namespace of ['pay/prod', 'shared']) cli.api.put(namespace, 'pool', '5');
});

async function set(path: string, policy: Policy): Promise<void> {
  expect(await confman(`policy set ${path} --file - --yes`, { stdin: JSON.stringify(policy) })).toMatchObject({ code: 0 });
}

async function shown(path: string): Promise<readonly string[]> {
  return (await confman(`policy get ${path}`)).stdout.match(/(?<=^# In force: ).*/gm) ?? [];
}

const PLAN = '"stages":[1,10,50,100],"bake":"2m","timeout":"5m","maxSilent":5';

/** For each field, a policy of `pay` or of `path`, and what is then in force in `pay/prod`. */
const FIELDS: Readonly<Record<keyof Policy, readonly [policy: Policy, lines: readonly string[], path?: string]>> = {
  label: [{ label: 'live' }, ['label "live" (from pay)']],
  colour: [{ colour: 'red' }, ['colour "red" (from the cluster)'], '/'],
  labels: [{ labels: [{ namespaces: '*/prod', label: 'live' }] }, ['label "live" (from pay)']],
  protected: [{ protected: true }, ['protected true (from pay)']],
  except: [{ protected: true, emergency: false, rollout: { required: true, paceWrites: true }, except: ['pay/prod'] }, []],
  own: [{ own: ['a', 'b'] }, ['own "a", "b" (from pay)']],
  secret: [{ secret: ['a'] }, ['secret "a" (from pay)']],
  restricted: [{ restricted: ['a'] }, ['restricted "a" (from pay)']],
  schemas: [{ schemas: [{ keys: 'a', schema: true }] }, ['schemas {"keys":"a","schema":true} (from pay)']],
  required: [{ required: ['pool'] }, ['required "pool" (from pay)']],
  review: [{ review: { approvals: 1 } }, ['review {"approvals":1} (from pay)']],
  rollout: [{ rollout: { required: true } }, [`rollout {"required":true,${PLAN}} (from pay)`]],
  emergency: [{ emergency: false }, ['emergency false (from pay)']],
  inherits: [{ inherits: ['shared'] }, ['inherits "shared" (from pay/prod)'], 'pay/prod'],
  sharedWith: [{ sharedWith: ['shop'] }, ['sharedWith "shop" (from pay/prod)'], 'pay/prod'],
};

test.each(Object.keys(Policy.shape))('shows the field %s', async (field) => {
  expect(FIELDS).toHaveProperty(field);
  const [policy, lines, path = 'pay'] = FIELDS[field as keyof Policy];
  await set('shared', { sharedWith: ['pay'] });
  await set(path, policy);
  expect(await shown('pay/prod')).toEqual(lines);
});

test('a new field of the rollout rule is in force too', async () => {
  const inForce = { stages: [5, 100], bake: '1m', timeout: '1m', maxSilent: 0, maxUnavailable: 2, minInstances: 2, required: true };
  const checks = { requireHealthCheck: true, healthUrl: 'https://web.test/health', metrics: [{ name: 'errors', query: 'up', max: 1 }] };
  const rollout = { ...inForce, ...checks, paceWrites: true };
  expect(Object.keys(rollout).toSorted()).toEqual(Object.keys(RolloutRule.shape).toSorted());
  expect(rulesInForce('pay/prod', (path) => (path === 'pay' ? { rollout } : undefined))).toMatchObject({
    rollout: { value: { ...inForce, ...checks }, from: 'pay' },
    paceWrites: { value: { maxUnavailable: 2 }, from: 'pay' },
  });
});

test('the plan and the pacing in force can come from different policies', async () => {
  await set('/', { rollout: { paceWrites: true } });
  await set('pay/prod', { rollout: { bake: '1s' } });
  const pacing = 'paceWrites {"maxUnavailable":"25%"} (from the cluster)';
  expect(await shown('pay/prod')).toEqual([`rollout {"required":false,${PLAN.replace('2m', '1s')}} (from pay/prod)`, pacing]);
  await set('pay', { rollout: { required: true } });
  const { inForce } = JSON.parse((await confman('policy get pay/prod -o json')).stdout) as PolicyAnswer;
  expect(inForce).toMatchObject({ rollout: { value: { required: true, bake: '2m' }, from: 'pay' }, paceWrites: { from: '' } });
});

test('a long list is shown whole', async () => {
  await set('pay', { own: Array.from({ length: 50 }, (_, at) => `key-${at}`) });
  expect(await shown('pay/prod')).toEqual([expect.stringMatching(/^own "key-0", .*"key-49" \(from pay\)$/)]);
});
