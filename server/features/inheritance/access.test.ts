/** A reader of a consumer gets the current values of its sources, and nothing else. */
import { beforeEach, expect, test } from 'vitest';
import { EventReader } from '../../http/testing/sse.ts';
import { routeTable } from '../route-table.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { bed, client, keyOf } = linksFixture();
const PAST = 'past-marker';
const NOW = 'now-marker';
let viewer = '';

const ask = async (path: string, headers = {}, method = 'GET'): Promise<string> => {
  const body = method === 'GET' ? null : '{}';
  const response = await fetch(bed().urls[0] + path, {
    method,
    body,
    headers: { authorization: `Bearer ${viewer}`, ...(body === null ? {} : { 'content-type': 'application/json' }), ...headers },
  });
  return `${response.status} ${await response.text()}`;
};
const watch = async (query: string): Promise<EventReader> =>
  EventReader.open(`${bed().urls[0]}/api/v1/watch?namespace=shared&subtree=false&values=true&via=shop${query}`, {
    authorization: `Bearer ${viewer}`,
  });

beforeEach(async () => {
  const { config, policies } = client();
  await config.put('shared', PAST, { value: PAST });
  await config.delete('shared', PAST);
  await config.put('shared', 'broker', { value: PAST, message: PAST });
  await config.put('shared', 'broker', { value: NOW });
  await policies.put('shop', { inherits: ['shared'] });
  viewer = await keyOf({ role: 'editor', scope: ['shop'] });
});

/** The ids of the routes whose response has a text, with `shop` or `shared` in every place that takes a namespace. */
async function routesWith(text: string): Promise<readonly string[]> {
  const found = new Set<string>();
  for (const { id, method, path } of routeTable(false).filter(({ kind }) => kind !== 'stream' && kind !== 'write')) {
    for (const namespace of ['shop', 'shared']) {
      const url = path.replace(':namespace', namespace).replace(':key', 'broker').replaceAll(/:\w+/g, '1');
      for (const query of ['', `?namespace=${namespace}`, '?namespace=shop&previews=true&inherited=true', '?search=marker', '?revision=2'])
        if ((await ask(url + query, {}, method)).includes(text)) found.add(id);
    }
  }
  for (const path of ['/v1/kv/shop/broker?raw', '/v1/kv/shared/broker?raw']) if ((await ask(path)).includes(text)) found.add('consul');
  return [...found].toSorted();
}

test('gets current values on two routes, the past on none, and nothing after unlinking', async () => {
  expect([await routesWith(NOW), await routesWith(PAST)]).toEqual([['getResolved', 'listInherited'], []]);
  expect(await ask('/api/v1/namespaces/shop/resolved')).toContain('"origin":"shared"');
  await expect(client(viewer).config.put('shared', 'broker', { value: 'x' })).rejects.toMatchObject({ code: 'forbidden' });
  await client().policies.delete('shop');
  expect(await routesWith(NOW)).toEqual([]);
  expect(await ask('/api/v1/namespaces/shop/inherited?from=shared')).toMatch(/^403 .*not-linked/);
  expect(await ask('/api/v1/watch?namespace=shared&subtree=false&via=shop', { accept: 'text/event-stream' })).toMatch(/^403/);
});

test('a stream replays current values only', async () => {
  const events = async (stream: EventReader): Promise<string> =>
    JSON.stringify(await stream.next(({ event }) => event === 'change' || event === 'compacted'));
  expect(await events(await watch('&since=0:0'))).toMatch(/^(?!.*marker).*compacted/);
  const { meta } = await client(viewer).inheritance.list('shop');
  await client().config.put('shared', 'broker', { value: 'next' });
  expect(await events(await watch(`&since=${meta.token}`))).toContain('next');
  await client().config.put('shared', 'broker', { value: 'last' });
  expect(await events(await watch(`&since=${meta.token}`))).toMatch(/^(?!.*next).*compacted/);
});

test.each(['shared', 'shop'])('a key that %s restricts needs the reveal permission there', async (where) => {
  const { config, policies } = client();
  const [plain, skipping] = [await client(viewer).subscribe('shop'), await client(viewer).subscribe('shop', { restricted: 'omit' })];
  // This one shares the events of the source, and may see them.
  const direct = await client().subscribe('shared');
  await policies.put(where, { ...(await policies.get(where)).data.own?.policy, restricted: ['pin'] });
  const { meta } = await config.put('shared', 'pin', { value: 'pin-marker' });
  await Promise.all([skipping, direct].map(async (view) => view.atLeast(meta.token ?? '')));
  await expect.poll(() => plain.error?.code).toBe('reveal-required');
  expect([plain, skipping, direct].map((view) => view.entry('pin')?.value)).toEqual([undefined, undefined, 'pin-marker']);
  await config.list('shared', { limit: 1000 }).page();
  expect(await routesWith('pin-marker')).toEqual([]);
  expect(await ask('/api/v1/namespaces/shop/resolved', { 'x-confman-restricted': 'omit' })).toMatch(
    /^200 (?!.*pin-marker).*"restricted":true/,
  );
  const reads = async (scope: string[]) =>
    client(await keyOf({ role: 'viewer', reveal: true, scope }))
      .inheritance.list('shop', { key: 'pin' })
      .then(
        ({ data }) => data.items[0]?.value,
        (error: unknown) => (error as { code: string }).code,
      );
  expect([await reads(['shop']), await reads(['shop', 'shared'])]).toEqual([
    where === 'shop' ? 'pin-marker' : 'reveal-required',
    'pin-marker',
  ]);
});
