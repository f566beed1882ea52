/** Behind the configurations in docs/operating/proxies.md, a request ends when its caller hangs up: `npm run test:release -- proxies`. */
import { request as httpsRequest } from 'node:https';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { accepted } from '../../cluster/http.ts';
import { keepingAgent, PROXIES, proxyFixture, startUpstream, withCases } from './proxy-fixture.ts';

const { cluster, ca, nodePair, startProxy, send } = await proxyFixture();

/** Below the time after which a proxy gives up on a connection, and tries another node. */
const PATIENCE_MS = 1500;

test.for(withCases(PROXIES, [{ connection: 'new' }, { connection: 'reused' }]))(
  'behind $title, a write that is abandoned on a $connection connection never replaces a newer one',
  async ({ connection, ...proxy }) => {
    const namespace = `${proxy.name}-${proxy.version}-${connection}`;
    const { url } = await startProxy(proxy);
    const entries = `${url}/api/v1/namespaces/${namespace}/config`;
    const agent = connection === 'reused' ? keepingAgent() : undefined;
    for (const _ of [...cluster.nodes, ...cluster.nodes])
      await accepted('the value is written', async () => send(`${entries}/k`, { method: 'PUT', body: { value: 'first' }, agent }));
    const leader = await cluster.leader();
    const frozen = cluster.others(leader)[0]!;
    onTestFinished(async () => {
      frozen.resume();
      await cluster.ready();
    });
    frozen.pause();

    const write = { method: 'PUT', body: { value: 'abandoned' }, agent, timeoutMs: PATIENCE_MS };
    await until('a write gets no response', async () => (await send(`${entries}/k`, write).then(() => '', String)).includes('nothing for'));
    expect((await cluster.put(leader, namespace, 'k', 'newer')).status).toBe(200);
    // One of these waits for the frozen node, and moves to another later than the abandoned write would.
    for (const _ of cluster.nodes)
      expect((await send(`${entries}/other`, { method: 'PUT', body: { value: 'patient' } })).status).toBeLessThan(300);
    frozen.resume();
    await accepted('the resumed node writes', async () => cluster.put(frozen, namespace, 'other', 'resumed'));
    expect((await send(`${entries}/k?consistency=linearizable`)).json['value']).toBe('newer');
  },
);

test.for(PROXIES)('behind $title, abandoned long polls and blocking queries end at the nodes', async (proxy) => {
  const { token } = await cluster.put(await cluster.leader(), 'polls', 'k', 'v');
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'polls', 'k');
  const { url } = await startProxy(proxy);
  const [resolved, consul] = [`${url}/api/v1/namespaces/polls/resolved`, `${url}/v1/kv/polls/k?wait=10m`];
  const headers = { 'if-none-match': (await send(resolved)).headers['etag'], prefer: 'wait=600' };
  const index = (await send(consul)).headers['x-consul-index'];
  const waiting = async (): Promise<number> =>
    (await Promise.all(cluster.nodes.map(async (node) => cluster.metric(node, 'confman_blocking_queries')))).reduce((a, b) => a + b);

  const caller = new AbortController();
  const addresses = cluster.nodes.flatMap(() => [resolved, `${consul}&index=${index}`]);
  const ends = Promise.allSettled(addresses.map(async (address) => send(address, { headers, signal: caller.signal })));
  await until('all wait', async () => (await waiting()) === addresses.length);
  caller.abort();
  expect((await ends).filter(({ status }) => status === 'fulfilled')).toEqual([]);
  await until('none waits', async () => (await waiting()) === 0);
});

test.for(PROXIES)('$title passes the body of a request that waits, and ends it when its client leaves', async (proxy) => {
  const open = new Map<string, string>();
  const address = await startUpstream(nodePair, (request, response) => {
    const { url = '' } = request;
    if (url.startsWith('/health')) response.end();
    else void request.toArray().then((chunks) => open.set(url, chunks.join('')));
    response.on('close', () => open.delete(url));
  });
  const { url } = await startProxy(proxy, address);
  for (const [method, path, body] of [
    ['POST', '/api/v1/permits', '{}'],
    ['GET', '/api/v1/watch', ''],
  ] as const) {
    const sent = httpsRequest(url + path, { ca, method })
      .on('error', () => undefined)
      .end(body);
    await until(`${path} arrives`, () => open.has(path));
    expect(open.get(path)).toBe(body);
    sent.destroy();
    await until(`${path} ends`, () => !open.has(path));
  }
});
