import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import { type AddressInfo, type Server, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { TestAuthority } from '../peers/testing/certificates.ts';
import { fetchWithCa } from './outbound.ts';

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
  for (const exempt of ['', '127.0.0.1']) {
    vi.stubEnv('no_proxy', exempt);
    const response = await fetchWithCa(`https://127.0.0.1:${port}/`, {}, join(folder, 'ca.pem'));
    expect([await response.text(), tunnels]).toEqual(['keys', 1]);
  }
});
