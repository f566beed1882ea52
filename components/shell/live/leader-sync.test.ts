import { QueryObserver } from '@tanstack/react-query';
import { expect, onTestFinished, test, vi } from 'vitest';
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import { startTestApis } from '../../../server/features/testing/test-api.ts';
import { keys } from '../queries/keys.ts';
import { createQueryClient } from '../queries/query-client.ts';
import { leaderSyncQuery } from './leader-sync.ts';

/** A page that shows one query, and gets no events. */
async function showing(read: (client: ConfmanClient) => Promise<unknown>, queryKey: readonly unknown[] = ['entry']) {
  const apis = startTestApis({ nodes: ['n1'] });
  onTestFinished(async () => apis.close());
  const client = createClient({ endpoints: await apis.listen(), key: apis.adminKey });
  await client.config.put('shop', 'limit', { value: 'old' });
  const queries = createQueryClient();
  const queryFn = vi.fn<() => Promise<unknown>>(async () => read(client));
  const shown = new QueryObserver(queries, { queryKey, queryFn });
  onTestFinished(shown.subscribe(() => undefined));
  await shown.refetch();
  const poll = new QueryObserver(queries, leaderSyncQuery({ client, options: () => ({}) }));
  return { client, queryFn, shown, sync: async () => (await poll.refetch()).status };
}

test.each(['pool', 'limit'])('refreshes a missing key and data without a version, once per change: %s', async (key) => {
  const { client, queryFn, shown, sync } = await showing(async ({ config }) => (await config.get('shop', key)).data.value);
  expect(await sync()).toBe('success');
  await client.config.put('shop', key, { value: 'new' });
  queryFn.mockClear();
  await sync();
  await sync();
  expect(shown.getCurrentResult().data).toBe('new');
  expect(queryFn).toHaveBeenCalledOnce();
});

test.each([
  ['a list of clients once', keys.readersOf('shop', undefined, undefined), 1],
  ['anything else in every poll', ['entry'], 3],
])('of the responses that stay at an old version, refreshes %s', async (_, queryKey, count) => {
  const { client, queryFn, shown, sync } = await showing(async ({ readers }) => readers.list('shop'), queryKey);
  await client.config.put('shop', 'limit', { value: 'new' });
  queryFn.mockClear().mockResolvedValue(shown.getCurrentResult().data);
  for (let poll = 0; poll < 3; poll++) await sync();
  expect(queryFn).toHaveBeenCalledTimes(count);
});

test.each([
  ['fails', async () => Promise.reject(new Error('lost'))],
  ['hangs', async () => new Promise(() => undefined)],
])('a poll fails if a refetch %s', async (_, refetch) => {
  const { client, queryFn, sync } = await showing(async ({ config }) => config.get('shop', 'limit'));
  await client.config.put('shop', 'limit', { value: 'new' });
  queryFn.mockImplementation(refetch);
  expect(await sync()).toBe('error');
});
