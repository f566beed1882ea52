/** Runs each configuration in docs/operating/proxies.md with its proxy, and with timers shortened in proportion: `npm run test:proxies`. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { debianWithLibraries } from '../../../scripts/tools.mjs';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { WAIT_MS_MAX } from '../../../server/features/consul/parameters.ts';
import { TestAuthority } from '../../../server/peers/testing/certificates.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { type RawResponse, type RawRequest, rawRequest } from '../../cluster/http.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { DEPLOY } from '../manifests.ts';
import { programOf } from '../programs.ts';

const SPEEDUP = 100;
const LONGEST_WAIT_S = WAIT_MS_MAX / 1000 / SPEEDUP;
const MANUAL = readFileSync(join(DEPLOY, '..', 'docs', 'operating', 'proxies.md'), 'utf8');

interface Proxy {
  /** Heading of its section in the manual. */
  readonly title: string;
  readonly program: string | null;
  /** Surrounds the printed part with what a distribution's main file has, and with the default timeout, so that it is shortened too. */
  readonly configuration: (printed: string, place: { readonly folder: string; readonly port: number; readonly program: string }) => string;
  readonly args: (file: string) => readonly string[];
}

const fromDebian = async (name: string, source: string): Promise<string | null> =>
  programOf(name, 'debian', { probe: '-v', ways: () => debianWithLibraries(source, 'usr/sbin'), advice: `install ${name}` });

const APACHE_MODULES = 'mpm_event authz_core filter deflate ssl proxy proxy_http proxy_balancer lbmethod_byrequests slotmem_shm'.split(' ');
const PROXIES: readonly Proxy[] = [
  {
    title: 'nginx',
    program: await fromDebian('nginx', 'nginx'),
    configuration: (printed, { folder }) => `
      daemon off; master_process off; pid ${folder}/pid;
      events {}
      http {
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${folder}/${kind};`).join(' ')}
        access_log off; gzip on;
        proxy_read_timeout 60s;
        ${printed}
      }`,
    args: (file) => ['-e', 'stderr', '-c', file],
  },
  {
    title: 'Apache',
    program: await fromDebian('apache2', 'apache2-bin'),
    configuration: (printed, { folder, port, program }) => `
      ServerRoot ${join(dirname(realpathSync(program)), '..', 'lib', 'apache2')}
      ${APACHE_MODULES.map((name) => `LoadModule ${name}_module modules/mod_${name}.so`).join('\n')}
      ServerName localhost
      Listen 127.0.0.1:${port}
      DefaultRuntimeDir ${folder}
      PidFile ${folder}/pid
      ErrorLog ${folder}/log
      User nobody
      Group nogroup
      AddOutputFilterByType DEFLATE text/plain
      Timeout 60
      ${printed}`,
    args: (file) => ['-DFOREGROUND', '-f', file],
  },
  {
    title: 'HAProxy',
    program: await fromDebian('haproxy', 'haproxy'),
    configuration: (printed) => `${printed}\n`,
    args: (file) => ['-f', file],
  },
];

function printedFor(title: string): string {
  const section = MANUAL.split(/^## /m).find((each) => each.startsWith(`${title}\n`))!;
  return section.match(/^ {4}.*/gm)!.join('\n');
}

/** Shortens the timeouts of a minute or more. Apache's have no unit, and are whole seconds. */
function shortened(configuration: string): string {
  return configuration.replaceAll(/(timeout(?: \w+)? )(\d+)(s?)\b/gi, (whole, name: string, seconds: string, unit: string) => {
    if (Number(seconds) < 60) return whole;
    return unit === '' ? `${name}${Math.ceil(Number(seconds) / SPEEDUP)}` : `${name}${(Number(seconds) * 1000) / SPEEDUP}ms`;
  });
}

const { ca, cert, key } = new TestAuthority().issue('proxy');
let cluster: RealCluster;
let root: string;

beforeAll(async () => {
  root = mkdtempSync(join(tmpdir(), 'confman-proxies-'));
  for (const [name, content] of Object.entries({
    'ca.pem': ca,
    'config.pem': cert,
    'config.key': key,
    'config-with-key.pem': `${cert}\n${key}`,
  }))
    writeFileSync(join(root, name), content);
  cluster = await RealCluster.start();
});
afterAll(async () => {
  await cluster.stop();
  rmSync(root, { recursive: true });
});

/** Writes the printed configuration for a free port and the nodes of the cluster. */
async function configure({ title, program, configuration }: Proxy): Promise<{ folder: string; file: string; port: number }> {
  const [port = 0] = await freePorts(1);
  const folder = join(root, `${title}-${port}`);
  mkdirSync(folder);
  const printed = printedFor(title)
    .replaceAll(/10\.0\.0\.(\d):6100/g, (_, number: string) => new URL(cluster.nodes[Number(number)]!.url).host)
    .replace(/\*?:?443\b/, `127.0.0.1:${port}`)
    .replaceAll('/etc/ssl', root);
  const file = join(folder, 'configuration');
  writeFileSync(file, shortened(configuration(printed, { folder, port, program: program! })));
  return { folder, file, port };
}

test('every section of the manual that names the address of a node is tested', () => {
  const sections = MANUAL.split(/^## /m).filter((section) => section.includes('10.0.0.1:6100'));
  expect(sections.map((section) => section.split('\n')[0])).toEqual(PROXIES.map(({ title }) => title));
});

describe.each(PROXIES)('$title', (proxy) => {
  const { title, program, args } = proxy;
  if (program === null) throw new Error(`${title} cannot be installed`);
  const namespace = title.toLowerCase();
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
    // Apache signals its whole process group when it stops.
    child = spawn(program, args(file), { stdio: ['ignore', log, log], detached: true });
    url = `https://127.0.0.1:${port}`;
    await until(`${title} responds or exits`, async () => child.exitCode !== null || (await request('/health')).status === 200);
    if (child.exitCode !== null) throw new Error(readFileSync(join(folder, 'log'), 'utf8'));
  });
  afterAll(async () => stopProcess(child, 'SIGTERM'));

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

