import { expect, test, vi } from 'vitest';
import type { PageApi } from './handle.ts';
import { lazyApi } from './lazy-api.ts';

test('an API is loaded by its first request, once for all of them', async () => {
  const inject = vi.fn<PageApi['inject']>();
  const load = vi.fn<() => Promise<PageApi>>().mockResolvedValue({ inject });
  const api = lazyApi(load, () => undefined);
  expect(load).not.toHaveBeenCalled();
  await Promise.all([api.inject({ url: '/a' }), api.inject({ url: '/b' })]);
  expect(load).toHaveBeenCalledOnce();
  expect(inject.mock.calls).toEqual([[{ url: '/a' }], [{ url: '/b' }]]);
});

test('an API that cannot be loaded is reported, so that its thread is started again', async () => {
  const failed = vi.fn<(error: unknown) => void>();
  const api = lazyApi(() => Promise.reject(new Error('no such file')), failed);
  const results = await Promise.allSettled([api.inject({ url: '/a' }), api.inject({ url: '/b' })]);
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  expect(failed).toHaveBeenCalledExactlyOnceWith(new Error('no such file'));
});
