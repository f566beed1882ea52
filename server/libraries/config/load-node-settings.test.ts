import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { loadNodeSettings, loadNodeSettingsWithOrigins } from './load-node-settings.ts';
import { nodeTable } from './node-table.ts';
import { describeOrigin, SettingsError, variableName } from './sources.ts';
import type { NodeSettings } from './node-settings.ts';

const three = 'n1=127.0.0.1:6101,n2=127.0.0.1:6201,n3=127.0.0.1:6301';
const secret = 'a-secret-of-sufficient-length';
const keyFile = join(mkdtempSync(join(tmpdir(), 'confman-keys-')), 'keys');
writeFileSync(keyFile, Buffer.alloc(32).toString('base64'));
afterAll(() => rmSync(dirname(keyFile), { recursive: true }));

function load(argv: readonly string[], env: Record<string, string> = {}, files: Record<string, string> = {}): NodeSettings {
  return loadNodeSettings({ argv, env, cwd: '/work', readText: fakeReadText(files) });
}

function fakeReadText(files: Record<string, string>): (path: string) => string {
  return (path) => {
    const text = files[path];
    if (text === undefined) throw new Error(`no file ${path}`);
    return text;
  };
}

function errorsOf(argv: readonly string[], env: Record<string, string> = {}, files: Record<string, string> = {}): readonly string[] {
  try {
    load(argv, env, files);
  } catch (error) {
    if (error instanceof SettingsError) return error.faults;
    throw error;
  }
  return [];
}

describe('defaults', () => {
  test('makes a cluster of one on loopback when nothing is set', () => {
    const settings = load([]);
    expect(settings).toMatchObject({
      id: 'n1',
      data: '/work/.confman/n1',
      listen: { host: '127.0.0.1', port: 6100 },
      advertiseUrl: 'http://127.0.0.1:6100',
      publicUrls: ['http://127.0.0.1:6100'],
      advertisePeer: '127.0.0.1:6101',
      initialMembers: [{ node: 'n1', peer: '127.0.0.1:6101' }],
      clusterSecret: null,
      tls: null,
      tickMs: 100,
      electionTimeoutMs: 1000,
      writeDeadlineMs: 5000,
      valueBytesMax: 1_048_576,
      waitersMax: 10_000,
      historyKeep: { revisionsMax: 100, ageMsMax: 7_776_000_000 },
      lab: false,
      web: true,
    });
  });

  test('prints every default in a notation that reads back as the same value', () => {
    for (const [name, setting] of Object.entries(nodeTable)) {
      const text = setting.format(setting.fallback as never);
      // A setting that is absent by default has no text to parse.
      if (text === '') continue;
      expect(setting.parse(text), name).toEqual(setting.fallback);
    }
  });
});

