/** What the configurations in docs/operating/proxies.md do when nodes fail: `npm run test:proxies`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { QUICK_ELECTIONS } from '../../cluster/cluster.ts';
import type { NodeProcess } from '../../cluster/node-process.ts';
import { type RawResponse, type RawRequest, rawRequest } from '../../cluster/http.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { PROXIES, proxyFixture, proxyNamed } from './proxy-fixture.ts';

const { cluster, ca, startNode, configure } = await proxyFixture(QUICK_ELECTIONS);

/** Runs a proxy with the printed timeouts until the end of the test. */
async function startProxy(title: string, ...upstreams: readonly string[]): Promise<{ url: string; folder: string }> {
  const proxy = proxyNamed(title);
  const { folder, file, port } = await configure(proxy, { upstreams, isShortened: false });
  const child = spawn(proxy.program!, proxy.args(file), { stdio: 'ignore', detached: true });
  onTestFinished(async () => stopProcess(child, 'SIGTERM'));
  const url = `https://127.0.0.1:${port}`;
  await until(`${title} responds`, async () => (await rawRequest(`${url}/health`, { ca })).status === 200);
  return { url, folder };
}

const send = async (url: string, { headers, ...rest }: RawRequest = {}): Promise<RawResponse> =>
  rawRequest(url, { ca, headers: { authorization: `Bearer ${cluster.adminKey}`, ...headers }, ...rest });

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

/** The manual's time for a proxy to notice a fault. */
const NOTICE_MS = 10_000;
/** Long enough for nginx to try the bad node twice. */
const OBSERVE_MS = 13_000;
const DEADLINE_MS = 2_000;
const PACE_MS = 150;

/** Repeats a call from now on. @returns the results of those that began after `NOTICE_MS` */
async function observe(call: () => Promise<string>): Promise<readonly string[]> {
  const fromMs = performance.now() + NOTICE_MS;
  const results: string[] = [];
  for (let nowMs = performance.now(); nowMs < fromMs + OBSERVE_MS; nowMs = performance.now()) {
    const result = await call().catch((error: unknown) => `failed: ${String(error)}`);
    if (nowMs >= fromMs) results.push(result);
    await sleep(PACE_MS);
  }
  return results;
}

test.for([
  ['follower', 'frozen'],
  ['follower', 'cut off'],
  ['follower', 'stalled'],
  ['leader', 'frozen'],
] as const)('with a %s that is %s, nginx and HAProxy serve current data', async ([role, fault]) => {
  const namespace = `${role}-${fault.replace(' ', '-')}`;
  const leader = await cluster.leader();
  const old = await cluster.put(leader, namespace, 'k', 'old');
  for (const node of cluster.nodes) await cluster.getAt(old.token, node, namespace, 'k');
  let { token } = old;
  const callers: { name: string; call: () => Promise<string>; tolerated?: RegExp | undefined }[] = [];
  for (const title of ['nginx', 'HAProxy']) {
    const { url, folder } = await startProxy(title);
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
    // Plain callers have a proxy of their own, so that they do not find the bad node for the client.
    const other = await startProxy(title);
    const plain = async (path: string): Promise<string> => {
      const { text, headers } = await send(other.url + path, { ...options, headers: { accept: 'text/plain' } });
      return headers['x-confman-replica']?.includes('stale=?1') === true ? `stale ${text}` : text;
    };
    const entry = `/api/v1/namespaces/${namespace}/config/k`;
    const hang = title === 'nginx' && fault === 'frozen' ? /^failed/ : undefined;
    const refused = title === 'nginx' ? (hang ?? /did not wait/) : undefined;
    const stale = title === 'nginx' ? (hang ?? /^stale old$/) : undefined;
    callers.push(
      { name: `${title}: client`, call: async () => read(reader) },
      { name: `${title}: client with a token`, call: async () => read(service.withToken(token)) },
      { name: `${title}: client writes`, call: async () => writer.config.put(namespace, title, { value: 'v' }, options).then(() => 'new') },
      { name: `${title}: REST with a token`, call: async () => plain(`${entry}?minVersion=${token}`), tolerated: refused },
      { name: `${title}: Consul`, call: async () => plain(`/v1/kv/${namespace}/k?raw`), tolerated: refused },
      { name: `${title}: REST`, call: async () => plain(entry), tolerated: stale },
      { name: `${title}: stale Consul`, call: async () => plain(`/v1/kv/${namespace}/k?raw&stale`), tolerated: stale },
    );
  }

  onTestFinished(heal);
  const bad = role === 'leader' ? leader : cluster.others(leader)[0]!;
  await FAULTS[fault](bad);
  const written = until('the value is written', async () => {
    const response = await cluster.put(await cluster.leader(cluster.others(bad)), namespace, 'k', 'new');
    if (response.status === 200) token = response.token;
    return response.status === 200;
  });
  await Promise.all(
    callers.map(async ({ name, call, tolerated }) => {
      const results = await observe(call);
      const others = results.filter((result) => result !== 'new');
      expect
        .soft(
          others.filter((result) => tolerated?.test(result) !== true),
          name,
        )
        .toEqual([]);
      expect.soft(others.length / results.length, name).toBeLessThan(1 / 5);
    }),
  );
  await written;
});

