import { describe, expect, test } from 'vitest';
import { apiFixture, sendRequest, codeOf } from '../testing/api-fixture.ts';

const fixture = apiFixture();

const at = (namespace: string) => `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
const PROD = at('shop/prod');
const POLICY = `${at('shop')}/policy`;
const POOL = { schemas: [{ keys: 'pool*', schema: { type: 'integer', maximum: 100 } }] };
const number = (value: number) => ({ value: String(value), type: 'number' });

async function withSchema(schema: unknown) {
  const { app } = fixture();
  expect((await sendRequest(app, 'PUT', POLICY, { schemas: [{ keys: '**', schema }] })).statusCode).toBe(200);
  return async (type: string, value: string, key = 'k') => sendRequest(app, 'PUT', `${PROD}/config/${key}`, { type, value });
}

describe('schemas', () => {
  test('guard every way to store a value, and leave old entries readable', async () => {
    const { app } = fixture();
    await sendRequest(app, 'PUT', `${PROD}/config/pool`, number(500));
    await sendRequest(app, 'PUT', POLICY, POOL);
    const batch = {
      operations: [
        { op: 'put', key: 'other', value: 'x' },
        { op: 'put', key: 'pool', value: '101' },
      ],
    };
    for (const [method, url, body] of [
      ['PUT', `${PROD}/config/pool`, { value: '101' }],
      ['PUT', `${PROD}/config/pool?dryRun=true`, { value: '101' }],
      ['POST', `${PROD}/batch`, batch],
      ['POST', `${PROD}/batch?dryRun=true`, batch],
      ['POST', `${PROD}/config/pool/restore`, { revision: 1 }],
      ['PUT', '/v1/kv/shop/prod/pool', 101],
      ['PUT', '/v1/txn', [{ KV: { Verb: 'set', Key: 'shop/prod/pool', Value: btoa('101') } }]],
    ] as const)
      expect((await sendRequest(app, method, url, body)).body, `${method} ${url}`).toContain('must be at most 100');
    expect((await sendRequest(app, 'GET', `${PROD}/config`)).json()).toMatchObject({ items: [{ key: 'pool', value: '500', revision: 1 }] });
    expect((await sendRequest(app, 'PUT', `${PROD}/config/pool`, { value: '100' })).json()).toMatchObject({ type: 'number', revision: 2 });
  });

  test('accumulate along the path, apart from exceptions', async () => {
    const { app } = fixture();
    await sendRequest(app, 'PUT', POLICY, { ...POOL, except: ['shop/dev'] });
    await sendRequest(app, 'PUT', `${PROD}/policy`, { schemas: [{ keys: 'pool', schema: { minimum: 10, maximum: 999 } }] });
    expect((await sendRequest(app, 'PUT', `${PROD}/config/pool`, number(500))).json()).toMatchObject({
      status: 422,
      errors: [{ policy: 'shop' }],
    });
    expect((await sendRequest(app, 'PUT', `${PROD}/config/pool`, number(5))).json()).toMatchObject({ errors: [{ policy: 'shop/prod' }] });
    expect((await sendRequest(app, 'PUT', `${at('shop/dev')}/config/pool`, number(500))).statusCode).toBe(201);
  });

  test('cannot be evaded by another type', async () => {
    const put = await withSchema({ maximum: 100 });
    for (const [type, value] of [
      ['text', '500'],
      ['json', '"500"'],
      ['json', '[500]'],
      ['yaml', ''],
      ['yaml', '.nan'],
      ['yaml', '5\n---\n500'],
      ['yaml', '&a [*a]'],
    ] as const)
      expect(codeOf(await put(type, value)), `${type} ${value}`).toBe('schema-mismatch');
    expect((await put('yaml', '---\n5\n---\n')).statusCode).toBe(201);
  });

  test('name the location of each error in JSON and YAML', async () => {
    const put = await withSchema({
      $defs: { port: { maximum: 9 } },
      properties: { 'a/b': { items: { $ref: '#/$defs/port' } } },
      additionalProperties: false,
    });
    const error = { key: 'k', pointer: '/value', valuePointer: '/a~1b/1', detail: 'must be at most 9' };
    expect((await put('json', '{"a/b": [{"x": 1, "y": 2},\n  10], "typo": 1}')).json()).toMatchObject({
      errors: [
        { ...error, line: 2, column: 3 },
        { valuePointer: '/typo', detail: 'is not allowed' },
      ],
    });
    expect((await put('yaml', '{}\n---\na/b:\n  - 1\n  - 10\n')).json()).toMatchObject({ errors: [{ ...error, line: 5, column: 5 }] });
    expect((await put('yaml', '<<: {a/b: [1, 10]}')).json()).toMatchObject({ errors: [error] });
    expect((await put('json', JSON.stringify({ 'a/b': Array.from({ length: 50 }, () => 10) }))).json()).toHaveProperty('errors.length', 20);
  });

  test('quote no part of a secret', async () => {
    const put = await withSchema({ properties: { pin: { maximum: 9 }, word: { enum: ['a'] } }, additionalProperties: false });
    const response = await put('json', '{"pin": 987654321, "word": "hunter2", "hunter3": 1}', 'password');
    expect(response.json()).toMatchObject({ errors: [{ valuePointer: '/pin' }, { valuePointer: '/word' }, { valuePointer: '/*' }] });
    expect(response.body).not.toMatch(/987654321|hunter/);
  });

  test('stop at a reference that never ends', async () => {
    const put = await withSchema({ $ref: '#' });
    expect(codeOf(await put('text', 'x'))).toBe('schema-too-slow');
  });

  test('are refused when invalid or unsupported', async () => {
    const { app } = fixture();
    for (const [schema, text] of [
      [{ type: 'int' }, '/type must be one or several of'],
      [{ properties: { a: { maximum: '5' } } }, '/properties/a/maximum must be a number'],
      [{ properties: { a: 'string' } }, 'a schema must be an object'],
      [{ pattern: '(' }, 'regular expression'],
      [{ $ref: 'other.json' }, 'nothing is fetched'],
      [{ $ref: '#/hidden', hidden: { minimum: 'x' } }, 'must be a number'],
      [{ $dynamicRef: '#a' }, 'not supported'],
      [{ $schema: 'http://json-schema.org/draft-03/schema#' }, 'must name draft 4'],
      [{ title: 'x'.repeat(300_000) }, '256 KiB'],
      [JSON.parse(`${'{"not":'.repeat(64)}{}${'}'.repeat(64)}`) as object, '64 levels'],
    ] as const) {
      const response = await sendRequest(app, 'PUT', POLICY, { schemas: [{ keys: 'k', schema }] });
      expect([codeOf(response), response.body]).toEqual(['invalid-schema', expect.stringContaining(text)]);
    }
  });

  test('show typos, stored mismatches and what gets weaker before they are saved', async () => {
    const { app } = fixture();
    for (const part of [0, 1])
      await sendRequest(app, 'POST', `${PROD}/batch`, {
        operations: Array.from({ length: 110 }, (_, n) => ({ op: 'put', key: `pool-${part}-${n}`, ...number(part * 110 + n) })),
      });
    await sendRequest(app, 'PUT', `${at('shopping')}/config/pool`, number(500));
    const preview = (await sendRequest(app, 'PUT', `${POLICY}?dryRun=true`, POOL)).json<object>();
    expect(preview).toMatchObject({ mismatches: { count: 119, checked: 220, complete: true } });
    expect(preview).toHaveProperty('mismatches.items.length', 100);
    await sendRequest(app, 'PUT', POLICY, POOL);
    expect((await sendRequest(app, 'GET', `${PROD}/schema-mismatches?limit=110`)).json()).toHaveProperty('items.length', 9);
    expect((await sendRequest(app, 'PUT', POLICY, { schemas: [{ keys: 'pool*', schema: { maxmum: 5 } }] })).json()).toMatchObject({
      warnings: ['schema for pool*, /maxmum: unknown keyword: it has no effect'],
      weaker: ['the schema for pool* changes, and may accept more'],
    });
    expect((await sendRequest(app, 'GET', '/api/v1/audit?action=policy.weakened')).json()).toHaveProperty('items.length', 1);
  });
});

test('the dry run of a batch is refused exactly like the batch, and writes nothing', async () => {
  const { app } = fixture();
  const keys = Array.from({ length: 11 }, (_, n) => `k${n}`);
  await sendRequest(app, 'POST', `${PROD}/batch`, { operations: keys.map((key) => ({ op: 'put', key, ...number(1) })) });
  await sendRequest(app, 'PUT', POLICY, { protected: true });
  const deletions = keys.map((key) => ({ op: 'delete', key }));
  for (const [code, operations] of [
    ['confirmation-needed', deletions],
    ['invalid-value', [{ op: 'put', key: 'k0', value: 'one' }]],
    ['entry-not-found', [{ op: 'delete', key: 'absent' }]],
    ['version-conflict', [{ op: 'put', key: 'k0', value: '2', ifNoneMatch: '*' }]],
  ] as const)
    for (const query of ['?dryRun=true', ''])
      expect(codeOf(await sendRequest(app, 'POST', `${PROD}/batch${query}`, { operations }))).toBe(code);
  expect((await sendRequest(app, 'POST', `${PROD}/batch?dryRun=true&confirm=shop%2Fprod`, { operations: deletions })).statusCode).toBe(200);
  expect((await sendRequest(app, 'GET', PROD)).json()).toMatchObject({ entries: 11 });
});

test('an editor restores a key into a deleted namespace right after a policy change', async () => {
  const { app } = fixture();
  const { secret } = (await sendRequest(app, 'POST', '/api/v1/keys', { name: 'ed', role: 'editor' })).json<{ secret: string }>();
  await sendRequest(app, 'PUT', `${PROD}/config/k`, { value: 'v' });
  await sendRequest(app, 'DELETE', PROD);
  expect((await sendRequest(app, 'PUT', POLICY, { label: 'shop' })).statusCode).toBe(200);
  expect(
    (await sendRequest(app, 'POST', `${PROD}/config/k/restore`, { revision: 1 }, { authorization: `Bearer ${secret}` })).statusCode,
  ).toBe(200);
});
