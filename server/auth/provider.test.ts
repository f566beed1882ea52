/** Checks that a provider's response counts only if it is authentic, current and meant for this client. */
import { SignJWT } from 'jose';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Provider, type VerifiedIdentity } from './provider.ts';
import { TestIssuer } from './testing/test-issuer.ts';

const SECRETS = { state: 'a-state', nonce: 'a-nonce', verifier: 'a-verifier-of-at-least-43-characters-0123456789' };
const CLIENT_SECRET = 'a secret of more than 32 characters that both sides know';
const CALLBACK = 'http://127.0.0.1/api/v1/session/callback';

let issuer: TestIssuer;
let provider: Provider;
let laterMs = 0;

beforeEach(async () => {
  laterMs = 0;
  issuer = await TestIssuer.start('ES256');
  const more = { scopes: 'openid', groupsClaim: 'groups', label: '', caFile: null };
  provider = new Provider(
    { issuer: issuer.url, clientId: 'confman', clientSecret: CLIENT_SECRET, ...more },
    () => performance.now() + laterMs,
  );
});
afterEach(async () => {
  await issuer.stop();
});

const seconds = (): number => Math.floor(Date.now() / 1000);
const claims = (more = {}): Readonly<Record<string, unknown>> => ({
  sub: 'ann',
  aud: 'confman',
  nonce: SECRETS.nonce,
  iat: seconds(),
  exp: seconds() + 300,
  ...more,
});

async function signIn(idToken: string): Promise<VerifiedIdentity> {
  issuer.idToken = idToken;
  return provider.finish(new URL(`${CALLBACK}?code=c&state=${SECRETS.state}`), SECRETS);
}

async function symmetric(payload: Readonly<Record<string, unknown>>): Promise<string> {
  return new SignJWT({ iss: issuer.url, ...payload }).setProtectedHeader({ alg: 'HS256' }).sign(new TextEncoder().encode(CLIENT_SECRET));
}

const encode = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64url');

test('accepts an ID token whose times are off by a tolerable clock skew', async () => {
  for (const more of [{}, { exp: seconds() - 50 }, { iat: seconds() + 50, nbf: seconds() + 50 }])
    expect(await signIn(await issuer.token(claims(more)))).toEqual({
      issuer: issuer.url,
      subject: 'ann',
      claims: { sub: 'ann' },
      idToken: issuer.idToken,
    });
});

test('finds the keys that the provider has rotated, at once', async () => {
  await signIn(await issuer.token(claims()));
  await issuer.rotate();
  expect(await signIn(await issuer.token(claims()))).toMatchObject({ subject: 'ann' });
});

test('sends nobody to a provider that has stopped responding since the last sign-in', async () => {
  expect(await provider.begin(CALLBACK, SECRETS)).toContain(`${issuer.url}/authorize`);
  issuer.isDown = true;
  laterMs = 6_000;
  await expect(provider.begin(CALLBACK, SECRETS)).rejects.toMatchObject({ kind: 'unavailable' });
  issuer.isDown = false;
  expect(await provider.begin(CALLBACK, SECRETS)).toContain(`${issuer.url}/authorize`);
});

test.each([
  ['made for another application', async () => issuer.token(claims({ aud: 'another' }))],
  ['for several, asked for by another one', async () => issuer.token(claims({ aud: ['confman', 'another'], azp: 'another' }))],
  ['without a signature', async () => Promise.resolve(`${encode({ alg: 'none' })}.${encode({ iss: issuer.url, ...claims() })}.`)],
  ['signed with the secret that both sides know', async () => symmetric(claims())],
  ['signed by a key that is not published', async () => issuer.token(claims(), { kid: 'unknown' })],
  ['of another issuer', async () => issuer.token(claims({ iss: 'https://elsewhere.example' }))],
  ['of another sign-in', async () => issuer.token(claims({ nonce: 'another' }))],
  ['that is over', async () => issuer.token(claims({ exp: seconds() - 70 }))],
  ['that is not good yet', async () => issuer.token(claims({ nbf: seconds() + 70 }))],
])('refuses an ID token %s', async (_, token) => {
  await expect(signIn(await token())).rejects.toMatchObject({ name: 'ProviderError', kind: 'refused' });
});

test('refuses an ID token that was altered', async () => {
  const [head = '', , signature = ''] = (await issuer.token(claims())).split('.');
  const altered = `${head}.${encode({ iss: issuer.url, ...claims({ sub: 'eve' }) })}.${signature}`;
  await expect(signIn(altered)).rejects.toMatchObject({ kind: 'refused' });
});

test('sends client credentials that a provider need not decode, in the header or in the body', async () => {
  const settings = {
    issuer: issuer.url,
    clientId: '1-a.apps',
    clientSecret: 'x-._~y',
    scopes: 'openid',
    groupsClaim: 'groups',
    label: '',
    caFile: null,
  };
  const token = await issuer.token(claims({ aud: settings.clientId }));
  provider = new Provider(settings, () => 0);
  await signIn(token);
  expect(issuer.tokenRequest?.authorization).toBe(`Basic ${btoa('1-a.apps:x-._~y')}`);
  provider = new Provider({ ...settings, clientAuth: 'client_secret_post' }, () => 0);
  await signIn(token);
  expect(issuer.tokenRequest?.authorization).toBeUndefined();
  expect(new URLSearchParams(issuer.tokenRequest?.body).get('client_secret')).toBe('x-._~y');
});

const CHALLENGE = { 'www-authenticate': 'Basic realm="provider"' };

test.each([
  [401, CHALLENGE, { error: 'invalid_client' }, 'invalid_client'],
  [401, CHALLENGE, null, 'status 401'],
  [400, {}, { error: 'invalid_client', error_description: 'The secret has expired' }, 'The secret has expired'],
  [401, {}, { error: 'unauthorized_client' }, 'unauthorized_client'],
])("names the settings if the provider refuses the client's credentials with %i %j %j", async (status, headers, body, reason) => {
  issuer.tokenRefusal = { status, headers, body };
  const message = `^the provider refused the client's credentials \\(${reason}\\).*oidc-client-secret.*oidc-client-auth: client_secret_post`;
  await expect(signIn('')).rejects.toMatchObject({ kind: 'refused', message: expect.stringMatching(message) as string });
});

test.each([
  [400, {}],
  [400, CHALLENGE],
  [401, CHALLENGE],
])('does not blame the credentials for a refused code with %i %j', async (status, headers) => {
  issuer.tokenRefusal = { status, headers, body: { error: 'invalid_grant' } };
  await expect(signIn('')).rejects.toMatchObject({ kind: 'refused', message: 'the provider says: invalid_grant' });
});

test('uses the ID token alone if UserInfo rejects the access token, but not if UserInfo is down', async () => {
  issuer.userInfoStatus = 401;
  expect(await signIn(await issuer.token(claims()))).toMatchObject({ subject: 'ann' });
  issuer.userInfoStatus = 502;
  await expect(signIn(await issuer.token(claims()))).rejects.toMatchObject({ kind: 'unavailable' });
});

test('names the issuer as its tokens spell it, not as the setting does', async () => {
  const more = { clientId: 'confman', clientSecret: null, scopes: 'openid', groupsClaim: 'groups', label: '', caFile: null };
  provider = new Provider({ issuer: `${issuer.url}/`, ...more }, () => 0);
  await expect.poll(async () => provider.issuer(), { timeout: 60_000 }).toBe(issuer.url);
});
