import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, type Server, connect, createServer as createTcpServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { inspect } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TestAuthority } from '../../peers/testing/certificates.ts';
import { fetchWithCa } from './fetch.ts';

async function listen(server: Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

test('reaches an issuer with a private CA through HTTPS_PROXY, unless NO_PROXY exempts it', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-outbound-'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  });
  const tls = new TestAuthority().issue('issuer');
  writeFileSync(join(folder, 'ca.pem'), tls.ca);
  const port = await listen(createTlsServer(tls, (_, response) => response.end('keys')));
  let tunnels = 0;
  const proxy = createServer().on('connect', (_, socket) => {
    tunnels += 1;
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => undefined);
  });
  vi.stubEnv('https_proxy', `http://127.0.0.1:${await listen(proxy)}`);
  vi.stubEnv('NO_PROXY', '');
  for (const exempt of ['', '127.0.0.1']) {
    vi.stubEnv('no_proxy', exempt);
    const response = await fetchWithCa(`https://127.0.0.1:${port}/`, {}, join(folder, 'ca.pem'));
    expect([await response.text(), tunnels]).toEqual(['keys', 1]);
  }
});

test.each([
  ['token@', 'token:'],
  [':p%40ss@', ':p@ss'],
  ['u%C3%A9:p@', 'ué:p'],
  ['', undefined],
])('sends the credentials %j to the proxy as curl does', async (userInfo, expected) => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const sent: unknown[] = [];
  const proxy = createServer().on('connect', ({ headers }, socket) => {
    sent.push(headers['proxy-authorization']);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  const host = `127.0.0.1:${await listen(proxy)}`;
  vi.stubEnv('https_proxy', `http://${userInfo}${host}`).stubEnv('no_proxy', 'other.test');
  await expect(fetchWithCa(`https://${host}`, {}, null)).rejects.toThrow('the proxy responded with 403');
  expect(sent).toEqual([expected === undefined ? undefined : `Basic ${Buffer.from(expected).toString('base64')}`]);
});

test('an error names the host and the cause, but no header or path', async () => {
  const host = `127.0.0.1:${await listen(createServer())}`;
  const errors = await Promise.all(
    [
      fetchWithCa(`http://${host}/sesame`, { headers: { authorization: 'Bearer open\nsesame' } }, null),
      fetchWithCa(`http://${host}/sesame`, { signal: AbortSignal.timeout(20) }, null),
      fetchWithCa(`http://${host}/sesame`, {}, 'missing.pem'),
    ].map(async (response) => response.catch((error: unknown) => error)),
  );
  const causes = ['TypeError', 'no response in time', 'cannot read missing.pem (ENOENT)'];
  expect(errors).toMatchObject(causes.map((cause) => ({ message: `${host}: ${cause}` })));
  expect(inspect(errors)).not.toContain('sesame');
});

test('greets a SOCKS5 proxy without TLS', async () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const greetings: unknown[] = [];
  const noAcceptableMethod = Buffer.of(5, 255);
  const proxy = createTcpServer((socket) =>
    socket.once('data', (bytes) => {
      greetings.push(bytes[0]);
      socket.end(noAcceptableMethod);
    }),
  );
  const host = `127.0.0.1:${await listen(proxy)}`;
  vi.stubEnv('https_proxy', `socks5://${host}`).stubEnv('no_proxy', 'other.test');
  await expect(fetchWithCa(`https://${host}`, {}, null)).rejects.toThrow(`through the proxy ${host}`);
  expect(greetings).toEqual([5]);
});
