/** Resolved reads and views, with the layers in different groups and a node that lags in one of them. */
import { expect, test } from 'vitest';
import type { CachedResponse } from '../../../lib/client/cache.ts';
import { includesVersion } from '../../../lib/client/view/freshness.ts';
import type { Resolved } from '../../../lib/contract/schemas/entries.ts';
import { modelSeeds } from '../../../testing/harness/seeds.ts';
import { compareWithModel, valuesOf } from './testing/acceptance.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const LATE = 1;
const late = () => fixture().apis.cluster.engine('n2');

async function resolved(headers: Readonly<Record<string, string>> = {}): Promise<Resolved['entries']> {
  const response = await fetch(`${fixture().urls[LATE]}/api/v1/namespaces/shop/resolved`, {
    headers: { authorization: `Bearer ${fixture().apis.adminKey}`, ...headers },
  });
  return ((await response.json()) as Resolved).entries;
}

test('resolved names origins and what they override, and its long poll follows sources and links', async () => {
  const { config, policies } = client();
  for (const key of ['broker', 'port']) await config.put('base', key, { value: 'base' });
  await policies.put('base', { sharedWith: ['shop'] });
  const poll = async (change: () => Promise<unknown>) => {
    const { headers } = await fixture().api.get('/api/v1/namespaces/shop/resolved');
    const polled = resolved({ 'if-none-match': headers.get('etag') ?? '', prefer: 'wait=60' });
    await expect
      .poll(async () =>
        (await fetch(`${fixture().urls[LATE]}/metrics`, { headers: { authorization: `Bearer ${fixture().apis.adminKey}` } })).text(),
      )
      .toMatch(/^confman_blocking_queries\S* 1$/m);
    await change();
    return polled;
  };
  expect(await poll(async () => policies.put('shop', { inherits: ['base', 'shared'] }))).toMatchObject([
    { key: 'broker', value: 'amqp://one', origin: 'shared', overrides: ['base'] },
    { key: 'port', value: '80', overrides: ['base'] },
  ]);
  expect((await poll(async () => config.put('shared', 'broker', { value: 'two' })))[0]?.value).toBe('two');
  expect(await poll(async () => policies.delete('shop'))).toEqual([{ key: 'port', type: 'text', revision: 1, value: '80' }]);
});

test('a key that moves into a lagging source is never absent', async () => {
  const { config, policies } = client();
  await policies.put('shop', { inherits: ['shared'] });
  const seen: unknown[] = [];
  const view = await client(undefined, LATE).subscribe('shop', { apply: (snapshot) => void seen.push(valuesOf(snapshot)['port']) });
  late().pauseApply(true, 'g');
  await config.put('shared', 'port', { value: '80' });
  const { meta } = await config.delete('shop', 'port');
  const [read, reached] = [resolved(), view.atLeast(meta.token ?? '')];
  await expect.poll(() => late().waiters()).toBeGreaterThan(1);
  expect(view.entry('port')?.namespace).toBe('shop');
  late().pauseApply(false, 'g');
  await reached;
  expect([view.entry('port')?.namespace, (await read).at(-1)?.origin, new Set(seen)]).toEqual(['shared', 'shared', new Set(['80'])]);
});

test('a read that cannot catch up with a source fails, and does not leave out a moved key', async () => {
  const { config, policies } = client();
  await policies.put('shop', { inherits: ['shared'] });
  late().pauseApply(true, 'g');
  await config.put('shared', 'port', { value: '80' });
  await config.delete('shop', 'port');
  await expect(client(undefined, LATE).subscribe('shop', { maxWaitMs: 50, retry: false })).rejects.toMatchObject({ status: 503 });
});

