/** The timeline of a service whose source is in another group. */
import { beforeEach, expect, test } from 'vitest';
import { Timeline, type TimelineChange } from '../../../../lib/contract/schemas/timeline.ts';
import { linksFixture } from '../../inheritance/testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
let admin: ReturnType<typeof client>;

const textOf = ({ parts }: TimelineChange): string =>
  parts
    .map(({ namespace, kind, keys }) => `${namespace} ${keys.length > 3 ? keys.length : keys.map(({ key }) => key).join() || kind}`)
    .join(' + ');
const list = async (namespace: string, limit = 50) => (await admin.timeline(namespace, { limit }).all()).map(textOf);
const puts = (prefix: string, length: number, value = 'v') =>
  Array.from({ length }, (_, at) => ({ op: 'put' as const, key: `${prefix}${at}`, value }));
const START = ['shop/prod links', 'shop/prod own'];

/** Sends no change key, so its events have no change id, like those of plain HTTP and those stored up to 0.6.0. */
function clientWithoutChangeKey(key?: string): typeof admin {
  return client(key, 0, {
    fetch: async (url, init) => {
      const headers = new Headers(init?.headers);
      headers.delete('x-confman-change-key');
      return fetch(url, { ...init, headers });
    },
  });
}

beforeEach(async () => {
  admin = client();
  await admin.config.put('shop/prod', 'own', { value: '1' });
  await admin.policies.put('shop/prod', { inherits: ['shared'] });
});

test.each([1, 2, 3])('it lists exactly the own writes, the links, and the writes that altered a resolved value: seed %i', async (seed) => {
  let state = seed;
  const pick = <T>(...choices: T[]): T => {
    state = (state * 48_271) % 2_147_483_647;
    return choices[(state >> 8) % choices.length]!;
  };
  if (seed === 1) admin = clientWithoutChangeKey();
  await admin.config.put('base', 'other', { value: '1' });
  await admin.policies.put('base', { sharedWith: ['shop'] });
  const values = new Map<string, string>();
  let sources = ['shared'];
  const resolve = (key: string) => [...sources, 'shop/prod'].map((layer) => values.get(`${layer} ${key}`)).findLast(Boolean);
  const expected = [...START];
  for (let step = 0; step < 80; step++) {
    const namespace = pick('shared', 'shared', 'base', 'base', 'shop/prod', 'links');
    if (namespace === 'links') {
      const inherits = pick([], ['shared'], ['base', 'shared'], ['shared', 'base']);
      await admin.policies.put('shop/prod', inherits.length === 0 ? {} : { inherits });
      if (inherits.join() !== sources.join()) expected.unshift('shop/prod links');
      sources = inherits;
      continue;
    }
    const key = pick('a', 'b');
    const name = `${namespace} ${key}`;
    const before = resolve(key);
    if (pick(true, false) && values.delete(name)) await admin.config.delete(namespace, key);
    else {
      values.set(name, namespace + pick('1', '2'));
      await admin.config.put(namespace, key, { value: values.get(name)! });
    }
    if (namespace === 'shop/prod' || resolve(key) !== before) expected.unshift(name);
  }
  for (const limit of [1, 7, 1000]) expect(await list('shop/prod', limit)).toEqual(expected);
});

test('without ids, a save, a move and an import are one change each on any page, and separate writes are not', async () => {
  admin = clientWithoutChangeKey();
  const { config } = admin;
  for (const namespace of ['shop/dev', 'shop/prod']) await config.put(namespace, 'k', { value: '1' }, { requestId: 'save' });
  await config.put('shared', 'own', { value: '1', message: 'Move' });
  await config.batch('shop/prod', { operations: [{ op: 'delete', key: 'own' }], message: 'Move' });
  for (const key of ['x', 'y', 'y']) await config.put('shop/prod', key, { value: '1', message: 'Fix' });
  for (const prefix of 'abcde') await config.batch('shop/prod', { operations: puts(prefix, 128) }, { requestId: 'import' });
  const newest = [Array(5).fill('shop/prod 128').join(' + '), 'shop/prod y', 'shop/prod y', 'shop/prod x', 'shop/prod own + shared own'];
  for (const limit of [1, 50]) expect(await list('shop', limit)).toEqual([...newest, 'shop/prod k + shop/dev k', ...START, 'shop port']);
  expect((await admin.timeline('shop', { subtree: false }).all()).map(textOf)).toEqual(['shop port']);
});

