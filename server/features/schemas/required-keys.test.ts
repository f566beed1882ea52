import { expect, test } from 'vitest';
import { apiFixture, sendRequest, codeOf } from '../testing/api-fixture.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';

const fixture = apiFixture();
const at = (namespace: string) => `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
const PROD = at('shop/prod');
const POLICY = `${at('shop')}/policy`;
const REQUIRED = { required: ['PORT', 'db/host'] };

async function start(...keys: readonly string[]) {
  const { app, apis } = fixture();
  for (const key of keys) await sendRequest(app, 'PUT', `${PROD}/config/${encodeURIComponent(key)}`, { value: '1' });
  const keysOf = async (namespace = PROD) =>
    (await sendRequest(app, 'GET', `${namespace}/config`)).json<{ items: { key: string }[] }>().items.map(({ key }) => key);
  return { app, apis, keysOf };
}

test('a required key cannot be deleted in any way, while the namespace is filled key by key', async () => {
  const { app, keysOf } = await start();
  expect((await sendRequest(app, 'PUT', POLICY, REQUIRED)).statusCode).toBe(200);
  for (const key of ['other', 'PORT'])
    expect((await sendRequest(app, 'PUT', `${PROD}/config/${key}`, { value: '1' })).statusCode).toBe(201);
  const operations = [
    { op: 'put', key: 'PROT', value: '1' },
    { op: 'delete', key: 'PORT' },
  ];
  const request = { title: 'Typo', operations: operations.map((one, revision) => ({ ...one, revision })) };
  for (const [method, url, body] of [
    ['DELETE', `${PROD}/config/PORT`],
    ['POST', `${PROD}/batch`, { operations }],
    ['POST', `${PROD}/batch?dryRun=true`, { operations }],
    ['POST', `${PROD}/change-requests`, request],
    ['DELETE', '/v1/kv/shop/prod/PORT'],
    ['DELETE', '/v1/kv/shop/?recurse'],
    ['PUT', '/v1/txn', [{ KV: { Verb: 'delete', Key: 'shop/prod/PORT' } }]],
    ['PUT', '/v1/txn', [{ KV: { Verb: 'delete-tree', Key: 'shop/prod/' } }]],
  ] as const)
    expect((await sendRequest(app, method, url, body)).body, `${method} ${url}`).toContain('the policy of shop requires PORT');
  expect((await sendRequest(app, 'POST', `${PROD}/batch`, { operations })).json()).toMatchObject({ code: 'required-key', operation: 1 });
  expect(await keysOf()).toEqual(['PORT', 'other']);
  expect((await sendRequest(app, 'PUT', `${PROD}/config/PORT`, { value: '2' })).statusCode).toBe(200);
  expect((await sendRequest(app, 'DELETE', `${PROD}/config/other`)).statusCode).toBe(200);
});

test('a recursive Consul deletion that meets a required key deletes nothing', async () => {
  const { app, keysOf } = await start('PORT');
  await sendRequest(app, 'PUT', `${at('shop/dev')}/config/other`, { value: '1' });
  await sendRequest(app, 'PUT', POLICY, REQUIRED);
  expect((await sendRequest(app, 'DELETE', '/v1/kv/shop/?recurse')).body).toContain('requires PORT');
  expect([await keysOf(at('shop/dev')), await keysOf()]).toEqual([['other'], ['PORT']]);
});

test.each([
  ['shop/prod', 'db/host', 'required-key'],
  ['shop/prod/db', 'host', 'required-key'],
  ['shop', 'prod/db/host', 'required-key'],
  ['shop', 'prod/PORT', 'required-key'],
  ['shop/prod', 'host', undefined],
  ['shop/prod/old', 'PORT', undefined],
  ['shop/dev', 'PORT', undefined],
])('deleting %s %s under the policy of shop/prod: %s', async (namespace, key, code) => {
  const { app } = await start();
  const url = `${at(namespace)}/config/${encodeURIComponent(key)}`;
  await sendRequest(app, 'PUT', url, { value: '1' });
  await sendRequest(app, 'PUT', `${PROD}/policy`, { ...REQUIRED, except: ['shop/prod/old'] });
  expect((await sendRequest(app, 'DELETE', url)).json<{ code?: string }>().code).toBe(code);
});

test('a request that was opened before the key was required is not published, also not in an emergency', async () => {
  const { app, keysOf } = await start('PORT');
  await sendRequest(app, 'POST', `${PROD}/change-requests`, { title: 'Remove', operations: [{ op: 'delete', key: 'PORT', revision: 1 }] });
  await sendRequest(app, 'PUT', POLICY, REQUIRED);
  const url = `${PROD}/change-requests/1`;
  for (const more of [{}, { whenApproved: true }, { emergency: 'outage' }, { rollout: { stages: [50, 100] } }])
    expect(codeOf(await sendRequest(app, 'POST', `${url}/publish`, { iteration: 1, ...more })), JSON.stringify(more)).toBe('required-key');
  expect((await sendRequest(app, 'GET', url)).json()).toMatchObject({ status: 'It deletes a required key: edit the request.' });
  expect(await keysOf()).toEqual(['PORT']);
});

test('deleting a namespace with required keys needs a confirmation', async () => {
  const { app } = await start('PORT');
  await sendRequest(app, 'PUT', POLICY, REQUIRED);
  expect(codeOf(await sendRequest(app, 'DELETE', PROD))).toBe('confirmation-needed');
  expect((await sendRequest(app, 'DELETE', `${PROD}?confirm=shop%2Fprod`)).statusCode).toBe(200);
});

test('a comparison has a row for a required key that all namespaces lack', async () => {
  const { app } = await start('PORT');
  await sendRequest(app, 'PUT', `${at('shop/dev')}/config/other`, { value: '1' });
  await sendRequest(app, 'PUT', POLICY, REQUIRED);
  const { items } = (await sendRequest(app, 'GET', '/api/v1/compare?namespace=shop/dev&namespace=shop/prod')).json<{ items: unknown[] }>();
  expect(items).toMatchObject([
    { key: 'PORT', cells: [{ state: 'missing', required: true }, { state: 'present' }] },
    { key: 'db/host', state: 'missing', cells: [{ required: true }, { required: true }] },
    { key: 'other', cells: [{ state: 'present' }, expect.not.objectContaining({ required: true })] },
  ]);
});

test('a policy names where a required key is missing, and what is no longer required', async () => {
  const { app } = await start('PORT');
  for (const query of ['?dryRun=true', ''])
    expect((await sendRequest(app, 'PUT', POLICY + query, REQUIRED)).json()).toMatchObject({
      warnings: ['the required key db/host is missing in shop/prod'],
    });
  expect((await sendRequest(app, 'GET', `${PROD}/policy`)).json()).toMatchObject({
    inForce: { required: [{ value: 'PORT', from: 'shop' }, {}] },
  });
  const weaker = async (policy: object) =>
    (await sendRequest(app, 'PUT', `${POLICY}?dryRun=true`, policy)).json<{ weaker: string[] }>().weaker;
  expect(await weaker({ required: ['db/host'] })).toEqual(['PORT is no longer required by the policy of shop']);
  expect(await weaker({ ...REQUIRED, except: ['shop/prod'] })).toEqual([expect.stringContaining('shop/prod')]);
  expect((await sendRequest(app, 'PUT', POLICY, { required: ['db/*'] })).body).toContain('not a pattern');
});

test('a required key is kept in an encrypted cluster, before and after a move to another group', async () => {
  const t = await EncryptionFixture.start();
  const { api } = t.fixture;
  await t.activate(OLD_KEY);
  await t.settle();
  await t.write('encrypted-value');
  await t.setPolicy({ required: ['k'] });
  for (const group of [null, 'g']) {
    if (group !== null) {
      await t.fixture.group(group);
      await t.fixture.routed('shop', group);
    }
    const refused = [
      await api.delete(`${t.path}/config/k`),
      await t.propose('root', [{ op: 'delete', key: 'k' }]),
      await api.delete(t.path),
    ];
    expect(refused.map(({ json }) => json['code'])).toEqual(['required-key', 'required-key', 'confirmation-needed']);
  }
  expect([await t.entries(), t.tablesWith('encrypted-value')]).toEqual([['k=encrypted-value@1'], []]);
  await t.setPolicy({});
  expect((await api.delete(`${t.path}/config/k`)).status).toBe(200);
});
