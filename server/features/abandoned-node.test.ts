/** What a node serves once its data is no longer that of its cluster. */
import { expect, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { GROUP_METHOD } from '../services/routing/remote.ts';
import { routeTable } from './route-table.ts';
import { ENTRY, apiFixture, codeOf, sendRequest } from './testing/api-fixture.ts';

const start = apiFixture();

async function startAbandoned() {
  const { app, apis } = start();
  await sendRequest(app, 'PUT', ENTRY, { value: '1' });
  apis.cluster.engine('n1').abandonment.abort('accidental-cluster');
  return app;
}

test('by default every route is refused, but those that diagnose the node or confirm a backup', async () => {
  const app = await startAbandoned();
  const served: string[] = [];
  for (const { id, method, path } of routeTable(false)) {
    const response = await sendRequest(app, method, path.replaceAll(/:[a-z]+/g, 'a'));
    if (response.statusCode !== 503 || !response.body.includes('(accidental-cluster): ask another node')) served.push(id);
  }
  expect(served.toSorted().join(' ')).toBe('clusterStatus confirmBackup health metrics readability readiness');
  for (const path of ['/v1/kv/a/k', '/v1/status/leader'])
    expect((await sendRequest(app, 'GET', path)).body).toContain('has stopped serving');
  const { body } = await app.relay({ method: GROUP_METHOD, url: '/', headers: {}, body: null, principal: '' });
  expect(JSON.parse(Buffer.from(body).toString())).toEqual({ kind: 'not-here' });
});

test.each([ENTRY, '/api/v1/cluster', '/metrics'])('a key that the node does not know gets 503 from %s, and never 401', async (url) => {
  const app = await startAbandoned();
  const response = await app.inject({ url, headers: { 'x-api-key': `confman_${'a'.repeat(32)}` } });
  expect([response.statusCode, codeOf(response)]).toEqual([503, 'node-not-ready']);
});

test('a scheduled backup is sent to another node, and only an eventual one is made', async () => {
  const app = await startAbandoned();
  const refused = await sendRequest(app, 'POST', '/api/v1/backup');
  expect([refused.statusCode, codeOf(refused)]).toEqual([503, 'node-not-ready']);
  expect(refused.body).toContain('consistency eventual');
  const made = await sendRequest(app, 'POST', '/api/v1/backup?consistency=eventual');
  expect([made.statusCode, made.headers['x-confman-replica']]).toEqual([200, expect.stringContaining(';stale=?1')]);
});

test('the status is marked as stale, and has no token that a client could take to the real cluster', async () => {
  const response = await sendRequest(await startAbandoned(), 'GET', '/api/v1/cluster');
  expect(response.headers).not.toHaveProperty('x-confman-token');
  expect([response.statusCode, response.headers['x-confman-replica']]).toEqual([200, expect.stringContaining(';stale=?1')]);
});

test('the node is neither ready nor readable, but alive', async () => {
  const app = await startAbandoned();
  for (const probe of ['ready', 'readable'])
    expect((await app.inject(`/health/${probe}`)).json()).toMatchObject({ failing: ['abandoned'] });
  expect((await app.inject('/health')).statusCode).toBe(200);
});

test('open streams and long polls end', async () => {
  const { app, apis } = start();
  await sendRequest(app, 'PUT', '/api/v1/namespaces/a/config/k', { value: '1' });
  const [url] = await apis.listen();
  const headers = { 'x-api-key': apis.adminKey };
  const stream = await fetch(`${url}/api/v1/watch?namespace=a`, { headers });
  const index = (await fetch(`${url}/v1/kv/a/k`, { headers })).headers.get('x-consul-index');
  const poll = fetch(`${url}/v1/kv/a/k?index=${index}&wait=600s`, { headers });
  await until('the poll waits', async () => /^confman_blocking_queries 1$/m.test((await sendRequest(app, 'GET', '/metrics')).body));

  apis.cluster.engine('n1').abandonment.abort('log-replaced');
  expect([stream.status, await stream.text()]).toEqual([200, expect.stringContaining('retry:')]);
  expect(await (await poll).text()).toContain('log-replaced');
});
