/** Retries of a conditional change, for every kind of document. */
import { expect, test } from 'vitest';
import { SuiteApi, expectProblem } from '../http/testing/suite-api.ts';
import { SYSTEM_SOURCES } from '../services/settings.ts';
import { shardsFixture } from './shards/testing/shards-fixture.ts';

// No time passes, so that a node never rereads the registry by itself.
const fixture = shardsFixture(() => ({ nodes: ['n1', 'n2'], sources: { ...SYSTEM_SOURCES, monotonicMs: () => 0 } }));
const RULE = { issuer: 'https://id.example', when: [{ claim: 'sub', is: 'ci' }] };
const HOOK = { url: 'https://hooks.example', paused: true };

test.each([
  ['webhooks/once', HOOK, { ...HOOK, url: 'https://other.example' }],
  ['access-rules/once', { ...RULE, role: 'viewer' }, { ...RULE, role: 'editor' }],
  ['namespaces/shop/policy', { protected: true }, {}],
])('%s replays each response, although its precondition no longer holds', async (name, created, changed) => {
  const { api } = fixture();
  const path = `/api/v1/${name}`;
  for (const [step, send] of [
    async (headers: object) => api.put(path, created, { headers: { ...headers, 'if-none-match': '*' } }),
    async (headers: object) => api.put(path, changed, { headers: { ...headers, 'if-match': '"1"' } }),
    async (headers: object) => api.delete(path, { headers: { ...headers } }),
  ].entries()) {
    const first = await send({ 'idempotency-key': `step-${step}` });
    expect(first.json).toMatchObject({ revision: step + 1 });
    expect(await send({ 'idempotency-key': `step-${step}` })).toMatchObject({ status: first.status, json: first.json });
    expectProblem(await send({ 'idempotency-key': `other-${step}` }), step === 2 ? 'document-not-found' : 'version-conflict');
  }
});

test('a retry tells the other groups of a restriction that the first attempt could not', async () => {
  const { api, apis, urls } = fixture();
  await api.put('/api/v1/namespaces/shop/config/k', { value: 'v' });
  const other = new SuiteApi({ name: 'n2', baseUrl: () => urls[1]!, adminKey: () => apis.adminKey });
  expect((await other.post('/api/v1/cluster/groups', { id: 'g' })).status).toBe(201);
  const headers = { 'idempotency-key': 'restriction', 'if-none-match': '*' };
  const send = async (): Promise<unknown> => (await api.put('/api/v1/namespaces/shop/policy', { restricted: ['pin'] }, { headers })).json;
  apis.cluster.fates.push('commit', 'lose');
  expect([await send(), await send()]).toMatchObject([{ pending: ['g'] }, { pending: [] }]);
  expect(apis.cluster.engine('n1').read('g', { type: 'guard' }).restricts).toBe(true);
});
