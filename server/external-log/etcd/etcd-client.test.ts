import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeRecord } from '../record.ts';
import { LOG_BEGINNING } from '../types.ts';
import { EtcdClient } from './etcd-client.ts';
import { EtcdLog } from './etcd-log.ts';
import { STATUS } from './grpc.ts';
import { encodeMessage, type Fields } from './protobuf.ts';

/** Starts a member that never responds to a transaction, and responds to reads with its current status. */
async function member(state: { readonly term: number; readonly status: number }): Promise<string> {
  const server = createServer().on('stream', (stream, headers) => {
    stream.on('error', () => undefined).resume();
    if (headers[':path']?.endsWith('Txn') === true) return;
    stream.respond({ 'grpc-status': state.status });
    stream.end(Buffer.concat([Buffer.alloc(5), encodeMessage({ 1: { 4: state.term } })]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `etcd://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test('abandons a transaction that an election has lost, although a read has already changed the member', async () => {
  const first = { term: 1, status: 0 };
  const client = new EtcdClient({ urls: [await member(first), await member({ term: 2, status: 0 })], password: () => null }, 'k');
  onTestFinished(() => client.close());
  await client.get('k');
  const lost = client.transact([], []).catch(String);
  first.status = STATUS.unavailable;
  await client.get('k');
  expect(await lost).toContain('the connection was closed');
});

test('abandons a lost transaction if only its own member responds after the election, and stays at that member', async () => {
  const [own, other] = [
    { term: 1, status: 0 },
    { term: 1, status: STATUS.permissionDenied },
  ];
  const client = new EtcdClient({ urls: [await member(own), await member(other)], password: () => null }, 'k');
  onTestFinished(() => client.close());
  await client.get('k');
  own.term = 2;
  await expect(client.transact([], [])).rejects.toThrow('the connection was closed');
  expect(await client.get('k')).toBeNull();
});

test('has no facts, and no error, from a version that shows its status and members only to root', async () => {
  const server = createServer().on('stream', (stream) => {
    stream.on('error', () => undefined).resume();
    stream.respond({ 'grpc-status': 7, 'grpc-message': 'etcdserver: permission denied' }, { endStream: true });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const client = new EtcdClient({ urls: [`etcd://127.0.0.1:${(server.address() as AddressInfo).port}`], password: () => null }, 'k');
  onTestFinished(() => {
    client.close();
    server.close();
  });
  expect(await client.clusterInfo()).toEqual({ version: '(version unknown)', members: null });
  await expect(client.get('k')).rejects.toThrow('permission denied');
});

type Refusal = readonly [status: number, message: string];

/** Starts a member with a user. `respond` gets the last part of the method's name, and returns null to stay silent. */
async function scriptedMember(respond: (method: string, token: unknown) => { fields?: Fields; refusal?: Refusal } | null): Promise<string> {
  const server = createServer().on('stream', (stream, headers) => {
    stream.on('error', () => undefined).resume();
    const response = respond(headers[':path']?.split('/').at(-1) ?? '', headers['token']);
    if (response === null) return;
    const { fields = {}, refusal: [status, message] = [0, ''] } = response;
    stream.respond({ 'grpc-status': status, 'grpc-message': message });
    stream.end(Buffer.concat([Buffer.alloc(5), encodeMessage(fields)]));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `etcd://confman@127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Refusals of etcd 3.4 to 3.7, whether the next member is tried, and the outcome of an append that gets them. */
const REFUSALS: readonly (readonly [...Refusal, boolean, string])[] = [
  [9, 'etcdserver: rpc not supported for learner', true, 'unknown'],
  [14, 'etcdserver: rpc not supported for learner', true, 'unknown'],
  [9, 'etcdserver: not capable', true, 'unknown'],
  [14, 'etcdserver: request timed out', true, 'unknown'],
  [15, 'etcdserver: corrupt cluster', true, 'unknown'],
  [8, 'etcdserver: too many requests', true, 'unknown'],
  [2, 'etcdserver: too many requests', true, 'unknown'],
  [2, 'raft proposal dropped', true, 'unknown'],
  [1, 'etcdserver: request canceled', true, 'unknown'],
  [4, 'context deadline exceeded', true, 'unknown'],
  [16, 'etcdserver: invalid auth token', true, 'unknown'],
  [3, 'etcdserver: revision of auth store is old', true, 'unknown'],
  [3, 'etcdserver: request is too large', false, 'too-large'],
  [8, 'grpc: received message larger than max (3000000 vs. 2097152)', false, 'too-large'],
  [8, 'etcdserver: mvcc: database space exceeded', false, 'full'],
  [7, 'etcdserver: permission denied', false, 'forbidden'],
  [3, 'etcdserver: authentication failed, invalid user ID or password', false, 'forbidden'],
];

test.each(REFUSALS)(
  'after status %i, "%s", the next member is tried: %s, and an append is %s',
  async (status, message, movesOn, outcome) => {
    const end = JSON.stringify({ term: LOG_BEGINNING.term, last: LOG_BEGINNING.index, total: 0 });
    // It also stands for the identity of the log, which is read together with its end.
    const served = { fields: { 2: [{ 5: end }, { 5: end }] } };
    const calls: string[] = [];
    const healthy = await scriptedMember((method) => {
      calls.push(method);
      return method === 'Authenticate' ? {} : served;
    });
    const logRefusing = async (refused: string): Promise<EtcdLog> => {
      const refusing = await scriptedMember((method) =>
        method === refused ? { refusal: [status, message] } : method === 'Authenticate' ? {} : served,
      );
      const log = new EtcdLog({ urls: [refusing, healthy], password: () => 'p', name: 'c', wallMs: () => 0 });
      onTestFinished(() => log.close());
      return log;
    };
    const log = await logRefusing('Txn');
    await log.identity();
    const result = await log.append(LOG_BEGINNING, encodeRecord(LOG_BEGINNING, 5, 'n1', [Buffer.from('a')]));
    expect(result.kind === 'refused' ? result.code : result.kind).toBe(outcome);
    await log.head();
    expect(calls, 'a transaction is never repeated elsewhere').not.toContain('Txn');
    expect(calls.includes('Range')).toBe(movesOn);
    for (const refused of ['Authenticate', 'Range'])
      expect(await (await logRefusing(refused)).identity().then(() => 'served', String)).toContain(movesOn ? 'served' : message);
  },
);

test('logs in again after a timeout, because a restored etcd neither accepts nor refuses an old token', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  let validToken = 'before';
  const url = await scriptedMember((method, token) => {
    if (method === 'Authenticate') return { fields: { 2: validToken } };
    if (token === validToken) return {};
    vi.advanceTimersByTime(5_000);
    return null;
  });
  const client = new EtcdClient({ urls: [url], password: () => 'p' }, 'k');
  onTestFinished(() => client.close());
  await client.get('k');
  validToken = 'after';
  await expect(client.get('k')).rejects.toThrow('no response within');
  expect(await client.get('k')).toBeNull();
});

test('a login that hangs at one member does not keep a call from the next', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const client = new EtcdClient({ urls: [await scriptedMember(() => null), await scriptedMember(() => ({}))], password: () => 'p' }, 'k');
  onTestFinished(() => client.close());
  expect(await client.get('k')).toBeNull();
});
