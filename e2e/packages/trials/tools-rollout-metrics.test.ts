/**
 * Runs the metrics of `rollout-metrics.md` with shorter windows, the real Prometheus and six instances per namespace:
 * `npm run test:release -- tools`. Rollouts mostly wait for the queries' windows, so three run side by side. The last test stops
 * Prometheus.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type Server, createServer } from 'node:http';
import { createServer as createTlsServer, request as tlsRequest } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type NodeClient, createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { readMetric } from '../../../server/features/rollouts/metrics/prometheus.ts';
import { TestAuthority } from '../../../server/peers/testing/certificates.ts';
import type { PrometheusSettings } from '../../../server/services/settings.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { type CliResult, confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { CLI } from '../../rollouts/fleet.ts';
import { Pod, get } from '../../rollouts/pod.ts';
import { QUICK_METRICS } from './guide-metrics.ts';
import { PROGRAM, hasPrometheus } from './prometheus.ts';

/** The policy of the first also applies to the others. */
const NAMESPACES = ['shop/prod', 'shop/prod/eu', 'shop/prod/us'] as const;
const [PROD, EU, US] = NAMESPACES;
/** Every series has this label value, and Confman must never show it. */
const LABEL = 'confidential-job';
/** `--name` allows few of these characters, so they go straight into queries. */
const ODD_NAMES = ['a.b', 'axb', 'a.bc', 'a', 'a|axb', 'a"b', "a'b", 'a`b', 'a\\b', 'a\\', '.*', '$others', 'ü 🙂'];
const WAIT = { timeoutMs: 900_000, intervalMs: 1000 };

const cleanups: (() => unknown)[] = [];
/** The first pod of a namespace is its canary. */
const pods = new Map<string, Pod[]>(NAMESPACES.map((namespace) => [namespace, []]));
const deliveries: string[] = [];
let folder: string;
let prometheus: ChildProcess;
let settings: PrometheusSettings;
let cluster: RealCluster;
let client: NodeClient['client'];
let editorKey: string;

const envOf = (key: string) => ({ HOME: folder, CONFMAN_ENDPOINT: cluster.nodes.map(({ url }) => url).join(), CONFMAN_KEY: key });
const admin = async (...args: string[]): Promise<CliResult> => confman(args, envOf(cluster.adminKey));
const editor = async (...args: string[]): Promise<CliResult> => confman(args, envOf(editorKey));
const saving = (query: string): string[] => ['policy', 'set', PROD, `rollout.metrics=${JSON.stringify([{ name: 'm', max: 1, query }])}`];
const read = async (query: string, instances: string[] = [], others: string[] = [], server = settings) =>
  readMetric(server, { name: 'm', max: 1, query }, { instances, others }, 60_000);

async function outputOf(command: Promise<CliResult>, exitCode = 0): Promise<string> {
  const { code, out, err } = await command;
  expect(code, out + err).toBe(exitCode);
  expect(out + err).not.toContain(LABEL);
  return out + err;
}