describe('precedence', () => {
  const files = { 'c.yaml': 'log-level: debug\ntick: 50ms\nlab: true\n' };

  test('takes a flag over a variable over a field over the default', () => {
    const env = { CONFMAN_LOG_LEVEL: 'warn', CONFMAN_TICK: '20ms' };
    const { resolved } = loadNodeSettingsWithOrigins({
      argv: ['--config', 'c.yaml', '--log-level=error'],
      env,
      readText: fakeReadText(files),
    });
    expect(resolved.values['log-level']).toBe('error');
    expect(resolved.values.tick).toBe(20);
    expect(resolved.values.lab).toBe(true);
    expect(describeOrigin(resolved.origins['log-level'])).toBe('flag --log-level');
    expect(describeOrigin(resolved.origins.tick)).toBe('variable CONFMAN_TICK');
    expect(describeOrigin(resolved.origins.lab)).toBe('field lab of c.yaml');
    expect(describeOrigin(resolved.origins.data)).toBe('default');
  });

  test('gives every setting a flag, a variable and a field', () => {
    for (const [name, setting] of Object.entries(nodeTable)) {
      const text = name === 'initial-cluster' ? 'n1=127.0.0.1:6101' : (samples[name] ?? setting.format(setting.fallback as never));
      const argv = setting.shape === 'switch' ? [`--${name}=${text}`] : [`--${name}`, text];
      const extra = needs[name] ?? [];
      const given = { 'issuers.json': '[]', '/work/issuers.json': '[]', 'f.json': JSON.stringify({ [name]: text }) };
      expect(errorsOf([...argv, ...extra], {}, given), name).toEqual([]);
      expect(errorsOf(extra, { [variableName(name)]: text }, given), name).toEqual([]);
      expect(errorsOf(['--config', 'f.json', ...extra], {}, given), name).toEqual([]);
    }
  });

  test('reads lists, maps and camel-case names of a file', () => {
    const yaml = 'initialCluster:\n  n1: 127.0.0.1:6101\n  n2: 127.0.0.1:6201\nclusterSecret: a-secret-of-sufficient-length\n';
    expect(load(['--config', 'c.yaml'], {}, { 'c.yaml': yaml }).initialMembers).toEqual([
      { node: 'n1', peer: '127.0.0.1:6101' },
      { node: 'n2', peer: '127.0.0.1:6201' },
    ]);
    const listed = 'initial-cluster: [n1=127.0.0.1:6101]\n';
    expect(load(['--config', 'c.yaml'], {}, { 'c.yaml': listed }).initialMembers).toHaveLength(1);
  });

  test("resolves a file's paths from its folder only if the file says so", () => {
    const yaml = 'id: data\ndata: data\ntls-cert: /c.pem\ntlsKey: ../k.pem\ncluster-secret-file: s\n';
    const given = {
      'etc/old.yaml': yaml,
      'etc/new.yaml': `${yaml}paths-relative-to: file`,
      'etc/bad.yaml': 'paths-relative-to: /etc',
      s: secret,
      'etc/s': `${secret} beside it`,
    };
    expect(load(['--config', 'etc/old.yaml'], {}, given)).toMatchObject({ data: '/work/data', clusterSecret: secret });
    expect(load(['--config', 'etc/new.yaml'], {}, given)).toMatchObject({
      id: 'data',
      data: '/work/etc/data',
      tls: { certFile: '/c.pem', keyFile: '/work/k.pem' },
      clusterSecret: `${secret} beside it`,
    });
    expect(load(['--config', 'etc/new.yaml', '--data', 'flag'], {}, given).data).toBe('/work/flag');
    expect(errorsOf(['--config', 'etc/bad.yaml'], {}, given)).toEqual(['etc/bad.yaml: paths-relative-to is cwd or file']);
  });

  test('treats an empty variable as not set', () => {
    expect(load([], { CONFMAN_LOG_LEVEL: '' }).logLevel).toBe('info');
  });

  test('names variables that set nothing', () => {
    const { resolved } = loadNodeSettingsWithOrigins({ argv: [], env: { CONFMAN_LISTN: 'x', CONFMAN_ID: 'n1' } });
    expect(resolved.unknownVariables).toEqual(['CONFMAN_LISTN']);
  });
});

