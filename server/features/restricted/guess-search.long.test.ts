/** A seeded search on the real API: until a write of it is carried out, a right guess of a secret gets the responses of a wrong one. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type TestNamespace, put } from '../change-requests/testing/review-fixture.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';

const [GUESS, OTHER] = ['1111', '2222'];
const POLICIES = {
  none: () => ({}),
  review: () => ({ review: { approvals: 1 } }),
  except: (path: string) => ({ review: { approvals: 1, except: [`${path}/free`] } }),
  rollout: () => ({ rollout: { required: true } }),
  schema: () => ({ schemas: [{ keys: 'pin', schema: { type: 'object' } }] }),
};
const FAILING = [
  { op: 'delete', key: 'absent' },
  put('free/a', '2', { ifNoneMatch: '*' }),
  put('b', '{', { type: 'json' }),
  put('b', '1', { ifRestricted: true }),
];
const KINDS = ['dry-run', 'batch', 'edit', 'supersede', 'publish', 'rollout'] as const;
const scenario = fc.record({
  kinds: fc.shuffledSubarray([...KINDS], { minLength: KINDS.length }),
  fields: fc.record(
    { description: fc.constantFrom('', 'PIN'), type: fc.constant('text'), ifRestricted: fc.constant(true) },
    { requiredKeys: [] },
  ),
  others: fc.subarray([put('free/c', '1')]),
});
type PolicyName = keyof typeof POLICIES;
type Scenario = typeof scenario extends fc.Arbitrary<infer T> ? T : never;

/** Fields that differ between any two runs. */
const VOLATILE = /^(?:instance|requestId|id|hlc|time|version|appliedVersion|token|\w+At)$/;

/** Returns everything that an editor without the reveal permission sees. */
async function observe(
  ns: TestNamespace,
  key: string,
  stored: string,
  policy: PolicyName,
  { kinds, fields, others }: Scenario,
): Promise<readonly string[]> {
  const { api } = ns.fixture;
  const { version } = (await api.post(`${ns.path}/batch`, { operations: [put('pin', stored), put('free/a', '1')] })).json;
  await ns.endFirstValues();
  await ns.setPolicy({ restricted: ['pin'], ...POLICIES[policy](ns.name) });
  const seen: string[] = [];
  const editor = { key, headers: { 'x-confman-restricted': 'omit' } };
  const call = async (path: string, body?: object): Promise<void> => {
    const { status, json } = await (body === undefined ? api.get(path, editor) : api.post(path, body, editor));
    expect(['invalid-body', 'not-found', 'internal-error'], JSON.stringify(json)).not.toContain(json['code']);
    const text = JSON.stringify(json, (name, value: unknown) => (VOLATILE.test(name) ? undefined : value));
    seen.push(`${status} ${text.replaceAll(/world\d+|\d+:\d+/g, '')}`);
  };
  const requests = `${ns.path}/change-requests`;
  for (const [at, kind] of kinds.entries()) {
    const operations = [put('pin', GUESS, { ifChanged: true, ...fields }), ...others];
    const request = `${requests}/${at + 1}`;
    await call(requests, { title: 'Guess', origin: 'apply', operations });
    if (kind === 'dry-run') await call(`${ns.path}/batch?dryRun=true`, { operations });
    if (kind === 'batch')
      for (const extra of policy === 'none' ? FAILING : [put('free/b', '1')])
        await call(`${ns.path}/batch`, { operations: [...operations, extra] });
    if (kind === 'edit') await call(`${request}/edits`, { iteration: 1, operations });
    if (kind === 'supersede') await call(`${request}/supersede`, { iteration: 1, reason: 'rerun', unless: operations });
    if (kind === 'publish' && policy !== 'none') await call(`${request}/publish`, { iteration: 1 });
    if (kind === 'rollout')
      for (const query of ['?dryRun=true', '']) await call(`${request}/publish${query}`, { iteration: 1, rollout: {} });
    await call(request);
  }
  await call('/api/v1/undo-plan', { writes: [{ namespace: ns.name, version }], keep: [] });
  for (const list of ['audit', 'timeline', 'config']) await call(`${ns.path}/${list}`);
  expect(await ns.entries()).toContain(`pin=${stored}@1`);
  return seen;
}

test.for([false, true])('only a write that is carried out confirms a guess, with encryption %s', async (isEncrypted) => {
  const shop = await EncryptionFixture.start({ nodes: ['n1'] });
  if (isEncrypted) await shop.activate(OLD_KEY);
  const key = String((await shop.fixture.api.post('/api/v1/keys', { name: 'ci', role: 'editor' })).json['secret']);
  let worlds = 0;
  const newWorld = (): TestNamespace => shop.below(`world${worlds++}`);
  for (const [at, policy] of (Object.keys(POLICIES) as PolicyName[]).entries()) {
    const property = fc.asyncProperty(scenario, async (one) => {
      expect(await observe(newWorld(), key, GUESS, policy, one)).toEqual(await observe(newWorld(), key, OTHER, policy, one));
    });
    await fc.assert(property, { seed: 2 * at + Number(isEncrypted), numRuns: 2, endOnFailure: true });
  }
});
