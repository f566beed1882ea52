import { QueryObserver } from '@tanstack/react-query';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { refresherOf } from '../live/refresher.ts';
import { FOR_INPUT, type Upkeep, dependsOn, dependsOnValues, outdatedBy } from '../queries/depends-on.ts';
import { createQueryClient } from '../queries/query-client.ts';
import { outOfDateSince } from './out-of-date.ts';

const READ_AT_MS = 1000;

beforeEach(() => void vi.useFakeTimers({ now: READ_AT_MS }));
afterEach(() => void vi.useRealTimers());

async function openPage(meta: Upkeep) {
  const queries = createQueryClient();
  const refresher = refresherOf(queries);
  const queryFn = vi.fn<() => Promise<unknown>>(async () => 'value');
  const observer = new QueryObserver(queries, { queryKey: ['value'], queryFn, meta });
  const leave = observer.subscribe(() => undefined);
  await vi.advanceTimersByTimeAsync(5000);
  const write = async (namespace: string): Promise<void> => {
    refresher.report([{ action: 'config.updated', namespace, key: 'k' }]);
    await vi.advanceTimersByTimeAsync(5000);
  };
  const since = (silentSinceMs: number | null = null): number | null => outOfDateSince(queries.getQueryCache().getAll(), silentSinceMs);
  return { queries, refresher, queryFn, observer, leave, write, since };
}

test('a page that follows a write is current, until a read fails', async () => {
  const page = await openPage(dependsOn(() => true));
  const writtenAtMs = Date.now();
  await page.write('shop');
  expect(page.since()).toBeNull();
  page.queryFn.mockRejectedValue(new Error('down'));
  await page.write('shop');
  expect(page.since()).toBe(writtenAtMs);
  page.leave();
  expect(page.since()).toBeNull();
});

test('a write that is not worth a read outdates the page until it is refreshed', async () => {
  const page = await openPage(outdatedBy(({ namespace }) => namespace === 'shop'));
  await page.write('other');
  expect(page.since()).toBeNull();
  await page.write('shop');
  expect([page.since(), page.queryFn.mock.calls.length]).toEqual([READ_AT_MS, 1]);
  // Like a further page of a list, this changes the response without reading all of it.
  page.queries.setQueryData(['value'], 'more', { updatedAt: READ_AT_MS });
  await vi.advanceTimersByTimeAsync(0);
  expect(page.since()).toBe(READ_AT_MS);
  await page.observer.refetch();
  await vi.advanceTimersByTimeAsync(0);
  expect(page.since()).toBeNull();
});

test('a page is out of date once it gives up on a node that lacks a write', async () => {
  const page = await openPage(dependsOn(() => true));
  page.queryFn.mockResolvedValue({ meta: { token: '1:5' } });
  page.refresher.report([{ action: 'config.updated', namespace: 'shop', key: 'k', version: '1:6' }]);
  await vi.advanceTimersByTimeAsync(60_000);
  expect(page.since()).not.toBeNull();
});

test('values are dropped if they cannot be read again after a change of access', async () => {
  const page = await openPage(dependsOnValues(() => ['shop']));
  page.queryFn.mockRejectedValue(new Error('down'));
  page.refresher.reportAccessChange();
  await vi.advanceTimersByTimeAsync(5000);
  expect(page.observer.getCurrentResult().data).toBeUndefined();
});

test('without a status, a page is as old as the last one, or as a later read', async () => {
  const page = await openPage(dependsOn(() => true));
  expect(page.since(3000)).toBe(3000);
  await page.observer.refetch();
  expect(page.since(3000)).toBe(Date.now());
});

test("a dialog's data does not outdate the page", async () => {
  const page = await openPage(FOR_INPUT);
  await page.queries.invalidateQueries({ refetchType: 'none' });
  expect(page.since()).toBeNull();
});
