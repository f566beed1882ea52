/** No restart, caller or stranger takes the cluster away from the configurations in docs/operating/proxies.md: `npm run test:release -- proxies`. */
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { createAuthority, issueCertificate } from '../../../server/cli/commands/cluster/init/certificates.ts';
import { SHARED_NAME } from '../../../server/cli/commands/cluster/init/further-names.ts';
import { until } from '../../../testing/harness/until.ts';
import { changeRegistry } from '../../cluster/registry.ts';
import { NGINXES, PROXIES, proxyFixture, startUpstream, withCases } from './proxy-fixture.ts';

const { cluster, authority, attempt, root, ca, nodePair, startProxy, send } = await proxyFixture();

const ENTRY = '/api/v1/namespaces/read/config/k';
/** The last two ask the leader first. */
const READS = [ENTRY, '/v1/kv/read/k?raw&stale', `${ENTRY}?consistency=linearizable`, '/v1/kv/read/k?raw'];
const PACE_MS = 20;

/** Reads an entry through a proxy, without retries, for as long as `work` takes. @returns the distinct results */
async function readDuring(url: string, work: () => Promise<void>): Promise<readonly string[]> {
  const { token } = await cluster.put(await cluster.leader(), 'read', 'k', 'v');
  for (const node of cluster.nodes) await cluster.getAt(token, node, 'read', 'k');
  const results = new Set<string>();
  const ended = new AbortController();
  const readers = READS.map(async (path) => {
    while (!ended.signal.aborted) {
      const read = send(url + path, { headers: { accept: 'text/plain' } });
      results.add(await read.then(({ status, text }) => `${status} ${text}`, String));
      await sleep(PACE_MS);
    }
  });
  await work().finally(() => ended.abort());
  await Promise.all(readers);
  return [...results];
}

test.for(PROXIES)('behind $title, rolling restarts fail no read', async (proxy) => {
  const { url } = await startProxy(proxy);
  const results = await readDuring(url, async () => {
    for (const node of cluster.nodes) {
      expect((await node.terminate()).code).toBe(0);
      node.start();
      await cluster.ready([node]);
      await until('the check succeeds', async () => (await attempt('confman status --check')).code === 0);
    }
  });
  expect(results.join('\n')).toBe('200 v');
});

test.for(NGINXES)('$title serves reads and writes while it counts every node as failed', async (nginx) => {
  const address = await startUpstream(nodePair, ({ url }, response) => (url === '/lost' ? response.destroy() : response.end()));
  const { url } = await startProxy(nginx, address);
  for (const _ of cluster.nodes) expect((await send(`${url}/lost`, { method: 'PUT' })).status).toBe(502);
  for (const method of ['GET', 'PUT']) expect((await send(url, { method })).status).toBe(200);
});

test.for(PROXIES)('behind $title, large batches without a valid key are refused, and fail no read', async (proxy) => {
  const { url } = await startProxy(proxy);
  const operations = [0, 1, 2, 3].map((at) => ({ op: 'put', key: `k${at}`, value: 'v'.repeat(900_000) }));
  const refusals = new Set<unknown>();
  const results = await readDuring(url, async () => {
    for (let count = 0; count < 12; count++) {
      const request = { method: 'POST', body: { operations }, headers: { authorization: 'Bearer confman_unknown_to_the_cluster' } };
      refusals.add(await send(`${url}/api/v1/namespaces/read/batch`, request).then(({ status }) => status, String));
    }
  });
  expect([results, [...refusals]]).toEqual([['200 v'], [401]]);
});

test.for(withCases(PROXIES, [{ flaw: 'another CA' }, { flaw: 'another name' }]))(
  '$title sends no request to a server with $flaw at the address of a node',
  async ({ flaw, ...proxy }) => {
    const issuer = flaw === 'another CA' ? await createAuthority('prod', Date.now()) : authority;
    const names = flaw === 'another CA' ? ['127.0.0.1', SHARED_NAME] : ['127.0.0.1', 'other.example.com'];
    const pair = await issueCertificate(issuer, 'prod', { id: 'n3', names }, Date.now());
    const seen: unknown[] = [];
    let connections = 0;
    const stranger = await startUpstream(
      pair,
      (request, response) => response.end(String(seen.push(request.url))),
      () => (connections += 1),
    );
    const { url } = await startProxy(proxy, ...cluster.nodes.slice(0, 2).map((node) => new URL(node.url).host), stranger);
    // The caller's `Host` must not decide which name is verified.
    const request = { headers: { host: 'other.example.com' }, agent: new Agent({ servername: '' }) };
    for (let count = 0; count < 9; count++) await send(`${url}/api/v1/cluster`, request);
    expect(connections).toBeGreaterThan(0);
    expect(seen).toEqual([]);
  },
);

test.for(NGINXES)('$title keeps a thousand watches open', async (nginx) => {
  const { url } = await startProxy(nginx);
  const options = { ca, agent: false, headers: { authorization: `Bearer ${cluster.adminKey}` } };
  const streams: IncomingMessage[] = [];
  onTestFinished(() => streams.forEach((stream) => stream.destroy()));
  const openWatches = async (): Promise<void> => {
    for (let count = 0; count < 200; count++) {
      const [stream] = (await once(get(`${url}/api/v1/watch?namespace=read`, options), 'response')) as [IncomingMessage];
      streams.push(stream.resume().on('error', () => undefined));
    }
  };
  await Promise.all(Array.from({ length: 5 }, openWatches));
  expect(streams.filter(({ statusCode, destroyed }) => statusCode === 200 && !destroyed)).toHaveLength(1000);
});

// This test comes last, because its groups stay.
test('every proxy passes the headers of the most groups with the longest names', async () => {
  for (let count = 0; count < 62; count++) await changeRegistry(cluster, '/groups', 'POST', { id: `g${count}`.padEnd(32, 'x') });
  for (const proxy of PROXIES) {
    const { title } = proxy;
    const { url } = await startProxy(proxy);
    // A new group refuses reads until it has a leader.
    const list = await until('no node refuses', async () => {
      const response = await send(`${url}/api/v1/namespaces?consistency=linearizable`);
      return response.status !== 503 && response;
    });
    expect(list.status, title).toBe(200);
    expect(JSON.stringify(list.headers).length).toBeGreaterThan(8192);
    const flags = `--endpoint ${url} --ca ${join(root, 'ca.pem')} --key-file prod/admin-key`;
    // The second call sends the token of the first.
    expect(await attempt(`confman ls ${flags}; confman ls ${flags}`), title).toMatchObject({ code: 0 });
  }
});