function fileWith(name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cleanups.push(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Prometheus checks neither bearer tokens nor tenants, so a proxy does. */
async function startPrometheus(instances: readonly { name: string; port: number }[]): Promise<void> {
  const { cert, key, ca } = new TestAuthority().issue('prometheus');
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const empty = await listen(createServer((_, response) => void response.end()));
  const config = fileWith('prometheus.yaml', {
    global: { scrape_interval: '5s' },
    scrape_configs: [
      { job_name: LABEL, static_configs: instances.map(({ name, port }) => ({ targets: [`127.0.0.1:${port}`], labels: { pod: name } })) },
      { job_name: 'names', static_configs: [...ODD_NAMES, ''].map((pod) => ({ targets: [empty], labels: { pod } })) },
    ],
  });
  const web = fileWith('web.yaml', { tls_server_config: { cert_file: fileWith('tls.crt', cert), key_file: fileWith('tls.key', key) } });
  const args = [`--config.file=${config}`, `--web.config.file=${web}`, `--web.listen-address=${address}`, '--log.level=error'];
  prometheus = spawn(PROGRAM!, args, { cwd: folder, env: {} as NodeJS.ProcessEnv, stdio: ['ignore', 'ignore', 'inherit'] });
  cleanups.push(async () => stopProcess(prometheus, 'SIGKILL'));
  const proxy = createTlsServer({ cert, key }, (request, response) => {
    const { url, method, headers } = request;
    if (headers.authorization === 'Bearer sesame' && headers['x-scope-orgid'] === 'shop')
      request
        .pipe(tlsRequest(`https://${address}${url}`, { method, headers, ca }))
        .on('response', (upstream) => upstream.pipe(response.writeHead(upstream.statusCode!, upstream.headers)))
        .on('error', () => response.destroy());
    else response.writeHead(401).end();
  });
  const url = `https://${await listen(proxy)}`;
  settings = { url, caFile: fileWith('ca.pem', ca), tokenFile: fileWith('token', 'sesame\n'), tenant: 'shop' };
}

async function startCluster(): Promise<void> {
  const { url, caFile, tokenFile, tenant } = settings;
  cluster = await RealCluster.start({
    flags: ['--prometheus-url', url, '--prometheus-ca', caFile!, '--prometheus-token-file', tokenFile!, '--prometheus-tenant', tenant!],
    env: { CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' },
  });
  const node = createNodeClient({ endpoints: cluster.nodes.map((one) => one.url), key: cluster.adminKey });
  cleanups.push(async () => Promise.all([node.close(), cluster.stop()]));
  client = node.client;
  for (const namespace of NAMESPACES) await client.config.put(namespace, 'v', { value: 'good' });
  editorKey = (await admin('keys', 'create', 'editor', '--role', 'editor')).out.trim();
  const receiver = createServer((request, response) => {
    void text(request).then(
      (body) => response.end(String(deliveries.push(body))),
      () => null,
    );
  });
  await outputOf(admin('webhooks', 'put', 'team', '--url', `http://${await listen(receiver)}`, '--events', 'rollouts'));
}

async function startAll(): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'confman-metrics-'));
  cleanups.push(() => rmSync(folder, { recursive: true }));
  const instances = (await freePorts(18)).map((port, at) => ({ port, name: `web+${at}.shop`, namespace: NAMESPACES[at % 3]! }));
  await startPrometheus(instances);
  await startCluster();
  for (const { port, name, namespace } of instances) {
    const fleet = pods.get(namespace)!;
    const url = `http://127.0.0.1:${port}/`;
    const flags = ['--service', 'web', '--name', name, '--health-http', `${url}health`, ...(fleet.length === 0 ? ['--canary'] : [])];
    const program = [process.execPath, join(import.meta.dirname, '../../rollouts/metered-server.mjs')];
    const args = [CLI, 'run', '-n', namespace, '--min-uptime', '1s', ...flags, '--', ...program];
    const env = { ...envOf(editorKey), HOME: mkdtempSync(join(folder, 'pod-')), PORT: String(port) };
    const pod = new Pod({ args, cwd: folder, env, url, livenessUrl: null });
    const traffic = setInterval(() => void (pod.values.at(-1) === 'idle' || get(url)), 2000);
    cleanups.push(async () => {
      clearInterval(traffic);
      await pod.delete();
    });
    fleet.push(pod);
    await until(`${name} serves`, async () => {
      expect(pod.exits, pod.stderr).toBe(0);
      return get(url);
    });
  }
  await until('all are scraped', async () => (await read('sum(up)')).value === instances.length + ODD_NAMES.length + 1);
  const plan = ['required=true', 'stages=1,100', 'bake=100s', 'timeout=1m', 'maxUnavailable=50%', 'minInstances=6'];
  await outputOf(admin('policy', 'set', PROD, ...plan.map((field) => `rollout.${field}`)));
  await outputOf(admin('policy', 'set', PROD, `rollout.metrics=${JSON.stringify(QUICK_METRICS)}`, '--yes'));
}

