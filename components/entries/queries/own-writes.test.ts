import { dehydrate, QueryClient } from '@tanstack/react-query';
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApis } from '../../../server/features/testing/test-api.ts';
import { createClient } from '../../../lib/client/create-client.ts';
import { allEntriesQuery } from './compare.ts';
import { entriesQuery, entryQuery } from './entries.ts';
import { historyQuery } from './history.ts';
import { keys } from '../../shell/queries/keys.ts';
import { latestChangesQuery } from './latest-changes.ts';
import { matrixQuery } from './matrix.ts';
import { namespacesQuery } from '../../shell/queries/namespace-lists.ts';
import { onlyNewer } from '../../shell/queries/newest.ts';
import { showWrite } from './own-writes.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { searchQuery } from './search.ts';

const apis = startTestApis();
let api: ConsoleApi;
let services = 0;

beforeAll(async () => {
  api = { client: createClient({ endpoints: await apis.listen(), key: apis.adminKey }), options: () => ({}) };
});
afterAll(async () => apis.close());

/** Saves a value, or deletes the key for null, and tells the cache. */
async function save(cache: QueryClient, namespace: string, key: string, value: string | null): Promise<void> {
  const { config } = api.client;
  const { meta } = await (value === null ? config.delete(namespace, key) : config.put(namespace, key, { value }));
  const { items } = (await config.history(namespace, key, { limit: 1 }).page()).data;
  showWrite(cache, { namespace, token: meta.token!, revisions: items });
}

async function service(): Promise<readonly [dev: string, prod: string]> {
  const names = [`s${++services}/dev`, `s${services}/prod`] as const;
  for (const name of names) await api.client.config.put(name, 'b', { value: 'first' });
  return names;
}

/** What the pages show of two namespaces. Only what the cache lacks is read. */
async function shown(cache: QueryClient, names: readonly [string, string], search: string): Promise<unknown> {
  const cached = { staleTime: 'static' } as const;
  const matrix = (await cache.query({ ...matrixQuery(api, names, { search, differences: false, offset: 0 }), ...cached })).data;
  return {
    rows: matrix.items.map(({ key, state, cells }) => [key, state, cells.map(({ preview, version }) => [preview, version])]),
    totals: [matrix.total, search === '' ? [matrix.counts, matrix.lacking] : null],
    entries: (await cache.infiniteQuery({ ...entriesQuery(api, names[1]), ...cached })).pages[0]?.data.items,
    whole: (await cache.query({ ...allEntriesQuery(api, names[0]), ...cached })).data.toSorted((a, b) => a.key.localeCompare(b.key)),
    history: (await cache.infiniteQuery({ ...historyQuery(api, names[1], 'b'), ...cached })).pages[0]?.data.items,
  };
}

test('after any saves, the cache has without reading what the node would respond', async () => {
  const step = fc.tuple(fc.constantFrom(0, 1), fc.constantFrom('a', 'b', 'cb'), fc.constantFrom('first', 'second', '', null));
  await fc.assert(
    fc.asyncProperty(fc.array(step, { minLength: 3, maxLength: 8 }), fc.constantFrom('', 'B'), async (steps, search) => {
      const [names, cache] = [await service(), new QueryClient()];
      await shown(cache, names, search);
      const existing = new Set(['0 b', '1 b']);
      for (const [side, key, value] of steps) {
        if (value === null ? existing.delete(`${side} ${key}`) : existing.add(`${side} ${key}`)) await save(cache, names[side], key, value);
      }
      expect(cache.getQueryCache().findAll({ predicate: ({ state }) => state.data === undefined })).toEqual([]);
      expect(await shown(cache, names, search)).toEqual(await shown(new QueryClient(), names, search));
    }),
    { seed: 1, numRuns: 15 },
  );
});

test('drops what a save cannot be added to, and keeps other namespaces', async () => {
  const [[dev, prod], cache] = [await service(), new QueryClient()];
  await cache.infiniteQuery(searchQuery(api, 'first', 'value'));
  await cache.query(latestChangesQuery(api));
  await cache.infiniteQuery(historyQuery(api, prod, 'b'));
  for (const name of [dev, prod]) await cache.query(entryQuery(api, name, 'b'));
  // No save alters a past change.
  const cachedKeys = (): readonly unknown[] =>
    dehydrate(cache).queries.flatMap(({ queryKey }) => (queryKey[0] === 'past-change' ? [] : [queryKey]));
  const { meta } = await api.client.config.put(prod, 'b', { value: 'by somebody else' });
  await save(cache, prod, 'b', 'mine');
  expect(cachedKeys()).toEqual([keys.entry(dev, 'b'), keys.entry(prod, 'b')]);
  showWrite(cache, { namespace: prod, token: meta.token!, revisions: null });
  expect(cachedKeys()).toEqual([keys.entry(dev, 'b')]);
});

test('neither a read nor a server render from before a save brings the old value back', async () => {
  const [[, prod], cache, render] = [await service(), new QueryClient(), new QueryClient()];
  const options = entryQuery(api, prod, 'b');
  const old = await render.query(options);
  cache.setQueryData(options.queryKey, old);
  let respond: (response: typeof old) => void = () => undefined;
  const late = cache.query({ ...options, queryFn: async () => new Promise<typeof old>((resolve) => void (respond = resolve)) });
  await save(cache, prod, 'b', 'second');
  respond(old);
  await late;
  expect(cache.getQueryData(options.queryKey)?.data.value).toBe('second');
  expect(onlyNewer(dehydrate(render), cache).queries).toEqual([]);
});

test('lists a namespace that a save has created, and no longer one that was deleted', async () => {
  const cache = new QueryClient();
  const { queryKey } = namespacesQuery(api, {});
  const listed = (): readonly string[] | undefined => cache.getQueryData(queryKey)?.data.items.map(({ namespace }) => namespace);
  await cache.query(namespacesQuery(api, {}));
  await save(cache, 'new', 'key', 'value');
  expect(listed()).toContain('new');
  const { meta } = await api.client.namespaces.delete('new');
  showWrite(cache, { namespace: 'new', token: meta.token!, revisions: null, record: null });
  expect(listed()).not.toContain('new');
});
