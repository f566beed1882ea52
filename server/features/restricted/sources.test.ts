/** A key or rule that names a source reveals its current values through a link, and nothing else. */
import { beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { EventReader } from '../../http/testing/sse.ts';
import { IdentityFixture, bearer } from '../identity/testing/identity-fixture.ts';
import { fetchText, readAllRoutes } from '../inheritance/testing/acceptance.ts';
import { linksFixture } from '../inheritance/testing/links-fixture.ts';

const PERMISSION = { role: 'viewer', reveal: true, revealSources: ['shared'] } as const;

describe('an API key, with the source in another group', () => {
  const { fixture, client, createKey } = linksFixture(1);
  const caller = (key: string) => ({ url: fixture().urls[0] ?? '', key });
  let key = '';
  beforeEach(async () => {
    const { config, policies } = client();
    await policies.put('shared', { sharedWith: ['shop', 'search'], restricted: ['broker'] });
    await config.put('shared', 'broker', { value: 'past-marker' });
    await config.put('shared', 'broker', { value: 'now-marker' });
    await policies.put('shop', { inherits: ['shared'] });
    key = await createKey({ ...PERMISSION, scope: ['shop'] });
  });

  test('gets current values only, follows them, and loses them with the link', async () => {
    const routesExposing = await readAllRoutes(caller(key));
    expect([routesExposing('now-marker'), routesExposing('past-marker')]).toEqual([['getResolved', 'listInherited'], []]);
    const view = await client(key).subscribe('shop');
    await view.atLeast((await client().config.put('shared', 'broker', { value: 'next-marker' })).meta.token ?? '');
    expect(view.entry('broker')?.value).toBe('next-marker');
    await client().policies.delete('shop');
    expect((await readAllRoutes(caller(key)))('next-marker')).toEqual([]);
  });

  test('reveals no other source, and no key that a later source restricts', async () => {
    const { config, policies } = client();
    await config.put('base', 'pin', { value: 'pin-marker' });
    await policies.put('base', { sharedWith: ['shop'], restricted: ['pin', 'broker'] });
    await policies.put('shop', { inherits: ['shared', 'base'] });
    for (const from of ['shared', 'base'])
      expect(await fetchText(caller(key), `/api/v1/namespaces/shop/inherited?from=${from}`)).toMatch(/^403 .*--reveal-sources base/);
  });
});

const watch = async (api: IdentityFixture, token: string, query = ''): Promise<EventReader> => {
  const stream = await EventReader.open(
    `${api.urls[0]}/api/v1/watch?namespace=shared&subtree=false&values=true&via=shop${query}`,
    bearer(token),
  );
  onTestFinished(() => stream.close());
  return stream;
};

async function startLinked() {
  const api = await IdentityFixture.start();
  await api.ok('PUT /namespaces/shop/config/port', { value: '80' });
  await api.ok('PUT /namespaces/shared/config/pin', { value: 'past-marker' });
  await api.ok('PUT /namespaces/shared/config/pin', { value: 'now-marker' });
  await api.ok('PUT /namespaces/shared/policy', { sharedWith: ['shop'], restricted: ['pin'] });
  await api.ok('PUT /namespaces/shop/policy', { inherits: ['shared'] });
  return { api, rule: { ...PERMISSION, issuer: api.issuer.url, when: [{ claim: 'groups', is: 'team' }], namespaces: ['shop'] } };
}

test('a rule reveals neither the source itself nor its past to somebody who may read it', async () => {
  const { api, rule } = await startLinked();
  await api.rule('viewer');
  await api.ok('PUT /access-rules/program', rule);
  const token = await api.token();
  expect((await api.send(bearer(token), 'GET /namespaces/shop/resolved')).text).toContain('now-marker');
  for (const path of ['config/pin', 'config/pin?revision=1', 'resolved'])
    expect((await api.send(bearer(token), `GET /namespaces/shared/${path}`)).json).toMatchObject({ code: 'reveal-required' });
  const replay = await watch(api, token, '&since=0:0');
  expect((await replay.next(({ event }) => event === 'change' || event === 'compacted'))?.event).toBe('compacted');
});

test('a stream ends when its rule loses the source', async () => {
  const { api, rule } = await startLinked();
  await api.ok('PUT /access-rules/program', rule);
  const stream = await watch(api, await api.token());
  await stream.next(({ event }) => event === 'bookmark');
  await api.ok('PUT /access-rules/program', { ...rule, revealSources: undefined });
  await api.ok('PUT /namespaces/shared/config/pin', { value: 'next-marker' });
  expect(await stream.next(({ event }) => event === 'change')).toBeFalsy();
  expect(await api.ok('PUT /access-rules/program', rule)).toMatchObject({ widens: [expect.stringContaining('inherited from shared')] });
});

test('a personal access token names only what its owner has', async () => {
  const { api, rule } = await startLinked();
  await api.ok('PUT /access-rules/program', { ...rule, revealSources: undefined });
  const user = await api.signIn();
  const create = async (token: object) => (await api.send(user, 'POST /session/keys', { name: 'laptop', ...token })).json;
  expect(await create({ scope: ['shop', 'shared'] })).toMatchObject({ errors: [{ pointer: '/scope' }] });
  expect(await create({ ...PERMISSION, scope: ['shop'] })).toMatchObject({ errors: [{ pointer: '/revealSources' }] });
  await api.ok('PUT /access-rules/program', rule);
  const token = bearer((await create({ ...PERMISSION, scope: ['shop'] }))['secret']);
  expect((await api.send(token, 'GET /namespaces/shop/resolved')).text).toContain('now-marker');
  await api.ok('PUT /access-rules/program', { ...rule, revealSources: undefined });
  expect((await api.send(token, 'GET /namespaces/shop/resolved')).json).toMatchObject({ code: 'reveal-required' });
});

test('sources are refused without reveal', async () => {
  const { api, rule } = await startLinked();
  const key = { ...PERMISSION, name: 'app', scope: ['shop'], reveal: false };
  expect((await api.send(api.admin, 'POST /keys', key)).json).toMatchObject({ code: 'invalid-body' });
  expect((await api.send(api.admin, 'PUT /access-rules/program', { ...rule, reveal: false })).json).toMatchObject({ code: 'invalid-body' });
});
