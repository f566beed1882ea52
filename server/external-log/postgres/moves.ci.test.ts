/** The database is copied to a server with another system identifier, while the old one keeps running on a higher timeline. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { encodeRecord } from '../record.ts';
import { STORE_PASSWORD } from '../testing/credentials.ts';
import { type MovingAddress, movingAddress } from '../testing/moving-address.ts';
import { hasPostgres, PostgresServer } from '../testing/postgres-server.ts';
import { LOG_BEGINNING } from '../types.ts';
import { PostgresLog } from './postgres-log.ts';

const identity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };
const RECORD = encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]);

function connect(name: string, ...urls: readonly string[]): PostgresLog {
  const log = new PostgresLog({ urls, password: () => STORE_PASSWORD, applicationName: 'confman test', env: {}, name, watchMs: 100 });
  onTestFinished(async () => log.close());
  return log;
}

async function open(name: string, ...urls: readonly string[]): Promise<PostgresLog> {
  const log = connect(name, ...urls);
  await until('the log is found', async () => (await log.identity()) ?? log.create(identity, LOG_BEGINNING).then(() => null));
  return log;
}

const systemOf = (server: PostgresServer): string => server.sql('SELECT system_identifier FROM pg_control_system()');
const refusalOf = (log: PostgresLog): Promise<string> => until('writes are refused', async () => (await log.head()).refusal);

function reaches(log: PostgresLog, server: PostgresServer): Promise<unknown> {
  const system = systemOf(server);
  return until('the log uses the server', async () => log.head().then((head) => head.system === system && head.refusal === undefined));
}

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  let old: PostgresServer;
  let next: PostgresServer;
  beforeAll(async () => {
    [old, next] = [await PostgresServer.start(), await PostgresServer.start()];
    await old.raiseTimeline();
  });
  afterAll(async () => {
    await Promise.all([old.remove(), next.remove()]);
  });

  async function addressOfOld(): Promise<MovingAddress> {
    const address = await movingAddress(old);
    onTestFinished(() => address.remove());
    return address;
  }

  function hide(signature: string): void {
    for (const server of [old, next]) {
      server.sql(`REVOKE EXECUTE ON FUNCTION ${signature} FROM PUBLIC`);
      onTestFinished(() => void server.sql(`GRANT EXECUTE ON FUNCTION ${signature} TO PUBLIC`));
    }
  }

  test('follows an address to a copy on a lower timeline, and back', async () => {
    const address = await addressOfOld();
    const log = await open('moved', address.url);
    expect(await log.head()).toMatchObject({ timeline: 2 });
    expect(await log.facts()).not.toHaveProperty('hidden');
    next.restoreFrom(old);
    await until('the old server has a record more', async () => (await log.append(LOG_BEGINNING, RECORD)).kind !== 'unknown');
    address.pointAt(next);
    await until('the copy responds', async () => (await log.head()).index === 1);
    expect(await log.head()).toMatchObject({ system: systemOf(next), timeline: 1 });
    address.pointAt(old);
    await reaches(log, old);
  });

  test.each(['no log', 'another log'])('refuses writes while its address leads to a server with %s of that name', async (name) => {
    const address = await addressOfOld();
    const log = await open(name, address.url);
    if (name === 'another log') await open(name, next.url);
    address.pointAt(next);
    expect(await refusalOf(log)).toContain('lacks this log');
    expect((await log.head()).hasRival).toBe(false);
    expect(await log.append(LOG_BEGINNING, RECORD)).toMatchObject({ kind: 'refused' });
    next.restoreFrom(old);
    await reaches(log, next);
  });

  test('writes to neither of two listed systems that have the log, until only one accepts writes', async () => {
    await open('listed', old.url);
    const log = await open('listed', next.url, old.url);
    await reaches(log, old);
    next.restoreFrom(old);
    expect(await refusalOf(log)).toContain('both accept writes');
    expect((await log.head()).hasRival).toBe(true);
    const rivalry = async (): Promise<boolean> =>
      connect('listed', next.url, old.url)
        .identity()
        .then(
          () => false,
          (error: unknown) => String(error).includes('both accept writes'),
        );
    await until('a starting node uses neither', rivalry);
    old.sql('REVOKE INSERT ON confman_record FROM confman');
    onTestFinished(() => void old.sql('GRANT INSERT ON confman_record TO confman'));
    await reaches(log, next);
    await reaches(await open('listed', old.url, next.url), next);
  });

  test('says that the system identifier is hidden, and refuses writes if its address leads to a lower timeline', async () => {
    hide('pg_control_system()');
    const address = await addressOfOld();
    const log = await open('no system', address.url);
    await log.head();
    expect((await log.facts()).hidden).toEqual(['system']);
    next.restoreFrom(old);
    address.pointAt(next);
    expect(await refusalOf(log)).toContain('pg_control_system');
    expect((await log.head()).hasRival).toBe(true);
  });

  test('says that the timeline is hidden, and follows its address', async () => {
    hide('pg_current_wal_lsn()');
    const address = await addressOfOld();
    const log = await open('no timeline', address.url);
    expect((await log.facts()).hidden).toEqual(['timeline']);
    next.restoreFrom(old);
    address.pointAt(next);
    await reaches(log, next);
  });

  test.each(['sslrootcert', 'sslcert', 'sslkey'])('reports a damaged %s while its sessions still work', async (parameter) => {
    const files = { sslrootcert: old.file('ca.crt'), sslcert: old.file('server.crt'), sslkey: old.file('server.key') };
    const copy = `${old.file('ca.crt')}.${parameter}`;
    writeFileSync(copy, readFileSync(files[parameter as keyof typeof files]));
    const query = new URLSearchParams({ sslmode: 'verify-full', ...files, [parameter]: copy });
    const log = await open('files', `postgres://confman@127.0.0.1:${old.port}/confman?${query.toString()}`);
    writeFileSync(copy, 'damaged');
    const { loginFailures } = await until('it is reported', async () =>
      log.head().then((head) => head.loginFailures?.length === 1 && head),
    );
    expect(loginFailures?.[0]?.address).toBe(`127.0.0.1:${old.port}`);
  });
});
