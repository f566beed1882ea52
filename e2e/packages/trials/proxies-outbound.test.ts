/** Outgoing requests through Tinyproxy, which asks for a password and opens tunnels to one port of this machine. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingHttpHeaders } from 'node:http';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { debian } from '../../../scripts/tools.mjs';
import { IssuerKeys } from '../../../server/auth/issuer-keys.ts';
import type { OidcSettings } from '../../../server/auth/oidc-settings.ts';
import { Provider } from '../../../server/auth/provider.ts';
import { checkHealth } from '../../../server/features/rollouts/health.ts';
import { postQuery } from '../../../server/features/rollouts/metrics/post-query.ts';
import { TestAuthority } from '../../../server/peers/testing/certificates.ts';
import type { Services } from '../../../server/services/context.ts';
import { type OutboundResult, SYSTEM_NETWORK, send } from '../../../server/services/outbound/send.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { until } from '../../../testing/harness/until.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { programOf } from '../programs.ts';

const program = await programOf('tinyproxy', 'debian', { probe: '-v', ways: () => debian('tinyproxy-bin'), advice: 'install tinyproxy' });
const [proxyPort, port, closedPort] = await freePorts(3);
const PROXY = `127.0.0.1:${proxyPort}`;
const HOST = `localhost:${port}`;
const ORIGIN = `https://${HOST}`;
const { signal } = new AbortController();
const received: { url: string | undefined; headers: IncomingHttpHeaders; body: string }[] = [];
const tls = new TestAuthority().issue('target', { dnsName: 'localhost' });
const server = createServer(tls);
let [caFile, logFile, logStart] = ['', '', 0];

/** Targets that the proxy was asked for during this test. */
const tunnels = (): readonly string[] =>
  readFileSync(logFile, 'utf8')
    .slice(logStart)
    .match(/(?<=: CONNECT )\S+/g) ?? [];

async function post(url: string, allow: readonly string[], addresses = ['127.0.0.1']): Promise<OutboundResult> {
  const network = { ...SYSTEM_NETWORK, resolve: async () => addresses.map((address) => ({ address, family: 4 })) };
  return send({ url, method: 'POST', body: 'event', timeoutMs: 60_000, signal, allow, usesProxy: true }, network);
}

/** Each resolves to its error, or to null. */
const CALLERS: Readonly<Record<string, (origin: string) => Promise<string | null>>> = {
  SSO: async (issuer) =>
    new Provider({ issuer, clientId: 'confman', clientSecret: null, scopes: 'openid', caFile: null } as OidcSettings, () => 0)
      .begin(ORIGIN, { state: 's', nonce: 'n', verifier: 'v' })
      .then(() => null, String),
  'an issuer': async (issuer) => {
    const keys = new IssuerKeys({ issuer, keys: `${issuer}/sesame` }, () => 0);
    const { cause } = (await keys.find({ alg: 'ES256' }).catch((error: unknown) => error)) as { cause?: Error };
    return cause?.message ?? null;
  },
  Prometheus: async (url) => {
    const result = await postQuery({ url, tokenFile: null, caFile: null, tenant: null }, 'up', 60_000);
    return 'error' in result ? result.error : null;
  },
  'a health URL': async (origin) =>
    checkHealth({ settings: { webhookAllow: ['localhost'], webhookProxy: true } } as unknown as Services, `${origin}/sesame`, signal),
  'a webhook': async (origin) => {
    const result = await post(`${origin}/sesame`, ['localhost']);
    return 'error' in result ? result.error : null;
  },
};

