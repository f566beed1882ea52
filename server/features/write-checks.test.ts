/** The order of the write checks decides which error a caller gets for a write that violates several rules. */
import { expect, test } from 'vitest';
import { DELETIONS_MAX } from '../../lib/contract/policy.ts';
import { type TestNamespace, put, reviewFixture } from './change-requests/testing/review-fixture.ts';
import type { SuiteResponse } from '../http/testing/suite-api.ts';
import type { Refusal } from '../../lib/contract/schemas/problem.ts';

const make = reviewFixture();

/** For each error code, a policy that causes it in these tests. */
const POLICIES = {
  'required-key': { required: ['old0'] },
  'confirmation-needed': { protected: true },
  'reveal-required': { restricted: ['pool'] },
  'review-required': { review: { approvals: 1 } },
  'not-approved': { review: { approvals: 1 } },
  'rollout-required': { rollout: { required: true, bake: '1h' } },
  'schema-mismatch': { schemas: [{ keys: 'pool', schema: { const: 'small' } }] },
} as const;
type Code = keyof typeof POLICIES;

const OLD_KEYS = Array.from({ length: DELETIONS_MAX + 1 }, (_, at) => `old${at}`);
const operations = [put('pool', 'huge'), ...OLD_KEYS.map((key) => ({ op: 'delete', key }))];

async function filled(): Promise<TestNamespace> {
  const n = await make({});
  await n.fixture.api.post(`${n.path}/batch`, { operations: [put('pool', 'large'), ...OLD_KEYS.map((key) => put(key, '1'))] });
  return n;
}

/** Sends a write under the policies of all `codes`, and again after lifting each in turn. It has to succeed once none is left. */
async function expectOrder(n: TestNamespace, codes: readonly Code[], send: () => Promise<SuiteResponse>): Promise<void> {
  const outcomes: unknown[] = [];
  for (let lifted = 0; lifted <= codes.length; lifted += 1) {
    await n.setPolicy(Object.fromEntries(codes.slice(lifted).flatMap((code) => Object.entries(POLICIES[code]))));
    const { status, json } = await send();
    outcomes.push(status < 300 ? 'accepted' : json['code']);
  }
  expect(outcomes).toEqual([...codes, 'accepted']);
}

test('a batch', async () => {
  const n = await filled();
  await expectOrder(n, ['required-key', 'confirmation-needed', 'review-required', 'rollout-required', 'schema-mismatch'], async () =>
    n.fixture.api.post(`${n.path}/batch`, { operations }, n.as('ann')),
  );
});

test('a dry run reports schema errors before it asks for review or a rollout', async () => {
  const n = await filled();
  await expectOrder(n, ['required-key', 'confirmation-needed', 'schema-mismatch', 'review-required', 'rollout-required'], async () =>
    n.fixture.api.post(`${n.path}/batch?dryRun=true`, { operations }, n.as('ann')),
  );
});

test('a dry run lists every refusal, with its key', async () => {
  const n = await filled();
  await n.setPolicy({
    ...Object.fromEntries(Object.values(POLICIES).flatMap((policy) => Object.entries(policy))),
    required: ['old0', 'old1'],
  });
  const all = [...operations, put('port', 'x', { type: 'number' }), put('new', '1', { ifMatch: '1:1' }), { op: 'delete', key: 'none' }];
  const { json } = await n.fixture.api.post(`${n.path}/batch?dryRun=true`, { operations: all }, n.as('ann'));
  const refusals = json['refusals'] as Refusal[];
  expect(json['code']).toBe('invalid-value');
  expect(refusals.filter(({ code }) => !code.endsWith('-required'))).toMatchObject([
    { code: 'invalid-value', key: 'port' },
    { code: 'required-key', key: 'old0', operation: 1, policy: n.name },
    { code: 'required-key', key: 'old1' },
    { code: 'confirmation-needed', confirm: n.name, deletions: OLD_KEYS.length + 1 },
    { code: 'schema-mismatch', key: 'pool', errors: [{ pointer: '/operations/0/value' }] },
    { code: 'version-conflict', key: 'new' },
    { code: 'entry-not-found', key: 'none' },
  ]);
  for (const needed of ['review-required', 'rollout-required'])
    expect(refusals.filter(({ code }) => code === needed).map(({ operation }) => operation)).toEqual([...all.keys()]);
});

