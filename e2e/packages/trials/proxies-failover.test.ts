/** What the configurations in docs/operating/proxies.md do when nodes fail: `npm run test:release -- proxies`. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import { QUICK_ELECTIONS } from '../../cluster/cluster.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { accepted } from '../../cluster/http.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { dropConnectionRequests, startSwitch } from './dead-machine.ts';
import { HAPROXIES, keepingAgent, NGINXES, PROXIES, proxyFixture, startUpstream, withCases } from './proxy-fixture.ts';

const { cluster, ca, nodePair, startProxy, send } = await proxyFixture(QUICK_ELECTIONS);

const FAULTS = {
  frozen: async (bad: NodeProcess) => bad.pause(),
  'cut off': async (bad: NodeProcess) => cluster.lab(bad, { dropPeers: cluster.others(bad).map(({ id }) => id) }),
  stalled: async (bad: NodeProcess) => cluster.lab(bad, { holdApply: true }),
} as const;

async function heal(): Promise<void> {
  for (const node of cluster.nodes) {
    node.resume();
    await cluster.lab(node, { holdApply: false, dropPeers: [] });
  }
  await cluster.ready();
}

/** Kills nodes until the end of the test. Their ports refuse connection requests, or drop them as if the machines were switched off. */
async function takeDown(nodes: readonly NodeProcess[], how: 'refuses' | 'drops'): Promise<void> {
  await Promise.all(nodes.map(async (node) => node.kill()));
  const ends = how === 'drops' ? await Promise.all(nodes.map(async ({ url }) => dropConnectionRequests(Number(new URL(url).port)))) : [];
  onTestFinished(async () => {
    for (const end of ends) await end();
    for (const node of nodes) node.start();
    await cluster.ready();
  });
}

const BURST = 5;
const burst = async <T>(call: () => Promise<T>): Promise<T[]> => Promise.all(Array.from({ length: BURST }, call));

/** The manual's time for HAProxy to notice a fault. */
const NOTICE_MS = 10_000;
const ROUNDS = 6;
/** Only a request that hangs takes this long. It is below the time after which the client repeats a write. */
const DEADLINE_MS = 10_000;
const PACE_MS = 500;

/**
 * Makes a pair of calls in a row and then a burst, from now on.
 *
 * @returns the distinct results of `ROUNDS` rounds, which begin `NOTICE_MS` after `event`
 */
async function observe(call: () => Promise<string>, event: Promise<unknown> = Promise.resolve()): Promise<readonly string[]> {
  let fromMs = Infinity;
  const begin = (): void => void (fromMs = performance.now() + NOTICE_MS);
  event.then(begin, begin);
  const attempt = async (): Promise<string> => call().catch((error: unknown) => `failed: ${String(error)}`);
  const rounds: string[][] = [];
  while (rounds.length < ROUNDS) {
    const counts = performance.now() >= fromMs;
    const results = [await attempt(), await attempt(), ...(await burst(attempt))];
    if (counts) rounds.push(results);
    await sleep(PACE_MS);
  }
  return [...new Set(rounds.flat())];
}

test.for(
  withCases(HAPROXIES, [
    { role: 'follower', fault: 'frozen' },
    { role: 'follower', fault: 'cut off' },
    { role: 'follower', fault: 'stalled' },
    { role: 'leader', fault: 'frozen' },
  ] as const),
)('with a $role that is $fault, $title serves current data', async ({ role, fault, ...proxy }) => {
  const namespace = `${role}-${fault.replace(' ', '-')}-${proxy.version}`;
  const leader = await cluster.leader();
  const old = await cluster.put(leader, namespace, 'k', 'old');
  for (const node of cluster.nodes) await cluster.getAt(old.token, node, namespace, 'k');
  let { token } = old;
  const { url, folder } = await startProxy(proxy);
  const open = (file: string) => {
    const { client, close } = createNodeClient({ endpoints: [url], key: cluster.adminKey, ca, lastKnownGoodFile: join(folder, file) });
    onTestFinished(async () => close());
    return client;
  };
  const [reader, service, writer] = [open('reader'), open('service'), open('writer')];
  for (const client of [reader, service]) await client.config.get(namespace, 'k');
  const options = { timeoutMs: DEADLINE_MS };
  const read = async (client: typeof reader): Promise<string> => {
    const { data, meta } = await client.config.get(namespace, 'k', options);
    return meta.fromCache ? `saved ${data.value}` : data.value;
  };
  const plain = async (path: string): Promise<string> => (await send(url + path, { ...options, headers: { accept: 'text/plain' } })).text;
  const entry = `/api/v1/namespaces/${namespace}/config/k`;
  const callers = {
    client: async () => read(reader),
    'client with a token': async () => read(service.withToken(token)),
    'client writes': async () => writer.config.put(namespace, 'other', { value: 'v' }, options).then(() => 'new'),
    'REST with a token': async () => plain(`${entry}?minVersion=${token}`),
    Consul: async () => plain(`/v1/kv/${namespace}/k?raw`),
    REST: async () => plain(entry),
    'stale Consul': async () => plain(`/v1/kv/${namespace}/k?raw&stale`),
  };

  onTestFinished(heal);
  const bad = role === 'leader' ? leader : cluster.others(leader)[0]!;
  await FAULTS[fault](bad);
  const written = until('the value is written', async () => {
    const response = await cluster.put(await cluster.leader(cluster.others(bad)), namespace, 'k', 'new');
    if (response.status === 200) token = response.token;
    return response.status === 200;
  });
  await Promise.all(Object.entries(callers).map(async ([name, call]) => expect.soft(await observe(call, written), name).toEqual(['new'])));
  await written;
});

