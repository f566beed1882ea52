/** What a removed user leaves behind is listed, and never passes to a new user of the same name. */
import { beforeEach, expect, test, vi } from 'vitest';
import { Passwords } from '../../auth/passwords.ts';
import { IdentityFixture, type Credential, PASSWORD, bearer } from './testing/identity-fixture.ts';
import { ADMIN, OldLog, type OldUser } from './testing/old-log.ts';
import { ManualMover } from '../shards/testing/manual-mover.ts';

const REQUESTS = '/namespaces/shop/change-requests';
const rule = (username: string, role = 'editor'): object => ({ issuer: 'local', when: [{ claim: 'sub', is: username }], role });

// Nobody signs in with a password here, so the slow hash is not needed.
beforeEach(() => void vi.spyOn(Passwords.prototype, 'hash').mockResolvedValue('unused'));

async function propose(fixture: IdentityFixture, who: Credential, draft = false): Promise<string> {
  const operations = [{ op: 'put', key: 'k', value: 'v' }];
  return `${REQUESTS}/${String((await fixture.ok(`POST ${REQUESTS}`, { title: 'Change', draft, operations }, who))['number'])}`;
}

async function act(fixture: IdentityFixture, who: Credential, request: string, verdict?: string): Promise<unknown> {
  const { json } = await fixture.send(who, `POST ${request}/${verdict === undefined ? 'publish' : 'reviews'}`, { iteration: 1, verdict });
  return json['code'] ?? json['state'];
}

/** Requires review in `shop`, where `ana` has a draft and an open request, and has approved a request by `bo`. */
async function withRequests(fixture: IdentityFixture, ana: Credential) {
  const bo = await fixture.localUser('bo');
  await fixture.ok('PUT /namespaces/shop/policy?confirm=true', { review: { approvals: 1 } });
  const [draft, own, approved] = [await propose(fixture, ana, true), await propose(fixture, ana), await propose(fixture, bo)];
  await act(fixture, ana, approved, 'approve');
  expect(await fixture.ok(`GET ${approved}`)).toMatchObject({ approved: true });
  return { bo, draft, own, approved };
}

async function expectNothingInherited(
  fixture: IdentityFixture,
  ana: Credential,
  left: Awaited<ReturnType<typeof withRequests>>,
): Promise<void> {
  const { bo, draft, own, approved } = left;
  expect((await fixture.send(ana, `GET ${draft}`)).status).toBe(404);
  expect((await fixture.ok('GET /change-requests?state=draft', undefined, ana))['items']).toEqual([]);
  expect(await fixture.ok(`GET ${approved}`, undefined, ana)).toMatchObject({ approved: false, reviews: [], waitingForMe: true });
  expect(await act(fixture, bo, approved)).toBe('not-approved');
  expect(await act(fixture, ana, own, 'approve')).toBe('forbidden');
  expect((await fixture.send(ana, `GET ${await propose(fixture, ana, true)}`)).status).toBe(200);
  await act(fixture, ana, approved, 'approve');
  expect(await act(fixture, bo, approved)).toBe('published');
}

test.each(['before', 'after'])('a new user inherits no draft or approval, in a group that gets them %s the removal', async (when) => {
  const fixture = await IdentityFixture.start();
  const move = async (): Promise<void> => {
    await fixture.ok('POST /cluster/groups', { id: 'shop' });
    await fixture.ok('PUT /cluster/routes', { prefix: 'shop', group: 'shop' });
    await new ManualMover(fixture.apis.cluster).driveAll();
  };
  if (when === 'before') await move();
  const left = await withRequests(fixture, await fixture.localUser('ana'));
  await fixture.ok('DELETE /users/ana');
  if (when === 'after') await move();
  await expectNothingInherited(fixture, await fixture.localUser('ana'), left);
});

test('an SSO user who returns after a removal has neither draft nor approval', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('editor');
  const ann = await fixture.signIn();
  const left = await withRequests(fixture, ann);
  await fixture.ok(`DELETE /people/${((await fixture.ok('GET /session', undefined, ann))['actor'] as { id: string }).id}`);
  await expectNothingInherited(fixture, await fixture.signIn(), left);
});

test('a reset keeps drafts and approvals', async () => {
  const fixture = await IdentityFixture.start();
  const { bo, draft, approved } = await withRequests(fixture, await fixture.localUser('ana'));
  const { session } = await fixture.accept((await fixture.ok('POST /users/ana/reset', {}))['url'], PASSWORD);
  expect([(await fixture.send(session, `GET ${draft}`)).status, await act(fixture, bo, approved)]).toEqual([200, 'published']);
});

