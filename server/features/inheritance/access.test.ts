/** A reader of a consumer gets the current values of its sources, and nothing else. */
import { beforeEach, expect, test } from 'vitest';
import { readPreview } from '../../cli/plan/preview.ts';
import { previewLines } from '../../cli/plan/show-preview.ts';
import { readPolicies } from '../../cli/read-policies.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { fetchText, readAllRoutes } from './testing/acceptance.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(1);
const PAST = 'past-marker';
const NOW = 'now-marker';
let viewer = '';

const caller = () => ({ url: fixture().urls[0] ?? '', key: viewer });
const watch = async (query: string): Promise<EventReader> =>
  EventReader.open(`${fixture().urls[0]}/api/v1/watch?namespace=shared&subtree=false&values=true&via=shop${query}`, {
    authorization: `Bearer ${viewer}`,
  });

beforeEach(async () => {
  const { config, policies } = client();
  await config.put('shared', PAST, { value: PAST });
  await config.delete('shared', PAST);
  await config.put('shared', 'broker', { value: PAST, message: PAST });
  await config.put('shared', 'broker', { value: NOW });
  await policies.put('shop', { inherits: ['shared'] });
  viewer = await createKey({ role: 'editor', scope: ['shop'] });
});

test('gets current values on three routes, the past on none, and nothing after unlinking', async () => {
  const routesExposing = await readAllRoutes(caller());
  expect([routesExposing(NOW), routesExposing(PAST)]).toEqual([['compareNamespaces', 'getResolved', 'listInherited'], []]);
  expect(await fetchText(caller(), '/api/v1/namespaces/shop/resolved')).toContain('"origin":"shared"');
  await expect(client(viewer).config.put('shared', 'broker', { value: 'x' })).rejects.toMatchObject({ code: 'forbidden' });
  await client().policies.delete('shop');
  expect((await readAllRoutes(caller()))(NOW)).toEqual([]);
  expect(await fetchText(caller(), '/api/v1/namespaces/shop/inherited?from=shared')).toMatch(/^403 .*not-linked/);
  expect(await fetchText(caller(), '/api/v1/watch?namespace=shared&subtree=false&via=shop', { accept: 'text/event-stream' })).toMatch(
    /^403/,
  );
});

test('learns which values the source masks, although its policy is hidden', async () => {
  const { config, policies } = client();
  await config.put('shared', 'pin', { value: 'Pin-Marker' });
  await config.put('shared', 'url', { value: 'https://example.com/Pin-Marker' });
  for (const key of ['API_TOKEN', 'TOKEN_TTL']) await config.put('shared', key, { value: '60' });
  await policies.put('shop', { inherits: ['shared'], secret: ['!*TOKEN*'] });
  const minVersion = (await policies.put('shared', { sharedWith: ['shop'], secret: ['pin', '!TOKEN_TTL'] })).meta.token ?? '';
  const reader = client(viewer);
  const policyOf = await readPolicies(reader, { minVersion });
  const preview = async (keys: readonly string[]) =>
    previewLines(
      await readPreview(reader, {}, policyOf, { namespace: 'shop', operations: keys.map((key) => ({ op: 'put', key, value: 'x' })) }),
    );
  expect([policyOf('shared'), ...(await preview(['API_TOKEN', 'TOKEN_TTL', 'broker', 'pin', 'url']))]).toEqual([
    undefined,
    'Resolved in shop',
    '  ~ API_TOKEN (text, shared -> own): ********',
    '  ~ TOKEN_TTL (text, shared -> own): "60" -> "x"',
    `  ~ broker (text, shared -> own): "${NOW}" -> "x"`,
    '  ~ pin (text, shared -> own): ********',
    '  ~ url (text, shared -> own): ********',
    ...['API_TOKEN', 'pin', 'url'].map((key) => `${key} overrides a secret of shared, but is not marked as secret here`),
  ]);
});

test('a key outside the prefix is not listed', async () => {
  const { inheritance } = client(viewer);
  const lists = await Promise.all(['bro', 'x'].map(async (prefix) => inheritance.list('shop', { key: 'broker', prefix })));
  expect(lists.map(({ data }) => data.items.length)).toEqual([1, 0]);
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
  expect((await readAllRoutes(caller()))('pin-marker')).toEqual([]);
  expect(await fetchText(caller(), '/api/v1/namespaces/shop/resolved', { 'x-confman-restricted': 'omit' })).toMatch(
    /^200 (?!.*pin-marker).*"restricted":true/,
  );
  const reads = async (scope: string[]) =>
    client(await createKey({ role: 'viewer', reveal: true, scope }))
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
