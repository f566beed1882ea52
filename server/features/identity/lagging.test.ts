/** Credentials and invitations on a node that applies nothing, and results that the log has twice. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { SignInLimit } from '../../auth/sign-in-limit.ts';
import { AUTHENTICATE_METHOD, NODE_METHOD_HEADER } from '../../services/late-credentials.ts';
import { IdentityFixture, PASSWORD, bearer } from './testing/identity-fixture.ts';

const ENTRY = '/namespaces/shop/config/k';
const ANN = { username: 'ann', role: 'editor' };
const BRIEFLY = { 'x-confman-max-wait': '20ms' };

async function lagging(): Promise<IdentityFixture> {
  const fixture = await IdentityFixture.start();
  await fixture.ok(`PUT ${ENTRY}`, { value: 'old' });
  fixture.apis.cluster.engine('n2').pauseApply(true);
  return fixture;
}

const newSecret = async (fixture: IdentityFixture): Promise<string> =>
  String((await fixture.ok('POST /keys', { name: 'app', role: 'viewer' }))['secret']);

/** Delays every read index until the returned function is called. */
function holdReadIndexes(fixture: IdentityFixture): () => void {
  let release: () => void;
  fixture.apis.cluster.readIndexDelay = new Promise((resolve) => {
    release = resolve;
  });
  return () => release();
}

test('an invited user signs in, writes and changes her password, which never reaches another node', async () => {
  const fixture = await lagging();
  const relay = vi.spyOn(fixture.apis.cluster.engine('n2'), 'relay');
  const invited = await fixture.send(fixture.admin, 'POST /users', ANN, 1);
  const { session } = await fixture.accept(invited.json['url'], PASSWORD, 1);
  expect((await fixture.send(session, 'GET /session', undefined, 1)).json).toMatchObject({ role: 'editor', issuer: 'local', node: 'n2' });
  expect((await fixture.send(session, `PUT ${ENTRY}`, { value: 'new' }, 1)).status).toBe(200);
  const change = { password: PASSWORD, newPassword: `another ${PASSWORD}` };
  expect((await fixture.send(session, 'PUT /session/password', change, 1)).status).toBe(200);
  expect((await fixture.send(session, 'PUT /session/password', change, 1)).status).toBe(401);
  const sent = relay.mock.calls.map(([, { body, ...request }]) => JSON.stringify(request) + Buffer.from(body ?? []).toString());
  expect(sent.filter((text) => text.includes(PASSWORD) || text.includes(fixture.apis.adminKey))).toEqual([]);
});

test('an SSO user and a workload get in by a rule that the node has not applied', async () => {
  const fixture = await lagging();
  await fixture.rule('editor');
  for (const credential of [await fixture.signIn(['team'], 1), bearer(await fixture.token())])
    expect((await fixture.send(credential, `PUT ${ENTRY}`, { value: 'new' }, 1)).status).toBe(200);
  expect((await fixture.send(bearer(await fixture.token({ groups: [] })), 'GET /session', undefined, 1)).json['code']).toBe('no-access');
});

test('a permission that the node has not applied counts for a write', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('editor', ['other']);
  const token = bearer(await fixture.token());
  fixture.apis.cluster.engine('n2').pauseApply(true);
  await fixture.rule('editor', ['other', 'shop']);
  expect((await fixture.send(token, `PUT ${ENTRY}`, { value: 'new' }, 1)).status).toBe(201);
});

test('a list that has waited for a new permission shows what it grants', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.ok(`PUT ${ENTRY}`, { value: 'v' });
  await fixture.rule('viewer', ['other']);
  const token = bearer(await fixture.token());
  const n2 = fixture.apis.cluster.engine('n2');
  n2.pauseApply(true);
  await fixture.rule('viewer', ['other', 'shop']);
  const list = fixture.send(token, `GET /namespaces?minVersion=1:${fixture.apis.cluster.commitIndex}`, undefined, 1);
  await expect.poll(() => n2.waiters()).toBe(1);
  n2.pauseApply(false);
  expect((await list).json['items']).toMatchObject([{ namespace: 'shop' }]);
});

test('a new key reads no value that was restricted before it was made', async () => {
  const fixture = await lagging();
  const keyOf = async () => bearer((await fixture.ok('POST /keys', { name: 'app', role: 'viewer' }))['secret']);
  expect((await fixture.send(await keyOf(), `GET ${ENTRY}`, undefined, 1)).json['value']).toBe('old');
  await fixture.ok('PUT /namespaces/shop/policy', { restricted: ['k'] });
  const key = { ...(await keyOf()), ...BRIEFLY };
  expect((await fixture.send(key, `GET ${ENTRY}`, undefined, 1)).json['code']).toBe('rules-not-reached');
  expect((await fixture.send(key, `GET ${ENTRY}?onTimeout=forward`, undefined, 1)).json['code']).toBe('reveal-required');
});