/** The same as `withRequests`, in a log of level 5. */
function withOldRequests(log: OldLog, ana: OldUser): Awaited<ReturnType<typeof withRequests>> {
  const bo = log.user('bo');
  log.document(ADMIN, 'policy', 'shop', { review: { approvals: 1 } });
  log.propose(ana, true);
  log.propose(ana);
  log.propose(bo);
  log.approve(ana, 3);
  return { bo: bo.session, draft: `${REQUESTS}/1`, own: `${REQUESTS}/2`, approved: `${REQUESTS}/3` };
}

test('a user of a log of level 5 keeps their session, draft and approval', async () => {
  const log = await OldLog.start();
  const ana = log.user('ana');
  const { bo, draft, approved } = withOldRequests(log, ana);
  const fixture = log.raise();
  expect([(await fixture.send(ana.session, `GET ${draft}`)).status, await act(fixture, bo, approved)]).toEqual([200, 'published']);
});

test('a removal in a log of level 5 counts once the level has risen', async () => {
  const log = await OldLog.start();
  const removed = log.user('ana');
  const left = withOldRequests(log, removed);
  log.document(ADMIN, 'access-rule', 'extra', rule('ana', 'admin'));
  log.remove(removed);
  const fixture = log.raise();
  const ana = await fixture.localUser('ana');
  expect((await fixture.send(removed.session, 'GET /session')).status).toBe(401);
  expect(await fixture.ok('GET /session', undefined, ana)).toMatchObject({ role: 'editor' });
  await expectNothingInherited(fixture, ana, left);
});

test('a user who was invited again in a log of level 5 loses what they inherited', async () => {
  const log = await OldLog.start();
  const removed = log.user('ana');
  const left = withOldRequests(log, removed);
  log.remove(removed);
  const ana = log.user('ana');
  log.propose(ana, true);
  const fixture = log.raise();
  expect((await fixture.send(ana.session, `GET ${REQUESTS}/4`)).status).toBe(200);
  await fixture.ok(`POST ${REQUESTS}/4/close`, {}, ana.session);
  await expectNothingInherited(fixture, ana.session, left);
});

test('a rule that names a removed user grants nothing until it is saved again', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.localUser('ana');
  await fixture.ok('PUT /access-rules/extra', rule('ana', 'admin'));
  await fixture.ok('PUT /access-rules/pointer', { ...rule('', 'admin'), when: [{ claim: '/sub', is: 'ana' }] });
  expect(await fixture.ok('DELETE /users/ana')).toMatchObject({ remainingRules: ['extra', 'pointer'] });
  const ana = await fixture.localUser('ana');
  expect(await fixture.ok('GET /session', undefined, ana)).toMatchObject({ role: 'editor', scope: ['shop'] });
  expect(await fixture.ok('GET /access-rules/extra')).toMatchObject({ removedUser: 'ana' });
  expect((await fixture.ok('GET /users/ana/leftovers'))['items']).toMatchObject([
    { id: 'extra', revocable: true },
    { id: 'pointer', revocable: true },
    { id: 'user-ana', revocable: false },
  ]);
  const tried = await fixture.ok('POST /access-rules/try', { issuer: 'local', claims: { sub: 'ana' } });
  expect(tried).toMatchObject({ rules: ['user-ana'], misses: [{ rule: 'extra' }, { rule: 'pointer' }] });
  expect(String((await fixture.ok('PUT /access-rules/extra', rule('ana', 'admin')))['widens'])).toContain('removed user ana');
  expect(await fixture.ok('GET /session', undefined, ana)).toMatchObject({ role: 'admin' });
});

test('a place among the approvers does not pass to a new user', async () => {
  const fixture = await IdentityFixture.start();
  const [, bo] = [await fixture.localUser('ana'), await fixture.localUser('bo')];
  await fixture.ok('PUT /namespaces/shop/policy?confirm=true', { review: { approvals: 1, approvers: ['user-ana'] } });
  expect(await fixture.ok('DELETE /users/ana')).toMatchObject({ remainingRules: ['user-ana'] });
  expect((await fixture.send(fixture.admin, 'POST /users', { username: 'ana', role: 'editor' })).json).toMatchObject({ code: 'in-use' });
  await fixture.ok('PUT /access-rules/second', rule('ana'));
  const { session } = await fixture.accept((await fixture.ok('POST /users', { username: 'ana' }))['url'], PASSWORD);
  expect(await act(fixture, session, await propose(fixture, bo), 'approve')).toBe('forbidden');
});

