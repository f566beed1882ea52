import { expect, test } from 'vitest';
import { CoreClient } from '../../lib/client/core-client.ts';
import { findQuery, searchedWord } from './find-by-name.ts';
import { createQueryClient } from '../shell/queries/query-client.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';

const stored = [
  ['payments/prod', 'features/new'],
  ['payments/staging', 'features/new'],
  ['shop/prod', 'db/timeout'],
  ['shop/prod', 'timeout'],
  ['shop/prod', 'http/timeout-ms'],
  ['shop/prod', 'features/newest'],
] as const;

/** Imitates a node that returns two entries per page. */
function call({ path }: { readonly path: string }): unknown {
  const { search = '', cursor } = Object.fromEntries(new URLSearchParams(path.split('?')[1]));
  const from = Number(cursor ?? 0);
  const all = stored.filter(([, key]) => key.includes(search)).map(([namespace, key]) => ({ namespace, key }));
  const nextCursor = from + 2 < all.length ? String(from + 2) : null;
  return Promise.resolve({ data: { items: all.slice(from, from + 2), nextCursor } });
}

const api = { options: () => ({}), client: new CoreClient({ call } as never) } as unknown as ConsoleApi;

async function find(typed: string): Promise<readonly string[]> {
  const found = await createQueryClient().query(findQuery(api, typed, ['payments/prod', 'payments/staging', 'shop/prod'], 8));
  return found.map(({ namespace, key }) => `${namespace} ${key}`);
}

test('finds an entry by its namespace and its key together', async () => {
  expect(await find('payments/prod features/new')).toEqual(['payments/prod features/new']);
  expect(await find('prod new')).toEqual(['shop/prod features/newest', 'payments/prod features/new'].toSorted());
});

test('ranks exact matches before prefix matches', async () => {
  expect(await find('TIMEOUT')).toEqual(['shop/prod timeout', 'shop/prod db/timeout', 'shop/prod http/timeout-ms']);
});

test('searches for the most selective word', () => {
  expect(searchedWord(['payments/prod', 'pool'], ['payments/prod'])).toBe('pool');
  expect(searchedWord(['a', 'abc'], [])).toBe('abc');
});