test('the batches of an import that 0.5.0 has stored are one change', async () => {
  admin = clientWithoutChangeKey();
  for (const operations of [puts('a', 128), puts('b', 10), puts('c', 10)]) await admin.config.batch('shop/prod', { operations });
  expect(await list('shop/prod')).toEqual(['shop/prod 10', 'shop/prod 10 + shop/prod 128', ...START]);
});

test('the requests of one import are one change', async () => {
  admin = clientWithoutChangeKey();
  for (const part of [1, 2]) {
    const { data } = await admin.changeRequests.create('shop/prod', {
      title: `Import (part ${part} of 2)`,
      operations: puts(`p${part}`, 1),
    });
    await admin.changeRequests.publish(data, { iteration: 1 });
  }
  const { items } = Timeline.parse((await admin.timeline('shop').page()).data);
  expect(items[0]).toMatchObject({ message: 'Import', parts: [{ request: { number: 2, rollout: false } }, { request: { number: 1 } }] });
});

test('parts stay one change across other writes and titles, and the requests of two authors never are', async () => {
  admin = clientWithoutChangeKey();
  const publish = async (by: typeof admin, namespace: string, title: string, key: string) => {
    const { data } = await by.changeRequests.create(namespace, { title, operations: puts(key, 1) });
    await admin.changeRequests.publish(data, { iteration: 1 });
  };
  await publish(admin, 'shop/prod', 'Change 100 entries (part 1 of 2)', 'a');
  expect((await admin.timeline('shop/prod').page()).data.items[0]?.message).toContain('(part 1 of 2)');
  await admin.config.put('shop/prod', 'between', { value: '1' });
  await publish(admin, 'shop/prod', 'Change 38 entries (part 2 of 2)', 'b');
  await publish(admin, 'shop', 'Set k0', 'k');
  await publish(clientWithoutChangeKey(await createKey({ role: 'editor' })), 'shop/prod', 'Set k0', 'k');
  const expected = ['shop/prod k0', 'shop k0', 'shop/prod b0 + shop/prod a0', 'shop/prod between', ...START, 'shop port'];
  for (const limit of [1, 3, 50]) expect(await list('shop', limit)).toEqual(expected);
});

test('numbers in the titles of unrelated requests do not join them', async () => {
  admin = clientWithoutChangeKey();
  for (const [title, key] of [
    ['New database (part 1 of 2)', 'a'],
    ['Raise limits (part 2 of 3)', 'b'],
  ] as const) {
    const { data } = await admin.changeRequests.create('shop/prod', { title, operations: puts(key, 1) });
    await admin.changeRequests.publish(data, { iteration: 1 });
  }
  expect(await list('shop/prod')).toEqual(['shop/prod b0', 'shop/prod a0', ...START]);
});

test('writes with one id are one row on any page, across groups, messages and many other changes', async () => {
  const { config } = admin.withChange();
  const { meta } = await config.put('shop/dev', 'pool', { value: '0', message: '[types from files] Commit' });
  await config.put('shared', 'broker', { value: 'two' });
  for (let at = 0; at < 55; at++) await admin.withChange().config.put('shop/prod', 'other', { value: `${at}`, message: 'Commit' });
  await fixture().routed('shop', 'g');
  await config.batch('shop/prod', { operations: puts('k', 1000), message: 'Commit' });
  const expected = ['shop/prod 1000 + shared broker + shop/dev pool', ...Array<string>(55).fill('shop/prod other'), ...START, 'shop port'];
  for (const limit of [1, 50]) expect(await list('shop', limit)).toEqual(expected);
  expect((await admin.timeline('shop', { limit: 1 }).page()).data.items).toMatchObject([{ id: meta.change, message: 'Commit' }]);
});

