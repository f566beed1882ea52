import { once } from 'node:events';
import { createServer } from 'node:http';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Action, type ActionFailure, expandUrl, httpProbe, httpReload, tcpProbe } from './network.ts';
import type { AddressInfo } from 'node:net';

/** Responds with the status in the path; a reload must be a POST. `?to=` redirects. */
const server = createServer(({ url = '', method }, response) => {
  const location = url === '/loop' ? url : new URL(url, 'http://a').searchParams.get('to');
  if (location !== null) response.writeHead(302, { location }).end();
  else if (url !== '/hang') response.writeHead(url === '/reload' ? (method === 'POST' ? 204 : 405) : Number(url.slice(1))).end();
});
beforeAll(async () => void (await once(server.listen(0, '127.0.0.1'), 'listening')));
afterAll(() => server.close().closeAllConnections());

async function call(action: Action, timeoutMs = 30_000): Promise<ActionFailure | null> {
  return action({ variables: { PORT: String((server.address() as AddressInfo).port) }, timeoutMs, signal: new AbortController().signal });
}

test('an HTTP probe passes below 400 and a reload below 300, and failures name their status', async () => {
  const url = 'http://127.0.0.1:${PORT}';
  expect([await call(httpProbe(`${url}/302`)), await call(httpReload(`${url}/reload`))]).toEqual([null, null]);
  expect((await call(httpProbe(`${url}/500`)))?.failure).toEqual({ source: 'http-probe', status: 500 });
  expect((await call(httpReload(`${url}/302`)))?.failure).toEqual({ source: 'reload', status: 302 });
  expect((await call(httpProbe(`${url}/hang`), 10))?.failure).toEqual({ source: 'http-probe', timedOut: true });
});

test('an HTTP probe follows redirects on its host, and warns once about any other', async () => {
  const warnings: string[] = [];
  const probe = (path: string): Action => httpProbe(`http://127.0.0.1:$PORT${path}`, (text) => warnings.push(text));
  expect([await call(probe('/?to=/200')), (await call(probe('/?to=/503')))?.failure.status]).toEqual([null, 503]);
  expect((await call(probe('/loop')))?.text).toBe('the HTTP probe failed: more than 10 redirects');
  expect((await call(probe('/?to=http://%25zz@127.0.0.1:$PORT/200')))?.text).toContain('the HTTP probe failed');
  const away = probe('/?to=http://login.invalid/');
  expect([await call(away), await call(away), warnings]).toEqual([null, null, [expect.stringContaining('another host')]]);
});

test('a TCP probe connects, and a missing variable is named', async () => {
  expect(await call(tcpProbe('127.0.0.1:$PORT'))).toBeNull();
  expect((await call(tcpProbe('127.0.0.1:$OTHER')))?.text).toBe('the TCP probe failed: there is no variable OTHER');
});

test('malformed addresses are refused at once', () => {
  for (const url of ['localhost:80', '$URL', 'ftp://a', 'http://', 'http://a:port/']) expect(() => httpProbe(url), url).toThrow('http://');
  expect(() => tcpProbe('8080')).toThrow('host:port');
});

test('a value never changes the host of a URL', () => {
  const value = fc.string({ unit: fc.constantFrom(...'80a.@/\\:#?%$'.split('')) });
  fc.assert(
    fc.property(value, value, (PORT, PATH) => {
      const url = expandUrl('http://127.0.0.1:$PORT/$PATH', { PORT, PATH });
      expect(URL.canParse(url) ? new URL(url).hostname : '127.0.0.1').toBe('127.0.0.1');
    }),
    { seed: 1, numRuns: 500 },
  );
  expect(expandUrl('http://a/$PATH', { PATH: 'b/c d' })).toBe('http://a/b/c%20d');
});
