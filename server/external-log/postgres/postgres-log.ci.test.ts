import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Client } from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { IN_PROCESS, until } from '../../../testing/harness/until.ts';
import { encodeRecord } from '../record.ts';
import { STORE_PASSWORD } from '../testing/credentials.ts';
import { logSuite } from '../testing/log-suite.ts';
import { movingAddress } from '../testing/moving-address.ts';
import { hasPostgres, PostgresServer } from '../testing/postgres-server.ts';
import { LOG_BEGINNING, type LogRecord, StandbyMissingError, StoreUnreachableError } from '../types.ts';
import { PostgresLog } from './postgres-log.ts';
import type { ConnectionOptions } from './primary-connection.ts';

const identity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  let server: PostgresServer;
  const open: PostgresLog[] = [];
  const connect = (name: string, options: Partial<ConnectionOptions> = {}): PostgresLog => {
    const log = new PostgresLog({
      urls: [server.url],
      password: () => STORE_PASSWORD,
      applicationName: 'confman test',
      env: {},
      name,
      ...options,
    });
    // An open log keeps probing the server, which would burden later tests.
    if (name === 'suite') open.push(log);
    else onTestFinished(async () => log.close());
    return log;
  };
  const created = async (name: string, options: Partial<ConnectionOptions> = {}): Promise<PostgresLog> => {
    const creator = connect(name);
    await creator.create(identity, LOG_BEGINNING);
    await creator.close();
    const log = connect(name, options);
    await until('the log is found', () => log.identity());
    return log;
  };
  const next = (): LogRecord => encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]);
  beforeAll(async () => {
    server = await PostgresServer.start();
  });
  afterAll(async () => {
    await server.remove();
  });

  logSuite('a log in PostgreSQL', async () => ({
    connect: () => connect('suite'),
    end: async () => {
      for (const log of open) await log.close();
    },
  }));

  test('is set up by the statements of the manual, run by an administrator who is no superuser', () => {
    const manual = readFileSync(new URL('../../../docs/operating/external-log.md', import.meta.url), 'utf8');
    const statements = /^ {4}CREATE ROLE[^]*?\n\n/m.exec(manual)?.[0].replaceAll('confman', 'managed').trim().split('\n') ?? [];
    server.sql('CREATE ROLE administrator LOGIN CREATEROLE CREATEDB');
    for (const statement of statements) server.sql(statement, 'dbname=postgres user=administrator');
    expect(server.sql("SELECT datdba::regrole FROM pg_database WHERE datname = 'managed'")).toBe('managed');
  });

  test('keeps the logs of several clusters apart', async () => {
    const [one, other] = [await created('one'), await created('other')];
    await one.append(LOG_BEGINNING, next());
    expect([(await one.head()).index, (await other.head()).index]).toEqual([2, 1]);
  });

  test('writes nothing while commits are not durable, and says what helps', async () => {
    const log = await created('unsafe');
    server.sql('ALTER ROLE confman SET synchronous_commit = off');
    const careless = connect('unsafe');
    await careless.identity();
    await careless.head();
    server.sql('ALTER ROLE confman RESET synchronous_commit');
    const result = await careless.append(LOG_BEGINNING, next());
    expect(result).toMatchObject({ kind: 'refused', code: 'forbidden' });
    expect('detail' in result && result.detail).toContain('ALTER ROLE');
    expect((await log.head()).index).toBe(1);
  });

  test('refuses what the role may not do, without an end', async () => {
    await created('rights');
    server.sql(`CREATE ROLE reader LOGIN PASSWORD '${STORE_PASSWORD}'; GRANT SELECT ON confman_log, confman_record TO reader`);
    const log = connect('rights', { urls: [server.url.replace('confman@', 'reader@')] });
    await log.identity();
    expect(await log.append(LOG_BEGINNING, next())).toMatchObject({ kind: 'refused', code: 'forbidden' });
  });

  test('retains no results', async () => {
    const log = await created('memory');
    await log.append(LOG_BEGINNING, next());
    const body = new WeakRef((await log.read(2, 1))[0]?.body ?? log);
    await log.head();
    setFlagsFromString('--expose-gc');
    (runInNewContext('gc') as () => void)();
    expect(body.deref()).toBeUndefined();
  });

  test('waits for a read that takes longer than the timeout, as long as data arrives', async () => {
    const record = encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.alloc(1_000_000)]);
    await (await created('slow')).append(LOG_BEGINNING, record);
    const address = await movingAddress(server, 1_000_000);
    onTestFinished(() => address.remove());
    const log = await created('slow', { urls: [address.url], timeoutMs: 1_000 });
    // A busy machine can make the server silent for the whole timeout.
    const [read] = await until('the record arrives', () => log.read(2, 1));
    expect(read?.body.byteLength).toBe(record.body.byteLength);
  });

  test('leaves no probe waiting for a lock on the list of logs', async () => {
    const log = await created('locked', { watchMs: 100 });
    const holder = new Client({ connectionString: server.socketUrl });
    await holder.connect();
    onTestFinished(() => holder.end());
    await holder.query('BEGIN; LOCK confman_log');
    const waiting = async (): Promise<readonly number[]> =>
      (await holder.query<{ readonly pid: number }>('SELECT pid FROM pg_locks WHERE NOT granted')).rows.map(({ pid }) => pid);
    const first = await until('a probe waits', async () => (await waiting())[0], IN_PROCESS);
    await until('it has given up', async () => !(await waiting()).includes(first));
    expect(await until('the server responds', () => log.head())).toMatchObject({ refusal: undefined });
  });

  test('uses the next server if one falls silent after the login', async () => {
    // AuthenticationOk and ReadyForQuery.
    const login = Buffer.from('5200000008000000005a0000000549', 'hex');
    const silent = createServer((socket) => socket.on('error', () => undefined).once('data', () => socket.write(login)));
    await once(silent.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void silent.close());
    const url = `postgres://confman@127.0.0.1:${(silent.address() as AddressInfo).port}/confman?sslmode=disable&connect_timeout=1`;
    expect(await connect('absent', { urls: [url, server.url] }).identity()).toBeNull();
  });

  const failure = (log: PostgresLog): Promise<unknown> =>
    log.head().then(
      () => null,
      (error: unknown) => error,
    );
  const WAITING = "FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
  async function loseStandby(log: PostgresLog): Promise<void> {
    server.set('synchronous_standby_names', 'absent');
    onTestFinished(() => server.set('synchronous_standby_names', ''));
    await until('the standby is missed', async () => (await failure(log)) instanceof StandbyMissingError);
  }

  test('adds no waiting sessions while the standby is away, not even after a restart, and names the standby', async () => {
    const log = await created('standby', { timeoutMs: 500 });
    await loseStandby(log);
    for (let round = 0; round < 3; round += 1) {
      expect((await log.append(LOG_BEGINNING, next())).kind).toBe('unknown');
      await expect(log.head()).rejects.toThrow("synchronous_standby_names = 'absent'");
      await expect(connect('standby', { timeoutMs: 500 }).identity()).rejects.toThrow(StandbyMissingError);
    }
    expect(server.sql(`SELECT count(*) ${WAITING}`)).toBe('1');
    server.set('synchronous_standby_names', '');
    await until('appends work again', async () => (await log.append(LOG_BEGINNING, next())).kind === 'appended');
  });

  test('does not count a cancelled wait for the standby as replication, even if warnings are turned off', async () => {
    const env = { PGOPTIONS: '-c client_min_messages=error' };
    const log = await created('cancel', { applicationName: 'cancel', timeoutMs: 120_000, env });
    // This opens the session for appends. A later login could miss its deadline, because `server.sql` blocks the event loop.
    await log.append(LOG_BEGINNING, next());
    const end = await log.head();
    await loseStandby(await created('other-node', { timeoutMs: 500 }));
    const calls = Promise.all([failure(log), log.append(end, encodeRecord(end, 5, 'n1', [Buffer.from('b')]))]);
    await until('both wait', () => server.sql(`SELECT count(*) ${WAITING} AND application_name = 'cancel'`) === '2');
    server.sql(`SELECT pg_cancel_backend(pid) ${WAITING}`);
    expect(await calls).toMatchObject([expect.any(StandbyMissingError), { kind: 'unknown' }]);
  });

  test('leaves a frozen primary for its promoted standby without waiting for a timeout, and does not return to it', async () => {
    await created('frozen');
    const standby = await PostgresServer.start({ follows: server });
    onTestFinished(async () => {
      server.signal('SIGCONT');
      await standby.remove();
    });
    const options = { urls: [`${server.url}&connect_timeout=3600`, standby.url], timeoutMs: 3_600_000 };
    const log = await created('frozen', options);
    server.signal('SIGSTOP');
    const pending = failure(log);
    standby.promote();
    expect(String(await pending)).toContain('the primary has changed');
    expect((await log.append(LOG_BEGINNING, next())).kind).toBe('appended');
    server.signal('SIGCONT');
    expect((await (await created('frozen', options)).head()).index).toBe(2);
  });

  test('stays at the new primary if its address leads back to the replaced one', async () => {
    await created('flapping');
    const standby = await PostgresServer.start({ follows: server });
    onTestFinished(async () => standby.remove());
    standby.promote();
    const address = await movingAddress(standby);
    onTestFinished(() => address.remove());
    const log = await created('flapping', { urls: [address.url] });
    const { epoch } = await log.head();
    address.pointAt(server);
    await until('the address is reported', async () => (await log.head()).staleAddress);
    expect(await log.head()).toMatchObject({ timeline: 2, epoch, refusal: undefined });
  });

  test('reconnects to a server that has crashed', async () => {
    const log = await created('crash');
    expect((await log.append(LOG_BEGINNING, next())).kind).toBe('appended');
    await server.end('SIGKILL');
    await expect(log.head()).rejects.toThrow(StoreUnreachableError);
    expect((await log.append({ term: 5, index: 2 }, next())).kind).toBe('unknown');
    await server.boot();
    expect(await log.head()).toMatchObject({ term: 5, index: 2, writer: 'n1' });
    expect((await log.append(LOG_BEGINNING, next())).kind).toBe('moved');
  });
});
