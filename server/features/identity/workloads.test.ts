/** Tests programs that authenticate with a token of their platform. */
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { FastifyInstance } from 'fastify';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { TestIssuer } from '../../auth/testing/test-issuer.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { apiFixture, sendRequest, codeOf } from '../testing/api-fixture.ts';

const start = apiFixture();
const AUDIENCE = 'https://confman.example.com';
const HOUR_MS = 3_600_000;

let folder = '';
let issuer: TestIssuer;
let logged: string[];
/** Time by which the node's clocks are ahead. */
let laterMs: number;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-issuers-'));
  issuer = await TestIssuer.start();
  [logged, laterMs] = [[], 0];
});
afterEach(async () => {
  await issuer.stop();
  rmSync(folder, { recursive: true, force: true });
});

const nowSeconds = (): number => Math.floor((Date.now() + laterMs) / 1000);

/** Claims as Kubernetes puts them into the token of a pod. */
const pod = (more = {}): Readonly<Record<string, unknown>> => ({
  aud: [AUDIENCE],
  exp: nowSeconds() + 3607,
  iat: nowSeconds(),
  nbf: nowSeconds(),
  sub: 'system:serviceaccount:shop:web',
  'kubernetes.io': { namespace: 'shop', pod: { name: 'web-7d9f', uid: '1' }, serviceaccount: { name: 'web', uid: '2' } },
  ...more,
});

/** Claims as GitHub Actions puts them into the token of a job. */
const job = (more = {}): Readonly<Record<string, unknown>> => ({
  aud: AUDIENCE,
  exp: nowSeconds() + 300,
  iat: nowSeconds(),
  nbf: nowSeconds() - 600,
  jti: 'j',
  sub: 'repo:acme/shop:ref:refs/heads/main',
  repository: 'acme/shop',
  repository_id: '74',
  repository_owner_id: '65',
  ref: 'refs/heads/main',
  ...more,
});

function startTrusting(more = {}): FastifyInstance {
  const file = join(folder, 'issuers.json');
  writeFileSync(file, JSON.stringify([{ issuer: issuer.url, audience: AUDIENCE, ...more }]));
  const sources = { ...SYSTEM_SOURCES, wallMs: () => Date.now() + laterMs, monotonicMs: () => performance.now() + laterMs };
  const { app } = start({ settings: { trustedIssuersFile: file }, sources, logged: (line) => logged.push(line) });
  return app;
}

async function putRule(app: FastifyInstance, name: string, claim: string, is: string, more = {}): Promise<number> {
  const body = { issuer: issuer.url, when: [{ claim, is }], role: 'editor', namespaces: ['shop'], ...more };
  return (await sendRequest(app, 'PUT', `/api/v1/access-rules/${name}`, body)).statusCode;
}

const by = (token: string): Record<string, string> => ({ authorization: `Bearer ${token}` });
const SHOP = '/api/v1/namespaces/shop/config/k';

test('a pod and a job read and write as the rules allow, and appear in the audit log', async () => {
  const app = startTrusting();
  expect(await putRule(app, 'pods', '/kubernetes.io/namespace', 'shop')).toBe(201);
  expect(await putRule(app, 'jobs', 'repository_id', '74', { role: 'viewer' })).toBe(201);
  const [ofPod, ofJob] = [by(await issuer.token(pod())), by(await issuer.token(job()))];
  expect((await sendRequest(app, 'PUT', SHOP, { value: 'v' }, ofPod)).statusCode).toBe(201);
  expect((await sendRequest(app, 'PUT', '/api/v1/namespaces/other/config/k', { value: 'v' }, ofPod)).statusCode).toBe(403);
  expect((await sendRequest(app, 'GET', SHOP, undefined, ofJob)).json()).toMatchObject({
    value: 'v',
    updatedBy: 'system:serviceaccount:shop:web',
  });
  expect((await sendRequest(app, 'PUT', SHOP, { value: 'w' }, ofJob)).json()).toMatchObject({
    code: 'forbidden',
    detail: '"repo:acme/shop:ref:refs/heads/main" has the role viewer: this needs editor or admin',
  });
  // A new token of the same pod belongs to the same caller, so the repeated request is not done twice.
  const key = { 'idempotency-key': 'once' };
  const first = await sendRequest(app, 'PUT', SHOP, { value: 'x' }, { ...ofPod, ...key });
  const again = await sendRequest(app, 'PUT', SHOP, { value: 'x' }, { ...by(await issuer.token(pod({ jti: '2' }))), ...key });
  expect([again.headers['idempotent-replayed'], again.json()]).toEqual(['true', first.json()]);
  const { items } = (await sendRequest(app, 'GET', '/api/v1/audit?namespace=shop&limit=1')).json<{ items: readonly unknown[] }>();
  expect(items).toEqual([expect.objectContaining({ actorId: expect.stringMatching(/^workload_[0-9a-f]{32}$/) as unknown })]);
});

