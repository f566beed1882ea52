import { QueryClient } from '@tanstack/react-query';
import { expect, test } from 'vitest';
import { CoreClient } from '../../lib/client/core-client.ts';
import { clusterAuditQuery } from '../cluster/queries.ts';
import { moveTimesQuery } from '../shards/queries.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';

/** An audit log whose pages have these numbers of events, for every action. */
function apiWith(sizes: readonly number[]): ConsoleApi {
  const call = ({ path }: { readonly path: string }): unknown => {
    const { action, cursor = '0' } = Object.fromEntries(new URLSearchParams(path.split('?')[1]));
    const at = Number(cursor);
    const items = Array.from({ length: sizes[at] ?? 0 }, () => ({ action, message: 'm1', time: new Date(5).toISOString() }));
    return Promise.resolve({ data: { items, nextCursor: at + 1 < sizes.length ? String(at + 1) : null }, meta: {} });
  };
  return { client: new CoreClient({ call } as never), options: () => ({}) };
}

test('finds the events after short and empty pages', async () => {
  expect(await new QueryClient().query(clusterAuditQuery(apiWith([1, 0, 1])))).toHaveLength(8);
  expect(await new QueryClient().query(moveTimesQuery(apiWith([0, 1])))).toEqual({ m1: { doneAtMs: 5, fenceMs: 0 } });
});

test('with a limit of pages, fails instead of returning too few events', async () => {
  expect(await new QueryClient().query(clusterAuditQuery(apiWith([20, 1]), 1))).toHaveLength(80);
  await expect(new QueryClient().query(clusterAuditQuery(apiWith([1, 1]), 1))).rejects.toThrow('more pages');
});