/** Opens long polls and both kinds of blocking query, until one of each waits at `node`. @returns how each will end */
async function openWaits(url: string, namespace: string, node: NodeProcess): Promise<readonly Promise<string>[]> {
  const { token } = await cluster.put(await cluster.leader(), namespace, 'k', 'old');
  for (const each of cluster.nodes) await cluster.getAt(token, each, namespace, 'k');
  const [resolved, consul] = [`${url}/api/v1/namespaces/${namespace}/resolved`, `${url}/v1/kv/${namespace}/k?wait=10m`];
  const headers = { 'if-none-match': (await send(resolved)).headers['etag'], prefer: 'wait=600' };
  const index = (await send(`${consul}&stale`)).headers['x-consul-index'];
  const ends: Promise<string>[] = [];
  const waitsAt = async (each: NodeProcess): Promise<number> => cluster.metric(each, 'confman_blocking_queries');
  const allWait = async (): Promise<boolean> => (await Promise.all(cluster.nodes.map(waitsAt))).reduce((a, b) => a + b) === ends.length;
  for (const [at, address] of [resolved, `${consul}&index=${index}&stale`, `${consul}&index=${index}`].entries())
    while ((await waitsAt(node)) <= at) {
      // A request that nothing ends early gets this timeout.
      const response = send(address, { headers, timeoutMs: 300_000 });
      ends.push(response.then(({ status, text }) => `${status} ${/new|bmV3/.test(text) ? 'new' : 'old'}`, String));
      await until('the request waits', allWait);
    }
  return ends;
}

test.for(
  withCases(HAPROXIES, [
    { fault: 'frozen', expected: [] },
    { fault: 'cut off', expected: ['200 old', '304 old'] },
  ] as const),
)('behind $title, the requests that wait at a follower end when it is $fault', async ({ fault, expected, ...proxy }) => {
  const namespace = `waits-${fault.replace(' ', '-')}-${proxy.version}`;
  const bad = cluster.others(await cluster.leader())[0]!;
  const ends = await openWaits((await startProxy(proxy)).url, namespace, bad);
  onTestFinished(heal);
  await FAULTS[fault](bad);
  await accepted('the value is written', async () => cluster.put(await cluster.leader(cluster.others(bad)), namespace, 'k', 'new'));
  // From a frozen node, HAProxy 2.6 moves a request to another one, where it finds the change. 3.4 closes its connection.
  const usual = fault === 'frozen' ? ['200 new', 'Error: socket hang up'] : ['200 new'];
  expect((await Promise.all(ends)).filter((end) => !usual.includes(end)).toSorted()).toEqual(expected);
});

test.for(HAPROXIES)('behind $title, a watch outlasts the loss of the quorum', async (proxy) => {
  const { url } = await startProxy(proxy);
  const headers = { authorization: `Bearer ${cluster.adminKey}` };
  const watch = httpsRequest(`${url}/api/v1/watch?namespace=outlasts&consistency=eventual`, { ca, headers }).end();
  onTestFinished(() => void watch.destroy());
  const [stream] = (await once(watch, 'response')) as [IncomingMessage];
  let events = '';
  stream.on('data', (chunk: Buffer) => (events += chunk.toString())).on('error', () => undefined);
  onTestFinished(heal);
  await Promise.all(cluster.nodes.map(FAULTS['cut off']));
  // Three bookmarks take longer than HAProxy needs to notice.
  await until('the watch has ended, or has long been stale', () => stream.destroyed || events.split('"stale"').length > 3);
  expect(stream.destroyed).toBe(false);
});

