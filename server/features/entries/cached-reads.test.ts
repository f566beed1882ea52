/** Responses from the read cache are authorized, and checked for freshness, like any other. */
import { expect, test, vi } from 'vitest';
import { ENTRY, apiFixture, sendRequest } from '../testing/api-fixture.ts';

const start = apiFixture();
const URLS = [ENTRY, '/api/v1/namespaces/a/config?values=true'];

test.each(URLS)('%s is cached for all callers, and served only to those who may read it now', async (url) => {
  const { app, apis } = start();
  const keyFor = async (namespace: string): Promise<{ id: string; secret: string }> =>
    (await sendRequest(app, 'POST', '/api/v1/keys', { name: namespace, role: 'viewer', scope: [namespace] })).json();
  const [own, other] = [await keyFor('a'), await keyFor('b')];
  const as = async ({ secret }: typeof own) => sendRequest(app, 'GET', url, undefined, { authorization: `Bearer ${secret}` });
  await sendRequest(app, 'PUT', ENTRY, { value: 'größe' });
  const first = await sendRequest(app, 'GET', url);
  expect(first.payload).toContain('"größe"');

  const elsewhere = await sendRequest(app, 'PUT', '/api/v1/namespaces/b/config/k', { value: 'v' });
  const engine = apis.cluster.engines[0]!;
  const read = vi.spyOn(engine, 'read');
  const again = await as(own);
  expect([again.payload, again.headers['x-confman-version']]).toEqual([first.payload, elsewhere.headers['x-confman-version']]);
  expect(read.mock.calls.filter(([, { type }]) => type.startsWith('entr'))).toEqual([]);

  expect((await as(other)).statusCode).toBe(403);
  await sendRequest(app, 'DELETE', `/api/v1/keys/${own.id}`);
  expect((await sendRequest(app, 'GET', url)).statusCode).toBe(200);
  expect((await as(own)).statusCode).toBe(401);
  engine.condition = 'quarantined';
  expect((await sendRequest(app, 'GET', url)).statusCode).toBe(503);
});

test('a lagging node reports its lag, and never answers a newer version from memory', async () => {
  const { app, apis } = start({ nodes: ['n1', 'n2'] });
  const follower = apis.apps[1]!;
  await sendRequest(app, 'PUT', ENTRY, { value: 'one' });
  for (const url of URLS) await sendRequest(follower, 'GET', url);
  apis.cluster.engine('n2').pauseApply(true);
  const { headers } = await sendRequest(app, 'PUT', ENTRY, { value: 'two' });
  const demand = { 'x-confman-min-version': String(headers['x-confman-version']), 'x-confman-max-wait': '0s' };
  for (const url of URLS) {
    expect((await sendRequest(follower, 'GET', url)).headers['x-confman-replica']).toContain(';lag=1');
    expect((await sendRequest(follower, 'GET', url, undefined, demand)).statusCode).toBe(503);
  }
  apis.cluster.engine('n2').pauseApply(false);
  for (const url of URLS) expect((await sendRequest(follower, 'GET', url, undefined, demand)).payload).toContain('"two"');
});

test.each(URLS)('%s has the same body with and without the cache, and the metrics show its use', async (url) => {
  const bodies: string[] = [];
  for (const readCacheBytes of [0, 2 ** 20]) {
    const { app } = start({ settings: { readCacheBytes } });
    await sendRequest(app, 'PUT', ENTRY, { value: '{"value":"ü"}', type: 'json', message: ',"value":' });
    for (let n = 0; n < 3; n += 1) bodies.push((await sendRequest(app, 'GET', url)).payload.replaceAll(/\d{4}-[\d:.T-]+Z/g, 'time'));
    const { payload } = await sendRequest(app, 'GET', '/metrics');
    expect(payload).toContain(`confman_read_cache_hits_total ${readCacheBytes === 0 ? 0 : 2}\n`);
    expect(payload).toContain(`confman_read_cache_max_bytes ${readCacheBytes}\n`);
  }
  expect([...new Set(bodies)]).toEqual([expect.stringContaining('ü')]);
});