interface Attempt {
  readonly namespace: string;
  readonly number: number;
  readonly value: string;
  readonly command: Promise<CliResult>;
}

/** Waits until a rollout matches, or is no longer running. */
async function rolloutOf({ namespace, number }: Attempt, matches: (rollout: Rollout) => boolean = () => false): Promise<Rollout> {
  const check = async (): Promise<Rollout | false> => {
    const { data } = await client.changeRequests.rollout({ namespace, number }, { consistency: 'linearizable' });
    expect(JSON.stringify(data)).not.toContain(LABEL);
    return (data.state !== 'running' || matches(data)) && data;
  };
  return until(`the rollout of ${namespace} gets there`, check, WAIT);
}

const requestCounts = new Map<string, number>();

/** Starts a rollout as an editor, and waits until the leader has queried the metrics of its canary. */
async function bake(namespace: string, value: string): Promise<Attempt> {
  const number = (requestCounts.get(namespace) ?? 0) + 1;
  requestCounts.set(namespace, number);
  const attempt = { namespace, number, value, command: editor('put', namespace, 'v', value, '--rollout') };
  const baking = rolloutOf(attempt, ({ metrics = [] }) => metrics.some(({ values }) => values.length > 0));
  expect(await Promise.race([baking, attempt.command])).toMatchObject({ state: 'running', stage: 1 });
  return attempt;
}

async function killLeader(): Promise<void> {
  const leader = await cluster.leader();
  await leader.kill();
  await until('another node leads', async () => (await cluster.leader(cluster.others(leader))) !== leader);
  leader.start();
  await cluster.ready();
}

const published = async (namespace: string): Promise<unknown> =>
  (await client.config.get(namespace, 'v', { consistency: 'linearizable' })).data.value;
const reach = ({ namespace, value }: Attempt): number => pods.get(namespace)!.filter(({ values }) => values.includes(value)).length;

/** Expects a stop in the first stage, with the verdict in the CLI, the audit log and the webhook. */
async function expectStop(attempt: Attempt, state: 'rolled-back' | 'paused', cause: string, verdict: RegExp): Promise<void> {
  const { namespace, value, command } = attempt;
  const rollout = await rolloutOf(attempt);
  expect(rollout, `${value}: ${rollout.status}`).toMatchObject({ state, cause, stage: 1 });
  expect(reach(attempt)).toBe(1);
  expect(await published(namespace)).not.toBe(value);
  const output = await (state === 'paused' ? outputOf(editor('rollout', 'status', namespace)) : outputOf(command, 7));
  const audit = await cluster.api(await cluster.leader(), `/audit?namespace=${namespace}&action=rollout.${state}`);
  const parts = [`"rollout.${state}"`, `"${namespace}"`, `"request":${attempt.number}`];
  const delivery = await until('the webhook is called', () => deliveries.find((body) => parts.every((part) => body.includes(part))));
  for (const report of [output, audit.text, delivery]) {
    expect(report).toMatch(verdict);
    expect(report).not.toContain(LABEL);
  }
}

/** Expects that only an administrator's emergency ends a paused stage, and then rolls back. */
async function expectEmergency(attempt: Attempt): Promise<void> {
  const advance = ['rollout', 'advance', attempt.namespace];
  expect(await outputOf(admin(...advance), 6)).toContain('emergency reason');
  expect((await editor(...advance, '--emergency', 'no data')).code).not.toBe(0);
  expect(await rolloutOf(attempt)).toMatchObject({ state: 'paused', stage: 1 });
  await outputOf(admin(...advance, '--emergency', 'no data'));
  expect(await rolloutOf(attempt, ({ stage }) => stage === 2)).toMatchObject({ stage: 2 });
  await outputOf(editor('rollout', 'rollback', attempt.namespace));
  expect(await outputOf(attempt.command, 7)).toContain('--emergency');
}