/** Lets `ana` and others issue all kinds of things. `invitation` is her link for `cy`. */
async function issued(): Promise<{ readonly fixture: IdentityFixture; readonly invitation: unknown }> {
  const fixture = await IdentityFixture.start();
  const { session: ana } = await fixture.accept((await fixture.ok('POST /users', { username: 'ana', role: 'admin' }))['url'], PASSWORD);
  const key = bearer((await fixture.ok('POST /keys', { name: 'first', role: 'admin' }, ana))['secret']);
  await fixture.ok('POST /keys', { name: 'second', role: 'viewer' }, key);
  await fixture.ok(`DELETE /keys/${String((await fixture.ok('POST /keys', { name: 'revoked', role: 'viewer' }, ana))['id'])}`);
  const namesake = bearer((await fixture.ok('POST /keys', { name: 'ana', role: 'admin' }))['secret']);
  await fixture.ok('POST /keys', { name: 'not hers', role: 'viewer' }, namesake);
  const { url } = await fixture.ok('POST /users', { username: 'cy', role: 'admin' }, ana);
  await fixture.ok('POST /users', { username: 'di' });
  await fixture.ok('PUT /webhooks/chat', { url: 'https://chat.example.com/hook' }, ana);
  await fixture.ok('PUT /access-rules/extra', rule('ana'));
  await propose(fixture, ana, true);
  await propose(fixture, ana);
  await propose(fixture, fixture.admin);
  return { fixture, invitation: url };
}

async function issuedInOldLog(): ReturnType<typeof issued> {
  const log = await OldLog.start();
  const ana = log.user('ana', { role: 'admin' });
  log.key(log.key(ana, 'first'), 'second');
  log.append(ADMIN, { type: 'revoke-key', id: log.key(ana, 'revoked').keyId });
  log.key(log.key(ADMIN, 'ana'), 'not hers');
  log.invite(ana, 'cy', { role: 'admin' });
  log.invite(ADMIN, 'di');
  log.document(ana, 'webhook', 'chat', { url: 'https://chat.example.com/hook', state: 'active' });
  log.document(ADMIN, 'access-rule', 'extra', rule('ana'));
  log.propose(ana, true);
  log.propose(ana);
  log.propose(ADMIN);
  return { fixture: log.raise(), invitation: 'https://confman.invalid/#user=cy&token=cy' };
}

test.each([
  ['through the API', issued],
  ['in a log of level 5', issuedInOldLog],
])('a removal lists what the user issued %s, also through a key of theirs', async (_where, prepare) => {
  const { fixture, invitation } = await prepare();
  const { leftovers } = await fixture.ok('DELETE /users/ana');
  const items = [
    { kind: 'key', text: expect.stringContaining('first') as unknown, revocable: true },
    { kind: 'key', text: expect.stringContaining('second') as unknown, revocable: true },
    { kind: 'invitation', id: 'cy', revocable: true },
    { kind: 'rule', id: 'extra', revocable: true },
    { kind: 'rule', id: 'user-cy', revocable: false },
    { kind: 'webhook', id: 'chat', revocable: true },
    { kind: 'request', id: '2', namespace: 'shop', revocable: true },
    { kind: 'request', id: '1', namespace: 'shop', revocable: false },
  ];
  expect(leftovers).toMatchObject({ complete: true, items });
  expect(await fixture.ok('GET /users/ana/leftovers')).toEqual(leftovers);
  await fixture.ok('DELETE /users/cy/invitation');
  expect((await fixture.accept(invitation, PASSWORD)).status).toBe(401);
  expect((await fixture.send(fixture.admin, 'GET /users/nobody/leftovers')).status).toBe(404);
});

test('a key whose creator is known only by name, since its audit event has expired, is listed, but not offered for revocation', async () => {
  const log = await OldLog.start();
  log.key(log.user('ana', { role: 'admin' }), 'first');
  const others = { revisionsPerKey: 1, revisionsBeforeMs: 0, idempotencyBeforeMs: 0, idempotencyKeep: 0 };
  log.append(ADMIN, { type: 'expire', ...others, auditBeforeMs: 2 ** 46, rowsMax: 1000 });
  const fixture = log.raise();
  expect((await fixture.ok('DELETE /users/ana'))['leftovers']).toMatchObject({ items: [{ kind: 'key', revocable: false }] });
});
