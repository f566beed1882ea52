/** The proxies of docs/operating/proxies.md, configured from its text, and a cluster behind them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { RequestListener } from 'node:http';
import { Agent, createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { debianSuites } from '../../../scripts/tools.mjs';
import type { KeyPair } from '../../../server/cli/commands/cluster/init/certificates.ts';
import { WAIT_MS_MAX } from '../../../server/features/consul/parameters.ts';
import { TestAuthority } from '../../../server/peers/testing/certificates.ts';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { type RawRequest, type RawResponse, rawRequest } from '../../cluster/http.ts';
import { type InitializedCluster, prepareInitialized, printedBlock } from '../../cluster/init-cluster.ts';
import { FatalError, until } from '../../../testing/harness/until.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { DEPLOY } from '../manifests.ts';
import { programOf } from '../programs.ts';

const SPEEDUP = 100;
export const LONGEST_WAIT_S = WAIT_MS_MAX / 1000 / SPEEDUP;
const PAGE = 'operating/proxies.md';
export const MANUAL = readFileSync(join(DEPLOY, '..', 'docs', PAGE), 'utf8');
const NODE_ADDRESS = /10\.0\.0\.(\d):8443/g;

interface Recipe {
  /** Heading of its section in the manual. */
  readonly name: 'nginx' | 'HAProxy';
  /** A text that only its configuration has. */
  readonly marker: string;
  /** The tested versions, each with the suites of Debian that have it and its libraries. */
  readonly versions: Readonly<Record<string, readonly string[]>>;
  /** Surrounds the printed part with what a distribution's main file has. */
  readonly configuration: (printed: string, folder: string) => string;
  readonly args: (file: string) => readonly string[];
}

interface Proxy extends Recipe {
  readonly version: string;
  readonly title: string;
  readonly program: string;
}

export const RECIPES: readonly Recipe[] = [
  {
    name: 'nginx',
    marker: 'upstream confman',
    versions: { '1.22': ['bookworm'], '1.30': ['sid'] },
    // The default timeout is stated so that it is shortened too. The settings after it would break a recipe that relied on their defaults.
    configuration: (printed, folder) => `
      daemon off; master_process off; pid ${folder}/pid;
      ${printedBlock(PAGE, 'worker_connections')}
      http {
        ${['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((kind) => `${kind}_temp_path ${folder}/${kind};`).join(' ')}
        access_log off; gzip on;
        proxy_read_timeout 60s;
        proxy_ignore_client_abort on; proxy_intercept_errors on; proxy_request_buffering off; proxy_next_upstream_tries 1;
        ${printed}
      }`,
    args: (file) => ['-e', 'stderr', '-c', file],
  },
  {
    name: 'HAProxy',
    marker: 'frontend confman',
    versions: { '2.6': ['bookworm'], '3.4': ['sid', 'experimental'] },
    configuration: (printed) => `${printed}\n`,
    args: (file) => ['-f', file],
  },
];

async function install(recipe: Recipe, version: string, suites: readonly string[]): Promise<Proxy> {
  const [name, title] = [recipe.name.toLowerCase(), `${recipe.name} ${version}`];
  const program = await programOf(name, version, {
    title,
    probe: '-v',
    variable: `CONFMAN_TOOL_${title.toUpperCase().replaceAll(/\W/g, '_')}`,
    ways: () => debianSuites(suites, name, 'usr/sbin'),
    advice: 'use Debian',
  });
  if (program === null) throw new Error(`${title} cannot be installed`);
  return { ...recipe, version, title, program };
}

export const PROXIES: readonly Proxy[] = await Promise.all(
  RECIPES.flatMap((recipe) => Object.entries(recipe.versions).map(async ([version, suites]) => install(recipe, version, suites))),
);
export const NGINXES = PROXIES.filter(({ name }) => name === 'nginx');
export const HAPROXIES = PROXIES.filter(({ name }) => name === 'HAProxy');

/** Combines each proxy with each case, for a table of tests. */
export const withCases = <Case extends object>(proxies: readonly Proxy[], cases: readonly Case[]): (Proxy & Case)[] =>
  proxies.flatMap((proxy) => cases.map((each) => ({ ...proxy, ...each })));

/** Shortens the timeouts of a minute or more. */
function shortened(configuration: string): string {
  return configuration.replaceAll(/(timeout(?: \w+)? )(\d+)s\b/g, (whole, name: string, seconds: string) =>
    Number(seconds) < 60 ? whole : `${name}${(Number(seconds) * 1000) / SPEEDUP}ms`,
  );
}

const { ca, cert, key } = new TestAuthority().issue('proxy');

interface ProxyOptions {
  /** Addresses in place of those of the nodes, in their order. The first also stands for those that are left out. */
  readonly upstreams?: readonly string[];
  readonly isShortened?: boolean;
}

