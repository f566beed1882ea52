import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { Agent, get as getHttp, type IncomingMessage, request as requestHttp, type Server, type ServerResponse } from 'node:http';
import { get as getHttps } from 'node:https';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { freePorts } from '../../testing/harness/ports.ts';
import { httpFetch } from '../../lib/client/node/http-fetch.ts';
import { undiciFetch } from '../../lib/client/node/undici-fetch.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { ENTRY, apiFixture, sendRequest } from '../features/testing/api-fixture.ts';
import { TestAuthority } from '../peers/testing/certificates.ts';
import { PublicServer, type PublicServerOptions } from './public-server.ts';
import type { WebProxy } from './web-proxy.ts';

const HOST = '127.0.0.1';
const SLOW = 300;

const ends: (() => unknown)[] = [];

afterEach(async () => {
  for (const end of ends.splice(0).toReversed()) await end();
});

/** Starts a public port with an API that answers `ok`. */
async function serve(
  tls: NodeSettings['tls'],
  more: Partial<NodeSettings> = {},
  web: Pick<WebProxy, 'open' | 'handle'> | null = null,
  { connectionsMax = 1_000, onRefused = () => undefined, api: realApi }: Partial<PublicServerOptions> = {},
): Promise<number> {
  const [port = 0] = await freePorts(1);
  const api = realApi ?? { routing: (_request: unknown, response: { end(text: string): void }) => response.end('ok') };
  const settings = { tls, apiDoor: 'node', listen: { host: HOST, port }, hstsMaxAgeMs: 0, keepAliveMs: 65_000, ...more };
  const server = new PublicServer({ settings, api, web, connectionsMax, onRefused } as unknown as PublicServerOptions);
  await server.listen();
  ends.push(async () => server.close(0));
  return port;
}

async function responseOf(request: NodeJS.EventEmitter): Promise<IncomingMessage> {
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  response.resume();
  return response;
}

/** Creates the files of a certificate for this machine, and of the authority that has signed it. */
function certificates(): { readonly certFile: string; readonly keyFile: string; readonly caFile: string; readonly ca: string } {
  const folder = mkdtempSync(join(tmpdir(), 'confman-https-'));
  ends.push(() => rmSync(folder, { recursive: true, force: true }));
  const { cert, key, ca } = new TestAuthority().issue('n1');
  const files = { certFile: join(folder, 'cert'), keyFile: join(folder, 'key'), caFile: join(folder, 'ca') };
  writeFileSync(files.certFile, cert);
  writeFileSync(files.keyFile, key);
  writeFileSync(files.caFile, ca);
  return { ...files, ca };
}