const proxyNamed = (name: string): Proxy => PROXIES.find(({ title }) => title === name)!;

test('run starts with its last known good values while nginx responds with 404', async () => {
  const nginx = proxyNamed('nginx');
  const { folder, file, port } = await configure(nginx);
  const broken = join(folder, 'broken');
  writeFileSync(file, readFileSync(file, 'utf8').replace('location / {', `$& if (-f ${broken}) { return 404; }`));
  const child = spawn(nginx.program!, nginx.args(file), { stdio: 'ignore' });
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

test.for([
  ['Apache', 'WINCH'],
  ['HAProxy', 'USR1'],
] as const)('under run, %s finishes its requests at a restart, and %s is a shutdown', async ([title, signal]) => {
  const proxy = proxyNamed(title);
  const { file, port } = await configure(proxy);
  const url = `https://127.0.0.1:${port}`;
  const fleet = await Fleet.open(cluster, onTestFinished);
  const flags = ['--stop-signal', signal, '--grace', '1h', '--min-uptime', '0s', '--health-http', `${url}/health`];
  fleet.spawn('run', [...flags, '--', proxy.program!, ...proxy.args(file)]);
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
  await fleet.client.config.put('open', 'k', { value: `during ${signal}` });
  await until('the watch has the change, or has ended', () => events.includes(`during ${signal}`) || stream.destroyed);
  expect(events).toContain(`during ${signal}`);
  watch.destroy();

  await fleet.until(({ counts }) => counts.accepted === 1);
  await fleet.stop(0, `SIG${signal}`);
  expect(fleet.members[0]?.child.exitCode).toBe(0);
  expect(await fleet.until(({ counts }) => counts.left === 1)).toMatchObject({ counts: { left: 1, rejected: 0 } });
});
