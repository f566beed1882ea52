/** Consul's recursive deletion, over namespaces that are linked. */
import { beforeEach, expect, test } from 'vitest';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client } = linksFixture(1);

async function deleteTree(prefix: string): Promise<number> {
  const headers = { 'x-consul-token': fixture().apis.adminKey };
  return (await fetch(`${fixture().urls[0]}/v1/kv/${prefix}?recurse`, { method: 'DELETE', headers })).status;
}

const keysOf = async (namespace: string) => (await client().config.list(namespace).all()).map(({ key }) => key);

beforeEach(async () => {
  const { config, policies } = client();
  await config.put('t/a', 'need', { value: 'own' });
  await config.batch('t/s', { operations: 'need a b c d e f g h i j k'.split(' ').map((key) => ({ op: 'put', key, value: 'shared' })) });
  await policies.put('t/s', { sharedWith: ['shop', 't'] });
});

test.each<[string, string, Policy]>([
  ['a consumer requires a key', 'shop', { inherits: ['t/s'], required: ['need'] }],
  ['a consumer is protected', 'shop', { inherits: ['t/s'], protected: true }],
  ['a later namespace is protected', 't/s', { protected: true }],
  ['a later namespace needs review', 't/s', { review: { approvals: 1 } }],
])('deletes nothing if %s', async (_, path, policy) => {
  await client().policies.put(path, policy, { confirm: true });
  expect([(await deleteTree('t/')) >= 400, await keysOf('t/a')]).toEqual([true, ['need']]);
});

test('deletes an own entry that is required and inherited', async () => {
  await client().policies.put('t/a', { inherits: ['t/s'], required: ['need'] });
  expect([await deleteTree('t/a/'), await keysOf('t/a')]).toEqual([200, []]);
});

test('deletes a source first, so that its consumer never resolves a value that it overrides', async () => {
  await client().policies.put('t/a', { inherits: ['t/s'] });
  const seen = new Set<unknown>();
  const view = await client().subscribe('t/a', { apply: ({ entries }) => void seen.add(entries.get('need')?.value) });
  expect(await deleteTree('t/')).toBe(200);
  await view.catchUp();
  const { items } = (await fixture().api.get('/api/v1/audit?action=config.deleted&limit=1')).json as { items: { namespace: string }[] };
  expect([items[0]?.namespace, seen.has('shared')]).toEqual(['t/a', false]);
});