test('without a quorum, every proxy serves eventual reads between the refusals', async () => {
  const { token } = await cluster.put(await cluster.leader(), 'quorum', 'k', 'v');
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'quorum', 'k');
  const urls: string[] = [];
  for (const { title } of PROXIES) urls.push((await startProxy(title)).url);
  onTestFinished(heal);
  await Promise.all(cluster.nodes.map(FAULTS['cut off']));
  for (const node of cluster.nodes)
    await until('it refuses at once', async () => (await cluster.put(node, 'quorum', 'other', 'v')).text.includes('did not wait'));
  for (const url of urls)
    for (let round = 0; round < 6; round++) {
      const entry = `${url}/api/v1/namespaces/quorum/config/k`;
      expect((await send(`${entry}?consistency=linearizable`)).code).toBe('read-index-timeout');
      expect((await send(entry, { method: 'PUT', body: { value: 'refused' } })).code).toBe('no-leader');
      expect((await send(`${entry}?consistency=eventual`)).json['value']).toBe('v');
      expect((await send(`${url}/v1/kv/quorum/k?raw&stale`)).text).toBe('v');
    }
});

test.for(['nginx', 'HAProxy'])('%s retries a refused read, and never a write that has reached a node', async (title) => {
  const seen: string[] = [];
  const upstream = createServer(({ method, url = '' }, response) => {
    seen.push(`${method} ${url}`);
    if (url === '/lost') response.destroy();
    else response.writeHead(url === '/refused' ? 503 : 200).end();
  });
  const [port] = await freePorts(1);
  await once(upstream.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void upstream.close());
  const { url } = await startProxy(title, `127.0.0.1:${port}`);
  const attempts = async (method: string, path: string): Promise<number> => {
    await send(url + path, { method }).catch(() => null);
    return seen.filter((line) => line === `${method} ${path}`).length;
  };
  expect(await attempts('GET', '/refused')).toBeGreaterThan(1);
  for (const method of ['PUT', 'POST', 'DELETE'])
    for (const path of ['/refused', '/lost']) expect(await attempts(method, path), `${method} ${path}`).toBe(1);
});

test.for(PROXIES)('$title keeps a ready node in service that refuses some reads', async ({ title }) => {
  const ports = await freePorts(3);
  for (const port of ports) {
    const upstream = createServer(({ url = '' }, response) => {
      const status = port === ports[0] ? /^\/(50\d)/.exec(url)?.[1] : undefined;
      response.writeHead(Number(status ?? 200)).end(String(port));
    });
    await once(upstream.listen(port, '127.0.0.1'), 'listening');
    onTestFinished(() => void upstream.close());
  }
  const { url } = await startProxy(title, ...ports.map((port) => `127.0.0.1:${port}`));
  for (const path of ['/503', '/500', '/503?index=1']) {
    for (let count = 0; count < 9; count++) await send(url + path);
    const served = new Set<number>();
    for (let count = 0; count < 30; count++) served.add(Number((await send(url)).text));
    expect(served, path).toEqual(new Set(ports));
  }
});

test('nginx passes the body of a request that waits, and ends it when its client leaves', async () => {
  const open = new Map<string, string>();
  const upstream = createServer((request, response) => {
    const { url = '' } = request;
    if (url.startsWith('/health')) response.end();
    else void request.toArray().then((chunks) => open.set(url, chunks.join('')));
    response.on('close', () => open.delete(url));
  });
  const [port] = await freePorts(1);
  await once(upstream.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void upstream.close());
  const { url } = await startProxy('nginx', `127.0.0.1:${port}`);
  for (const [method, path, body] of [
    ['POST', '/api/v1/permits', '{}'],
    ['GET', '/api/v1/watch', ''],
    ['GET', '/v1/kv/a?index=1', ''],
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

test('every proxy sends a write to another node if one is down', async () => {
  const urls: string[] = [];
  for (const { title } of PROXIES) urls.push((await startProxy(title)).url);
  const down = cluster.others(await cluster.leader())[0]!;
  await down.kill();
  onTestFinished(async () => {
    startNode(down);
    await cluster.ready();
  });
  const writes = urls.flatMap((url) =>
    ['a', 'b', 'c', 'd', 'e', 'f'].map(async (value) => send(`${url}/api/v1/namespaces/down/config/k`, { method: 'PUT', body: { value } })),
  );
  expect((await Promise.all(writes)).filter(({ status }) => status >= 300)).toEqual([]);
});
