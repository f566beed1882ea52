/** The values in previews of links and in dry runs. */
import { beforeEach, expect, test } from 'vitest';
import { linksFixture } from './testing/links-fixture.ts';

const { client, createKey } = linksFixture(1);
const LONG = 'x'.repeat(300);
const SHARED = { broker: 'amqp://one', long: LONG, pin: 'Pin-Marker', url: 'https://example.com/Pin-Marker', vault: 'Vault-Marker' };

const fill = async (namespace: string, values: Readonly<Record<string, string>>) =>
  client().config.batch(namespace, { operations: Object.entries(values).map(([key, value]) => ({ op: 'put', key, value })) });
const relinked = async (inherits: string[], key?: string) =>
  (await client(key).policies.put('shop', { inherits }, { dryRun: true })).data.links?.changes;

beforeEach(async () => {
  await fill('shared', SHARED);
  await client().policies.put('shared', { sharedWith: ['shop'], secret: ['pin'], restricted: ['vault'] });
});

test('a change of links has the values before and after, but no secret, restricted or whole long one', async () => {
  await client().policies.put('shop', { inherits: ['shared'] });
  await fill('base', { broker: 'amqp://two', pin: 'Next-Marker' });
  await client().policies.put('base', { sharedWith: ['shop'] });
  const from = (origin: string, more: object) => ({ origin, type: 'text', ...more });
  expect(await relinked(['base'])).toEqual([
    { key: 'broker', before: from('shared', { preview: 'amqp://one' }), after: from('base', { preview: 'amqp://two' }) },
    { key: 'long', before: from('shared', { preview: LONG.slice(0, 200), truncated: true }), after: null },
    { key: 'pin', before: from('shared', { secret: true }), after: from('base', { secret: true }) },
    { key: 'url', before: from('shared', { secret: true }), after: null },
    { key: 'vault', before: from('shared', { restricted: true }), after: null },
  ]);
});

test('a source shows its values only to its readers, or through a link that exists', async () => {
  const key = await createKey({ role: 'admin', scope: ['shop'] });
  expect(await relinked(['shared'], key)).toEqual(
    Object.keys(SHARED).map((name) => ({ key: name, before: null, after: { origin: 'shared' } })),
  );
  await client().policies.put('shop', { inherits: ['shared'] });
  expect((await relinked([], key))?.[0]?.before?.preview).toBe(SHARED.broker);
});

test('a value that a later source restricts stays withheld when both are unlinked', async () => {
  await fill('base', { other: '1' });
  await client().policies.put('base', { sharedWith: ['shop'], restricted: ['broker'] });
  await client().policies.put('shop', { inherits: ['shared', 'base'] });
  expect((await relinked([], await createKey({ role: 'admin', scope: ['shop'] })))?.[0]?.before).toEqual({
    origin: 'shared',
    type: 'text',
    restricted: true,
  });
});

test('a dry run has the resolved values before and after, also beyond the first page of a layer', async () => {
  for (let from = 0; from < 1024; from += 128)
    await fill('shop', Object.fromEntries(Array.from({ length: 128 }, (_, at) => [`a${from + at}`, '1'])));
  await fill('shop', { broker: 'amqp://own' });
  await client().policies.put('shop', { inherits: ['shared'] });
  const puts = ['long', 'pin', 'url', 'vault', 'new'].map((key) => ({ op: 'put' as const, key, value: 'mine' }));
  const { config } = client(await createKey({ role: 'editor', scope: ['shop'] }));
  const { resolved } = (await config.dryRunBatch('shop', { operations: [{ op: 'delete', key: 'broker' }, ...puts] })).data;
  expect(resolved).toMatchObject([
    { key: 'broker', before: { origin: 'shop', preview: 'amqp://own' }, after: { origin: 'shared', preview: 'amqp://one' } },
    { key: 'long', before: { truncated: true }, after: { origin: 'shop', type: 'text', preview: 'mine' } },
    { key: 'new', before: null, after: { preview: 'mine' } },
    { key: 'pin', before: { secret: true }, after: { secret: true } },
    { key: 'url', before: { secret: true } },
    { key: 'vault', before: { restricted: true } },
  ]);
  expect(JSON.stringify(resolved)).not.toContain('Marker');
});