test('a client cannot select a method between nodes, on a named node or at the leader', async () => {
  const fixture = await lagging();
  const relay = vi.spyOn(fixture.apis.cluster.engine('n2'), 'relay');
  for (const route of [
    { 'x-confman-node': 'n1' },
    { ...BRIEFLY, 'x-confman-consistency': 'linearizable', 'x-confman-on-timeout': 'forward' },
  ]) {
    await fixture.ok(`PUT ${ENTRY}`, { value: 'new' });
    const headers = { ...fixture.admin, ...route, [NODE_METHOD_HEADER]: AUTHENTICATE_METHOD };
    expect((await fixture.send(headers, `GET ${ENTRY}`, undefined, 1)).json['value']).toBe('new');
  }
  expect(relay.mock.calls.map(([, { headers }]) => headers[NODE_METHOD_HEADER])).toEqual([undefined, undefined]);
});

test('a new key waits for the node if the leader cannot authenticate it', async () => {
  const fixture = await lagging();
  const n2 = fixture.apis.cluster.engine('n2');
  const relay = vi.spyOn(n2, 'relay').mockResolvedValue({ kind: 'unreachable' });
  const { secret } = await fixture.ok('POST /keys', { name: 'app', role: 'viewer' });
  const parallel = Array.from({ length: 10 }, async () => (await fixture.send(bearer(secret), 'GET /session', undefined, 1)).status);
  await expect.poll(() => relay.mock.calls.map(([, { headers }]) => headers[NODE_METHOD_HEADER])).toEqual([AUTHENTICATE_METHOD]);
  n2.pauseApply(false);
  expect(new Set(await Promise.all(parallel))).toEqual(new Set([200]));
});

test('a new key, its session and a new rule work at a node that has not heard of their commit', async () => {
  const fixture = await lagging();
  const n2 = fixture.apis.cluster.engine('n2');
  vi.spyOn(n2, 'view').mockReturnValue(n2.view('default'));
  const secret = await newSecret(fixture);
  await fixture.rule('viewer');
  const signedIn = await fixture.send({}, 'POST /session', { key: secret }, 1);
  expect(signedIn.status).toBe(200);
  for (const credential of [bearer(secret), signedIn.session, bearer(await fixture.token())])
    expect((await fixture.send(credential, 'GET /session', undefined, 1)).json).toMatchObject({ role: 'viewer', node: 'n2' });
});

test('a new key works if the node applies it just after the lookup', async () => {
  const fixture = await lagging();
  const n2 = fixture.apis.cluster.engine('n2');
  const key = bearer(await newSecret(fixture));
  const read = n2.read.bind(n2);
  vi.spyOn(n2, 'read').mockImplementation((group, query) => {
    const result = read(group, query);
    if (query.type === 'keyBySecretHash') n2.pauseApply(false);
    return result;
  });
  expect((await fixture.send(key, `GET ${ENTRY}?minVersion=1:${fixture.apis.cluster.commitIndex}`, undefined, 1)).status).toBe(200);
});

test('a new key works while the leader has yet to apply a later write', async () => {
  const fixture = await lagging();
  const { cluster } = fixture.apis;
  const n1 = cluster.engine('n1');
  const key = { ...bearer(await newSecret(fixture)), ...BRIEFLY };
  n1.pauseApply(true);
  const before = cluster.commitIndex;
  const write = fixture.ok(`PUT ${ENTRY}`, { value: 'later' });
  await expect.poll(() => cluster.commitIndex).toBeGreaterThan(before);
  const waitApplied = n1.waitApplied.bind(n1);
  vi.spyOn(n1, 'waitApplied').mockImplementation(async (...args) => {
    queueMicrotask(() => n1.pauseApply(false));
    return waitApplied(...args);
  });
  const { status } = await fixture.send(key, 'GET /session', undefined, 1);
  n1.pauseApply(false);
  await write;
  expect(status).toBe(200);
});

test('a key is refused if the node applies its revocation before the leader has responded', async () => {
  const fixture = await lagging();
  const n2 = fixture.apis.cluster.engine('n2');
  const { id, secret } = await fixture.ok('POST /keys', { name: 'app', role: 'viewer' });
  const relay = n2.relay.bind(n2);
  vi.spyOn(n2, 'relay').mockImplementation(async (...args) => {
    const outcome = await relay(...args);
    await fixture.clock.skippingWaits(async () => fixture.ok(`DELETE /keys/${String(id)}`), 50);
    n2.pauseApply(false);
    return outcome;
  });
  expect((await fixture.send({}, 'POST /session', { key: secret }, 1)).status).toBe(401);
});

