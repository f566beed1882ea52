/**
 * Tries third-party programs on a cluster, as the manual describes it in `consul.md`, `migration.md`, `access.md` and `monitoring.md`: `npm
 * run test:release -- tools`.
 */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY } from '../manifests.ts';
import { programOf, prometheusProgram, traefikProgram } from '../programs.ts';

const consul = await programOf('consul', '1.7.3');
const traefik = await traefikProgram();
const vault = await programOf('vault', '2.0.1');
const prometheus = await prometheusProgram();

const children: ChildProcess[] = [];
let folder: string;
let cluster: RealCluster;

/** Writes a file in the folder of these tests, and returns its path. */
function put(name: string, content: string): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  return path;
}

/** Third-party programs get nothing from the environment of the tests but the path. */
function ownEnv(env: Readonly<Record<string, string>>): NodeJS.ProcessEnv {
  return { PATH: process.env['PATH'], HOME: folder, ...env } as unknown as NodeJS.ProcessEnv;
}

/** Starts a program that runs until the tests end. Its output is in a file that is named for it. */
function start(program: string, name: string, args: readonly string[], env: Readonly<Record<string, string>> = {}): () => string {
  const logFile = join(folder, `${name}.log`);
  const log = openSync(logFile, 'w');
  children.push(spawn(program, args, { cwd: folder, env: ownEnv(env), stdio: ['ignore', log, log] }));
  return () => readFileSync(logFile, 'utf8');
}

