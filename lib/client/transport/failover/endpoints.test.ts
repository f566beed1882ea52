import { expect, onTestFinished, test } from 'vitest';
import { startTestApis } from '../../../../server/features/testing/test-api.ts';
import { createClient } from '../../create-client.ts';
import { EndpointList } from './endpoint-list.ts';
import { systemEnvironment } from '../../environment.ts';
import type { Fetch } from '../fetch.ts';

test('calls and streams return to the first endpoint once it is ready, and no call waits for it before', async () => {
  const apis = startTestApis({ nodes: ['n1', 'n2'] });
  onTestFinished(async () => apis.close());
  const endpoints = await apis.listen();
  const [near = '', far = ''] = endpoints;
  let [isDown, aheadMs] = [true, 0];
  const requested: string[] = [];
  const fetcher: Fetch = async (url, init) => {
    requested.push(url.replace(near, 'near').replace(far, 'far').replace(/\?.*/, ''));
    if (isDown && url.startsWith(near)) throw new TypeError('refused');
    return fetch(url, init);
  };
  const environment = { ...systemEnvironment, now: () => systemEnvironment.now() + aheadMs };
  const client = createClient({ endpoints, key: apis.adminKey, fetch: fetcher, environment, timeouts: { hedgeMs: Infinity } });
  await client.config.put('shop', 'k', { value: '1' });
  const view = await client.subscribe('shop');
  onTestFinished(() => view.close());
  const endpoint = async (): Promise<string | null> => (await client.config.get('shop', 'k')).meta.endpoint;

  requested.length = 0;
  aheadMs += 31_000;
  expect([await endpoint(), await endpoint()]).toEqual([far, far]);
  await expect.poll(() => requested.filter((url) => url.startsWith('near'))).toEqual(['near/health/ready']);

  isDown = false;
  aheadMs += 31_000;
  await expect.poll(() => requested).toContain('near/api/v1/watch');
  expect(await endpoint()).toBe(near);
  await client.config.put('shop', 'k', { value: '2' });
  expect(view.get('k')).toBe('2');
});

test("does not take a gateway's own success for the readiness of the first endpoint", async () => {
  let aheadMs = 0;
  const requested: string[] = [];
  const fetcher: Fetch = async (url) => {
    requested.push(url);
    return Response.json(url.startsWith('http://gateway') ? { status: 'ok' } : { items: [] });
  };
  const environment = { ...systemEnvironment, now: () => systemEnvironment.now() + aheadMs };
  const client = createClient({ endpoints: ['http://gateway', 'http://node'], fetch: fetcher, environment });
  await client.policies.list();
  requested.length = 0;
  while (requested.filter((url) => url.endsWith('/health/ready')).length < 3) {
    aheadMs += 31_000;
    expect((await client.policies.list()).meta.attempts).toBe(1);
    await new Promise(setImmediate);
  }
});

test('returns less often to an endpoint that is ready, but fails at once', () => {
  const returns: number[] = [];
  const endpoints = new EndpointList(['a', 'b'], 300);
  endpoints.recordFailure('a', 'down', 0, 0);
  for (let nowMs = 0; returns.length < 3; nowMs += 1000) {
    if (endpoints.takeFailbackCheck(nowMs, () => 0) === null) continue;
    endpoints.failBack(nowMs);
    returns.push(nowMs / 1000);
    endpoints.recordFailure(endpoints.begin(nowMs).url, 'down', nowMs, 0);
  }
  expect(returns).toEqual([15, 45, 105]);
});

test('stays with an endpoint until it fails, then takes the next, and at last the oldest failure', () => {
  const endpoints = new EndpointList(['a', 'b', 'c'], 300);
  // The second failure of `a` is that of a call which was sent before the first.
  const preferred = ['a', 'a', 'b', 'c', 'a'].map((url, nowMs) => {
    endpoints.recordFailure(url, 'down', nowMs, 0.9);
    return endpoints.begin(nowMs).url;
  });
  expect(preferred).toEqual(['b', 'b', 'c', 'a', 'b']);
});

test('spreads streams evenly over the endpoints that have not failed lately', () => {
  const picked = [0, 0.49, 0.5, 0.99].map((random) => {
    const endpoints = new EndpointList(['a', 'b', 'c', 'd'], 300);
    endpoints.recordFailure('b', 'down', 0, 0);
    endpoints.recordFailure('c', 'down', 60_000, 0);
    endpoints.recordFailure('a', 'down', 60_000, random, true);
    return endpoints.begin(60_000).url;
  });
  expect(picked).toEqual(['b', 'b', 'd', 'd']);
});