describe('the public port', () => {
  test.each([httpFetch, undiciFetch])('is trusted by programs on a machine that knows its authority: %o', async (create) => {
    const files = certificates();
    vi.stubEnv('SSL_CERT_FILE', files.caFile);
    const { fetch, close } = create();
    ends.push(close);
    const init = { method: 'GET', headers: {}, redirect: 'manual', credentials: 'same-origin', cache: 'no-store' } as const;
    const address = `https://${HOST}:${await serve(files)}/`;
    for (const lasting of [{}, { lasting: true }] as const) {
      const { signal } = new AbortController();
      expect(await (await fetch(address, { ...init, ...lasting, signal })).text()).toBe('ok');
    }
  });

  test('sends HSTS only if it is configured, and only over HTTPS', async () => {
    const files = certificates();
    const { ca } = files;
    const hstsOf = async (request: NodeJS.EventEmitter): Promise<unknown> =>
      (await responseOf(request)).headers['strict-transport-security'];
    const withHsts = { hstsMaxAgeMs: 86_400_000 };
    expect(await hstsOf(getHttps({ host: HOST, port: await serve(files, withHsts), ca, agent: false }))).toBe('max-age=86400');
    expect(await hstsOf(getHttps({ host: HOST, port: await serve(files), ca, agent: false }))).toBeUndefined();
    expect(await hstsOf(getHttp({ host: HOST, port: await serve(null, withHsts), agent: false }))).toBeUndefined();
  });

  test.each([
    ['GET', '/config', 'page'],
    ['HEAD', '/', 'page'],
    ['GET', '/api/v1/session', 'ok'],
    ['POST', '/config', 'ok'],
    ['TRACE', '/', 'ok'],
    ['OPTIONS', '*', 'ok'],
    ['GET', '/%', 'ok'],
  ])('routes GET and HEAD of pages to the web thread, and all else to the API: %s %s', async (method, path, expected) => {
    const web = { open: true, handle: (_request: unknown, response: ServerResponse) => void response.setHeader('from', 'page').end() };
    const port = await serve(null, {}, web);
    const response = await responseOf(requestHttp({ host: HOST, port, method, path }).end());
    expect(response.headers['from'] ?? 'ok').toBe(expected);
  });

  test('keeps idle connections for the configured time', async () => {
    const agent = new Agent({ keepAlive: true });
    ends.push(() => agent.destroy());
    const { headers } = await responseOf(getHttp({ host: HOST, port: await serve(null, { keepAliveMs: 660_000 }), agent }));
    expect(headers['keep-alive']).toBe('timeout=660');
  });

  test('refuses connections beyond its limit, reports that, and accepts others when one has ended', async () => {
    const refused = vi.fn<() => void>();
    const port = await serve(null, {}, null, { connectionsMax: 1, onRefused: refused });
    const first = connect(port, HOST);
    await once(first, 'connect');
    await once(
      connect(port, HOST).on('error', () => undefined),
      'close',
    );
    expect(refused).toHaveBeenCalledOnce();
    first.destroy();
    await vi.waitFor(async () => expect((await responseOf(getHttp({ host: HOST, port, agent: false }))).statusCode).toBe(200));
  });

  test(
    'disconnects hundreds of clients that never end their headers, and answers everybody else meanwhile',
    { timeout: 60_000 },
    async () => {
      let server: Server | undefined;
      const routing = (request: IncomingMessage, response: ServerResponse): void => {
        ({ server } = request.socket as Socket & { server: Server });
        response.end('ok');
      };
      const port = await serve(null, {}, null, { api: { routing } as PublicServerOptions['api'] });
      const slow = Array.from({ length: SLOW }, () => connect(port, HOST));
      ends.push(() => slow.forEach((socket) => socket.destroy()));
      const received = slow.map(async (socket: Socket) => {
        socket.setEncoding('utf8').on('error', () => undefined);
        let text = '';
        socket.on('data', (chunk: string) => (text += chunk));
        await once(socket, 'connect');
        socket.write('GET /health HTTP/1.1\r\nHost: x\r\nX-Slow: ');
        await once(socket, 'close');
        return text.split('\r\n', 1)[0];
      });
      await Promise.all(slow.map(async (socket) => (socket.connecting ? once(socket, 'connect') : undefined)));
      for (let at = 0; at < 20; at += 1) {
        const { statusCode } = await responseOf(getHttp({ host: HOST, port, path: '/health', agent: false }));
        expect(statusCode).toBe(200);
      }
      // Node.js has no timers to inject, so the limit is shortened instead of awaited.
      expect(server?.headersTimeout).toBe(10_000);
      server!.headersTimeout = 1;
      expect(new Set(await Promise.all(received))).toEqual(new Set(['HTTP/1.1 408 Request Timeout']));
    },
  );
});

describe('raw connections to the API', () => {
  const start = apiFixture();

  async function open(value: string): Promise<{ socket: Socket; request: string; responses: (count: number) => Promise<void> }> {
    const { app, apis } = start();
    await sendRequest(app, 'PUT', ENTRY, { value: `${value}!` });
    const socket = connect(await serve(null, {}, null, { api: app }), HOST);
    ends.push(() => socket.destroy());
    let received = '';
    socket.setEncoding('utf8').on('data', (chunk: string) => (received += chunk));
    return {
      socket,
      request: `GET ${ENTRY} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${apis.adminKey}\r\n\r\n`,
      responses: async (count) => {
        await vi.waitFor(() => expect(received.split('!"').length - 1).toBe(count), { timeout: 10_000 });
      },
    };
  }

  test('stay usable after pipelined reads of a large entry', async () => {
    const { socket, request, responses } = await open('x'.repeat(100_000));
    for (const count of [2, 4, 6]) {
      socket.write(request + request);
      await responses(count);
    }
    expect(socket.readyState).toBe('open');
  });

  test('get their response if the client half-closes behind its request', async () => {
    const { socket, request, responses } = await open('x');
    socket.end(request);
    await expect(responses(1)).resolves.toBeUndefined();
  });

  test('get their response if invalid bytes follow the request', async () => {
    const socket = connect(await serve(null), HOST).end('GET /health HTTP/1.1\r\nHost: a\r\n\r\nzz');
    expect((await socket.toArray()).join('').match(/HTTP\/1.1 \d+/g)).toEqual(['HTTP/1.1 200', 'HTTP/1.1 400']);
  });

  test('get their responses if a burst of clients half-close', async () => {
    const port = await serve(null);
    const sockets = Array.from({ length: 20 }, () => connect(port, HOST).end('GET /health HTTP/1.1\r\nHost: a\r\n\r\n'));
    const responses = await Promise.all(sockets.map(async (socket) => (await socket.toArray()).join('')));
    expect(responses.filter((response) => !response.endsWith('ok'))).toEqual([]);
  });
});