test('without a quorum, every proxy serves eventual reads between the refusals', async () => {
  const { token } = await cluster.put(await cluster.leader(), 'quorum', 'k', 'v');
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'quorum', 'k');
  const urls: string[] = [];
  for (const proxy of PROXIES) urls.push((await startProxy(proxy)).url);
  onTestFinished(heal);
  await Promise.all(cluster.nodes.map(FAULTS['cut off']));
  for (const node of cluster.nodes)
    await until('it refuses at once', async () => (await cluster.put(node, 'quorum', 'other', 'v')).text.includes('did not wait'));
  for (const url of urls)
    for (let round = 0; round < 6; round++) {
      const entry = `${url}/api/v1/namespaces/quorum/config/k`;
      expect((await send(`${entry}?consistency=linearizable`)).code).toBe('read-index-timeout');
      const { code, text } = await send(entry, { method: 'PUT', body: { value: 'refused' } });
      expect(code, text).toBe('no-leader');
      expect((await send(`${entry}?consistency=eventual`)).json['value']).toBe('v');
      expect((await send(`${url}/v1/kv/quorum/k?raw&stale`)).text).toBe('v');
    }
});

test('every proxy serves bursts of eventual reads while two machines drop connection requests', async () => {
  const { token } = await cluster.put(await cluster.leader(), 'survivor', 'k', 'v');
  const [survivor, ...dead] = cluster.nodes;
  await cluster.getAt(token, survivor!, 'survivor', 'k');
  const proxies = [];
  for (const proxy of PROXIES) proxies.push({ ...proxy, ...(await startProxy(proxy)) });
  const nginxes = proxies.filter(({ name }) => name === 'nginx');
  await takeDown(dead, 'drops');
  const readAt = (url: string) => async (): Promise<string> => {
    const paths = ['/api/v1/namespaces/survivor/config/k?consistency=eventual', '/v1/kv/survivor/k?raw&stale'];
    const responses = await Promise.all(paths.map(async (path) => send(url + path, { headers: { accept: 'text/plain' } })));
    return responses.map(({ text }) => text).join();
  };
  const timeouts = ({ folder }: { folder: string }): number =>
    readFileSync(join(folder, 'log'), 'utf8').match(/timed out.* while connecting/g)?.length ?? 0;

  // nginx loses no read, not even the first ones.
  for (const { url } of nginxes) expect(new Set(await burst(readAt(url)))).toEqual(new Set(['v,v']));
  const [firstTimeouts, startedMs] = [nginxes.map(timeouts), performance.now()];
  expect(await Promise.all(proxies.map(async ({ url }) => observe(readAt(url))))).toEqual(proxies.map(() => ['v,v']));
  // Only one request in 5 s has waited for each machine.
  for (const count of nginxes.map((nginx, at) => timeouts(nginx) - firstTimeouts[at]!)) {
    expect(count).toBeGreaterThan(0);
    expect(count).toBeLessThanOrEqual(dead.length * Math.ceil((performance.now() - startedMs) / 5000));
  }
});

test.for(withCases(PROXIES, [{ fault: 'switched off' }, { fault: 'frozen' }]))(
  'behind $title, no read hangs at a machine that is $fault after its connections were in use',
  async ({ fault, ...proxy }) => {
    const leader = await cluster.leader();
    const { token } = await cluster.put(leader, 'used', 'k', 'v');
    for (const node of cluster.nodes) await cluster.getAt(token, node, 'used', 'k');
    const bad = cluster.others(leader)[0]!;
    const { address, switchOff } = await startSwitch(bad.url);
    const { url } = await startProxy(proxy, ...cluster.nodes.map((node) => (node === bad ? address : new URL(node.url).host)));
    const agent = keepingAgent();
    const read = async (): Promise<string> => send(`${url}/v1/kv/used/k?raw&stale`, { agent }).then(({ text }) => text, String);
    const reads = async (): Promise<Set<string>> => new Set(await Promise.all(Array.from({ length: 12 }, read)));
    expect(await reads()).toEqual(new Set(['v']));

    onTestFinished(heal);
    bad.pause();
    if (fault === 'switched off') await switchOff();
    expect(await reads()).toEqual(new Set(['v']));
  },
);

