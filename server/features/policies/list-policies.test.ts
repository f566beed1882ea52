/** The filters of the list of policies, and of a source's consumers. */
import { beforeEach, expect, test } from 'vitest';
import type { PolicyFilters } from '../../../lib/contract/policy-selection.ts';
import { linksFixture } from '../inheritance/testing/links-fixture.ts';

const { client, createKey } = linksFixture(1);

async function listed(filters: PolicyFilters, key?: string): Promise<readonly string[]> {
  return (await client(key).policies.list(filters)).data.items.map(({ path }) => path);
}

beforeEach(async () => {
  const { config, policies } = client();
  for (const path of ['', 'shared/db', 'shop', 'shop/svc2/db', 'shop/svc20', 'search']) await policies.put(path, { secret: ['pin'] });
  for (const path of ['shop/svc2', 'shop/svc10', 'search/prod']) {
    await config.put(path, 'port', { value: '80' });
    await policies.put(path, { inherits: ['shared'] });
  }
});

test('each filter selects the policies that concern its paths', async () => {
  const all = await listed({});
  expect(all).toHaveLength(10);
  expect(await listed({ paths: ['shop/svc2', 'absent'] })).toEqual(['', 'shop', 'shop/svc2']);
  expect(await listed({ namespaces: ['shop/svc2'] })).toEqual(['', 'shared', 'shared/db', 'shop', 'shop/svc2', 'shop/svc2/db']);
  expect(await listed({ consumersOf: ['shared'] })).toEqual(all.filter((path) => path !== 'shop/svc20'));
  expect(await listed({ sharedWith: ['shop/new'], paths: ['search'] })).toEqual(['', 'search', 'shared']);
  expect(await listed({ sharedWith: ['other'], paths: [] })).toEqual([]);
  expect(await listed({ namespaces: ['consul-root'] })).toEqual(all);
  for (const paths of [['shop/'], Array.from({ length: 51 }, () => 'shop')])
    await expect(listed({ paths })).rejects.toMatchObject({ code: 'invalid-parameter' });
  await client().policies.put('shop/svc2/cache', { secret: ['url'] });
  expect(await listed({ namespaces: ['shop/svc2'] })).toContain('shop/svc2/cache');
});

test('a filter discloses neither the policy nor the links of a namespace that the caller may not read', async () => {
  const key = await createKey({ role: 'viewer', scope: ['shared', 'search/dev'] });
  expect(await listed({ namespaces: ['shop/svc2'] }, key)).toEqual(['']);
  expect(await listed({ consumersOf: ['shared'] }, key)).toEqual(['', 'shared', 'shared/db']);
});

test('the reach counts, filters and limits the readable consumers', async () => {
  const { inheritance } = client(await createKey({ role: 'viewer', scope: ['shared', 'shop'] }));
  const reach = async (search: string, limit: number) => (await inheritance.reach('shared', { filter: { search, limit } })).data;
  expect(await reach('', 0)).toMatchObject({ consumers: [], total: 2, hidden: { namespaces: 1 } });
  expect(await reach('SVC', 1)).toMatchObject({ consumers: [{ namespace: 'shop/svc2' }], matching: 2 });
  expect(await reach('search', 9)).toMatchObject({ consumers: [], total: 2, matching: 0, hidden: { namespaces: 1 } });
});
