import { QueryClient } from '@tanstack/react-query';
import { expect, test } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { shardsFixture } from '../../../server/features/shards/testing/shards-fixture.ts';
import { LATEST } from './console-api.ts';
import { ancestorOwnerQueries } from './namespaces.ts';

const fixture = shardsFixture();

test.each([
  ['shop', ['Cart team', '', 'Shop team']],
  ['shop/eu/cart', ['Cart team', '', '']],
  ['shop/eu/cart/prod', ['', '', '']],
])('a viewer of %s gets the readable owners above a namespace, nearest first', async (scope, expected) => {
  const endpoints = fixture().urls.slice(0, 1);
  const admin = createClient({ endpoints, key: fixture().apis.adminKey });
  await admin.namespaces.put('shop', { owner: 'Shop team' });
  await admin.namespaces.put('shop/eu/cart', { owner: 'Cart team' });
  const { data } = await admin.keys.create({ name: 'viewer', role: 'viewer', scope: [scope] });
  const api = { client: createClient({ endpoints, key: data.secret ?? '' }), options: () => LATEST };
  const reads = ancestorOwnerQueries(api, 'shop/eu/cart/prod').map(async (options) => (await new QueryClient().query(options)).data);
  expect(await Promise.all(reads)).toEqual(expected);
});