test('clocks may be a minute apart', async () => {
  const app = startTrusting();
  await putRule(app, 'jobs', 'repository_id', '74');
  for (const more of [{ exp: nowSeconds() - 50 }, { nbf: nowSeconds() + 50, iat: nowSeconds() + 50 }])
    expect((await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(await issuer.token(job(more))))).statusCode).toBe(200);
});

test('no token is accepted more than 7 days before it expires, whatever its iat says', async () => {
  const app = startTrusting();
  await putRule(app, 'jobs', 'repository_id', '74');
  const inDays = (days: number): number => nowSeconds() + days * 24 * 3600;
  const status = async (iat: number | undefined, exp: number): Promise<number> =>
    (await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(await issuer.token(job({ iat, exp }))))).statusCode;
  expect([await status(undefined, inDays(6)), await status(inDays(1), inDays(6))]).toEqual([200, 200]);
  expect([await status(undefined, inDays(8)), await status(inDays(364), inDays(365))]).toEqual([401, 401]);
});

test.each([
  [74, 201],
  [null, 401],
  [{ id: 74 }, 401],
])('a write with the subject %j gets status %i', async (sub, status) => {
  const app = startTrusting();
  await putRule(app, 'jobs', 'repository_id', '74');
  expect((await sendRequest(app, 'PUT', SHOP, { value: 'v' }, by(await issuer.token(job({ sub }))))).statusCode).toBe(status);
});

test('a changed rule applies to the next request', async () => {
  const app = startTrusting();
  const token = by(await issuer.token(pod()));
  expect(codeOf(await sendRequest(app, 'GET', SHOP, undefined, token))).toBe('no-access');
  await putRule(app, 'pods', 'sub', 'system:serviceaccount:shop:web');
  expect((await sendRequest(app, 'PUT', SHOP, { value: 'v' }, token)).statusCode).toBe(201);
  await putRule(app, 'pods', 'sub', 'system:serviceaccount:shop:web', { role: 'viewer' });
  expect(codeOf(await sendRequest(app, 'PUT', SHOP, { value: 'w' }, token))).toBe('forbidden');
  expect((await sendRequest(app, 'DELETE', '/api/v1/access-rules/pods')).statusCode).toBe(200);
  expect(codeOf(await sendRequest(app, 'GET', SHOP, undefined, token))).toBe('no-access');
});

test('an invalid token is refused, and the log has the reason but no part of the token', async () => {
  const app = startTrusting({ require: { repository_owner_id: '65' } });
  await putRule(app, 'jobs', 'repository_id', '74');
  const other = await TestIssuer.start();
  const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  const good = await issuer.token(job());
  const symmetric = encode({ alg: 'HS256', kid: 'k' });
  const bad: readonly (readonly [string, string, string])[] = [
    ['another audience', await issuer.token(job({ aud: 'https://elsewhere' })), '"aud"'],
    ['over', await issuer.token(job({ exp: nowSeconds() - 61 })), '"exp"'],
    ['not yet', await issuer.token(job({ nbf: nowSeconds() + 90 })), '"nbf"'],
    ['good for too long', await issuer.token(job({ exp: nowSeconds() + 8 * 24 * 3600 })), '7 days'],
    ['without an end', await issuer.token({ ...job(), exp: undefined }), '"exp"'],
    ['of strangers', await issuer.token(job({ repository_owner_id: '66' })), 'repository_owner_id'],
    ['an unknown key', await issuer.token(job(), { kid: 'unknown' }), 'no applicable key'],
    ['another issuer', await other.token(job()), 'trusted-issuers'],
    ['the key of another issuer', await other.token(job({ iss: issuer.url })), 'no applicable key'],
    ['no signature', `${encode({ alg: 'none' })}.${encode({ iss: issuer.url, ...job() })}.`, 'alg'],
    ['a symmetric one', `${symmetric}.${encode({ iss: issuer.url, ...job() })}.${encode('x')}`, 'alg'],
    ['an altered one', `${good.slice(0, -8)}${good.endsWith('AAAAAAAA') ? 'BBBBBBBB' : 'AAAAAAAA'}`, 'signature'],
  ];
  await other.stop();
  for (const [what, token, reason] of bad) {
    logged.length = 0;
    const response = await sendRequest(app, 'GET', SHOP, undefined, by(token));
    expect([what, response.statusCode, codeOf(response)]).toEqual([what, 401, 'unauthenticated']);
    expect(logged.join('\n')).toContain(reason.replaceAll('"', '\\"'));
    for (const part of token.split('.').filter((text) => text.length > 10)) expect(logged.join('\n')).not.toContain(part);
  }
  logged.length = 0;
  await sendRequest(app, 'GET', SHOP, undefined, by(await issuer.token(job(), { kid: 'exchanged-long-ago' })));
  expect(JSON.parse(logged[0] ?? '')).toMatchObject({ msg: 'token-refused', issuer: issuer.url, kid: 'exchanged-long-ago' });
  expect((await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(good))).statusCode).toBe(200);
});

