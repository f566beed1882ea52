import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, type Socket, isIP } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { addressErrorOf, urlErrorOf } from './rules.ts';
import { type Network, send, SYSTEM_NETWORK } from './send.ts';

const HOOK = new URL('https://hooks.test/secret');
const REQUEST = { url: HOOK.href, method: 'POST', timeoutMs: 60_000, signal: new AbortController().signal, allow: [] } as const;
const resolving =
  (...all: string[]): Network['resolve'] =>
  async () =>
    all.map((address) => ({ address, family: isIP(address) }));

test('only public unicast addresses are allowed by default, in every IPv6 form', () => {
  const good = ['93.184.216.34', '172.32.0.1', '2606:2800::1', '::ffff:93.184.216.34', '64:ff9b::5db8:d822'];
  const bad = `0.0.0.0 127.0.0.2 10.1.2.3 100.64.0.1 169.254.1.1 172.31.0.1 192.168.0.1 224.0.0.1 255.255.255.255 :: ::1 fe80::1 fd00::1 ff02::1
    ::ffff:10.0.0.1 ::ffff:7f00:1 ::10.0.0.1 ::ffff:0:a00:1 64:ff9b::a00:1 64:ff9b:1::1 2002:a00:1:: 2001::1 2606:2800::5efe:a00:1 nonsense`;
  expect([...good, ...bad.split(/\s+/)].filter((address) => addressErrorOf(HOOK, address, []) === null)).toEqual(good);
});

test.each([
  ['https://hooks.test', [], true],
  ['http://hooks.test', [], false],
  ['http://HOOKS.test:8080', ['hooks.test'], true],
  ['http://a.hooks.test', ['hooks.test'], false],
  ['http://10.0.0.1', ['10.0.0.0/24'], true],
  ['https://10.0.1.1', ['10.0.0.0/24'], false],
  ['http://[fd00::1]', ['fd00::/8'], true],
  ['https://0x7f.1', [], false],
  ['ftp://hooks.test', ['hooks.test'], false],
])('%s with %j may be saved: %s', (url, allow, isAllowed) => {
  expect(urlErrorOf(url, allow) === null).toBe(isAllowed);
});

test('connects only if every resolved address is allowed', async () => {
  const connect = vi.fn<Network['connect']>().mockResolvedValue({ status: 204 });
  const open = { resolve: resolving('93.184.216.34'), connect };
  expect(await send(REQUEST, { resolve: resolving('93.184.216.34', '10.0.0.1'), connect })).toHaveProperty('error');
  expect(await send({ ...REQUEST, listedOnly: true, allow: ['10.0.0.0/8'] }, open)).toHaveProperty('error');
  expect(await send({ ...REQUEST, url: 'http://hooks.test', allow: ['10.0.0.0/8'] }, open)).toHaveProperty('error');
  expect(await send({ ...REQUEST, timeoutMs: 1 }, { resolve: () => new Promise(() => undefined), connect })).toEqual({
    error: 'hooks.test: no response within 0.001 s',
  });
  expect(connect).not.toHaveBeenCalled();
  expect(await send(REQUEST, open)).toEqual({ status: 204 });
});

test('uses the checked address, follows no redirect, and waits for no body', async () => {
  const seen: unknown[] = [];
  const server = createServer((request, response) => {
    seen.push(request.headers.host);
    response.writeHead(307, { location: '/other' }).write('endless');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const host = `hooks.test:${(server.address() as AddressInfo).port}`;
  const result = await send(
    { ...REQUEST, url: `http://${host}`, allow: ['127.0.0.1'] },
    { ...SYSTEM_NETWORK, resolve: resolving('127.0.0.1') },
  );
  expect([result, seen]).toEqual([{ status: 307 }, [host]]);
});

test('a silent proxy is named in the timeout, and its connection ends with the request', async () => {
  const proxy = createServer();
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    proxy.close();
    vi.unstubAllEnvs();
  });
  const host = `127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  vi.stubEnv('https_proxy', host).stubEnv('no_proxy', 'other.test');
  const request = { ...REQUEST, url: `https://${host}`, allow: ['127.0.0.1'], usesProxy: true };
  const stop = new AbortController();
  const result = send({ ...request, signal: stop.signal });
  const [, socket] = (await once(proxy, 'connect')) as [unknown, Socket];
  stop.abort();
  await once(socket.resume(), 'end');
  socket.destroy();
  expect(await result).toEqual({ error: 'cancelled' });
  proxy.on('connect', (_, silent) => silent.on('error', () => undefined).resume());
  expect(await send({ ...request, timeoutMs: 1 })).toEqual({ error: `${host} through the proxy ${host}: no response within 0.001 s` });
});
