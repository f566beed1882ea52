/** Gives the same URLs and environments to `psql` and to Confman, and compares where and how they connect. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { POSTGRES } from '../../../scripts/stores.mjs';
import { programsOf } from '../../../scripts/tools.mjs';
import { parseLogUrls } from '../../libraries/config/log-urls.ts';
import { TestAuthority } from '../../peers/testing/certificates.ts';
import { STORE_PASSWORD } from '../testing/credentials.ts';
import { hasPostgres, PostgresServer } from '../testing/postgres-server.ts';
import { PrimaryConnection } from './primary-connection.ts';

type Variables = Readonly<Record<string, string>>;
type Case = readonly [url: string, outcome: 'tls' | 'plain' | 'fails', env?: Variables];

const QUERY = `SELECT concat_ws(' ', CASE WHEN ssl THEN 'tls' ELSE 'plain' END, version, current_user, current_database(),
  current_setting('application_name'), current_setting('search_path')) AS found FROM pg_stat_ssl WHERE pid = pg_backend_pid()`;
const IP = 'postgres://confman@127.0.0.1:{port}/confman';
/** A host name that is not in the certificate. */
const NAME = 'postgres://confman@localhost:{port}/confman';

const WITH_TLS: readonly Case[] = [
  [IP, 'tls'],
  [`${IP}?sslmode=disable`, 'plain'],
  [`${IP}?sslmode=allow`, 'plain'],
  [`${IP}?sslmode=prefer`, 'tls'],
  [`${IP}?sslmode=prefer&sslrootcert={other}`, 'plain'],
  [`${IP}?sslmode=require`, 'tls'],
  [`${IP}?ssl=true`, 'tls'],
  [`${IP}?sslmode=require&sslrootcert={other}`, 'fails'],
  [`${NAME}?sslmode=require&sslrootcert={ca}`, 'tls'],
  [`${IP}?sslmode=verify-ca`, 'fails'],
  [`${NAME}?sslmode=verify-ca&sslrootcert={ca}`, 'tls'],
  [`${IP}?sslmode=verify-ca&sslrootcert={other}`, 'fails'],
  [`${IP}?sslmode=verify-full`, 'fails'],
  [`${IP}?sslmode=verify-full&sslrootcert={ca}`, 'tls'],
  [`${NAME}?sslmode=verify-full&sslrootcert={ca}`, 'fails'],
  [`${NAME}?hostaddr=127.0.0.1&sslmode=verify-full&sslrootcert={ca}`, 'fails'],
  [`${IP}?sslmode=verify-full&sslrootcert=system`, 'fails'],
  [`${IP}?sslrootcert=system`, 'tls', { SSL_CERT_FILE: '{ca}' }],
  [`${IP}?sslmode=verify-full`, 'tls', { HOME: '{home}', PGPASSWORD: '' }],
  [`${IP}?ssl_max_protocol_version=TLSv1.2`, 'tls'],
  [`${IP}?channel_binding=require`, 'tls'],
  [`${IP}?channel_binding=require&sslmode=disable`, 'fails'],
  [IP, 'plain', { PGSSLMODE: 'disable' }],
  [`${IP}?sslmode=require`, 'tls', { PGSSLMODE: 'disable' }],
  [IP, 'fails', { PGPASSWORD: '' }],
  [IP, 'fails', { PGPASSWORD: 'wrong', HOME: '{home}' }],
  [IP, 'tls', { PGPASSWORD: '', PGPASSFILE: '{home}/.pgpass' }],
  ['postgresql://confman@127.0.0.1:{closed},127.0.0.1:{port}/confman?target_session_attrs=read-write', 'tls'],
  ['postgres:///postgres?host=127.0.0.1,127.0.0.1&port={closed},{port}&user=confman', 'tls'],
  ['postgres://', 'tls', { PGHOST: '127.0.0.1', PGPORT: '{port}', PGUSER: 'confman' }],
  ['postgres://%63onfman@{socket}:{port}?sslmode=require', 'plain'],
  ['postgres://confman@{socket}:{port}?channel_binding=require', 'fails'],
  [`${IP}?dbname=postgres&application_name=a+b%20c&options=-c%20search_path%3Dx`, 'tls'],
  [`${IP}?sslmod=require`, 'fails'],
  [`${IP}?sslmode=yes`, 'fails'],
];
const WITHOUT_TLS: readonly Case[] = [
  [IP, 'plain'],
  [`${IP}?sslmode=require`, 'fails'],
];
const TLS_ONLY: readonly Case[] = [
  [`${IP}?sslmode=allow`, 'tls'],
  [`${IP}?sslmode=disable`, 'fails'],
];