test('tokens keep working while the issuer is down for hours, and new keys are found when it is back', async () => {
  const app = startTrusting();
  await putRule(app, 'pods', '/kubernetes.io/namespace', 'shop');
  const list = async (token: string): Promise<number> =>
    (await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(token))).statusCode;
  expect(await list(await issuer.token(pod()))).toBe(200);
  issuer.isDown = true;
  for (laterMs = HOUR_MS; laterMs <= 23 * HOUR_MS; laterMs += 11 * HOUR_MS) expect(await list(await issuer.token(pod()))).toBe(200);
  laterMs = 25 * HOUR_MS;
  expect(await list(await issuer.token(pod()))).toBe(503);
  issuer.isDown = false;
  await issuer.rotate();
  laterMs += HOUR_MS;
  expect(await list(await issuer.token(pod()))).toBe(200);
  await issuer.rotate();
  laterMs += 31_000;
  expect(await list(await issuer.token(pod()))).toBe(200);
  // Several tokens with unknown key ids do not each cause a request to the issuer.
  const requestsBefore = issuer.requestedPaths.length;
  for (let at = 0; at < 5; at += 1) expect(await list(await issuer.token(pod(), { kid: `made up ${at}` }))).toBe(401);
  expect(issuer.requestedPaths.length).toBe(requestsBefore);
});

test('keys are fetched from the configured location, with the token that their issuer requires', async () => {
  const keysToken = join(folder, 'own-token');
  writeFileSync(keysToken, 'of this pod\n');
  issuer.keysToken = 'of this pod';
  const app = startTrusting({ keys: `${issuer.url}/jwks`, keysToken });
  await putRule(app, 'pods', '/kubernetes.io/namespace', 'shop');
  expect((await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(await issuer.token(pod())))).statusCode).toBe(200);
  expect(issuer.requestedPaths).toEqual(['/jwks']);

  const keys = join(folder, 'keys.json');
  writeFileSync(keys, await (await fetch(`${issuer.url}/jwks`, { headers: by('of this pod') })).text());
  issuer.isDown = true;
  const offline = startTrusting({ keys });
  await putRule(offline, 'pods', '/kubernetes.io/namespace', 'shop');
  expect((await sendRequest(offline, 'GET', '/api/v1/namespaces', undefined, by(await issuer.token(pod())))).statusCode).toBe(200);
});

test('the file of issuers is read again when it changes, and stays in force when it cannot be read', async () => {
  const app = startTrusting();
  await putRule(app, 'pods', '/kubernetes.io/namespace', 'shop');
  const token = await issuer.token(pod());
  const rewritten = async (text: string): Promise<number> => {
    const file = join(folder, 'issuers.json');
    writeFileSync(file, text);
    laterMs += 6_000;
    utimesSync(file, new Date(), new Date(Date.now() + laterMs));
    return (await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(token))).statusCode;
  };
  expect((await sendRequest(app, 'GET', '/api/v1/namespaces', undefined, by(token))).statusCode).toBe(200);
  expect(await rewritten('[{')).toBe(200);
  expect(logged.join('\n')).toContain('trusted-issuers-not-read');
  expect(await rewritten('[]')).toBe(401);
});

test('an unreachable issuer is a retryable 503, is retried after a second, and its keys survive an edit of the file', async () => {
  const app = startTrusting();
  await putRule(app, 'pods', '/kubernetes.io/namespace', 'shop');
  const session = async (): Promise<unknown> =>
    (await sendRequest(app, 'GET', '/api/v1/session', undefined, by(await issuer.token(pod({ jti: String(laterMs) }))))).json();
  issuer.isDown = true;
  expect(await session()).toMatchObject({ status: 503, code: 'provider-unavailable', retryable: true });
  issuer.isDown = false;
  laterMs += 1_000;
  expect(await session()).toMatchObject({ role: 'editor' });
  issuer.isDown = true;
  writeFileSync(join(folder, 'issuers.json'), JSON.stringify([{ issuer: issuer.url, audience: [AUDIENCE, 'another'] }]));
  laterMs += 6_000;
  expect(await session()).toMatchObject({ role: 'editor' });
});