describe.runIf(hasPrometheus)('rollouts under the real Prometheus', () => {
  beforeAll(startAll);
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  test('a query needs the CA, the token and the tenant', async () => {
    expect(await read('1')).toEqual({ value: 1 });
    for (const name of ['caFile', 'tokenFile', 'tenant'])
      expect(await read('1', [], [], { ...settings, [name]: null }), name).toMatchObject({ value: null });
  });

  test.each(['"', "'", '`'])('names match exactly between %s', async (quote) => {
    const up = (placeholder: string): string => `up{pod=~${quote}${placeholder}${quote}}`;
    for (const name of ODD_NAMES) {
      expect(await read(`count(${up('$instances')})`, [name]), name).toEqual({ value: 1 });
      expect(await read(`count(${up('$others')})`, [name], ODD_NAMES), name).toEqual({ value: ODD_NAMES.length - 1 });
    }
    expect(await read(up('$others'), ODD_NAMES)).toMatchObject({ problem: 'the result is empty' });
  });

  test('saving reports mistakes', async () => {
    expect(await outputOf(admin(...saving('sum(up')), 1)).toContain('unclosed left parenthesis');
    expect(await outputOf(admin(...saving('up[1m]'), '--dry-run'), 1)).toContain('instant vector');
    const warnings = {
      'missing{pod=~"$instances"}': 'the result is empty',
      // The error of Prometheus quotes the labels.
      'up / on() http_requests_total': 'status 422',
      'max(up{pod=~"$others"}) or vector(2)': 'the last stage would be rolled back',
    };
    for (const [query, warning] of Object.entries(warnings))
      expect(await outputOf(admin(...saving(query), '--dry-run'))).toContain(warning);
    const bare = await RealCluster.start({ nodes: 1 });
    onTestFinished(async () => bare.stop());
    const env = { ...envOf(bare.adminKey), CONFMAN_ENDPOINT: bare.nodes[0]!.url };
    expect(await outputOf(confman(saving('up'), env), 1)).toContain('prometheus-url is missing');
  });

  test('bad values roll back, an idle canary pauses, and a fix is published, although the leader dies', async () => {
    const [slow, flap] = await Promise.all([bake(EU, 'slow'), bake(US, 'flap')]);
    const errors = await bake(PROD, 'errors');
    await killLeader();
    fileWith('flaps', '');
    await expectStop(errors, 'rolled-back', 'metric', /error-rate is 0\.\d+, above its limit of 0\.01/);
    // Its first windows still have the errors.
    const fix = await bake(PROD, 'fix');
    await expectStop(flap, 'rolled-back', 'rejected', /health check/);
    await expectStop(slow, 'rolled-back', 'metric', /latency-ratio is 3, above its limit of 2/);

    const [leak, idle] = await Promise.all([bake(EU, 'leak'), bake(US, 'idle')]);
    await killLeader();
    await expectStop(leak, 'rolled-back', 'metric', /memory-growth is \d+, above its limit of 500000/);
    await expectStop(idle, 'paused', 'no-data', /error-rate \(limit 0\.01\) has no data/);
    await expectEmergency(idle);
    expect(await rolloutOf(fix)).toMatchObject({ state: 'published', stage: 2 });
    const output = await outputOf(fix.command);
    expect(output).toMatch(/stage 2 of 2.*latency-ratio is 1\b/s);
    expect(output).not.toMatch(/memory-growth is \S+ above/);
    expect(reach(fix)).toBe(6);
    expect(await published(PROD)).toBe('fix');
  });

  test('a stopped Prometheus pauses, although the leader dies', async () => {
    await stopProcess(prometheus, 'SIGKILL');
    expect(await outputOf(admin('policy', 'set', PROD, 'rollout.bake=10s', '--yes'))).toContain('the request to Prometheus failed');
    const unseen = await bake(EU, 'unseen');
    await killLeader();
    await expectStop(unseen, 'paused', 'no-data', /error-rate \(limit 0\.01\) has no data: the request to Prometheus failed/);
    await expectEmergency(unseen);
  });
});
