import { expect, test } from 'vitest';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import type { Dependency } from '../../shell/queries/depends-on.ts';
import type { Listed } from '../../shell/queries/namespace-lists.ts';
import { servicesIn, servicesQuery } from './service-list.ts';

function listOf(times: Readonly<Record<string, string | undefined>>, hasMore = false): Listed {
  const items = Object.entries(times).map(([namespace, changedAt]) => ({ namespace, description: '', owner: '', entries: 1, changedAt }));
  return { items, hasMore };
}

test('a service has the last change of its environments, or none if one of them is unknown', () => {
  const { complete } = servicesIn(listOf({ 'a/dev': '2027', 'a/prod': '2026', 'b/dev': '2025', 'b/prod': undefined }));
  expect(complete.map(({ changedAt }) => changedAt)).toEqual(['2027', undefined]);
});

test('a service whose environments may continue on the next page gets no facts from this one', () => {
  const list = listOf({ 'org/base': '2020', 'org/cart/dev': '2021', 'org/shop/dev': '2022' }, true);
  expect(servicesIn(list)).toMatchObject({ paths: ['org', 'org/cart'], complete: [{ path: 'org/cart' }] });
});

test('a service whose other environments match a filter less well may continue on the next page too', () => {
  const list = listOf({ 'a-prod/prod': '2020', 'b/prod': '2021', 'c/prod': '2022', 'd-prod/prod': '2023' }, true);
  const { paths, complete } = servicesIn(list, { search: 'prod', pages: 1 });
  expect(paths).toEqual(['b/prod', 'c/prod', 'a-prod']);
  expect(complete.map(({ path }) => path)).toEqual(['b/prod', 'c/prod']);
});

test('only a change in a listed service makes the list read again', () => {
  const data = listOf(Object.fromEntries(Array.from({ length: 13 }, (_, at) => [`svc${at}/dev`, '2020'])));
  const { isAffected } = servicesQuery({} as ConsoleApi, '').meta as Dependency;
  const affects = (namespace: string): boolean => isAffected({ action: 'config.updated', namespace, key: 'pool' }, { data });
  expect(['svc11/dev', 'svc12/dev'].map(affects)).toEqual([true, false]);
});

test('a filter that finds only some environments of a service lists them, and not the service', () => {
  const list = listOf({ 'cart/prod': '2020', 'products/dev': '2021', 'products/qa': '2022' });
  expect(servicesIn(list, { search: 'prod', pages: 1 }).complete).toMatchObject([
    { path: 'cart/prod', changedAt: '2020' },
    { path: 'products', changedAt: '2022' },
  ]);
});
