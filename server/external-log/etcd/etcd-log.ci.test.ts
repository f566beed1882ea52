import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { encodeRecord } from '../record.ts';
import { STORE_PASSWORD } from '../testing/credentials.ts';
import { EtcdServer, hasEtcd } from '../testing/etcd-server.ts';
import { logSuite } from '../testing/log-suite.ts';
import { LOG_BEGINNING, StoreUnreachableError } from '../types.ts';
import { EtcdClient } from './etcd-client.ts';
import { EtcdLog } from './etcd-log.ts';
import { ResponseTooLargeError } from './grpc.ts';

const identity = { clusterId: 'c0c0c0c0', lineages: [{ id: '11110000', forkIndex: null }], level: 1 };

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  let server: EtcdServer;
  const open: EtcdLog[] = [];
  const connect = (name: string, urls = [server.url], password = (): string => STORE_PASSWORD): EtcdLog => {
    const log = new EtcdLog({ urls, password, name, wallMs: () => Date.now() });
    open.push(log);
    return log;
  };
  beforeAll(async () => {
    server = await EtcdServer.start();
  });
  afterAll(async () => {
    for (const log of open) await log.close();
    await server.remove();
  });

  logSuite('a log in etcd', async () => ({ connect: () => connect('suite'), end: () => Promise.resolve() }));

  const record = encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]);
  const card = { name: 'n1', incarnation: '1', peer: 'n1:1', url: 'http://n1' };

  test('lists the names of the logs, also those that begin alike', async () => {
    const names = ['listed', 'listed-b', 'listed0', 'listed2'];
    for (const name of names) await connect(name).create({ clusterId: 'c0c0c0c0', lineages: [], level: 1 }, LOG_BEGINNING);
    expect((await connect('absent').names()).filter((name) => name.startsWith('listed')).toSorted()).toEqual(names);
  });

  test('calls succeed during and after responses that are cancelled for their size', async () => {
    const client = new EtcdClient({ urls: [server.url], password: () => STORE_PASSWORD }, 'confman/large/0');
    onTestFinished(() => client.close());
    for (const at of [0, 1, 2, 3]) await client.transact([], [{ put: `confman/large/${at}`, value: 'x'.repeat(900_000) }]);
    const all = { key: 'confman/large/', end: 'confman/large0' };
    for (let round = 0; round < 30; round++) {
      const [cancelled, beside] = await Promise.all([
        client.range({ ...all, bytesMax: 2_000_000 }).catch((error: unknown) => error),
        client.range(all),
      ]);
      expect(cancelled).toBeInstanceOf(ResponseTooLargeError);
      expect([beside.length, (await client.range({ ...all, limit: 2 })).length]).toEqual([4, 2]);
    }
  });

  test('at most doubles the records of a read, so that large ones after small ones are not fetched in vain', async () => {
    const writer = connect('mixed');
    await writer.create(identity, LOG_BEGINNING);
    const sizes = Array.from({ length: 5 }, () => [900_000, 900_000, 900_000, 900_000, 10, 10, 10]).flat();
    for (const [at, bytes] of sizes.entries()) {
      const after = { term: 1, index: at + 1 };
      await writer.append(after, encodeRecord(after, 1, 'n1', [Buffer.alloc(bytes)]));
    }
    const reader = connect('mixed');
    await reader.identity();
    // The first read knows no sizes.
    let from = 2 + (await reader.read(2, 64)).length;
    const range = vi.spyOn(EtcdClient.prototype, 'range');
    while (from < sizes.length + 2) from += (await reader.read(from, 64)).length;
    expect(Math.max(...range.mock.calls.map(([{ limit = Infinity }]) => limit))).toBeLessThanOrEqual(4);
  });

  test('reports a wrong password and an unknown CA', async () => {
    await expect(connect('a', [server.url], () => 'wrong').identity()).rejects.toThrow('authentication failed');
    await expect(connect('a', [server.url.replace(/\?.*/, '')]).identity()).rejects.toThrow('certificate');
  });

  test('uses the current password for each login', async () => {
    let password = 'outdated';
    const log = connect('absent', [server.url], () => password);
    await expect(log.identity()).rejects.toThrow('authentication failed');
    password = STORE_PASSWORD;
    await until('it is authenticated', async () => (await log.identity()) === null);
  });

  test('trusts an intermediate CA without its root, and not its sibling', async () => {
    expect(await connect('absent', [server.url.replace('ca.crt', 'intermediate.crt')]).identity()).toBeNull();
    await expect(connect('absent', [server.url.replace('ca.crt', 'sibling.crt')]).identity()).rejects.toThrow('issuer certificate');
  });

  test('authenticates again when a change of users outdates its token', async () => {
    const log = connect('token');
    await log.create(identity, LOG_BEGINNING);
    await log.append(LOG_BEGINNING, record);
    const head = await log.head();
    await server.admin('Auth/RoleAdd', { 1: 'one' });
    expect(await log.append(head, encodeRecord(head, 5, 'n1', [Buffer.from('b')]))).toEqual({ kind: 'appended' });
    await server.admin('Auth/RoleAdd', { 1: 'two' });
    expect((await log.head()).index).toBe(3);
  });

  test('creates a log while the first member is down', async () => {
    const down = server.url.replace(/:\d+/, `:${(await freePorts(1)).join()}`);
    expect(await connect('down', [down, server.url]).create(identity, LOG_BEGINNING)).toBe('created');
  });

  test('removes the parts of interrupted snapshots, and no others', async () => {
    const log = connect('stray');
    await log.create(identity, LOG_BEGINNING);
    await log.putPart('whole', 0, Buffer.from('a'));
    await log.putSnapshot({ id: 'whole', position: LOG_BEGINNING, maker: 'n1@1', parts: 1, bytes: 1 });
    await log.putPart('interrupted', 0, Buffer.from('b'));
    await log.putPart('next', 0, Buffer.from('c'));
    expect([String(await log.part('whole', 0)), await log.part('interrupted', 0)]).toEqual(['a', null]);
  });

  test('reports a lost permission without an append, and its return', async () => {
    const log = connect('permission');
    await log.create(identity, LOG_BEGINNING);
    await server.permit('read');
    await expect(log.announce(card)).rejects.toThrow(StoreUnreachableError);
    expect((await log.head()).refusal).toContain('permission denied');
    await server.permit('readWrite');
    await log.announce(card);
    expect((await log.head()).refusal).toBeUndefined();
  });

  test('reports a full quota', async () => {
    const small = await EtcdServer.start({ flags: { 'quota-backend-bytes': '500000' } });
    onTestFinished(() => small.remove());
    const log = connect('quota', [small.url]);
    await log.create(identity, LOG_BEGINNING);
    await expect(log.putPart('large', 0, Buffer.alloc(600_000))).rejects.toThrow('space exceeded');
    await until('the alarm is raised', () =>
      log.announce(card).then(
        () => false,
        () => true,
      ),
    );
    expect((await log.head()).refusal).toContain('space exceeded');
    expect(await log.append(LOG_BEGINNING, record)).toMatchObject({ kind: 'refused', code: 'full' });
  });

  test('two voters count as replicated', async () => {
    const servers = await EtcdServer.startCluster(2, { insecure: true });
    for (const each of servers) onTestFinished(() => each.remove());
    const urls = servers.map(({ url }) => url);
    const log = connect('voters', urls);
    // etcd 3.5 listens before it has a leader.
    await expect.poll(() => log.facts()).toMatchObject({ replicated: true });
  });

  test('a voter and a learner do not count as replicated', async () => {
    const voter = await EtcdServer.start({ flags: { 'strict-reconfig-check': 'false' } });
    onTestFinished(() => voter.remove());
    const added = await voter.admin('Cluster/MemberAdd', { 1: `http://127.0.0.1:${(await freePorts(1)).join()}`, 2: true });
    expect(added.messages(3)).toHaveLength(2);
    expect(await connect('learner', [voter.url]).facts()).toMatchObject({ replicated: false });
  });

  test('reconnects to a server that has crashed', async () => {
    const log = connect('crash');
    await log.create(identity, LOG_BEGINNING);
    const next = encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]);
    expect(await log.append(LOG_BEGINNING, next)).toEqual({ kind: 'appended' });
    // Before 3.4.21 a single member acknowledges its last write before it is in the WAL (https://github.com/etcd-io/etcd/issues/14370).
    await log.announce(card);
    await server.end('SIGKILL');
    await expect(log.head()).rejects.toThrow(StoreUnreachableError);
    expect((await log.append({ term: 5, index: 2 }, next)).kind).toBe('unknown');
    await server.boot();
    expect(await log.head()).toMatchObject({ term: 5, index: 2, writer: 'n1' });
    expect((await log.append(LOG_BEGINNING, next)).kind).toBe('moved');
  });
});
