/** The route of an entry has no inherited keys, and its 404 says which route has. */
import { beforeEach, expect, test } from 'vitest';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { fetchText } from './testing/acceptance.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const ROUTE = 'GET /api/v1/namespaces/shop/resolved includes inherited values';
let viewer = '';

const get = async (key: string, token: string, node = 0): Promise<string> =>
  fetchText({ url: fixture().urls[node] ?? '', key: viewer }, entryPath('shop', key), { 'x-confman-min-version': token });

let linked = '';
beforeEach(async () => {
  viewer = await createKey({ role: 'viewer', scope: ['shop'] });
  await client().config.put('shared', 'pin', { value: '1234' });
  await client().policies.put('shared', { sharedWith: ['shop'], restricted: ['pin'] });
  linked = (await client().policies.put('shop', { inherits: ['shared'] })).meta.token ?? '';
});

test.each(['broker', 'pin'])('names the source of %s, and the route that resolves it', async (key) => {
  const text = await get(key, linked);
  expect(text).toMatch(/^404 .*"entry-not-found"/);
  expect(text).toContain(`"there is no entry ${key} in shop itself, but it inherits the key from shared: ${ROUTE}"`);
});

test('has no hint for a key that no source has, or for a caller who may not read the namespace', async () => {
  expect(await get('absent', linked)).toContain('"there is no entry absent in shop"');
  viewer = await createKey({ role: 'viewer', scope: ['search'] });
  expect(await get('broker', linked)).toMatch(/^403 (?!.*shared)/);
});

test('names the route without waiting for a source that is behind the token', async () => {
  await get('port', linked, 1);
  fixture().apis.cluster.engine('n2').pauseApply(true, 'g');
  const { token } = (await client().config.put('shared', 'region', { value: 'eu' })).meta;
  expect(await get('region', token ?? '', 1)).toContain(`itself, but it may inherit the key: ${ROUTE}"`);
});