test('a change that goes on between two pages is still listed', async () => {
  const { config } = admin.withChange();
  await config.put('shop/prod', 'a', { value: '1' });
  await admin.config.put('shop/prod', 'b', { value: '1' });
  const cursor = (await admin.timeline('shop/prod', { limit: 1 }).page()).data.nextCursor ?? '';
  await config.put('shop/prod', 'c', { value: '1' });
  expect((await admin.timeline('shop/prod', { cursor }).all()).map(textOf)).toEqual(['shop/prod a', ...START]);
});

test('a link grants no history, and a reader of one environment sees no other', async () => {
  const { updatedAt } = (await admin.config.put('shared', 'broker', { value: 'two' })).data;
  const reader = client(await createKey({ role: 'viewer', scope: ['shop/prod'] }));
  const { data } = await reader.timeline('shop').page();
  expect(data.items.map(textOf)).toEqual(START);
  expect(data.hiddenSources).toEqual([{ namespace: 'shared', lastChanged: updatedAt }]);
  await expect(reader.timeline('shared').page()).rejects.toMatchObject({ code: 'forbidden' });
  await admin.policies.put('shop/prod', {});
  expect((await reader.timeline('shop').page()).data.hiddenSources).toEqual([{ namespace: 'shared', lastChanged: null }]);
});

test('it does not confirm the guess of a restricted value', async () => {
  await admin.policies.put('shared', { sharedWith: ['shop'], restricted: ['broker'] });
  await admin.config.put('shared', 'broker', { value: 'amqp://one' });
  expect(await list('shop/prod')).toEqual(['shared broker', ...START]);
});

test('a page that finds only overridden writes says how far it has searched', async () => {
  await admin.config.batch('shop/prod', { operations: puts('k', 1000) });
  for (const value of 'abcde') await admin.config.batch('shared', { operations: puts('k', 1000, value) });
  const { data } = await admin.timeline('shop/prod').page();
  expect([data.items, typeof data.nextCursor, typeof data.searchedTo]).toEqual([[], 'string', 'string']);
  expect(await list('shop/prod')).toEqual(['shop/prod 1000', ...START]);
});

test('it outlasts a move to another group and the deletion, and a mistyped name is an error', async () => {
  await admin.config.put('shared', 'own', { value: 'overridden' });
  await fixture().routed('shop', 'g');
  await admin.policies.put('shop/prod', {});
  await admin.namespaces.delete('shop/prod');
  expect(await list('shop/prod', 1)).toEqual(['shop/prod namespace-deleted', 'shop/prod links', ...START]);
  await expect(list('shop/prd')).rejects.toMatchObject({ code: 'namespace-not-found' });
});

test('a node that lags in the group of a source waits for the version token', async () => {
  const late = fixture().apis.cluster.engine('n2');
  late.pauseApply(true, 'g');
  await admin.config.put('shared', 'broker', { value: 'two' });
  const read = client(undefined, 1).timeline('shop/prod', { minVersion: admin.session.export().token }).all();
  await expect.poll(() => late.waiters()).toBeGreaterThan(0);
  late.pauseApply(false, 'g');
  expect((await read).map(textOf)).toEqual(['shared broker', ...START]);
});

test('links and overrides still count after their events have expired', async () => {
  const expire = { type: 'expire', revisionsPerKey: 1, revisionsBeforeMs: 2 ** 46, auditBeforeMs: 2 ** 46, rowsMax: 1000 } as const;
  await admin.config.put('shared', 'own', { value: 'overridden' });
  await admin.config.put('shared', 'broker', { value: 'two' });
  const body = { ...expire, idempotencyBeforeMs: 0, idempotencyKeep: 10_000 };
  fixture().apis.cluster.append({ level: 1, actor: { name: 'test', keyId: '' }, requestId: '', idempotency: null, body });
  const { data } = await admin.timeline('shop/prod', { consistency: 'linearizable' }).page();
  expect([data.items.map(textOf), typeof data.oldestKept]).toEqual([['shared broker'], 'string']);
});
