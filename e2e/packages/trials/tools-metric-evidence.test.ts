/**
 * Set-ups in which a number may not describe the candidate, with real servers and instances under `run`: `npm run test:release -- tools`.
 * The cases mostly wait, so all run side by side.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { Metric } from '../../../lib/contract/rollouts.ts';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { debian } from '../../../scripts/tools.mjs';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { readMetric } from '../../../server/features/rollouts/metrics/prometheus.ts';
import type { PrometheusSettings } from '../../../server/services/settings.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { CLI } from '../../rollouts/fleet.ts';
import { Pod, get } from '../../rollouts/pod.ts';
import { programOf } from '../programs.ts';
import { GUIDE_COMMANDS, QUICK_METRICS } from './guide-metrics.ts';
import { PROGRAM, hasPrometheus } from './prometheus.ts';

vi.setConfig({ maxConcurrency: 20 });

const VICTORIA = await programOf('victoria-metrics', 'debian', {
  variable: 'CONFMAN_TOOL_VICTORIA',
  ways: () => debian('victoria-metrics'),
  advice: 'install victoria-metrics',
});
const [ERROR_RATE, LATENCY] = QUICK_METRICS;
/** bcrypt of "sesame". */
const PASSWORD_HASH = '$2b$04$h.O.LLs.kVV.fqta8/0Ki.7eIf9PNBCFfKmyuiiDpkGnOYy/5iG5q';
const WAIT = { timeoutMs: 900_000, intervalMs: 2000 };

/** The namespace of each instance, by who scrapes it. Only `usual` has the default scrape interval. */
const SCRAPED = {
  usual: ['shop/prod', 'shop/prod', 'shop/prod', 'shop/eu', 'shop/eu', 'shop/eu', 'short'],
  quick: ['busy/cart', 'busy/pay', 'label/cart', 'label/pay', 'own/cart', 'own/pay', 'nobody', 'recorded', 'glitch'],
  sender: ['remote'],
  victoria: ['victoria'],
};

interface Site {
  readonly cluster: RealCluster;
  readonly store: PrometheusSettings;
}

const cleanups: (() => unknown)[] = [];
let folder: string;
let instances: readonly { job: string; namespace: string; name: string; port: number }[];
let main: Site;
let victoria: Site;
let sender: ChildProcess;

const envOf = ({ cluster }: Site) => ({ HOME: folder, CONFMAN_ENDPOINT: cluster.nodes[0]!.url, CONFMAN_KEY: cluster.adminKey });
const read = async (query: string, names: string[] | null = null, store = main.store) =>
  readMetric(store, { name: 'm', max: 1, query }, { instances: names, others: [] }, 60_000);
const namesIn = (namespace: string): string[] => instances.filter((one) => one.namespace === namespace).map(({ name }) => name);

async function cli(args: readonly string[], site = main): Promise<string> {
  const { code, out, err } = await confman(args, envOf(site));
  expect(code, out + err).toBe(0);
  return out + err;
}

function fileWith(name: string, content: string | object): string {
  writeFileSync(join(folder, name), typeof content === 'string' ? content : JSON.stringify(content));
  return join(folder, name);
}

function launch(program: string, args: readonly string[]): ChildProcess {
  const child = spawn(program, args, {
    cwd: mkdtempSync(join(folder, 'store-')),
    env: {} as NodeJS.ProcessEnv,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  cleanups.push(async () => stopProcess(child, 'SIGKILL'));
  return child;
}

function scrapeConfig(job: keyof typeof SCRAPED): object {
  const targets = instances
    .filter((one) => one.job === job)
    .map(({ namespace, name, port }) => ({
      targets: [`127.0.0.1:${port}`],
      labels: { namespace, pod: namespace === 'label/pay' ? 'other' : name },
    }));
  return { job_name: job, static_configs: targets, ...(job === 'usual' ? {} : { scrape_interval: '5s' }) };
}

async function startSite(address: string): Promise<Site> {
  const store = { url: `http://${address}`, user: 'confman', tokenFile: fileWith('password', 'sesame\n'), caFile: null, tenant: null };
  const flags = ['--prometheus-url', store.url, '--prometheus-user', store.user, '--prometheus-token-file', store.tokenFile];
  const cluster = await RealCluster.start({ nodes: 1, flags });
  cleanups.push(async () => cluster.stop());
  await until('the store responds', async () => (await read('1', null, store)).value === 1);
  return { cluster, store };
}

async function startStores(): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'confman-evidence-'));
  cleanups.push(() => rmSync(folder, { recursive: true }));
  const scraped = Object.entries(SCRAPED).flatMap(([job, namespaces]) => namespaces.map((namespace) => ({ job, namespace })));
  const ports = await freePorts(scraped.length + 3);
  instances = scraped.map(({ job, namespace }, at) => ({ job, namespace, name: `web-${at}`, port: ports[at]! }));
  const [address = '', senderAddress, victoriaAddress = ''] = ports.slice(-3).map((port) => `127.0.0.1:${port}`);
  const expr = '1 - sum by (pod) (rate(http_requests_total{code="200"}[1m])) / sum by (pod) (rate(http_requests_total[1m]))';
  const rules = fileWith('rules.yaml', { groups: [{ name: 'web', interval: '5s', rules: [{ record: 'pod:errors', expr }] }] });
  launch(PROGRAM!, [
    `--config.file=${fileWith('main.yaml', { rule_files: [rules], scrape_configs: [scrapeConfig('usual'), scrapeConfig('quick')] })}`,
    `--web.config.file=${fileWith('web.yaml', { basic_auth_users: { confman: PASSWORD_HASH } })}`,
    `--web.listen-address=${address}`,
    '--web.enable-remote-write-receiver',
    '--log.level=error',
  ]);
  const receiver = { url: `http://${address}/api/v1/write`, basic_auth: { username: 'confman', password: 'sesame' } };
  const sending = fileWith('sender.yaml', { scrape_configs: [scrapeConfig('sender')], remote_write: [receiver] });
  sender = launch(PROGRAM!, [`--config.file=${sending}`, `--web.listen-address=${senderAddress}`, '--log.level=error']);
  launch(VICTORIA!, [
    `-promscrape.config=${fileWith('victoria.yaml', { scrape_configs: [scrapeConfig('victoria')] })}`,
    `-httpListenAddr=${victoriaAddress}`,
    '-storageDataPath=data',
    '-httpAuth.username=confman',
    '-httpAuth.password=sesame',
    '-loggerLevel=ERROR',
  ]);
  main = await startSite(address);
  victoria = await startSite(victoriaAddress);
}

