import { X509Certificate } from 'node:crypto';
import dns from 'node:dns';
import net, { type NetConnectOpts, Socket } from 'node:net';
import tls from 'node:tls';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { certificateError } from '../../../server/peers/own-certificate.ts';
import { TestAuthority } from '../../../server/peers/testing/certificates.ts';
import { systemEnvironment } from '../environment.ts';
import { openSocket } from './open-socket.ts';
import { checkServerIdentity } from './server-identity.ts';

afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

describe('a host with several addresses', () => {
  /** For each address, when it connects. A negative time is that of its error. @returns the result, its time, and the open sockets */
  async function open(times: Record<string, number>, giveUpAtMs?: number): Promise<unknown[]> {
    vi.useFakeTimers({ now: 0 });
    const addresses = Object.keys(times).map((address) => ({ address, family: net.isIP(address) }));
    const hosts = new Map<Socket, string>();
    vi.spyOn(dns, 'lookup').mockImplementation(((_host: string, _options: unknown, done: (...result: unknown[]) => void) =>
      setTimeout(done, 10, null, addresses)) as never);
    vi.spyOn(net, 'connect').mockImplementation((({ host }: NetConnectOpts & { host: string }) => {
      const [socket, ms] = [new Socket(), times[host]!];
      hosts.set(socket, host);
      if (ms < 0) setTimeout(() => socket.destroy().emit('error', new Error(`${host} is unreachable`)), -ms);
      else if (ms < Infinity) setTimeout(() => socket.destroyed || socket.emit('connect'), ms);
      return socket;
    }) as never);
    const results: unknown[] = [];
    const giveUp = openSocket({ host: 'node.test', port: 1, tls: null, limitMs: 5000, timers: systemEnvironment }, (result) =>
      results.push(result instanceof Error ? result.message : hosts.get(result), Date.now()),
    );
    if (giveUpAtMs !== undefined) setTimeout(giveUp, giveUpAtMs);
    await vi.advanceTimersByTimeAsync(60_000);
    return [...results, [...hosts].filter(([socket]) => !socket.destroyed).map(([, host]) => host)];
  }

  test.each([
    ['a distant first one is awaited', { '127.0.0.1': 1000, '::1': -1 }, ['127.0.0.1', 1010, ['127.0.0.1']]],
    ['a silent one costs its head start', { '::1': Infinity, '127.0.0.1': 1 }, ['127.0.0.1', 261, ['127.0.0.1']]],
    ['so does a silent family', { '::1': Infinity, '::2': Infinity, '127.0.0.1': 1 }, ['127.0.0.1', 261, ['127.0.0.1']]],
    ['one that fails costs none', { '::1': -1, '127.0.0.1': 1 }, ['127.0.0.1', 12, ['127.0.0.1']]],
    ['each error is named', { '::1': -1, '127.0.0.1': -1 }, ['::1 is unreachable, 127.0.0.1 is unreachable', 12, []]],
    ['all have one time limit', { '::1': Infinity, '127.0.0.1': Infinity }, ['no connection within 5 s', 5000, []]],
    ['it does not hide an error', { '::1': -1, '127.0.0.1': Infinity }, ['no connection within 5 s, ::1 is unreachable', 5000, []]],
  ])('%s', async (_name, times, expected) => {
    expect(await open(times)).toEqual(expected);
  });

  test.each([5, 100, 400])('nothing is left or reported after giving up at %i ms', async (ms) => {
    expect(await open({ '::1': 1000, '127.0.0.1': 1000 }, ms)).toEqual([[]]);
  });
});

describe('the identity of a server', () => {
  const authority = new TestAuthority();
  const ipv6 = (hex: string) => ({ address: Buffer.from(hex.padStart(32, '0'), 'hex') });
  const CERTIFICATES = {
    '::1': authority.issue('n1', ipv6('01')),
    '::ffff:127.0.0.1': authority.issue('n1', ipv6('ffff7f000001')),
    '127.0.0.1': authority.issue('::1'),
    'n1.test': authority.issue('::2', { dnsName: 'n1.test' }),
    'the name ::1': authority.issue('n1', { dnsName: '::1' }),
    '*.a.test': authority.issue('*', { dnsName: '*.a.test' }),
  };

  test.each([
    ['::1', ['::1']],
    ['0:0:0:0:0:0:0:1', ['::1']],
    ['::1%lo', ['::1']],
    ['::2', []],
    ['::ffff:127.0.0.1', ['::ffff:127.0.0.1']],
    ['127.0.0.1', ['127.0.0.1']],
    ['n1.test', ['n1.test']],
    ['n2.test', []],
    ['b.a.test', ['*.a.test']],
  ])('%s is proved only by %j', (host, expected) => {
    const accepted = Object.entries(CERTIFICATES).filter(
      ([, { cert }]) => checkServerIdentity(host, new X509Certificate(cert).toLegacyObject()) === undefined,
    );
    expect(accepted.map(([name]) => name)).toEqual(expected);
  });

  test('peers match an IPv6 address where Node.js cannot', async () => {
    vi.spyOn(tls, 'checkServerIdentity').mockReturnValue(new Error("Host: ::1. is not cert's CN"));
    expect(await certificateError(CERTIFICATES['::1'], '::1')).toBeNull();
    expect(await certificateError(CERTIFICATES['::1'], '::2')).toContain("IP: ::2 is not in the cert's list");
  });
});
