/**
 * Runs each configuration in docs/operating/proxies.md with its proxy, and with timers shortened in proportion: `npm run test:release --
 * proxies`.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { openSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { HEADERS_BYTES_MAX, URL_BYTES_MAX } from '../../../server/http/limits.ts';
import { confman } from '../../cluster/cli.ts';
import { type RawResponse, type RawRequest, rawRequest } from '../../cluster/http.ts';
import { until } from '../../../testing/harness/until.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { HAPROXIES, LONGEST_WAIT_S, MANUAL, NGINXES, PROXIES, proxyFixture, RECIPES } from './proxy-fixture.ts';

const { cluster, root, ca, configure } = await proxyFixture();

test('every section of the manual that names the address of a node is tested, with the versions that it names', () => {
  const sections = MANUAL.split(/^## /m).filter((section) => section.includes(':8443'));
  expect(sections.map((section) => section.split('\n')[0])).toEqual(RECIPES.map(({ name }) => name));
  const named = sections.map((section) => /^Tested with (.*)\.$/m.exec(section)?.[1]);
  expect(named).toEqual(RECIPES.map(({ name, versions }) => `${name} ${Object.keys(versions).join(' and ')}`));
});

describe.each(PROXIES)('$title', (proxy) => {
  const { name, version, title, program, args } = proxy;
  const namespace = `${name.toLowerCase()}-${version}`;
  const resolved = `/api/v1/namespaces/${namespace}/resolved?format=env`;
  let child: ChildProcess;
  let url: string;

  const credential = () => ({ authorization: `Bearer ${cluster.adminKey}` });
  const request = async (path: string, { headers, ...rest }: RawRequest = {}): Promise<RawResponse> =>
    rawRequest(url + path, { ca, headers: { ...credential(), 'x-confman-consistency': 'linearizable', ...headers }, ...rest });
  const put = async (value: string): Promise<RawResponse> =>
    request(`/api/v1/namespaces/${namespace}/config/k`, { method: 'PUT', body: { value } });

  beforeAll(async () => {
    const { folder, file, port } = await configure(proxy);
    const log = openSync(join(folder, 'log'), 'a');
    child = spawn(program, args(file), { stdio: ['ignore', log, log] });
    url = `https://127.0.0.1:${port}`;
    await until(`${title} responds or exits`, async () => child.exitCode !== null || request('/health'));
    if (child.exitCode !== null) throw new Error(readFileSync(join(folder, 'log'), 'utf8'));
  });
  afterAll(async () => stopProcess(child, 'SIGTERM'));

  test('is of that version', () => {
    const { stdout, stderr } = spawnSync(program, ['-v'], { encoding: 'utf8' });
    expect(/\d+\.\d+/.exec(stdout + stderr)?.[0]).toBe(version);
  });

  test.for([
    ['the longest URL', URL_BYTES_MAX],
    ['a short URL', 100],
  ] as const)('passes %s with the largest headers', async ([, urlBytes]) => {
    await put('found');
    const path = `/v1/kv/${namespace}/k?raw&padding=`.padEnd(urlBytes, 'x');
    // The rest is for the credential, and the headers that the client and the proxy add.
    const cookie = 'padding='.padEnd(HEADERS_BYTES_MAX - urlBytes - 512, 'x');
    expect(await request(path, { headers: { cookie } })).toMatchObject({ status: 200, text: 'found' });
  });

  test('passes names with slashes, and large values', async () => {
    const path = '/api/v1/namespaces/shop%2Fprod/config/db%2Fpool';
    // With its escapes, the body exceeds nginx's default limit.
    const value = '"'.repeat(600_000);
    expect((await request(path, { method: 'PUT', body: { value } })).status).toBeLessThan(300);
    expect((await request(path)).json).toMatchObject({ namespace: 'shop/prod', key: 'db/pool', value });
  });

  test('keeps conditional requests working for a client that accepts compression', async () => {
    await put('compressible '.repeat(100));
    const gzip = { 'accept-encoding': 'gzip' };
    const { etag } = (await request(resolved, { headers: gzip })).headers;
    expect((await request(resolved, { headers: { ...gzip, 'if-none-match': etag } })).status).toBe(304);
    const path = `/api/v1/namespaces/${namespace}/config/k`;
    const read = await request(path, { headers: { ...gzip, accept: 'text/plain' } });
    expect((await request(path, { method: 'PUT', body: { value: 'v' }, headers: { 'if-match': read.headers['etag'] } })).status).toBe(200);
  });

  test('lets watches, long polls and blocking queries idle for the longest wait, and serves others meanwhile', async () => {
    await put('idle');
    const { etag } = (await request(resolved)).headers;
    const consul = `/v1/kv/${namespace}/k?consistent`;
    const index = (await request(consul)).headers['x-consul-index'];
    const wait = async (): Promise<readonly number[]> => {
      const polls = [1, 2].map(async () => request(resolved, { headers: { 'if-none-match': etag, prefer: `wait=${LONGEST_WAIT_S}` } }));
      const queries = [1, 2].map(async () => request(`${consul}&index=${index}&wait=${LONGEST_WAIT_S}s`));
      return (await Promise.all([...polls, ...queries])).map(({ status }) => status);
    };
    const watch = get(`${url}/api/v1/watch?namespace=${namespace}`, { ca, headers: { ...credential(), 'accept-encoding': 'gzip' } });
    const [stream] = (await once(watch, 'response')) as [IncomingMessage];
    let events = '';
    stream.on('data', (chunk: Buffer) => (events += chunk.toString()));

    // Two rounds keep the watch idle for longer than the proxy's timeout.
    for (const round of [1, 2]) {
      const waiting = wait();
      expect((await request(resolved)).status).toBe(200);
      expect(await waiting, `round ${round}`).toEqual([304, 304, 200, 200]);
      expect((await request(resolved)).status).toBe(200);
    }

    const waiting = wait();
    await put('changed');
    expect(await waiting).toEqual([200, 200, 200, 200]);
    await until('the watch has the change, or has ended', () => events.includes('"changed"') || stream.destroyed);
    expect(events).toContain('"changed"');
    watch.destroy();
  });
});

test.for(NGINXES)('run starts with its last known good values while $title responds with 404', async (nginx) => {
  const { folder, file, port } = await configure(nginx);
  const broken = join(folder, 'broken');
  writeFileSync(file, readFileSync(file, 'utf8').replace('location / {', `$& if (-f ${broken}) { return 404; }`));
  const child = spawn(nginx.program, nginx.args(file), { stdio: 'ignore' });
  onTestFinished(async () => stopProcess(child, 'SIGTERM'));
  const url = `https://127.0.0.1:${port}`;
  await until('nginx responds', async () => (await rawRequest(`${url}/health`, { ca })).status === 200);
  const fleet = await Fleet.open(cluster, onTestFinished);
  const env = { CONFMAN_ENDPOINT: url, CONFMAN_CA: join(root, 'ca.pem'), CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: folder };
  const args = ['run', '-n', fleet.namespace, '--', 'sh', '-c', 'echo "$V"'];
  await until('the program has got the value', async () => (await confman(args, env)).out === 'good\n');

  writeFileSync(broken, '');
  await fleet.client.config.put(fleet.namespace, 'v', { value: 'unseen' });
  expect((await rawRequest(`${url}/health`, { ca })).status).toBe(404);
  expect(await confman(args, env)).toEqual({ code: 0, out: 'good\n', err: expect.stringContaining('last known good') as unknown });
});

test.for(HAPROXIES)('under run, $title finishes its requests at a restart, and USR1 is a shutdown', async (proxy) => {
  const { file, port } = await configure(proxy);
  const url = `https://127.0.0.1:${port}`;
  const fleet = await Fleet.open(cluster, onTestFinished);
  const flags = ['--stop-signal', 'USR1', '--grace', '1h', '--min-uptime', '0s', '--health-http', `${url}/health`];
  fleet.spawn('run', [...flags, '--', proxy.program, ...proxy.args(file)]);
  await fleet.confirmed(1);

  const watch = get(`${url}/api/v1/watch?namespace=open`, { ca, agent: false, headers: { authorization: `Bearer ${cluster.adminKey}` } });
  onTestFinished(() => void watch.destroy());
  const [stream] = (await once(watch, 'response')) as [IncomingMessage];
  let events = '';
  stream.on('data', (chunk: Buffer) => (events += chunk.toString()));
  await fleet.start('better', { bake: 'manual' });
  await until('the port is closed', async () =>
    (await rawRequest(`${url}/health`, { ca, timeoutMs: 1000 }).then(() => '', String)).includes('ECONNREFUSED'),
  );
  const during = `during a restart of ${proxy.title}`;
  await fleet.client.config.put('open', 'k', { value: during });
  await until('the watch has the change, or has ended', () => events.includes(during) || stream.destroyed);
  expect(events).toContain(during);
  watch.destroy();

  await fleet.until(({ counts }) => counts.accepted === 1);
  await fleet.stop(0, 'SIGUSR1');
  expect(fleet.members[0]?.child.exitCode).toBe(0);
  expect(await fleet.until(({ counts }) => counts.left === 1)).toMatchObject({ counts: { left: 1, rejected: 0 } });
});