test('a dry run responds alike to a right and a wrong guess of a restricted value', async () => {
  const n = await filled();
  await n.setPolicy(POLICIES['reveal-required']);
  for (const more of [{ description: 'Pool' }, { ifNoneMatch: '*' }]) {
    const guess = async (value: string): Promise<string> => {
      const { json } = await n.fixture.api.post(`${n.path}/batch?dryRun=true`, { operations: [put('pool', value, more)] }, n.as('ann'));
      return JSON.stringify({ ...json, instance: null });
    };
    expect(await guess('large')).toBe(await guess('small'));
    expect(await guess('small')).not.toContain('large');
  }
});

test('a dry run checks that a consumer keeps its key, as the write does', async () => {
  const source = await make({ sharedWith: ['shop'] });
  const consumer = await make({ inherits: [source.name] });
  const { api } = source.fixture;
  await api.put(`${source.path}/config/a`, { value: '1' });
  const keepResolvedAt = String((await api.put(`${consumer.path}/config/a`, { value: '2' })).json['updatedAt']);
  await expect.poll(() => Date.now()).toBeGreaterThan(Date.parse(keepResolvedAt));
  await api.delete(`${consumer.path}/config/a`);
  const send = async (query: string): Promise<unknown> =>
    (await api.post(`${source.path}/batch${query}`, { operations: [{ op: 'delete', key: 'a', keepResolvedAt }] })).json;
  expect([await send(''), await send('?dryRun=true')]).toMatchObject([
    { code: 'link-conflict' },
    { refusals: [{ code: 'link-conflict', key: 'a' }] },
  ]);
});

test('a batch keeps the types of many entries, also after a long run of texts', async () => {
  const n = await make({});
  await n.fixture.api.post(`${n.path}/batch`, { operations: Array.from({ length: 300 }, (_, at) => put(`text${at}`, 'a')) });
  await n.propose(
    'ann',
    OLD_KEYS.map((key) => put(key, '1', { type: 'number' })),
  );
  await n.act('ann', '1/publish');
  expect((await n.fixture.api.post(`${n.path}/batch`, { operations: OLD_KEYS.map((key) => put(key, '2')) })).status).toBe(200);
});

test('a restore', async () => {
  const n = await filled();
  await n.fixture.api.put(`${n.path}/config/pool`, { value: 'small' });
  await expectOrder(n, ['reveal-required', 'review-required', 'rollout-required', 'schema-mismatch'], async () =>
    n.fixture.api.post(`${n.path}/config/pool/restore`, { revision: 1 }, n.as('ann')),
  );
});

test('the deletion of a namespace', async () => {
  const n = await filled();
  await expectOrder(n, ['confirmation-needed', 'review-required'], async () => n.fixture.api.delete(n.path, n.as('ada')));
});

test('the publication of a change request', async () => {
  const n = await filled();
  await n.endFirstValues();
  const proposed = await n.propose(
    'ann',
    operations.map((operation) => ({ ...operation, revision: 1 })),
  );
  expect(proposed.status, proposed.text).toBe(201);
  await expectOrder(n, ['not-approved', 'rollout-required', 'required-key', 'schema-mismatch', 'confirmation-needed'], async () =>
    n.fixture.api.post(`${n.path}/change-requests/1/publish`, { iteration: 1 }, n.as('ann')),
  );
});

test('permissions and the types of values are checked before any policy', async () => {
  const n = await filled();
  await n.setPolicy(Object.fromEntries(Object.values(POLICIES).flatMap((policy) => Object.entries(policy))));
  const body = { operations: [...operations, put('port', 'eighty', { type: 'number' })] };
  const codeFor = async (who: string): Promise<unknown> => (await n.fixture.api.post(`${n.path}/batch`, body, n.as(who))).json['code'];
  expect([await codeFor('vic'), await codeFor('ann')]).toEqual(['forbidden', 'invalid-value']);
});
