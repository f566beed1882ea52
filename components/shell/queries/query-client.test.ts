import { MutationObserver, onlineManager } from '@tanstack/react-query';
import { afterEach, expect, test } from 'vitest';
import { createQueryClient } from './query-client.ts';
import { UNCHANGING } from './depends-on.ts';

afterEach(() => onlineManager.setOnline(true));

test('runs queries and mutations even if the browser reports that it is offline', async () => {
  onlineManager.setOnline(false);
  const queries = createQueryClient();
  const removed: string[] = [];
  const mutation = new MutationObserver(queries, { mutationFn: async (node: string) => removed.push(node) });
  await mutation.mutate('n3');
  expect(removed).toEqual(['n3']);
  expect(await queries.query({ queryKey: ['status'], meta: UNCHANGING, queryFn: () => 'healthy' })).toBe('healthy');
  queries.clear();
});