interface ProxyFixture extends Pick<InitializedCluster, 'cluster' | 'attempt' | 'folder'> {
  /** Folder of the certificates. */
  readonly root: string;
  /** CA of the proxies' own certificate. */
  readonly ca: string;
  /** Certificate and key of the first node, for a server in its place. */
  readonly nodePair: KeyPair;
  /** CA of the nodes. */
  readonly authority: KeyPair;
  readonly configure: (proxy: Proxy, options?: ProxyOptions) => Promise<{ folder: string; file: string; port: number }>;
  /** Runs a proxy with the printed timeouts until the end of the test. */
  readonly startProxy: (proxy: Proxy, ...upstreams: readonly string[]) => Promise<{ url: string; folder: string }>;
  /** Sends a request with the admin key to a proxy. */
  readonly send: (url: string, request?: RawRequest) => Promise<RawResponse>;
}

/** Runs the reference deployment with the page's settings for the tests of a file. Has to be called at its top. */
export async function proxyFixture(flags: readonly string[] = []): Promise<ProxyFixture> {
  const { cluster, folder: prod, created, local, attempt, addSettings, start } = await prepareInitialized({ flags, onEnd: afterAll });
  const root = mkdtempSync(join(tmpdir(), 'confman-proxies-'));
  afterAll(() => rmSync(root, { recursive: true }));
  const healthPorts = await freePorts(cluster.nodes.length);
  for (const [at, node] of cluster.nodes.entries()) {
    addSettings(node, printedBlock(PAGE, 'trusted-proxies:'));
    addSettings(node, printedBlock(PAGE, 'health-listen:').replace('0.0.0.0:6102', `127.0.0.1:${healthPorts[at]}`));
  }
  const read = (name: string): string => readFileSync(join(prod, name), 'utf8');
  const files = {
    'ca.pem': ca,
    'config.pem': cert,
    'config.key': key,
    'config-with-key.pem': `${cert}\n${key}`,
    'confman-ca.pem': read('ca.pem'),
  };
  for (const [name, content] of Object.entries(files)) writeFileSync(join(root, name), content);
  beforeAll(async () => start(created));

  /** Writes the printed configuration for a free port. */
  const configure: ProxyFixture['configure'] = async ({ name, marker, configuration }, { upstreams = [], isShortened = true } = {}) => {
    const [port = 0] = await freePorts(1);
    const folder = join(root, `${name}-${port}`);
    mkdirSync(folder);
    const printed = printedBlock(PAGE, marker)
      .replaceAll(/(?<=10\.0\.0\.(\d):8443 check port )6102/g, (_, number: string) => String(healthPorts[Number(number) - 1]))
      .replaceAll(NODE_ADDRESS, (address, number: string) => upstreams[Number(number) - 1] ?? upstreams[0] ?? local(address))
      .replace(/:?\b443\b/, `127.0.0.1:${port}`)
      .replaceAll('/etc/ssl', root);
    const file = join(folder, 'configuration');
    const text = configuration(printed, folder);
    writeFileSync(file, isShortened ? shortened(text) : text);
    return { folder, file, port };
  };

  const startProxy: ProxyFixture['startProxy'] = async (proxy, ...upstreams) => {
    const { title, program, args } = proxy;
    const { folder, file, port } = await configure(proxy, { upstreams, isShortened: false });
    const log = openSync(join(folder, 'log'), 'a');
    const child = spawn(program, args(file), { stdio: ['ignore', log, log] });
    onTestFinished(async () => stopProcess(child, 'SIGTERM'));
    const url = `https://127.0.0.1:${port}`;
    await until(`${title} responds`, async () => {
      const ending = child.exitCode ?? child.signalCode;
      if (ending !== null) throw new FatalError(`${title} ended with ${ending}: ${readFileSync(join(folder, 'log'), 'utf8')}`);
      return rawRequest(`${url}/health`, { ca });
    });
    return { url, folder };
  };

  const send: ProxyFixture['send'] = async (url, { headers, ...rest } = {}) =>
    rawRequest(url, { ca, headers: { authorization: `Bearer ${cluster.adminKey}`, ...headers }, ...rest });

  const nodePair = { cert: read('nodes/n1/node.pem'), key: read('nodes/n1/node.key') };
  const authority = { cert: read('ca.pem'), key: read('ca.key') };
  return { cluster, attempt, folder: prod, root, ca, nodePair, authority, configure, startProxy, send };
}

/** Runs a server in place of a node until the end of the test. @returns its address */
export async function startUpstream(pair: KeyPair, listener: RequestListener, onConnection = (): unknown => undefined): Promise<string> {
  const [port] = await freePorts(1);
  const upstream = createServer(pair, listener).on('connection', onConnection);
  await once(upstream.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void upstream.close());
  return `127.0.0.1:${port}`;
}

/** Returns an agent that keeps its connections until the end of the test. */
export function keepingAgent(): Agent {
  const agent = new Agent({ keepAlive: true });
  onTestFinished(() => agent.destroy());
  return agent;
}
