import { expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { startTestApis } from '../testing/test-api.ts';

test('a search of API keys reaches each match once, in natural order, and shows no hash', async () => {
  const apis = startTestApis({ nodes: ['n1'] });
  onTestFinished(async () => apis.close());
  const endpoints = await apis.listen();
  const { keys } = createClient({ endpoints, key: apis.adminKey });
  const create = async (name: string) => (await keys.create({ name, role: 'admin', scope: ['shop'] })).data;
  for (const name of ['svc100', 'svc20', 'svc20', 'svc20', 'svc3']) await create(name);
  const [revoked, other] = [await create('svc4'), await create('other')];
  await keys.revoke(revoked.id);
  // The search has to join several reads, as it does with thousands of keys.
  const engine = apis.cluster.engine('n1');
  const scan = engine.scan.bind(engine);
  vi.spyOn(engine, 'scan').mockImplementation(async (group, query) =>
    scan(group, query.type === 'keys' ? { ...query, rowsMax: 3 } : query),
  );
  const names = async (search: string, active: boolean): Promise<string> =>
    (await keys.list({ search, active, limit: 2 }).all()).map(({ name }) => name).join(' ');

  expect(await names('SHOP svc', true)).toBe('svc3 svc20 svc20 svc20 svc100');
  expect(await names('', false)).toBe('admin other svc3 svc4 svc20 svc20 svc20 svc100');
  expect(await names(other.id, true)).toBe('other');
  const { data } = await keys.list({ search: 'svc', active: true, limit: 1 }).page();
  expect(data.counts).toEqual({ active: 5, inactive: 1 });
  expect(data.items[0]).not.toHaveProperty('secretHash');
  await expect(keys.list({ search: 'other', cursor: data.nextCursor ?? '' }).page()).rejects.toMatchObject({ code: 'invalid-cursor' });
  await expect(
    createClient({ endpoints, key: other.secret ?? '' })
      .keys.list({ search: '' })
      .page(),
  ).rejects.toMatchObject({ code: 'forbidden' });
});
