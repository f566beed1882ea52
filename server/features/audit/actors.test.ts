import { expect, test } from 'vitest';
import { accountText } from '../../../lib/contract/audit-text.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { FIRST_KEY_ID, actorKind } from '../../../lib/contract/names.ts';
import { type Credential, IdentityFixture, bearer } from '../identity/testing/identity-fixture.ts';

/** Each key of `shop` is named for the account that has written it. */
async function start() {
  const fixture = await IdentityFixture.start();
  const write = async (key: string, credential: Credential): Promise<unknown> =>
    fixture.ok(`PUT /namespaces/shop/config/${key}`, { value: 'v' }, credential);
  const events = async (query: string): Promise<readonly AuditEvent[]> =>
    (await fixture.ok(`GET /audit?action=config.created&${query}`))['items'] as readonly AuditEvent[];
  const keys = async (query: string): Promise<readonly unknown[]> => (await events(query)).map(({ key }) => key).toReversed();
  return { fixture, write, events, keys };
}

test('a user and API keys of one name are separate accounts', async () => {
  const { fixture, write, events, keys } = await start();
  const second = await fixture.ok('POST /keys', { name: FIRST_KEY_ID, role: 'editor' });
  await write('first-key', fixture.admin);
  await write('second-key', bearer(second['secret']));
  await write('user', await fixture.localUser(FIRST_KEY_ID));
  const all = await events(`actor=${FIRST_KEY_ID}`);
  expect(all.map(accountText)).toEqual(['user admin', `API key ${String(second['id'])}`, 'API key admin']);
  for (const { actorId, key } of all) {
    expect(await keys(`actorId=${actorId}`)).toEqual([key]);
    expect(await keys(`actor=${actorId}`)).toContain(key);
  }
});

test('a username and a present name find the events from before a rename, and the username outlasts a removal', async () => {
  const { fixture, write, events, keys } = await start();
  const ana = await fixture.localUser('a.silva');
  await write('other', fixture.admin);
  for (const name of ['Ana', 'Anna']) {
    await fixture.ok('PUT /users/a.silva', { name });
    await write(`as-${name}`, ana);
  }
  for (const query of ['actor=a.silva', 'actor=Anna', 'search=a.silva']) expect(await keys(query), query).toEqual(['as-Ana', 'as-Anna']);
  expect(await keys('actor=Ana')).toEqual(['as-Ana']);
  await fixture.ok('DELETE /users/a.silva');
  expect((await events('actor=a.silva')).map(accountText)).toEqual(['user a.silva', 'user a.silva']);
});

test("a node's maintenance is no API key", () => {
  expect(actorKind('system')).toBe('system');
});