test('without a quorum, a key that is known to be committed works, and an unknown one cannot be confirmed', async () => {
  const fixture = await lagging();
  const secret = await newSecret(fixture);
  vi.spyOn(fixture.apis.cluster.engine('n2'), 'readIndex').mockResolvedValue({ kind: 'timeout' });
  expect((await fixture.send(bearer(secret), 'GET /session', undefined, 1)).status).toBe(200);
  expect((await fixture.send(bearer(`${secret}x`), 'GET /session', undefined, 1)).status).toBe(503);
});

test('a refusal waits for a quorum within the wait of the request, and not at all for a revoked key', async () => {
  const fixture = await IdentityFixture.start();
  const { id, secret } = await fixture.ok('POST /keys', { name: 'app', role: 'viewer' });
  const readIndex = vi.spyOn(fixture.apis.cluster.engine('n2'), 'readIndex').mockResolvedValue({ kind: 'timeout' });
  for (const wait of ['0s', '750ms', '30s'])
    expect((await fixture.send({ ...bearer(secret), 'x-confman-max-wait': wait }, `PUT ${ENTRY}`, { value: 'v' }, 1)).status).toBe(403);
  await fixture.ok(`DELETE /keys/${String(id)}`);
  expect((await fixture.send(bearer(secret), 'GET /session', undefined, 1)).status).toBe(401);
  expect(readIndex.mock.calls.map(([, { timeoutMs }]) => timeoutMs)).toEqual([250, 750, 1000]);
});

test('the leader has a full second to confirm a version that a token or a session requires', async () => {
  const fixture = await lagging();
  const { cluster } = fixture.apis;
  const n2 = cluster.engine('n2');
  const known = `1:${cluster.commitIndex}`;
  vi.spyOn(n2, 'view').mockReturnValue(n2.view('default'));
  const key = bearer(await newSecret(fixture));
  const { session } = await fixture.accept((await fixture.ok('POST /users', ANN))['url'], PASSWORD);
  const readIndex = vi.spyOn(n2, 'readIndex');
  for (const [credential, expectedMs] of [
    [{ ...key, 'x-confman-min-version': known }, 250],
    [{ ...key, 'x-confman-min-version': `1:${cluster.commitIndex}` }, 1000],
    [session, 1000],
  ] as const) {
    readIndex.mockClear();
    expect((await fixture.send({ ...credential, ...BRIEFLY }, `GET ${ENTRY}?onTimeout=forward`, undefined, 1)).status).toBe(200);
    expect(readIndex.mock.calls[0]?.[1].timeoutMs).toBe(expectedMs);
  }
});

test('a request with a version token does not share the shorter timeout of a parallel one', async () => {
  const fixture = await lagging();
  const { cluster } = fixture.apis;
  const n2 = cluster.engine('n2');
  vi.spyOn(n2, 'view').mockReturnValue(n2.view('default'));
  const key = { ...bearer(await newSecret(fixture)), ...BRIEFLY };
  const readIndex = vi.spyOn(n2, 'readIndex');
  const confirm = holdReadIndexes(fixture);
  const first = fixture.send(key, `GET ${ENTRY}`, undefined, 1);
  await expect.poll(() => readIndex.mock.calls.length).toBe(1);
  const second = fixture.send(key, `GET ${ENTRY}?onTimeout=forward&minVersion=1:${cluster.commitIndex}`, undefined, 1);
  await expect.poll(() => readIndex.mock.calls.map(([, { timeoutMs }]) => timeoutMs)).toEqual([250, 1000]);
  confirm();
  expect([(await first).status, (await second).status]).toEqual([200, 200]);
});

test('a sign-in returns the permissions of a rule whose commit the node has not heard of', async () => {
  const fixture = await lagging();
  const n2 = fixture.apis.cluster.engine('n2');
  vi.spyOn(n2, 'view').mockReturnValue(n2.view('default'));
  const { url } = await fixture.ok('POST /users', ANN);
  expect((await fixture.accept(url, PASSWORD, 1)).json).toMatchObject({ role: 'editor', node: 'n2' });
});