describe.runIf(program !== null)('behind a forward proxy', () => {
  beforeAll(async () => {
    const folder = mkdtempSync(join(tmpdir(), 'confman-forward-'));
    [caFile, logFile] = [join(folder, 'ca.pem'), join(folder, 'log')];
    server.on('request', (request, response) => {
      void text(request).then((body) => {
        received.push({ url: request.url, headers: request.headers, body });
        if (request.url === '/moved') return response.writeHead(307, { location: '/other', 'retry-after': '7' }).write('endless');
        response.setHeader('content-type', 'application/json');
        return response.end(JSON.stringify({ issuer: ORIGIN, authorization_endpoint: ORIGIN, keys: [] }));
      });
    });
    await once(server.listen(port, '127.0.0.1'), 'listening');
    const lines = ['Listen 127.0.0.1', `Port ${proxyPort}`, `ConnectPort ${port}`, 'BasicAuth node sesame', `LogFile "${logFile}"`];
    writeFileSync(join(folder, 'conf'), `${lines.join('\n')}\nLogLevel Info\nMaxClients 50\nTimeout 60\n`);
    writeFileSync(caFile, tls.ca);
    writeFileSync(logFile, '');
    const child = spawn(program!, ['-d', '-c', join(folder, 'conf')], { stdio: 'ignore' });
    const stop = (): void => {
      child.kill('SIGKILL');
      server.close();
      rmSync(folder, { recursive: true });
    };
    await until('the proxy listens', () => readFileSync(logFile, 'utf8').includes('Accepting connections')).catch((error: unknown) => {
      stop();
      throw error;
    });
    return stop;
  });
  beforeEach(() => {
    [logStart, received.length] = [readFileSync(logFile, 'utf8').length, 0];
    vi.stubEnv('https_proxy', `http://node:sesame@${PROXY}`).stubEnv('no_proxy', 'other.test');
    vi.stubEnv('SSL_CERT_FILE', caFile).stubEnv('NODE_EXTRA_CA_CERTS', '');
  });
  afterEach(() => void vi.unstubAllEnvs());

  describe.each(Object.entries(CALLERS))('%s', (_name, call) => {
    test('is reached through a proxy without a scheme, and does not get its password', async () => {
      vi.stubEnv('https_proxy', `node:sesame@${PROXY}`);
      expect([await call(ORIGIN), tunnels(), received.length]).toEqual([null, [HOST], 1]);
      expect(received[0]?.headers).not.toHaveProperty('proxy-authorization');
    });

    test('is reached directly only if it is exempt, when the variable is invalid', async () => {
      vi.stubEnv('https_proxy', `ftp://node:sesame@${PROXY}`);
      expect(await call(ORIGIN)).toContain(`${HOST}: https_proxy is not valid`);
      vi.stubEnv('no_proxy', 'localhost');
      expect([await call(ORIGIN), tunnels(), received.length]).toEqual([null, [], 1]);
    });

    test('fails with host, proxy and cause, and without secrets', async () => {
      const errors = [await call(`https://localhost:${closedPort}`)];
      server.setSecureContext(new TestAuthority().issue('stranger', { dnsName: 'localhost' }));
      onTestFinished(() => server.setSecureContext(tls));
      errors.push(await call(ORIGIN));
      for (const proxy of [PROXY, `node:sesame@127.0.0.1:${closedPort}`]) {
        vi.stubEnv('https_proxy', `http://${proxy}`);
        errors.push(await call(ORIGIN));
      }
      expect(errors).toEqual([
        expect.stringContaining(`localhost:${closedPort} through the proxy ${PROXY}: the proxy responded with 403`),
        expect.stringMatching(`${HOST} through the proxy ${PROXY}: .*certificate`),
        expect.stringContaining(`${HOST} through the proxy ${PROXY}: the proxy responded with 407`),
        expect.stringContaining(`${HOST} through the proxy 127.0.0.1:${closedPort}: ECONNREFUSED`),
      ]);
      expect(errors.join()).not.toContain('sesame');
    });
  });

  test('the proxy is never asked for a private address that is not allowed', async () => {
    for (const url of [ORIGIN, `https://127.0.0.1:${port}`])
      expect(await post(url, [])).toEqual({ error: expect.stringContaining('is not a public address') as unknown });
    expect(tunnels()).toEqual([]);
  });

  test('the proxy gets the checked address of a host that is not allowed by name, and the receiver gets the same request', async () => {
    expect(await post(`https://ci:p%40ss@${HOST}/moved`, ['127.0.0.0/8'])).toEqual({ status: 307, retryAfter: '7' });
    expect(tunnels()).toEqual([`127.0.0.1:${port}`]);
    expect(received).toMatchObject([{ body: 'event', headers: { host: HOST, authorization: `Basic ${btoa('ci:p@ss')}` } }]);
    expect(await post(`https://127.0.0.1:${port}`, ['127.0.0.1'])).toEqual({ error: expect.stringContaining('ALTNAME') as unknown });
  });

  test('each checked address is tried, and a refusal of all says how to send the name', async () => {
    const result = await post(`https://localhost:${closedPort}`, ['127.0.0.0/8'], ['127.0.0.1', '127.0.0.1']);
    expect(result).toEqual({ error: expect.stringMatching(/403.*add localhost to the setting webhook-allow/) as unknown });
    expect(tunnels()).toHaveLength(2);
  });

  test.each([
    ['uses the proxy with webhook-proxy', 'http', { CONFMAN_WEBHOOK_PROXY: 'true' }, [HOST]],
    ['starts with an invalid variable, and delivers directly by default', 'ftp', {}, []],
  ])('a node %s', async (_title, scheme, setting, expected) => {
    const env = { ...setting, https_proxy: `${scheme}://node:sesame@${PROXY}`, no_proxy: 'other.test', SSL_CERT_FILE: caFile };
    const cluster = await RealCluster.start({ nodes: 1, flags: ['--webhook-allow', 'localhost'], env });
    onTestFinished(() => cluster.stop());
    const node = await cluster.leader();
    await cluster.api(node, '/webhooks/ci', { method: 'PUT', body: { url: `${ORIGIN}/hook?token=1` } });
    expect((await cluster.api(node, '/webhooks/ci/test', { method: 'POST' })).json).toMatchObject({ ok: true });
    expect([tunnels(), received.map(({ url }) => url)]).toEqual([expected, ['/hook?token=1']]);
    const status = JSON.stringify((await cluster.api(node, '/cluster')).json);
    for (const shown of [node.output, status])
      expect([shown.includes('proxy-invalid'), shown.includes('sesame')]).toEqual([scheme === 'ftp', false]);
  });
});