describe('secrets', () => {
  test('reads a secret from the file that a flag or a variable names, without its last line end', () => {
    const files = { '/run/s': `${secret}\n` };
    expect(load(['--cluster-secret-file', '/run/s'], {}, files).clusterSecret).toBe(secret);
    // A byte order mark is stripped from every secret except the cluster secret: a cluster may have been formed with it.
    const marked = { '/run/s': `\ufeff${secret}\r\n`, '/run/k': '\ufeffconfman_0123456789abcdef\n' };
    const settings = load(['--cluster-secret-file', '/run/s', '--admin-key-file', '/run/k'], {}, marked);
    expect([settings.clusterSecret, settings.adminKey]).toEqual([`\ufeff${secret}`, 'confman_0123456789abcdef']);
    expect(load([], { CONFMAN_CLUSTER_SECRET_FILE: '/run/s' }, files).clusterSecret).toBe(secret);
  });

  test('refuses a secret that is set in two ways at once', () => {
    const env = { CONFMAN_CLUSTER_SECRET_FILE: '/run/s', CONFMAN_CLUSTER_SECRET: secret };
    expect(errorsOf([], env, { '/run/s': secret }).join()).toContain(
      'both variable CONFMAN_CLUSTER_SECRET and variable CONFMAN_CLUSTER_SECRET_FILE',
    );
  });

  test('never repeats a secret in an error message', () => {
    const [error] = errorsOf(['--admin-key', 'hunter2']);
    expect(error).toContain('admin-key');
    expect(error).not.toContain('hunter2');
    for (const log of ['postgres://confman:hunter2@db1/confman', 'postgres://confman:hunter2#@db1/confman', 'confman:hunter2@db1'])
      expect(errorsOf(['--log', log]).join()).toMatch(/^log "(?!.*hunter2).*confman:/);
  });
});

describe('the loopback rule', () => {
  test('requires TLS or --insecure on ports that other machines can reach', () => {
    const beyond = ['--listen', '10.0.0.5:6100', '--peer-listen', '10.0.0.5:6101'];
    expect(errorsOf(beyond)).toHaveLength(2);
    expect(errorsOf([...beyond, '--insecure'])).toEqual([]);
    const tls = ['--tls-cert', 'c', '--tls-key', 'k', '--peer-tls-cert', 'c', '--peer-tls-key', 'k', '--peer-tls-ca', 'a'];
    expect(load([...beyond, ...tls])).toMatchObject({
      advertiseUrl: 'https://10.0.0.5:6100',
      tls: { certFile: '/work/c', keyFile: '/work/k' },
    });
  });

  test.each(['127.0.0.1', '127.9.9.9', 'localhost', '[::1]'])('leaves %s alone', (host) => {
    expect(errorsOf(['--listen', `${host}:6100`])).toEqual([]);
  });

  test.each(['0.0.0.0', '[::]'])('requires an advertised address beside the wildcard %s', (host) => {
    const argv = ['--insecure', '--listen', `${host}:6100`, '--peer-listen', `${host}:6101`];
    expect(errorsOf(argv)).toHaveLength(2);
    expect(errorsOf([...argv, '--advertise-url', 'http://c1:6100', '--advertise-peer', 'c1:6101'])).toEqual([]);
    // The list contains the address by which other nodes reach this one.
    expect(errorsOf([...argv, '--advertise-url', 'http://c1:6100', '--initial-cluster', 'n1=c1:6101'])).toEqual([]);
  });
});

describe('validation errors', () => {
  test.each([
    [['--lisen', 'x'], 'unknown flag --lisen (did you mean --listen?)'],
    [['--listen'], '--listen needs a value'],
    [['--id', 'n1', '--id', 'n2'], '--id is given twice'],
    [['--cluster-secert', 'hunter2'], 'an argument does not belong to any flag'],
    [['--no-listen'], 'unknown flag --no-listen'],
    [['--tick', '100'], 'a duration needs a number and a unit'],
    [['--listen', 'localhost'], 'an address is host:port'],
    [['--listen', '127.0.0.1:0'], 'port from 1 to 65535'],
    [['--max-value-bytes', '9MiB'], 'from 1 to 8MiB'],
    [['--election-timeout', '150ms'], 'whole multiple of tick'],
    [['--initial-cluster', 'n2=127.0.0.1:1'], 'does not list this node, n1'],
    [['--initial-cluster', three], 'cluster-secret'],
    [['--join', 'http://n1:6100'], 'cluster-secret'],
    [['--log', 'mysql://db1/confman'], 'expected postgres://user@host:port/database'],
    [['--log', 'postgres://confman:hunter2@db1/confman'], '--log-password-file'],
    [['--log', 'postgres://db1/confman'], 'cluster-secret'],
    [['--log', 'postgres://db1/confman,etcd://e1:2379'], 'of one kind'],
    [['--log', 'postgres://db1/confman', '--join', 'http://n1:6100'], 'log cannot be used with initial-cluster or join'],
    [['--log-password', 'hunter2'], 'use --log to say where that is'],
    [['--join', 'http://n1:6100', '--initial-cluster', 'n1=127.0.0.1:1'], 'cannot be used together'],
    [['--advertise-url', 'ftp://x'], 'a base URL is'],
    [['--tls-cert', 'c'], 'tls-cert and tls-key belong together'],
    [['--peer-listen', '127.0.0.1:6100'], 'different ports'],
    [['--health-listen', '0.0.0.0:6101'], 'health-listen needs a port other than'],
    [['--api-door', 'side'], 'expected one of node, next'],
    [['--config', 'absent.yaml'], 'no file absent.yaml'],
  ])('refuses %j', (argv, message) => {
    expect(errorsOf(argv).join('\n')).toContain(message);
  });

  test('reports all errors at once', () => {
    expect(errorsOf(['--tick', '7', '--id', '-', '--log-level', 'loud'])).toHaveLength(3);
  });

  test('refuses unknown, repeated and malformed fields of a file', () => {
    const json = JSON.stringify({ lisen: 'x', 'log-level': 'info', logLevel: 'warn', data: null });
    const found = errorsOf(['--config', 'f.json'], {}, { 'f.json': json }).join('\n');
    expect(found).toContain('there is no setting "lisen"');
    expect(found).toContain('logLevel is set twice');
    expect(found).toContain('field data must be text');
  });
});

/** Sample values for settings that are absent by default. */
const samples: Readonly<Record<string, string>> = {
  'prometheus-url': 'https://mimir.example.com/prometheus',
  'prometheus-token-file': import.meta.filename,
  'prometheus-ca': import.meta.filename,
  'prometheus-user': 'confman',
  'prometheus-tenant': 'shop',
  log: 'postgres://confman@db1/confman',
  'log-password': 'secret',
  join: 'http://node-1:6100',
  'advertise-url': 'http://node-1:6100',
  'public-url': 'https://config.example.com',
  'health-listen': '0.0.0.0:6102',
  'advertise-peer': 'node-1:6101',
  'tls-cert': 'cert.pem',
  'tls-key': 'key.pem',
  'peer-tls-cert': 'cert.pem',
  'peer-tls-key': 'key.pem',
  'peer-tls-ca': 'ca.pem',
  'encryption-key-file': keyFile,
  'trusted-issuers': 'issuers.json',
  'oidc-issuer': 'https://login.example.com',
  'oidc-client-id': 'confman',
  'oidc-client-secret': 'secret',
  'oidc-ca': 'ca.pem',
  'local-users': 'true',
  'cluster-secret-accepted': 'another secret of the cluster',
  'trusted-proxies': '10.0.0.0/8',
  'webhook-allow': 'ci.internal,10.0.0.0/8',
  'cluster-secret': secret,
  'admin-key': 'confman_0123456789abcdef',
};

/** Flags that a setting requires, by its name. */
const needs: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(['token-file', 'ca', 'tenant'].map((name) => [`prometheus-${name}`, ['--prometheus-url', 'https://example.com']])),
  'prometheus-user': ['--prometheus-url', 'https://example.com', '--prometheus-token-file', import.meta.filename],
  log: ['--cluster-secret', secret],
  'log-password': ['--log', 'postgres://confman@db1/confman', '--cluster-secret', secret],
  'oidc-issuer': ['--oidc-client-id', 'confman'],
  'oidc-client-id': ['--oidc-issuer', 'https://login.example.com'],
  join: ['--cluster-secret', secret],
  'tls-cert': ['--tls-key', 'k'],
  'tls-key': ['--tls-cert', 'c'],
  'peer-tls-cert': ['--peer-tls-key', 'k', '--peer-tls-ca', 'a'],
  'peer-tls-key': ['--peer-tls-cert', 'c', '--peer-tls-ca', 'a'],
  'peer-tls-ca': ['--peer-tls-cert', 'c', '--peer-tls-key', 'k'],
};

test('a password in prometheus-user is refused without being shown', () => {
  const errors = errorsOf(['--prometheus-user', 'confman:sesame']).join();
  expect(errors).toContain('the password belongs in prometheus-token-file');
  expect(errors).not.toContain('sesame');
});
