/** Stops of undone values: their verification, their end, and values that are restricted, encrypted, moved or purged. */
import { expect, test } from 'vitest';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';
import { batch, compare, stopsOf, writeAndUndo } from './testing/stops.ts';

const make = reviewFixture();

test('an undo stops each value that it undoes once, and never the one that it restores', async () => {
  const ns = await make({});
  await writeAndUndo(ns, 'a', ['good', 'bad', 'good', 'worse', 'bad']);
  expect(await stopsOf(ns)).toHaveLength(2);
  const found = await Promise.all(['good', 'bad', 'worse'].map(async (value) => compare(ns, 'a', value)));
  expect(found).toEqual(['free', 'repeated', 'repeated']);
});

test('only an editor stops values by name, and only those that exist', async () => {
  const ns = await make({});
  for (const value of ['bad', 'good']) await batch(ns, [put('a', value)]);
  await ns.propose('ann', [put('b', 'bad')]);
  const record = async (who: string, ...values: readonly object[]): Promise<unknown> => {
    const { json, status } = await ns.fixture.api.post(`${ns.path}/stops`, { values }, ns.as(who));
    return json['code'] ?? status;
  };
  const real = [
    { key: 'a', revision: 1 },
    { key: 'b', request: 1 },
  ];
  expect(await record('vic', ...real)).toBe('forbidden');
  expect(await record('bob', ...real, { key: 'a', revision: 9 })).toBe('revision-not-found');
  expect(await record('bob', ...real, { key: 'a', request: 1 })).toBe('request-not-found');
  expect(await stopsOf(ns)).toEqual([]);
  expect([await record('bob', ...real), await stopsOf(ns)]).toEqual([200, ['a undone bob', 'b undone bob']]);
});

test('an operation that does not restore the named revision is no undo', async () => {
  const ns = await make({});
  for (const value of ['good', 'bad']) await batch(ns, [put('a', value)]);
  const operations = [put('a', 'other', { revertsTo: 1 }), put('a', 'good', { revertsTo: 0 }), { op: 'delete', key: 'a', revertsTo: 1 }];
  for (const operation of [...operations, put('a', 'good', { revertsTo: 9 })]) {
    expect((await batch(ns, [operation])).json['code']).toMatch(/^(?:invalid-body|revision-not-found)$/);
    expect((await ns.propose('ann', [operation])).json['code']).toMatch(/^(?:invalid-body|revision-not-found)$/);
  }
  expect([await ns.entries(), await stopsOf(ns)]).toEqual([['a=bad@2'], []]);
});

test('the undo of a deletion stops the deletion, under the id of the change that made it', async () => {
  const ns = await make({});
  const { api } = ns.fixture;
  await batch(ns, [put('a', 'good')]);
  const deleted = await api.delete(`${ns.path}/config/a`, { headers: { 'x-confman-change-key': 'k' } });
  await api.post(`${ns.path}/config/a/restore`, { revision: 1 });
  const { json } = await api.post(`${ns.path}/stops/compare`, { operations: [{ op: 'delete', key: 'a' }] });
  expect(json['repeated']).toMatchObject([{ op: 'delete', revision: 2, change: deleted.headers.get('x-confman-change') }]);
  await api.delete(`${ns.path}/config/a`);
  expect(await stopsOf(ns)).toEqual([]);
});

test('a stop outlasts other values, refuses no write, and ends when its value is published by any route', async () => {
  const ns = await make({});
  const { api, urls } = ns.fixture;
  const routes: Readonly<Record<string, () => Promise<unknown>>> = {
    put: async () => api.put(`${ns.path}/config/put`, { value: 'bad' }),
    restore: async () => api.post(`${ns.path}/config/restore/restore`, { revision: 2 }),
    request: async () => ns.propose('ann', [put('request', 'bad')]).then(async () => ns.act('ann', '1/publish')),
    consul: async () =>
      fetch(`${urls[1]}/v1/kv/${ns.name}/consul`, { method: 'PUT', body: 'bad', headers: { 'x-consul-token': ns.as('root').key } }),
  };
  for (const [key, publish] of Object.entries(routes)) {
    await writeAndUndo(ns, key, ['good', 'bad']);
    await batch(ns, [put(key, 'other')]);
    expect(await compare(ns, key, 'bad'), key).toBe('repeated');
    await publish();
    expect([await compare(ns, key, 'bad'), await ns.entries()], key).toEqual(['free', expect.arrayContaining([`${key}=bad@5`])]);
  }
});

test('without the reveal permission, nothing tells whether a restricted value is the stopped one', async () => {
  const ns = await make({ restricted: ['pin'] });
  await writeAndUndo(ns, 'pin', ['1111', '2222']);
  expect([await compare(ns, 'pin', '2222', 'ann'), await compare(ns, 'pin', '3333', 'ann')]).toEqual(['uncompared', 'uncompared']);
  for (const value of ['1111', '0000'])
    expect((await batch(ns, [put('pin', value, { revertsTo: 1 })], 'ann')).json['code']).toBe('reveal-required');
  await ns.propose('ann', [put('pin', '2222')]);
  expect(await ns.act('ann', '1/publish', { unlessStopped: true })).toBe('published');
  await batch(ns, [put('pin', '2222')], 'ann');
  expect([await stopsOf(ns, 'ann'), await compare(ns, 'pin', '2222')]).toEqual([['pin undone admin'], 'repeated']);
  await ns.propose('root', [put('pin', '2222')]);
  expect(await ns.act('root', '2/publish', { unlessStopped: true })).toBe('value-stopped');
  await batch(ns, [put('pin', '2222')]);
  expect(await stopsOf(ns)).toEqual([]);
});

test('a stop of an encrypted value moves with its namespace, and ends with a purge', async () => {
  const ns = await EncryptionFixture.start();
  await ns.activate(OLD_KEY);
  while (await ns.step());
  await writeAndUndo(ns, 'k', ['good', 'bad', 'worse']);
  await ns.fixture.group('other');
  await ns.fixture.routed('shop', 'other');
  await ns.write('worse');
  expect([await compare(ns, 'k', 'bad'), await compare(ns, 'k', 'worse')]).toEqual(['repeated', 'free']);
  expect((await ns.purge([2])).status).toBeLessThan(300);
  while (await ns.step());
  expect(await stopsOf(ns)).toEqual([]);
});

test('the list pages through the namespaces of all groups that the caller may read', async () => {
  const ns = await EncryptionFixture.start();
  const { api } = ns.fixture;
  await ns.fixture.group('other');
  await ns.fixture.routed('shop/b', 'other');
  for (const name of ['a', 'b', 'c']) for (const key of ['x', 'y']) await writeAndUndo(ns.below(name), key, ['good', 'bad']);
  const key = String((await api.post('/api/v1/keys', { name: 'few', role: 'viewer', scope: ['shop/b', 'shop/c'] })).json['secret']);
  const listed: string[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const { json } = await api.get(`/api/v1/stops?limit=3${cursor && `&cursor=${cursor}`}`, { key });
    listed.push(...(json['items'] as readonly Stop[]).map((stop) => `${stop.namespace} ${stop.key}`));
    cursor = json['nextCursor'] as string | null;
  }
  expect(listed).toEqual(['shop/b x', 'shop/b y', 'shop/c x', 'shop/c y']);
});