test.each([
  ['an own entry', 'shop', []],
  ['another source', 'shared', ['shared']],
])('a key that moves into %s before its source is unlinked is never absent', async (_, into, inherits) => {
  const { config, policies } = client();
  await config.put('base', 'x', { value: '1' });
  await policies.put('base', { sharedWith: ['shop'] });
  await policies.put('shop', { inherits: ['shared', 'base'] });
  await fixture().routed('shop', 'g');
  const seen: unknown[] = [];
  const view = await client(undefined, LATE).subscribe('shop', { apply: (snapshot) => void seen.push(valuesOf(snapshot)['x']) });
  late().pauseApply(true, 'g');
  await config.put(into, 'x', { value: '1' });
  const token = (await policies.put('shop', { inherits })).meta.token ?? '';
  const [read, reached] = [resolved({ 'x-confman-min-version': token }), view.atLeast(token)];
  await expect.poll(() => late().waiters()).toBeGreaterThan(1);
  late().pauseApply(false, 'g');
  await reached;
  expect([view.entry('x')?.namespace, (await read).at(-1)?.value, new Set(seen)]).toEqual([into, '1', new Set(['1'])]);
});

test("a view's token covers the inherited values that it shows, and `follow` keeps to own entries", async () => {
  const { config, policies } = client();
  await policies.put('shop', { inherits: ['shared'] });
  const view = await client().subscribe('shop');
  const token = (await config.put('shared', 'broker', { value: 'two' })).meta.token ?? '';
  await expect.poll(() => view.get('broker')).toBe('two');
  expect([view.token, view.snapshot().token].map((one) => includesVersion(one, token))).toEqual([true, true]);
  await policies.put('shared', { sharedWith: ['shop'], restricted: ['broker'] });
  const followed = client(await createKey({ role: 'viewer', scope: ['shop'] })).follow('shop');
  expect((await followed.next()).value).toMatchObject({ type: 'snapshot' });
  await followed.return();
});

test('a view starts from its last known good values with the inherited ones, and takes up its sources later', async () => {
  await client().policies.put('shop', { inherits: ['shared'] });
  const stored = new Map<string, CachedResponse>();
  const cache = {
    load: async (path: string) => stored.get(path) ?? null,
    store: async (one: CachedResponse) => void stored.set(one.path, one),
    drop: async () => undefined,
  };
  (await client().subscribe('shop', { cache })).close();
  let isDown = true;
  const offline = client(undefined, 0, {
    timeouts: { beforeCacheMs: 50 },
    fetch: async (url, init) => (isDown ? Promise.reject(new TypeError('refused')) : fetch(url, init)),
  });
  const view = await offline.subscribe('shop', { cache });
  expect([view.stale, valuesOf(view.snapshot())]).toEqual([true, { broker: 'amqp://one', port: '80' }]);
  const { meta } = await client().config.put('shared', 'broker', { value: 'two' });
  isDown = false;
  await view.atLeast(meta.token ?? '');
  expect(valuesOf(view.snapshot())).toEqual({ broker: 'two', port: '80' });
});

test('a view recovers if a restore makes the token of a change of its links unusable', async () => {
  let refused: string | undefined;
  let isRelinked = false;
  const restored = client(undefined, 0, {
    fetch: async (url, init) => {
      const { 'x-confman-min-version': token, ...headers } = init.headers;
      if (isRelinked && url.includes('/config')) refused ??= token;
      if (refused === undefined || token !== refused) return fetch(url, init);
      return fetch(url, { ...init, headers: { ...headers, 'x-confman-min-version': refused.replace(/^\w+\.\w+/, '00000000.00000000') } });
    },
  });
  const view = await restored.subscribe('shop');
  await client().config.put('shop', 'port', { value: '81' });
  await expect.poll(() => view.get('port')).toBe('81');
  isRelinked = true;
  await client().policies.put('shop', { inherits: ['shared'] });
  await expect.poll(() => view.get('broker')).toBe('amqp://one');
  expect(refused).toBeDefined();
});

test.each(modelSeeds(1, 3))('with the token of each change, views and reads equal a plain merge (seed %i)', async (seed) => {
  expect.hasAssertions();
  const moves = [
    ['shop', 'g'],
    ['shared', 'default'],
    ['base', 'g'],
  ];
  const hold = async (choice: number) => {
    const group = choice === 0 ? 'default' : 'g';
    late().pauseApply(true, group);
    return () => late().pauseApply(false, group);
  };
  const disturb = async () => fixture().routed(...(moves.shift() as [string, string]));
  const node = { url: fixture().urls[LATE] ?? '', key: fixture().apis.adminKey, client: client(undefined, LATE) };
  await compareWithModel(client(), { ...node, pause: hold, disturb, waiters: async () => late().waiters() }, seed);
});
