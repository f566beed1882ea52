/** Stops without a rollout: undos, emergencies and agreements, and keys that are restricted, encrypted, moved or purged. */
import { expect, test } from 'vitest';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { KEY_STOPS_LEVEL } from '../../state/levels.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';
import { batch, listed, pipelineWrite, stopsOf, writeAndUndo } from './testing/stops.ts';

const make = reviewFixture();
const makeUnfinalized = reviewFixture({ level: KEY_STOPS_LEVEL });

async function emergency(ns: TestNamespace, who: string, operations: readonly object[], isApply = false): Promise<unknown> {
  const { number } = (await ns.propose(who, operations, isApply ? { origin: 'apply' } : {})).json;
  return ns.act(who, `${String(number)}/publish`, { emergency: 'outage', unlessStopped: isApply || undefined });
}

test('an undo stops its key against every value and its deletion, but not against a description', async () => {
  const ns = await make({});
  const { api } = ns.fixture;
  await writeAndUndo(ns, 'a', ['good', 'bad', 'worse']);
  expect(await listed(ns)).toMatchObject([{ key: 'a', cause: 'undone', revision: 2 }]);
  for (const operation of [put('a', 'bad'), put('a', 'other'), { op: 'delete', key: 'a' }])
    expect(await pipelineWrite(ns, [put('b', '1'), operation])).toBe('value-stopped');
  const body = { value: 'other', unlessStopped: true };
  const refusals = [
    await api.put(`${ns.path}/config/a`, body),
    await api.put(`${ns.path}/config/a?dryRun=true`, body),
    await api.post(`${ns.path}/batch?dryRun=true`, { operations: [put('a', 'other')], unlessStopped: true }),
  ];
  for (const { json } of refusals)
    expect(json).toMatchObject({ code: 'value-stopped', detail: 'a is stopped, because admin has undone a change' });
  expect(await pipelineWrite(ns, [put('b', '1'), { op: 'describe', key: 'a', description: 'Pool' }])).toBe('written');
  expect(await ns.entries()).toEqual(['a=good@4', 'b=1@1']);
});

test('a later undo or emergency takes the place of the stop of its key', async () => {
  const ns = await make({});
  await writeAndUndo(ns, 'a', ['good', 'bad']);
  await batch(ns, [put('a', 'worse')]);
  await batch(ns, [put('a', 'good', { revertsTo: 3 })], 'bob');
  expect(await stopsOf(ns)).toEqual(['a undone bob']);
  await emergency(ns, 'ada', [put('a', 'off')]);
  expect(await stopsOf(ns)).toEqual(['a overwritten ada']);
  // An undo that writes nothing leaves the emergency's value, and so its stop.
  await ns.fixture.api.post(`${ns.path}/stops`, { values: [{ key: 'a', revision: 2 }] }, ns.as('bob'));
  expect(await stopsOf(ns)).toEqual(['a undone bob', 'a overwritten ada']);
});

test('an undo that names no type restores that of its revision', async () => {
  const ns = await make({});
  await batch(
    ns,
    ['a', 'b'].map((key) => put(key, '1', { type: 'text' })),
  );
  await batch(
    ns,
    ['a', 'b'].map((key) => put(key, '2', { type: 'number' })),
  );
  await batch(ns, [put('a', '1', { revertsTo: 1 })]);
  await ns.propose('ann', [put('b', '1', { revertsTo: 1 })]);
  await ns.act('ann', '1/publish');
  expect((await ns.fixture.api.get(`${ns.path}/config`)).json['items']).toMatchObject([{ type: 'text' }, { type: 'text' }]);
});

test('an emergency stops the keys that it names, without any policy', async () => {
  const ns = await make({});
  await batch(ns, [put('same', '1'), put('gone', '1'), put('described', '1')]);
  await emergency(ns, 'ada', [
    put('new', '1'),
    put('same', '1'),
    { op: 'delete', key: 'gone' },
    { op: 'describe', key: 'described', description: 'x' },
  ]);
  expect(await stopsOf(ns)).toEqual(['gone overwritten ada', 'new overwritten ada', 'same overwritten ada']);
  expect(await pipelineWrite(ns, [{ op: 'delete', key: 'new' }], 'ada')).toBe('value-stopped');
});