/** Starts the instances of a namespace, with a request per second. A cart tolerates every value, and the busy one gets 30. */
async function serve(namespace: string, site = main): Promise<void> {
  const isCart = namespace.endsWith('/cart');
  for (const { name, port } of instances.filter((one) => one.namespace === namespace)) {
    const url = `http://127.0.0.1:${port}/`;
    const program = [
      ...(isCart ? ['/usr/bin/env', 'V=good'] : []),
      process.execPath,
      join(import.meta.dirname, '../../rollouts/metered-server.mjs'),
    ];
    const args = [
      CLI,
      'run',
      '-n',
      namespace,
      '--min-uptime',
      '1s',
      '--service',
      'web',
      '--name',
      name,
      '--health-http',
      `${url}health`,
      '--',
      ...program,
    ];
    const env = { ...envOf(site), HOME: mkdtempSync(join(folder, 'pod-')), PORT: String(port) };
    const pod = new Pod({ args, cwd: folder, env, url, livenessUrl: null });
    const traffic = setInterval(() => void get(url), namespace === 'busy/cart' ? 33 : 1000);
    cleanups.push(async () => {
      clearInterval(traffic);
      await pod.delete();
    });
    await until(`${name} serves`, async () => get(url), WAIT);
  }
}

const setPlan = async (path: string, metrics: readonly Metric[], fields: readonly string[] = [], site = main): Promise<string> =>
  cli(
    [
      'policy',
      'set',
      path,
      '--yes',
      ...['stages=100', 'bake=20s', 'timeout=1m', `metrics=${JSON.stringify(metrics)}`, ...fields].map((field) => `rollout.${field}`),
    ],
    site,
  );

async function startService(namespace: string, value = 'good', site = main): Promise<void> {
  await cli(['put', namespace, 'v', value], site);
  await serve(namespace, site);
}

/** `cart` and `pay` inherit from `shared`, and all three require the metrics. */
async function startConsumers(root: string, metrics: readonly Metric[]): Promise<void> {
  await cli(['put', `${root}/shared`, 'v', 'good']);
  await cli(['policy', 'set', `${root}/shared`, `sharedWith=${root}`, '--yes']);
  for (const consumer of [`${root}/cart`, `${root}/pay`]) {
    await cli(['put', consumer, 'region', 'eu']);
    await cli(['policy', 'set', consumer, `inherits=${root}/shared`]);
    await serve(consumer);
  }
  await setPlan(root, metrics, ['required=true']);
}

/** Waits for the end of the first stage. @returns what the start has printed, and the status as its last line */
async function rollOut(namespace: string, value: string, flags: readonly string[] = [], site = main): Promise<string> {
  const printed = await cli(['put', namespace, 'v', value, '--rollout', '--detach', ...flags], site);
  const check = async (): Promise<string | false> => {
    const { json } = await site.cluster.api(
      site.cluster.nodes[0]!,
      `/namespaces/${encodeURIComponent(namespace)}/change-requests/1/rollout`,
    );
    const { state = 'running', stage = 1, status } = json as Partial<Rollout>;
    return (state !== 'running' || stage > 1) && `${printed}stage ${stage}: ${status}`;
  };
  return until(`the first stage of ${namespace} ends`, check, WAIT);
}