test.for(['refuses', 'drops'] as const)('every proxy sends a burst of writes past a machine that %s connection requests', async (how) => {
  const urls: string[] = [];
  for (const proxy of PROXIES) urls.push((await startProxy(proxy)).url);
  await takeDown(cluster.others(await cluster.leader()).slice(0, 1), how);
  // nginx keeps a body of this size in a file.
  const body = { value: 'v'.repeat(100_000) };
  const writes = urls.map(async (url) => burst(async () => send(`${url}/api/v1/namespaces/down/config/k`, { method: 'PUT', body })));
  expect((await Promise.all(writes)).flat().filter(({ status }) => status >= 300)).toEqual([]);
});

test.for([
  ...withCases(PROXIES, [{ reached: 'the first node', deadCount: 0 }]),
  ...withCases(NGINXES, [{ reached: 'a node after a dead one', deadCount: 1 }]),
])('$title never repeats a write that has reached $reached', async ({ deadCount, ...proxy }) => {
  const seen: string[] = [];
  const address = await startUpstream(nodePair, ({ method, url = '' }, response) => {
    if (url !== '/health') seen.push(`${method} ${url}`);
    if (url === '/lost') response.destroy();
    else response.writeHead(url === '/refused' ? 503 : 200).end();
  });
  const dead = (await freePorts(deadCount)).map((port) => `127.0.0.1:${port}`);
  const writes = ['PUT', 'POST', 'DELETE'].flatMap((method) => ['/refused', '/lost'].map((path) => ({ method, path })));
  for (const { method, path } of writes) {
    // A new proxy counts no node as failed. Its start takes the first node's turn, so the write begins at the second.
    const { url } = await startProxy(proxy, address, ...dead);
    expect((await send(url + path, { method })).status).toBe(path === '/lost' ? 502 : 503);
  }
  expect(seen).toEqual(writes.map(({ method, path }) => `${method} ${path}`));
});

test.for(PROXIES)('$title repeats a read whose connection is closed without a response', async (proxy) => {
  let attempts = 0;
  const address = await startUpstream(nodePair, ({ url }, response) =>
    url === '/once' && attempts++ === 0 ? response.destroy() : response.end(),
  );
  const { url } = await startProxy(proxy, address);
  expect([(await send(`${url}/once`)).status, attempts]).toEqual([200, 2]);
});

test.for(HAPROXIES)('$title retries a refused read', async (proxy) => {
  let attempts = 0;
  const address = await startUpstream(nodePair, ({ url }, response) =>
    response.writeHead(url === '/once' && attempts++ === 0 ? 503 : 200).end(),
  );
  const { url } = await startProxy(proxy, address);
  expect([(await send(`${url}/once`)).status, attempts]).toEqual([200, 2]);
});

test.for(PROXIES)('$title keeps a ready node in service that refuses some reads', async (proxy) => {
  const addresses: string[] = [];
  for (const name of ['refusing', 'second', 'third'])
    addresses.push(
      await startUpstream(nodePair, ({ url = '' }, response) => {
        const status = name === 'refusing' ? /^\/(50\d)/.exec(url)?.[1] : undefined;
        response.writeHead(Number(status ?? 200)).end(name);
      }),
    );
  const { url } = await startProxy(proxy, ...addresses);
  for (const path of ['/503', '/500', '/503?index=1']) {
    for (let count = 0; count < 9; count++) await send(url + path);
    const served = new Set<string>();
    for (let count = 0; count < 30; count++) served.add((await send(url)).text);
    expect(served.size, path).toBe(3);
  }
});

test.for(PROXIES)("$title passes on a node's own 504", async (proxy) => {
  const address = await startUpstream(nodePair, (_, response) => response.writeHead(504).end('own'));
  const { url } = await startProxy(proxy, address);
  expect(await send(url, { method: 'PUT' })).toMatchObject({ status: 504, text: 'own' });
});

test.for(PROXIES)('$title reuses no connection to a node', async (proxy) => {
  const sockets = new Set<unknown>();
  const address = await startUpstream(nodePair, ({ url, socket }, response) => {
    if (url === '/') sockets.add(socket);
    response.end();
  });
  const { url } = await startProxy(proxy, address);
  const agent = keepingAgent();
  for (let count = 0; count < 6; count++) await send(url, { agent });
  expect(sockets.size).toBe(6);
});

test.for(NGINXES)('$title responds with 502 while no node runs', async (proxy) => {
  const { url } = await startProxy(proxy);
  await takeDown(cluster.nodes, 'refuses');
  for (const method of ['GET', 'PUT', 'GET']) expect((await send(url, { method })).status).toBe(502);
});