test.for([
  { kind: 'new', suffix: '', expected: Array<number>(15).fill(200) },
  { kind: 'wrong', suffix: 'x', expected: [...Array<number>(10).fill(401), ...Array<number>(5).fill(429)] },
])('of parallel sign-ins that wait for the leader, only failures count for the limit: a $kind key', async ({ suffix, expected }) => {
  const fixture = await lagging();
  const key = (await newSecret(fixture)) + suffix;
  const attempts = vi.spyOn(SignInLimit.prototype, 'waitMs');
  onTestFinished(() => attempts.mockRestore());
  const confirm = holdReadIndexes(fixture);
  const statuses = Promise.all(expected.map(async () => (await fixture.send({}, 'POST /session', { key }, 1)).status));
  await expect.poll(() => attempts.mock.calls.length).toBe(expected.length);
  confirm();
  expect((await statuses).toSorted((a, b) => a - b)).toEqual(expected);
});

test('parallel guesses reach the limit while four of them wait for the leader', async () => {
  const fixture = await IdentityFixture.start();
  const signIn = async (key: string): Promise<number> => (await fixture.send({}, 'POST /session', { key }, 1)).status;
  const confirm = holdReadIndexes(fixture);
  const statuses: number[] = [];
  const guesses = Promise.all(Array.from({ length: 14 }, async (_, i) => statuses.push(await signIn(`confman_wrong${i}`))));
  await expect.poll(() => statuses).toEqual(Array<number>(10).fill(401));
  expect(await signIn(fixture.apis.adminKey)).toBe(429);
  confirm();
  await guesses;
});

test('a forwarded invitation has the address of the node that received it', async () => {
  const fixture = await lagging();
  await fixture.ok(`PUT ${ENTRY}`, { value: 'new' });
  const relay = vi.spyOn(fixture.apis.cluster.engine('n2'), 'relay');
  const elsewhere = { ...fixture.admin, 'x-confman-public-url': 'https://elsewhere.example' };
  const responses = [await fixture.send(elsewhere, 'POST /users', ANN, 1), await fixture.send(elsewhere, 'POST /users/ann/reset', {})];
  expect(responses.map(({ json }) => new URL(String(json['url'])).origin)).toEqual(['http://127.0.0.1', 'http://127.0.0.1']);
  expect(relay.mock.calls[0]?.[1].headers['x-confman-public-url']).toBe('http://127.0.0.1');
});

test('an invitation whose rule was not saved is finished by sending it again, and no other account is taken over', async () => {
  const fixture = await IdentityFixture.start();
  fixture.apis.cluster.fates.push('commit', 'too-busy');
  expect((await fixture.send(fixture.admin, 'POST /users', ANN)).json['detail']).toContain('send the same invitation again');
  expect((await fixture.send(fixture.admin, 'POST /users', { ...ANN, name: 'Another Ann' })).json['code']).toBe('user-exists');
  const { url, grants } = await fixture.ok('POST /users', ANN);
  expect(grants).toMatchObject([{ role: 'editor' }]);
  expect((await fixture.send(fixture.admin, 'POST /users', ANN)).json['code']).toBe('user-exists');
  expect((await fixture.accept(url, PASSWORD)).status).toBe(200);

  await fixture.ok('DELETE /access-rules/user-ann');
  await fixture.ok('POST /users/ann/reset', {});
  expect((await fixture.send(fixture.admin, 'POST /users', ANN)).json['code']).toBe('user-exists');
});

test.for([{}, { 'idempotency-key': 'once' }])(
  'a secret is returned although the engine has sent its command twice: %j',
  async (headers) => {
    const fixture = await IdentityFixture.start();
    const secretOf = async (request: string, body: object, field: string): Promise<unknown> => {
      fixture.apis.cluster.fates.push('twice');
      return (await fixture.ok(request, body, { ...fixture.admin, ...headers }))[field];
    };
    const key = await secretOf('POST /keys', { name: 'app', role: 'viewer' }, 'secret');
    expect((await fixture.send(bearer(key), 'GET /session')).status).toBe(200);
    expect((await fixture.accept(await secretOf('POST /users', ANN, 'url'), PASSWORD)).status).toBe(200);
    expect(await secretOf('PUT /webhooks/ci', { url: 'https://hooks.invalid/a', paused: true }, 'secret')).toMatch(/^whsec_/);
  },
);

test('a current node removes a user itself if it can write but not relay, as with an external log', async () => {
  const fixture = await IdentityFixture.start();
  const { id } = await fixture.ok('POST /users', ANN);
  fixture.apis.cluster.partitioned.add('n1');
  expect((await fixture.send(fixture.admin, `DELETE /people/${String(id)}`, undefined, 1)).json).toMatchObject({ id, remainingRules: [] });
});