describe.runIf(hasPrometheus && VICTORIA !== null).concurrent('the evidence of metrics', () => {
  beforeAll(startStores);
  afterAll(async () => {
    for (const cleanup of cleanups.toReversed()) await cleanup();
  });

  test("the guide's commands work as printed, with the default scrape interval", async () => {
    await Promise.all([startService('shop/prod'), startService('shop/eu')]);
    expect(GUIDE_COMMANDS).toHaveLength(3);
    for (const command of GUIDE_COMMANDS)
      expect(await cli([...command, '--yes'])).not.toMatch(/no effect|proves nothing|no range|instead of/);
    const [bad, good] = await Promise.all([rollOut('shop/prod', 'errors'), rollOut('shop/eu', 'better')]);
    expect(bad).toContain('stage 1: rolled back: the metric error-rate is 0.');
    expect(good).toContain('stage 2: ');
  });

  test('a short bake is prolonged until the window shows the errors', async () => {
    await startService('short');
    const query = ERROR_RATE.query.replaceAll('[1m]', '[5m]');
    await setPlan('short', [{ ...ERROR_RATE, query }], ['bake=6m']);
    await until('the old value passes', async () => (await read(query, namesIn('short'))).value === 0, WAIT);
    expect(await rollOut('short', 'errors', ['--bake', '20s'])).toMatch(/bakes for 5m instead of 20s.*rolled back: the metric/s);
  });

  test('a busy consumer does not hide the errors of a quiet one', async () => {
    await startConsumers('busy', [ERROR_RATE]);
    expect(await rollOut('busy/shared', 'errors')).toContain('rolled back: the metric error-rate of web@busy/pay is 0.');
  });

  test('a consumer with other labels is not covered, which pauses a required rollout', async () => {
    await startConsumers('label', [ERROR_RATE]);
    expect(await rollOut('label/shared', 'errors')).toMatch(/paused.*no metric covers the service web@label\/pay/);
  });

  test("an unaffected consumer's metric is skipped", async () => {
    await cli(['put', 'own/pay', 'v', 'mine']);
    await startConsumers('own', [
      ERROR_RATE,
      { ...ERROR_RATE, name: 'pay', query: ERROR_RATE.query.replaceAll('{', '{namespace="own/pay",') },
    ]);
    expect(await rollOut('own/shared', 'better')).toMatch(/: published$/);
  });

  test('a query that matches nobody says that it proves nothing', async () => {
    await startService('nobody');
    const query = `${ERROR_RATE.query.replaceAll('pod=', 'instance=')} or vector(0)`;
    expect(await setPlan('nobody', [{ ...ERROR_RATE, query }])).toContain('proves nothing');
    expect(await rollOut('nobody', 'errors')).toMatch(/published; not covered by any metric: web; .*proves nothing/);
  });

  test('the fix of a high recording rule is published', async () => {
    await startService('recorded', 'errors');
    const query = 'pod:errors{pod=~"$instances"}';
    await until('the rule is high', async () => ((await read(query, namesIn('recorded'))).value ?? 0) > 0.1, WAIT);
    expect(await setPlan('recorded', [{ ...ERROR_RATE, query }], ['bake=2m'])).toContain('has no range');
    expect(await rollOut('recorded', 'fix')).toMatch(/: published; error-rate has no range/);
  });

  test('a single error does not roll back', async () => {
    await startService('glitch');
    await setPlan('glitch', [ERROR_RATE]);
    expect(await rollOut('glitch', 'glitch')).toMatch(/: published$/);
    expect(await read('http_requests_total{namespace="glitch",code="500"}')).toEqual({ value: 1 });
  });

  test('the last samples of a dead sender do not pass', async () => {
    await startService('remote');
    await setPlan('remote', [LATENCY]);
    await until('the old value passes', async () => (await read(LATENCY.query, namesIn('remote'))).value === 1, WAIT);
    await stopProcess(sender, 'SIGKILL');
    expect(await rollOut('remote', 'slow')).toContain('paused: the metric latency-ratio (limit 2) has no data');
  });

  test("VictoriaMetrics runs the guide's queries, and shows the latest 30 s", async () => {
    await startService('victoria', 'good', victoria);
    for (const { name, query } of QUICK_METRICS) {
      await until(`${name} has data`, async () => (await read(query, namesIn('victoria'), victoria.store)).value !== null, WAIT);
      expect(await read(query, [], victoria.store), name).toMatchObject({ kind: 'empty' });
    }
    expect(await setPlan('victoria', [{ ...ERROR_RATE, query: 'rat(x[1m])' }], [], victoria)).toContain('the query is invalid');
    const query =
      'sum(rate(http_requests_total{code="200",pod=~"$instances"}[15s])) / sum(rate(http_requests_total{pod=~"$instances"}[15s]))';
    await setPlan('victoria', [{ name: 'success', min: 0.99, query }], [], victoria);
    expect(await rollOut('victoria', 'errors', [], victoria)).toMatch(/rolled back: the metric success is .*below its limit/);
  });

  test('both servers refuse another user', async () => {
    for (const { store } of [main, victoria]) expect(JSON.stringify(await read('1', null, { ...store, user: 'other' }))).toContain('401');
  });
});