async function confman(url: string, env: Variables): Promise<string> {
  const connection = new PrimaryConnection({
    urls: parseLogUrls(url),
    password: () => null,
    name: 'confman',
    applicationName: 'psql',
    env,
  });
  try {
    return String((await connection.query('queries', QUERY, [])).rows[0]?.['found']);
  } finally {
    connection.close();
  }
}

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  let server: PostgresServer;
  let dir: string;
  let placeholders: Variables;
  beforeAll(async () => {
    server = await PostgresServer.start();
    dir = mkdtempSync(join(tmpdir(), 'confman-psql-'));
    const [home, other, ca] = [join(dir, 'home'), join(dir, 'other.crt'), server.file('ca.crt')];
    mkdirSync(join(home, '.postgresql'), { recursive: true });
    copyFileSync(ca, join(home, '.postgresql', 'root.crt'));
    copyFileSync(server.file('pgpass'), join(home, '.pgpass'));
    writeFileSync(other, new TestAuthority().ca);
    placeholders = {
      home,
      other,
      ca,
      port: String(server.port),
      closed: (await freePorts(1)).join(),
      socket: encodeURIComponent(dirname(ca)),
    };
  });
  afterAll(async () => {
    await server.remove();
    rmSync(dir, { recursive: true });
  });

  const fill = (text: string): string => text.replaceAll(/\{(\w+)\}/g, (_all, name: string) => placeholders[name] ?? '');
  /** @returns what differs between psql, Confman and the expected outcome; null if nothing */
  async function difference([url, outcome, variables = {}]: Case): Promise<object | null> {
    const all = { HOME: dir, PGPASSWORD: STORE_PASSWORD, PGCONNECT_TIMEOUT: '60', ...variables };
    const env = Object.fromEntries(Object.entries(all).map(([name, value]) => [name, fill(value)]));
    // Before version 15, psql takes the home directory from the user database.
    const files = { PGSSLROOTCERT: `${env['HOME']}/.postgresql/root.crt`, PGPASSFILE: `${env['HOME']}/.pgpass` };
    const psql = spawnSync(join(programsOf(POSTGRES) ?? '', 'psql'), ['-XAtwc', QUERY, fill(url)], {
      env: { ...files, ...env, NODE_ENV: 'test' },
      encoding: 'utf8',
    });
    const theirs = psql.status === 0 ? psql.stdout.trim() : 'fails';
    const ours = await confman(fill(url), env).catch(() => 'fails');
    return ours === theirs && theirs.startsWith(outcome) ? null : { url, outcome, ours, theirs, stderr: psql.stderr };
  }

  test('trusts an intermediate CA without its root, and not its sibling', async () => {
    expect(await confman(server.url.replace('ca.crt', 'intermediate.crt'), {})).toMatch(/^tls/);
    await expect(confman(server.url.replace('ca.crt', 'sibling.crt'), {})).rejects.toThrow('issuer certificate');
  });

  test.for(WITH_TLS)('like psql: %s %s %j', async (each) => {
    expect(await difference(each)).toBeNull();
  });

  test('like psql if the server requires TLS', async () => {
    const rules = server.sql('SHOW hba_file');
    const restart = async (kind: string): Promise<void> => {
      await server.end('SIGINT');
      writeFileSync(rules, `local all all trust\n${kind} all all 127.0.0.1/32 scram-sha-256\n`);
      await server.boot();
    };
    await restart('hostssl');
    for (const each of TLS_ONLY) expect(await difference(each)).toBeNull();
    await restart('host');
  });

  test('like psql if the server has no TLS', async () => {
    server.set('ssl', 'off');
    await until('TLS is off', () => server.sql('SHOW ssl') === 'off');
    for (const each of WITHOUT_TLS) expect(await difference(each)).toBeNull();
  });
});
