/** What the console's stream tells about changes of access, and to whom. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { EventReader, type Received } from '../../http/testing/sse.ts';
import { Approvals } from '../change-requests/approvals.ts';
import { type Credential, IdentityFixture, PASSWORD, bearer } from '../identity/testing/identity-fixture.ts';

const REQUESTS = '/namespaces/shop/change-requests';
const ABOUT_ACCESS = new Set(['access', 'approvals']);

/** Returns a function for the events about access since its last call. It writes a marker, which the stream reports after them. */
async function follow(fixture: IdentityFixture, credential: Credential, namespace = 'shop/markers'): Promise<() => Promise<Received[]>> {
  const stream = await EventReader.open(`${fixture.urls[0]}/api/v1/events?topics=audit,requests`, credential);
  onTestFinished(() => stream.close());
  expect(await stream.next(({ event }) => event === 'access')).not.toBeNull();
  return async () => {
    const events: Received[] = [];
    // A stream may find the first marker in a pass that began before the change.
    for (const value of ['1', '2']) {
      const { version } = await fixture.ok(`PUT /namespaces/${encodeURIComponent(namespace)}/config/k`, { value });
      const marker = await stream.next((one) => {
        if (ABOUT_ACCESS.has(one.event)) events.push(one);
        return one.event === 'audit' && one.data['version'] === version;
      });
      expect(marker).not.toBeNull();
    }
    return events;
  };
}

/** `ann` has opened a request in `shop`, which `lea` of the group `leads` has approved. */
async function approved(): Promise<{ readonly fixture: IdentityFixture; readonly ann: Credential }> {
  const fixture = await IdentityFixture.start();
  const [ann, lea] = [await fixture.localUser('ann'), await fixture.localUser('lea')];
  const leads = { issuer: LOCAL_ISSUER, when: [{ claim: 'groups', is: 'leads' }], role: 'viewer', namespaces: ['shop'] };
  await fixture.ok('PUT /access-rules/leads', leads);
  await fixture.ok('PUT /users/lea', { groups: ['leads'] });
  await fixture.ok('PUT /namespaces/shop/policy?confirm=true', {
    review: { approvals: 1, approvers: ['leads'], except: ['shop/markers'] },
  });
  await fixture.ok(`POST ${REQUESTS}`, { title: 'Change', operations: [{ op: 'put', key: 'a', value: '1' }] }, ann);
  await fixture.ok(`POST ${REQUESTS}/1/reviews`, { verdict: 'approve', iteration: 1 }, lea);
  return { fixture, ann };
}

const CHANGES = {
  'an approver leaves the group': async (fixture) => fixture.ok('PUT /users/lea', { groups: [] }),
  'an approver is removed': async (fixture) => fixture.ok('DELETE /users/lea'),
  'the rule of the approvers names another group': async (fixture) =>
    fixture.ok('PUT /access-rules/leads', { issuer: LOCAL_ISSUER, when: [{ claim: 'groups', is: 'others' }], role: 'viewer' }),
  'a new approver signs in': async (fixture) =>
    fixture.accept((await fixture.ok('POST /users', { username: 'max', groups: ['leads'] }))['url'], PASSWORD),
} satisfies Record<string, (fixture: IdentityFixture) => Promise<unknown>>;

test.each(Object.entries(CHANGES))('only those who see the request learn that %s', async (_name, change) => {
  const { fixture, ann } = await approved();
  const key = async (role: string, scope: string): Promise<Credential> =>
    bearer((await fixture.ok('POST /keys', { name: role, role, scope: [scope] }))['secret']);
  const author = await follow(fixture, ann);
  const viewer = await follow(fixture, await key('viewer', 'shop'));
  const stranger = await follow(fixture, await key('editor', 'other'), 'other');
  await change(fixture);
  expect(await author()).toEqual([{ event: 'approvals', id: null, data: { paths: ['shop'], version: expect.any(String) as unknown } }]);
  expect([await viewer(), await stranger()]).toEqual([[], []]);
});

test('a change of a user who cannot approve sends nothing to others, and the new session to that user', async () => {
  const { fixture, ann } = await approved();
  const [author, bob] = [await follow(fixture, ann), await follow(fixture, await fixture.localUser('bob'))];
  await fixture.ok('PUT /access-rules/user-bob', { issuer: LOCAL_ISSUER, when: [{ claim: 'sub', is: 'bob' }], role: 'admin' });
  expect(await author()).toEqual([]);
  expect(await bob()).toMatchObject([
    { event: 'access', data: { session: { actor: { name: 'bob' }, grants: [{ role: 'admin', scope: null }] } } },
    { event: 'approvals', data: { paths: [''] } },
  ]);
});

test('a node searches the requests once for all streams, and compares only the users whom a changed rule matches', async () => {
  const { fixture } = await approved();
  await fixture.localUser('bob');
  const stranger = bearer((await fixture.ok('POST /keys', { name: 'stranger', role: 'editor', scope: ['other'] }))['secret']);
  const streams = await Promise.all([1, 2, 3].map(async () => follow(fixture, stranger, 'other')));
  const read = vi.spyOn(fixture.apis.cluster.engine('n1'), 'read');
  const membershipOf = vi.spyOn(Approvals.prototype, 'membershipOf');
  onTestFinished(() => membershipOf.mockRestore());
  await fixture.ok('PUT /access-rules/user-bob', { issuer: LOCAL_ISSUER, when: [{ claim: 'sub', is: 'bob' }], role: 'admin' });
  for (const eventsSince of streams) expect(await eventsSince()).toEqual([]);
  expect(read.mock.calls.filter(([, query]) => query.type === 'changeRequests' && query.namespace === null)).toHaveLength(1);
  expect(membershipOf.mock.calls.map(([user]) => user)).toMatchObject([{ subject: 'bob' }, { subject: 'bob' }]);
});
