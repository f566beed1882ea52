/** What a node dials, at a host with several addresses. */
import dns from 'node:dns';
import { once } from 'node:events';

import net, { type AddressInfo, type TcpNetConnectOpts } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { GrpcEndpoint } from '../external-log/etcd/grpc.ts';
import { Session } from '../external-log/postgres/session.ts';
import { parsePostgresUrl } from '../libraries/config/postgres-url.ts';
import { fetchWithCa } from '../libraries/outbound/fetch.ts';
import { send, SYSTEM_NETWORK } from '../services/outbound/send.ts';

const ADDRESSES = [
  { address: '127.0.0.1', family: 4 },
  { address: '::1', family: 6 },
];

async function throughProxy(proxy: string): Promise<unknown> {
  vi.stubEnv('https_proxy', proxy).stubEnv('no_proxy', 'other.test');
  return fetchWithCa('https://issuer.test', {}, null);
}

const CALLERS: Readonly<Record<string, (host: string) => Promise<unknown>>> = {
  'a webhook': async (host) => {
    const request = { url: `http://${host}`, method: 'POST', timeoutMs: 60_000, signal: new AbortController().signal } as const;
    return JSON.stringify(await send({ ...request, allow: ['far.test'] }, { ...SYSTEM_NETWORK, resolve: async () => ADDRESSES }));
  },
  'an issuer': async (host) => fetchWithCa(`http://${host}`, {}, null),
  'an HTTP proxy': async (host) => throughProxy(`http://${host}`),
  'a SOCKS proxy': async (host) => throughProxy(`socks5://${host}`),
  etcd: async (host) => new GrpcEndpoint(`etcd://${host}`).call('KV/Range', {}, null, { timeoutMs: 60_000 }),
  PostgreSQL: async (host) => {
    const [target] = parsePostgresUrl(`postgres://confman@${host}/confman?sslmode=disable`, {}, false);
    return new Session(target!, { password: () => null, applicationName: 'test', env: {} }).open();
  },
};

/** The IPv6 address is unusable. The IPv4 address responds only after that was tried, with `code` or else by connecting. */
function distantHost(code?: string): void {
  vi.spyOn(dns, 'lookup').mockImplementation(((_host: string, _options: unknown, done: (...result: unknown[]) => void) =>
    setImmediate(done, null, ADDRESSES)) as never);
  const fail = (socket: net.Socket, address: string, reason: string): net.Socket =>
    socket.destroy(Object.assign(new Error(`connect ${reason} ${address}`), { code: reason, address }));
  let respond: (() => void) | null = null;
  vi.spyOn(net, 'connect').mockImplementation((({ host = '', port }: TcpNetConnectOpts) => {
    const socket = new net.Socket();
    if (host === '::1') return fail(socket, host, 'ENETUNREACH').on('close', () => respond?.());
    respond = () => void (code === undefined ? socket.connect(port, host) : fail(socket, host, code));
    return socket;
  }) as never);
}

/** Starts a server whose response no protocol accepts, so that each call ends. */
async function listen(): Promise<{ readonly host: string; connections: number }> {
  const server = net.createServer((socket) => {
    seen.connections += 1;
    socket.on('error', () => undefined).once('data', () => socket.end(Buffer.of(5, 255)));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const seen = { host: `far.test:${(server.address() as AddressInfo).port}`, connections: 0 };
  return seen;
}

test.each(Object.entries(CALLERS))('%s is reached at a slow address beside an unusable one', async (_name, call) => {
  const server = await listen();
  distantHost();
  await call(server.host).catch(() => null);
  expect(server.connections).toBe(1);
});

test.each(Object.entries(CALLERS))('the error of %s has the reason of each address', async (_name, call) => {
  const { host } = await listen();
  distantHost('ECONNREFUSED');
  expect(await call(host).catch(String)).toMatch(/ENETUNREACH (?:at )?::1, (?:connect )?ECONNREFUSED (?:at )?127\.0\.0\.1/);
});
