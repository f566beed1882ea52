/** Every kind of credential, withdrawn in every way that applies to it, stops working on every channel. */
import { expect, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { subjectId } from '../../auth/subject-id.ts';
import { IdentityFixture, type Credential, HOUR_MS, bearer } from './testing/identity-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';

const ENTRY = '/namespaces/shop/config/k';
const SECRET = 'written-afterwards';
const key = (): object => ({ name: 'k', role: 'editor', expiresAt: new Date(Date.now() + HOUR_MS).toISOString() });
const annPath = (fixture: IdentityFixture): string => `/people/${subjectId('person', fixture.issuer.url, 'ann')}`;

interface Issued {
  readonly credential: Credential;
  /** Path whose deletion revokes the credential. */
  readonly path?: string;
}

const CREDENTIALS = {
  'API key': async (fixture) => {
    const { id, secret } = await fixture.ok('POST /keys', key());
    return { credential: bearer(secret), path: `/keys/${String(id)}` };
  },
  'API key session': async (fixture) => {
    const { id, secret } = await fixture.ok('POST /keys', key());
    return { credential: (await fixture.send({}, 'POST /session', { key: secret })).session, path: `/keys/${String(id)}` };
  },
  'personal token': async (fixture) => {
    const { id, secret } = await fixture.ok('POST /session/keys', key(), await fixture.signIn());
    return { credential: bearer(secret), path: `/keys/${String(id)}` };
  },
  'user session': async (fixture) => ({ credential: await fixture.signIn(), path: `${annPath(fixture)}/sessions` }),
  'local session': async (fixture) => ({ credential: await fixture.localUser('lea'), path: '/users/lea' }),
  'local token': async (fixture) => ({
    credential: bearer((await fixture.ok('POST /session/keys', key(), await fixture.localUser('lea')))['secret']),
    path: '/users/lea',
  }),
  'workload token': async (fixture) => ({ credential: bearer(await fixture.token()) }),
} satisfies Record<string, (fixture: IdentityFixture) => Promise<Issued>>;

const WITHDRAWALS = {
  nothing: () => undefined,
  revoked: async (fixture, { path }) => fixture.ok(`DELETE ${path}`),
  expired: (fixture) => (fixture.laterMs += 2 * HOUR_MS),
  'rule deleted': async (fixture) => fixture.ok('DELETE /access-rules/team'),
  'rule narrowed': async (fixture) => fixture.rule('editor', ['other']),
  'group lost': async (fixture) => fixture.signIn([]),
  'access removed': async (fixture) => fixture.ok(`DELETE ${annPath(fixture)}`),
  'password reset': async (fixture) => fixture.ok('POST /users/lea/reset', {}),
  'issuer removed': (fixture) => {
    fixture.trust([]);
    fixture.laterMs += 6_000;
  },
  'signing key withdrawn': async (fixture, { credential }) => {
    await fixture.issuer.rotate();
    fixture.laterMs += 11 * 60_000;
    await until(
      'the node has refreshed the keys',
      async () => (await fixture.send(credential, 'GET /session', undefined, 1)).status === 401,
    );
  },
} satisfies Record<string, (fixture: IdentityFixture, issued: Issued) => unknown>;

type Kind = keyof typeof CREDENTIALS;
type Withdrawal = keyof typeof WITHDRAWALS;

const OF_USERS = ['revoked', 'expired', 'rule deleted', 'rule narrowed', 'group lost', 'access removed'] as const;
const TABLE: readonly (readonly [Kind, readonly Withdrawal[]])[] = [
  ['API key', ['revoked', 'expired']],
  ['API key session', ['revoked', 'expired']],
  ['personal token', OF_USERS],
  ['user session', OF_USERS],
  ['local session', ['revoked', 'password reset']],
  ['local token', ['revoked', 'password reset']],
  ['workload token', ['expired', 'rule deleted', 'rule narrowed', 'issuer removed', 'signing key withdrawn']],
];

/** A withdrawal polls every 50 ms for the paused follower, until it gives up. */
async function withdraw(fixture: IdentityFixture, withdrawal: Withdrawal, issued: Issued): Promise<void> {
  await fixture.clock.skippingWaits<unknown>(() => WITHDRAWALS[withdrawal](fixture, issued), 50);
}

/** Opens all channels on a lagging follower, withdraws access, writes a secret, and returns the channels that still worked. */
async function workingChannels(kind: Kind, withdrawal: Withdrawal): Promise<readonly string[]> {
  const fixture = await IdentityFixture.start();
  await fixture.rule('editor', ['shop']);
  await fixture.ok(`PUT ${ENTRY}`, { value: 'before' });
  const issued: Issued = await CREDENTIALS[kind](fixture);
  const { credential: headers } = issued;
  const get = async (path: string, more = {}): Promise<Response> =>
    fetch(`${fixture.urls[1]}${path}`, { headers: { ...headers, ...more } });
  const reads = async (path: string, more = {}): Promise<boolean> => (await (await get(path, more)).text()).includes(SECRET);
  const open = async (path: string): Promise<EventReader> => EventReader.open(`${fixture.urls[1]}/api/v1${path}`, headers);
  const delivers = async (stream: EventReader): Promise<boolean> =>
    (await stream.next(({ data }) => JSON.stringify(data).includes(SECRET))) !== null;

  const [watch, events] = [await open('/watch?namespace=shop'), await open('/events?topics=changes')];
  const index = (await get('/v1/kv/shop/k')).headers.get('x-consul-index');
  const blocking = reads(`/v1/kv/shop/k?raw&index=${index}&wait=60s`);
  const counts = async (gauge: string): Promise<boolean> =>
    new RegExp(`^${gauge}\\S* 1$`, 'm').test(await (await get('/metrics', fixture.admin)).text());
  // The Consul protocol accepts no cookies.
  if (!kind.endsWith('session')) await until('the query blocks', async () => counts('confman_blocking_queries'));
  const follower = fixture.apis.cluster.engine('n2');
  follower.pauseApply(true);
  const { version } = await fixture.ok('PUT /namespaces/elsewhere/config/k', { value: 'v' });
  const waiting = reads(`/api/v1${ENTRY}`, { 'x-confman-min-version': version, 'x-confman-max-wait': '30s' });
  await until('the read waits', async () => counts('confman_read_waiters'));

  await withdraw(fixture, withdrawal, issued);
  await fixture.ok(`PUT ${ENTRY}`, { value: SECRET, message: SECRET });
  // A stream that still covers other namespaces ends at its next event.
  await fixture.ok('PUT /namespaces/other/config/k', { value: 'v' });
  const relayed = await reads(`/api/v1${ENTRY}`, { 'x-confman-node': 'n1' });
  const lagging = await fixture.send(
    { ...headers, 'x-confman-max-wait': withdrawal === 'nothing' ? '30s' : '50ms' },
    `PUT ${ENTRY}2`,
    { value: 'v' },
    1,
  );
  follower.pauseApply(false);
  const worked = {
    'relayed read': relayed,
    'write at a lagging node': lagging.status === 201,
    'waiting read': await waiting,
    'blocking query': await blocking,
    watch: await delivers(watch),
    'event stream': await delivers(events),
    read: await reads(`/api/v1${ENTRY}`),
    write: (await fixture.send(headers, `PUT ${ENTRY}`, { value: 'v' }, 1)).status === 200,
  };
  return Object.entries(worked).flatMap(([channel, works]) => (works ? [channel] : []));
}

test.each(TABLE)('%s works on all channels while nothing is withdrawn', async (kind) => {
  expect(await workingChannels(kind, 'nothing')).toEqual([
    'relayed read',
    'write at a lagging node',
    'waiting read',
    ...(kind.endsWith('session') ? [] : ['blocking query']),
    'watch',
    'event stream',
    'read',
    'write',
  ]);
});

test.each(TABLE.flatMap(([kind, ways]) => ways.map((way) => [kind, way] as const)))('%s, %s: no channel works', async (kind, way) => {
  expect(await workingChannels(kind, way)).toEqual([]);
});

/** Like `workingChannels`, for the values that `shop` inherits from `shared`. */
async function inheritingChannels(kind: Kind, withdrawal: Withdrawal | 'unlinked'): Promise<readonly string[]> {
  const fixture = await IdentityFixture.start();
  await fixture.rule('editor', ['shop']);
  for (const namespace of ['shop', 'shared']) await fixture.ok(`PUT /namespaces/${namespace}/config/${namespace}`, { value: 'before' });
  await fixture.ok('PUT /namespaces/shared/policy', { sharedWith: ['shop'] });
  await fixture.ok('PUT /namespaces/shop/policy', { inherits: ['shared'] });
  const issued: Issued = await CREDENTIALS[kind](fixture);
  const url = `${fixture.urls[1]}/api/v1`;
  const get = async (path: string, more = {}): Promise<Response> => fetch(url + path, { headers: { ...issued.credential, ...more } });
  const reads = async (path: string, more = {}): Promise<boolean> => (await (await get(path, more)).text()).includes(SECRET);
  const watch = await EventReader.open(`${url}/watch?namespace=shared&subtree=false&values=true&via=shop`, issued.credential);
  const etag = (await get('/namespaces/shop/resolved')).headers.get('etag');
  const polled = reads('/namespaces/shop/resolved', { 'if-none-match': etag, prefer: 'wait=60' });
  await until('the poll waits', async () =>
    /^confman_blocking_queries\S* 1$/m.test(await (await fetch(`${fixture.urls[1]}/metrics`, { headers: fixture.admin })).text()),
  );
  const follower = fixture.apis.cluster.engine('n2');
  follower.pauseApply(true);
  await (withdrawal === 'unlinked' ? fixture.ok('DELETE /namespaces/shop/policy') : withdraw(fixture, withdrawal, issued));
  const { version } = await fixture.ok('PUT /namespaces/shared/config/shared', { value: SECRET });
  const waiting = reads('/namespaces/shop/inherited?from=shared', { 'x-confman-min-version': version, 'x-confman-max-wait': '30s' });
  follower.pauseApply(false);
  const worked = {
    'waiting read': await waiting,
    'long poll': await polled,
    watch: (await watch.next(({ data }) => JSON.stringify(data).includes(SECRET))) !== null,
    read: await reads('/namespaces/shop/resolved'),
  };
  return Object.entries(worked).flatMap(([channel, works]) => (works ? [channel] : []));
}

test('inherited values arrive on all channels while nothing is withdrawn', async () => {
  expect(await inheritingChannels('user session', 'nothing')).toEqual(['waiting read', 'long poll', 'watch', 'read']);
});

test.each(['unlinked', ...OF_USERS] as const)('inherited values, %s: no channel works', async (way) => {
  expect(await inheritingChannels('user session', way)).toEqual([]);
});
