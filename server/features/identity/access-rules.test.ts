import { expect, test } from 'vitest';
import { IdentityFixture, bearer } from './testing/identity-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';

test('a wildcard covers one segment, in reads, writes, lists, search, audit, watch and Consul', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.rule('editor', ['*/prod']);
  const user = await fixture.signIn();
  const watch = await EventReader.open(`${fixture.urls[0]}/api/v1/watch`, user);
  const covered = ['a/prod', 'b/prod/eu'];
  for (const namespace of ['a', 'prod', 'a/dev', 'a/production', 'a/x/prod', ...covered]) {
    const path = `/namespaces/${encodeURIComponent(namespace)}/config/key`;
    await fixture.ok(`PUT ${path}`, { value: 'v' });
    const status = covered.includes(namespace) ? 200 : 403;
    expect([
      namespace,
      (await fixture.send(user, `GET ${path}`)).status,
      (await fixture.send(user, `PUT ${path}`, { value: 'w' })).status,
    ]).toEqual([namespace, status, status]);
  }
  for (const path of ['/namespaces', '/configs', '/configs?search=key', '/audit']) {
    const items = (await fixture.ok(`GET ${path}`, undefined, user))['items'] as readonly { namespace: string }[];
    expect([path, new Set(items.map(({ namespace }) => namespace))]).toEqual([path, new Set(covered)]);
  }
  expect((await watch.next(({ event }) => event === 'change'))?.data).toMatchObject({ changes: [{ namespace: 'a/prod' }] });
  expect(await (await fetch(`${fixture.urls[0]}/v1/kv/?keys`, { headers: bearer(await fixture.token()) })).json()).toEqual([
    'a/prod/key',
    'b/prod/eu/key',
  ]);
  const { secret } = await fixture.ok('POST /session/keys', { name: 't', scope: ['a'] }, user);
  expect(await fixture.ok('GET /session', undefined, bearer(secret))).toMatchObject({ scope: ['a/prod'] });
  await expect(fixture.rule('editor', ['a*/prod'])).rejects.toThrow('one whole segment');
});

test('rejects a misspelled issuer, explains near misses, and keeps the history of a rule', async () => {
  const fixture = await IdentityFixture.start();
  const issuer = fixture.issuer.url;
  await expect(
    fixture.ok('PUT /access-rules/x', { issuer: `${issuer}/`, when: [{ claim: 'sub', is: 'a' }], role: 'viewer' }),
  ).rejects.toThrow('never match');
  await fixture.rule('viewer');
  expect(await fixture.ok('GET /access-rules')).toMatchObject({ issuers: [issuer, 'local'] });
  expect((await fixture.ok('POST /access-rules/try', { issuer, claims: { groups: ['/team'] } }))['misses']).toEqual([
    { rule: 'team', reason: 'it requires groups = team, but the claim is ["/team"]' },
  ]);
  await fixture.ok('DELETE /access-rules/team');
  expect((await fixture.ok('GET /access-rules/team/history'))['items']).toMatchObject([{ rule: null }, { rule: { role: 'viewer' } }]);
});

test('one policy labels prod in every service, unless a nearer one has a label', async () => {
  const fixture = await IdentityFixture.start();
  await fixture.ok('PUT /policy', { labels: [{ namespaces: '*/prod', label: 'production', colour: 'red' }] });
  await fixture.ok('PUT /namespaces/b%2Fprod/policy', { label: 'live' });
  const inForce = async (name: string): Promise<unknown> =>
    (await fixture.ok(`GET /namespaces/${encodeURIComponent(name)}/policy`))['inForce'];
  expect(await inForce('a/prod')).toMatchObject({ label: { value: 'production' }, colour: { value: 'red' } });
  expect(await inForce('a/dev')).toMatchObject({ label: null, colour: null });
  expect(await inForce('b/prod')).toMatchObject({ label: { value: 'live' } });
});
