/** A token is honoured in every header in which a response has it, by each way of serving a request. Node n3 applies nothing. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { until } from '../../testing/harness/until.ts';
import { TOKEN_HEADERS } from '../consistency/token-headers.ts';
import { type TestApis, startTestApis } from '../features/testing/test-api.ts';

const ENTRY = entryPath('shop', 'k');
const NO_WAIT = { 'x-confman-max-wait': '0s' };
let apis: TestApis;
let urls: readonly string[];
let oldToken = '';
let newToken = '';

const send = async (node: number, path: string, headers: Readonly<Record<string, string>>, init: RequestInit = {}): Promise<Response> =>
  fetch(`${urls[node - 1]}${path}`, { ...init, redirect: 'manual', headers: { 'x-api-key': apis.adminKey, ...headers } });
async function put(value: string): Promise<string> {
  const response = await send(1, ENTRY, { 'content-type': 'application/json' }, { method: 'PUT', body: JSON.stringify({ value }) });
  return response.headers.get('x-confman-token') ?? '';
}
async function outcome(node: number, path: string, headers: Readonly<Record<string, string>>): Promise<string> {
  const response = await send(node, path, { ...NO_WAIT, ...headers });
  const { value, code } = (await response.json()) as { readonly value?: string; readonly code?: string };
  return `${response.status} ${code ?? value}`;
}

beforeAll(async () => {
  apis = startTestApis({ nodes: ['n1', 'n2', 'n3'] });
  urls = await apis.listen();
  oldToken = await put('old');
  await send(3, ENTRY, { 'x-confman-min-version': oldToken });
  apis.cluster.engine('n3').pauseApply(true);
  newToken = await put('new');
});
afterAll(async () => apis.close());

describe.each(TOKEN_HEADERS)('%s', (name) => {
  test.each([ENTRY, '/api/v1/namespaces/shop/config', '/api/v1/namespaces/shop/resolved', '/api/v1/watch?namespace=shop'])(
    'keeps a node that is behind from serving %s',
    async (path) => {
      expect(await outcome(3, path, { [name]: newToken })).toBe('503 version-not-reached');
    },
  );

  test('is relayed and redirected', async () => {
    expect(await outcome(2, ENTRY, { [name]: newToken, 'x-confman-node': 'n3' })).toBe('503 version-not-reached');
    expect(await outcome(3, ENTRY, { [name]: newToken, 'x-confman-on-timeout': 'forward' })).toBe('200 new');
    expect((await send(3, ENTRY, { ...NO_WAIT, [name]: newToken, 'x-confman-on-timeout': 'redirect' })).status).toBe(307);
  });

  test('keeps caches from answering', async () => {
    expect((await send(3, ENTRY, {})).headers.get('vary')?.split(', ')).toContain(name);
    expect((await send(3, ENTRY, { [name]: oldToken })).headers.get('cache-control')).toBe('private, no-store');
  });

  test('is named if its value is no token', async () => {
    const response = await send(1, ENTRY, { [name]: 'latest' });
    expect(await response.json()).toMatchObject({ code: 'invalid-version-token', errors: [{ parameter: name }] });
  });

  test('is merged with the others, also by a relay', async () => {
    const older = Object.fromEntries(TOKEN_HEADERS.map((other) => [other, oldToken]));
    expect(await outcome(3, ENTRY, older)).toBe('200 old');
    expect(await outcome(3, ENTRY, { ...older, [name]: newToken })).toBe('503 version-not-reached');
    expect(await outcome(2, `${ENTRY}?node=n3`, { ...older, [name]: newToken })).toBe('503 version-not-reached');
  });
});

test('a relay merges a header with the query', async () => {
  for (const [header, query] of [
    [newToken, oldToken],
    [oldToken, newToken],
  ] as const)
    expect(await outcome(2, `${ENTRY}?node=n3&minVersion=${query}`, { 'x-confman-token': header })).toBe('503 version-not-reached');
});

test('a misspelt header is refused with the right name', async () => {
  for (const path of [ENTRY, `${ENTRY}?node=n2`, '/v1/kv/shop/k?stale']) {
    const response = await send(3, path, { 'X-Confman-MinVersion': newToken });
    expect([response.status, await response.text()]).toEqual([400, expect.stringMatching(/x-confman-minversion: .*X-Confman-Min-Version/)]);
  }
});

test("a stale read of Consul's protocol waits for a token", async () => {
  const behind = apis.cluster.engine('n3');
  expect(await (await send(3, '/v1/kv/shop/k?stale&raw', {})).text()).toBe('old');
  const reads = TOKEN_HEADERS.map(async (name) => (await send(3, '/v1/kv/shop/k?stale&raw', { [name]: newToken })).text());
  await until('the reads wait', () => behind.waiters() === reads.length);
  behind.pauseApply(false);
  expect(await Promise.all(reads)).toEqual(['new', 'new', 'new']);
});
