import { QueryClient } from '@tanstack/react-query';
import { expect, test, vi } from 'vitest';
import { Listing } from '../../lib/client/listing.ts';
import { clusterAuditQuery } from '../cluster/queries.ts';
import { moveTimesQuery } from '../shards/queries.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';

vi.mock('../../lib/client/create-client.ts', () => ({ fullClient: (core: unknown) => core }));

/** An audit log whose pages have these numbers of events, for every action. */
function apiWith(sizes: readonly number[]): ConsoleApi {
  const audit = ({ action }: { readonly action: string }): unknown =>
    new Listing((cursor = '0') => {
      const at = Number(cursor);
      const items = Array.from({ length: sizes[at] ?? 0 }, () => ({ action, message: 'm1', time: new Date(5).toISOString() }));
      return Promise.resolve({ data: { items, nextCursor: at + 1 < sizes.length ? String(at + 1) : null }, meta: {} as never });
    }, undefined);
  return { client: { audit }, options: () => ({}) } as unknown as ConsoleApi;
}

test('finds the events after short and empty pages', async () => {
  expect(await new QueryClient().query(clusterAuditQuery(apiWith([1, 0, 1])))).toHaveLength(8);
  expect(await new QueryClient().query(moveTimesQuery(apiWith([0, 1])))).toEqual({ m1: { doneAtMs: 5, fenceMs: 0 } });
});

test('with a limit of pages, fails instead of returning too few events', async () => {
  expect(await new QueryClient().query(clusterAuditQuery(apiWith([20, 1]), 1))).toHaveLength(80);
  await expect(new QueryClient().query(clusterAuditQuery(apiWith([1, 1]), 1))).rejects.toThrow('more pages');
});