test('at level 13, the stops of an apply in an emergency bind everybody but its author, also after the rotation of a key', async () => {
  const ns = await makeUnfinalized({});
  const keyOf = async (name: string): Promise<string> =>
    String((await ns.fixture.api.post('/api/v1/keys', { name, role: 'admin' })).json['secret']);
  const [ci, rotated, other] = [await keyOf('ci'), await keyOf('ci'), await keyOf('other')];
  await emergency(ns, ci, [put('a', 'fix')], true);
  expect([(await listed(ns, rotated))[0]?.own, (await listed(ns, other))[0]?.own]).toEqual([true, undefined]);
  expect([await pipelineWrite(ns, [put('a', '1')], other), await pipelineWrite(ns, [put('a', '2')], rotated)]).toEqual([
    'value-stopped',
    'written',
  ]);
  await ns.setPolicy({ review: { approvals: 1, trustedProposers: ['ci'] } });
  await ns.propose(rotated, [put('a', '3')]);
  await ns.approve('bob', 2);
  expect(await ns.act(rotated, '2/publish', { unlessStopped: true })).toBe('published');
  await emergency(ns, ci, [put('a', 'by hand')]);
  expect(await emergency(ns, ci, [put('a', '4')], true)).toBe('value-stopped');
});

test('an agreement ends only the stop that was read, and only while the entry is the one that was read', async () => {
  const ns = await make({});
  const agree = async ({ key, id }: Stop, revision: number, who = 'ann'): Promise<unknown> => {
    const { json } = await ns.fixture.api.post(`${ns.path}/stops/agree`, { stops: [{ key, id, revision }] }, ns.as(who));
    return json['code'] ?? json['keys'];
  };
  await writeAndUndo(ns, 'a', ['good', 'bad']);
  const [first] = await listed(ns);
  await batch(ns, [put('a', 'by hand')]);
  expect([await agree(first!, 4, 'vic'), await agree(first!, 3)]).toEqual(['forbidden', []]);
  await ns.fixture.api.post(`${ns.path}/stops`, { values: [{ key: 'a', revision: 2 }] }, ns.as('bob'));
  expect(await agree(first!, 4)).toEqual([]);
  expect([await agree((await listed(ns))[0]!, 4), await stopsOf(ns)]).toEqual([['a'], []]);
  expect((await ns.fixture.api.get(`/api/v1/audit?namespace=${ns.name}&action=stop.lifted`)).text).toContain('the files agree with a');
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

test('the undo of a deletion stops its key, under the id of the change that made it', async () => {
  const ns = await make({});
  const { api } = ns.fixture;
  await batch(ns, [put('a', 'good')]);
  const deleted = await api.delete(`${ns.path}/config/a`, { headers: { 'x-confman-change-key': 'k' } });
  await api.post(`${ns.path}/config/a/restore`, { revision: 1 });
  const { json } = await api.post(`${ns.path}/stops/compare`, { operations: [{ op: 'delete', key: 'a' }, put('b', '1')] });
  expect(json).toMatchObject({ repeated: [{ key: 'a', revision: 2, change: deleted.headers.get('x-confman-change') }], uncompared: [] });
});

test('the undo of a creation names the revision that has created the entry last', async () => {
  const ns = await make({});
  for (const operation of [put('a', '1'), { op: 'delete', key: 'a' }, put('a', '2'), put('a', '3'), put('a', '4')])
    await batch(ns, [operation]);
  await batch(ns, [{ op: 'delete', key: 'a', revertsTo: 0 }]);
  expect(await listed(ns)).toMatchObject([{ revision: 3 }]);
});

test('a write that names its key passes by any route, and ends no stop', async () => {
  const ns = await make({});
  const { api, urls } = ns.fixture;
  const routes: Readonly<Record<string, () => Promise<unknown>>> = {
    put: async () => api.put(`${ns.path}/config/put`, { value: 'bad' }),
    request: async () => ns.propose('ann', [put('request', 'bad')]).then(async () => ns.act('ann', '1/publish')),
    consul: async () =>
      fetch(`${urls[1]}/v1/kv/${ns.name}/consul`, { method: 'PUT', body: 'bad', headers: { 'x-consul-token': ns.as('root').key } }),
  };
  for (const [key, publish] of Object.entries(routes)) {
    await writeAndUndo(ns, key, ['good', 'bad']);
    await publish();
    expect([await pipelineWrite(ns, [put(key, 'other')]), await ns.entries()], key).toEqual([
      'value-stopped',
      expect.arrayContaining([`${key}=bad@4`]),
    ]);
  }
});

test('a stopped secret binds a pipeline that cannot read it, which learns nothing about a guess', async () => {
  const ns = await make({ restricted: ['pin'] });
  await writeAndUndo(ns, 'pin', ['1111', '2222']);
  for (const [at, value] of ['1111', '2222', '3333'].entries()) {
    expect((await batch(ns, [put('pin', value, { revertsTo: 1 })], 'ann')).json['code']).toBe('reveal-required');
    expect(await pipelineWrite(ns, [put('pin', value, { ifChanged: true })], 'ann')).toBe('value-stopped');
    await ns.propose('ann', [put('pin', value, { ifChanged: true })]);
    expect(await ns.act('ann', `${at + 1}/publish`, { unlessStopped: true })).toBe('value-stopped');
  }
});

test('a stop of an encrypted key moves with its namespace, and outlasts the purge of the undone value', async () => {
  const ns = await EncryptionFixture.start();
  await ns.activate(OLD_KEY);
  while (await ns.step());
  await writeAndUndo(ns, 'k', ['good', 'leaked']);
  await ns.fixture.group('other');
  await ns.fixture.routed('shop', 'other');
  expect((await ns.purge([2])).status).toBeLessThan(300);
  while (await ns.step());
  expect([await stopsOf(ns), await pipelineWrite(ns, [put('k', 'leaked')])]).toEqual([['k undone admin'], 'value-stopped']);
});

test('the list can leave out older stops', async () => {
  const ns = await make({});
  await writeAndUndo(ns, 'a', ['good', 'bad']);
  const timeMs = Date.parse((await listed(ns))[0]!.time);
  const from = async (ms: number): Promise<unknown> =>
    (await ns.fixture.api.get(`/api/v1/stops?prefix=${ns.name}&from=${new Date(ms).toISOString()}`)).json['items'];
  expect([await from(timeMs), await from(timeMs + 1)]).toMatchObject([[{ key: 'a' }], []]);
});

test('a published request says who has undone it, in part or whole, and cannot be reverted again', async () => {
  const ns = await make({});
  await batch(ns, [put('a', '0'), put('b', '0')]);
  await ns.propose('ann', [put('a', '1'), { op: 'delete', key: 'b' }]);
  await ns.act('ann', '1/publish');
  expect(await ns.show()).toMatchObject({ status: 'Published.', allowed: ['comment', 'revert'] });
  await batch(ns, [put('a', 'later')]);
  await batch(ns, [put('a', '0', { revertsTo: 1 })], 'bob');
  expect(await ns.show()).toMatchObject({ status: 'Published. Partly reverted by bob.', allowed: ['comment', 'revert'] });
  await batch(ns, [put('b', '0', { revertsTo: 1 })], 'bob');
  expect(await ns.show()).toMatchObject({ status: 'Published. Reverted by bob.', allowed: ['comment'] });
  expect([await ns.act('ann', '1/revert'), await ns.listed('ann')]).toEqual(['nothing-to-change', [1]]);
});

test('the list pages through the namespaces of all groups that the caller may read', async () => {
  const ns = await EncryptionFixture.start();
  const { api } = ns.fixture;
  await ns.fixture.group('other');
  await ns.fixture.routed('shop/b', 'other');
  for (const name of ['a', 'b', 'c']) for (const key of ['x', 'y']) await writeAndUndo(ns.below(name), key, ['good', 'bad']);
  const key = String((await api.post('/api/v1/keys', { name: 'few', role: 'viewer', scope: ['shop/b', 'shop/c'] })).json['secret']);
  const names: string[] = [];
  for (let cursor: string | null = ''; cursor !== null;) {
    const { json } = await api.get(`/api/v1/stops?limit=3${cursor && `&cursor=${cursor}`}`, { key });
    names.push(...(json['items'] as readonly Stop[]).map((stop) => `${stop.namespace} ${stop.key}`));
    cursor = json['nextCursor'] as string | null;
  }
  expect(names).toEqual(['shop/b x', 'shop/b y', 'shop/c x', 'shop/c y']);
});
