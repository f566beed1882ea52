import { expect, test } from 'vitest';
import { IdentityFixture, bearer } from './testing/identity-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';

test('a wildcard covers one segment, in reads, writes, lists, search, audit, watch and Consul', async () => {
  const bed = await IdentityFixture.start();
  await bed.rule('editor', ['*/prod']);
  const user = await bed.signIn();
  const watch = await EventReader.open(`${bed.urls[0]}/api/v1/watch`, user);
  const covered = ['a/prod', 'b/prod/eu'];
  for (const namespace of ['a', 'prod', 'a/dev', 'a/production', 'a/x/prod', ...covered]) {
    const path = `/namespaces/${encodeURIComponent(namespace)}/config/key`;
    await bed.ok(`PUT ${path}`, { value: 'v' });
    const status = covered.includes(namespace) ? 200 : 403;
    expect([namespace, (await bed.send(user, `GET ${path}`)).status, (await bed.send(user, `PUT ${path}`, { value: 'w' })).status]).toEqual(
      [namespace, status, status],
    );
  }
  for (const path of ['/namespaces', '/configs', '/configs?search=key', '/audit']) {
    const items = (await bed.ok(`GET ${path}`, undefined, user))['items'] as readonly { namespace: string }[];
    expect([path, new Set(items.map(({ namespace }) => namespace))]).toEqual([path, new Set(covered)]);
  }
  expect((await watch.next(({ event }) => event === 'change'))?.data).toMatchObject({ changes: [{ namespace: 'a/prod' }] });
  expect(await (await fetch(`${bed.urls[0]}/v1/kv/?keys`, { headers: bearer(await bed.token()) })).json()).toEqual([
    'a/prod/key',
    'b/prod/eu/key',
  ]);
  const { secret } = await bed.ok('POST /session/keys', { name: 't', scope: ['a'] }, user);
  expect(await bed.ok('GET /session', undefined, bearer(secret))).toMatchObject({ scope: ['a/prod'] });
  await expect(bed.rule('editor', ['a*/prod'])).rejects.toThrow('one whole segment');
});

test('rejects a misspelled issuer, explains near misses, and keeps the history of a rule', async () => {
  const bed = await IdentityFixture.start();
  const issuer = bed.issuer.url;
  await expect(bed.ok('PUT /access-rules/x', { issuer: `${issuer}/`, when: [{ claim: 'sub', is: 'a' }], role: 'viewer' })).rejects.toThrow(
    'never match',
  );
  await bed.rule('viewer');
  expect(await bed.ok('GET /access-rules')).toMatchObject({ issuers: [issuer, 'local'] });
  expect((await bed.ok('POST /access-rules/try', { issuer, claims: { groups: ['/team'] } }))['misses']).toEqual([
    { rule: 'team', reason: 'it requires groups = team, but the claim is ["/team"]' },
  ]);
  await bed.ok('DELETE /access-rules/team');
  expect((await bed.ok('GET /access-rules/team/history'))['items']).toMatchObject([{ rule: null }, { rule: { role: 'viewer' } }]);
});

test('one policy labels prod in every service, unless a nearer one has a label', async () => {
  const bed = await IdentityFixture.start();
  await bed.ok('PUT /policy', { labels: [{ namespaces: '*/prod', label: 'production', colour: 'red' }] });
  await bed.ok('PUT /namespaces/b%2Fprod/policy', { label: 'live' });
  const inForce = async (name: string): Promise<unknown> => (await bed.ok(`GET /namespaces/${encodeURIComponent(name)}/policy`))['inForce'];
  expect(await inForce('a/prod')).toMatchObject({ label: { value: 'production' }, colour: { value: 'red' } });
  expect(await inForce('a/dev')).toMatchObject({ label: null, colour: null });
  expect(await inForce('b/prod')).toMatchObject({ label: { value: 'live' } });
});