/** Runs a program to its end, and returns what it prints. @throws Error if it fails */
function run(program: string, args: readonly string[], env: Readonly<Record<string, string>>, input = ''): string {
  const { status, stdout, stderr } = spawnSync(program, args, { cwd: folder, env: ownEnv(env), encoding: 'utf8', input });
  if (status !== 0) throw new Error(`${args.join(' ')} ended with ${status}: ${stderr}`);
  return stdout;
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-tools-'));
  cluster = await RealCluster.start({ env: { CONFMAN_TRUSTED_ISSUERS: put('issuers.json', '[]') } });
});
afterAll(async () => {
  await Promise.all(children.map(async (child) => stopProcess(child, 'SIGKILL')));
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

const addressOf = (at: number): string => new URL(cluster.nodes[at]!.url).host;

describe.runIf(consul !== null)("Consul's own command line", () => {
  const kv = (at: number, args: readonly string[], input = ''): string =>
    run(consul!, ['kv', ...args], { CONSUL_HTTP_ADDR: addressOf(at), CONSUL_HTTP_TOKEN: cluster.adminKey }, input);

  test('writes, reads, lists, exports, deletes and imports, each at another node', () => {
    kv(0, ['put', 'shop/prod/db/host', 'db.internal']);
    kv(1, ['put', 'shop/prod/file', '-'], 'two\nlines');
    expect(kv(2, ['get', 'shop/prod/file'])).toBe('two\nlines\n');
    expect(kv(1, ['get', '-recurse', 'shop/'])).toBe('shop/prod/db/host:db.internal\nshop/prod/file:two\nlines\n');
    const exported = kv(2, ['export', 'shop/']);
    kv(0, ['delete', '-recurse', 'shop/prod']);
    expect(() => kv(1, ['get', 'shop/prod/file'])).toThrow('No key exists');
    kv(1, ['import', '-'], exported);
    expect(kv(2, ['get', '-keys', 'shop/prod/'])).toBe('shop/prod/db/\nshop/prod/file\n');
    expect(() => kv(0, ['put', '-cas', '-modify-index=1', 'shop/prod/file', 'x'])).toThrow('CAS failed');
  });

  test('watches a key at one node while it changes at another', async () => {
    const env = { CONSUL_HTTP_ADDR: addressOf(1), CONSUL_HTTP_TOKEN: cluster.adminKey };
    kv(0, ['put', 'shop/watched', 'one']);
    const output = start(consul!, 'watch', ['watch', '-type=key', '-key=shop/watched', 'cat'], env);
    for (const value of ['one', 'two']) {
      kv(2, ['put', 'shop/watched', value]);
      const stored = Buffer.from(value).toString('base64');
      expect(await until(`the watch prints ${value}`, () => output().includes(`"Value":"${stored}"`))).toBe(true);
    }
  });
});

describe.runIf(traefik !== null)('Traefik', () => {
  test('takes its routes from a node, follows them after that node was away, and passes names with slashes on', async () => {
    const [port] = await freePorts(1);
    const provider = cluster.nodes[1]!;
    const config = {
      entryPoints: { web: { address: `127.0.0.1:${port}` } },
      global: { checkNewVersion: false, sendAnonymousUsage: false },
      providers: { consul: { endpoints: [addressOf(1)], rootKey: 'traefik', token: cluster.adminKey } },
    };
    start(traefik!, 'traefik', [`--configFile=${put('traefik.yaml', JSON.stringify(config))}`]);
    const route = async (key: string, value: string): Promise<void> => {
      expect((await cluster.put(cluster.nodes[0]!, 'traefik', `http/${key}`, value)).status).toBeLessThan(300);
    };
    const leadTo = async (at: number): Promise<void> => {
      await route('services/nodes/loadBalancer/servers/0/url', cluster.nodes[at]!.url);
      const isRouted = async (): Promise<boolean> => {
        const response = await fetch(`http://127.0.0.1:${port}/health/ready`);
        return ((await response.json()) as { node?: string }).node === cluster.nodes[at]!.id;
      };
      expect(await until(`Traefik leads to ${cluster.nodes[at]!.id}`, isRouted)).toBe(true);
    };
    await route('routers/all/rule', 'PathPrefix(`/`)');
    await route('routers/all/service', 'nodes');
    await leadTo(2);
    await provider.kill();
    provider.start();
    await cluster.ready();
    await leadTo(0);

    await cluster.put(cluster.nodes[0]!, 'a/b', 'c/d', 'found');
    const headers = { authorization: `Bearer ${cluster.adminKey}` };
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/namespaces/a%2Fb/config/c%2Fd`, { headers });
    expect(await response.json()).toMatchObject({ value: 'found' });
  });
});

describe.runIf(vault !== null)('Vault', () => {
  let env: Readonly<Record<string, string>> = {};
  const runVault = (args: readonly string[], input?: string): string => run(vault!, args, env, input);

  beforeAll(async () => {
    const [port] = await freePorts(1);
    env = { VAULT_ADDR: `http://127.0.0.1:${port}`, VAULT_TOKEN: 'root' };
    start(vault!, 'vault', ['server', '-dev', '-dev-root-token-id=root', `-dev-listen-address=127.0.0.1:${port}`]);
    await until('Vault answers', () => runVault(['status']) !== '');
  });

  test('exports its secrets in a form that an import reads', async () => {
    runVault(['kv', 'put', 'secret/shop/db', 'host=db.internal', 'password=a"b$c\nd']);
    put('moved/shop/db.json', runVault(['kv', 'get', '-format=json', 'secret/shop/db']));
    const own = { CONFMAN_ENDPOINT: cluster.nodes[0]!.url, CONFMAN_KEY: cluster.adminKey };
    expect(await confman(['policy', 'set', 'moved', 'restricted=shop/db/*', '--yes'], own)).toMatchObject({ code: 0 });
    const ending = await confman(['import', '--from', 'vault', join(folder, 'moved'), '--yes'], own);
    expect(ending, ending.err).toMatchObject({ code: 0, out: '2 new, 0 changed, 0 equal (imported), 0 refused\n' });
    expect((await cluster.get(cluster.nodes[0]!, 'moved', 'shop/db/password')).json).toMatchObject({ value: 'a"b$c\nd' });
  });

  test('vouches for programs by tokens, which are no use without a rule', async () => {
    const issuer = `${env['VAULT_ADDR']}/v1/identity/oidc`;
    runVault(['auth', 'enable', 'userpass']);
    runVault(['policy', 'write', 'tokens', '-'], 'path "identity/oidc/token/*" { capabilities = ["read"] }');
    runVault(['write', 'auth/userpass/users/web', 'password=web', 'policies=tokens']);
    runVault(['write', 'identity/oidc/key/programs', 'allowed_client_ids=*', 'algorithm=ES256']);
    runVault(['write', 'identity/oidc/role/web', 'key=programs', 'client_id=confman-of-shop']);
    const session = runVault(['login', '-token-only', '-method=userpass', 'username=web', 'password=web']).trim();
    const token = run(vault!, ['read', '-field=token', 'identity/oidc/token/web'], { ...env, VAULT_TOKEN: session }).trim();
    put('issuers.json', JSON.stringify([{ issuer, audience: 'confman-of-shop' }]));

    const node = cluster.nodes[0]!;
    await cluster.put(node, 'programs', 'greeting', 'hello');
    const read = async (): ReturnType<RealCluster['api']> => cluster.api(node, '/namespaces/programs/config/greeting', { key: token });
    expect(await until('the token is known, and may read nothing', async () => (await read()).status === 403)).toBe(true);
    const rule = ['access', 'put', 'web', '--issuer', issuer, '--when', 'aud = confman-of-shop', '--role', 'viewer', '--scope', 'programs'];
    const ending = await confman(rule, { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: cluster.adminKey });
    expect(ending, ending.err).toMatchObject({ code: 0 });
    expect(await until('the rule counts', async () => (await read()).text.includes('"value":"hello"'))).toBe(true);
  });
});

const ALERTS = join(DEPLOY, 'prometheus', 'alerts.yaml');

test.runIf(prometheus !== null)('Prometheus reads the metrics of every node, and alerts when the quorum is lost', async () => {
  const [port] = await freePorts(1);
  const job = {
    job_name: 'confman',
    scrape_interval: '1s',
    authorization: { credentials_file: put('key', cluster.adminKey) },
    static_configs: [{ targets: cluster.nodes.map((_, at) => addressOf(at)) }],
  };
  const config = put(
    'prometheus.yaml',
    JSON.stringify({ global: { evaluation_interval: '1s' }, rule_files: [ALERTS], scrape_configs: [job] }),
  );
  const own = [`--config.file=${config}`, `--storage.tsdb.path=${join(folder, 'metrics')}`, `--web.listen-address=127.0.0.1:${port}`];
  start(prometheus!, 'prometheus', own);
  const led = async (): Promise<boolean> => {
    const response = await fetch(`http://127.0.0.1:${port}/api/v1/query?query=sum(confman_raft_has_leader)`);
    const { data } = (await response.json()) as { data: { result: readonly { value: readonly [number, string] }[] } };
    return data.result[0]?.value[1] === '3';
  };
  expect(await until('Prometheus sees a leader at three nodes', led)).toBe(true);
  const alerts = async (...names: readonly string[]): Promise<boolean> =>
    until(`the alerts are ${names.join(', ')}`, async () => {
      const { data } = (await (await fetch(`http://127.0.0.1:${port}/api/v1/alerts`)).json()) as {
        data: { alerts: { labels: { alertname: string } }[] };
      };
      // Free disk space depends on the machine.
      const active = data.alerts.map(({ labels }) => labels.alertname.replace('Confman', '')).filter((name) => name !== 'DiskLow');
      if (!isDeepStrictEqual(new Set(active), new Set(names))) throw new Error(active.join(', '));
      return true;
    });
  await alerts('BackupMissing');
  await cluster.api(cluster.nodes[1]!, '/backup', { method: 'POST' });
  await alerts();
  for (const node of cluster.nodes.slice(1)) await node.kill();
  await alerts('Unavailable', 'Degraded', 'NodeDown', 'NoLeader', 'PeerUnreachable');
});
