import { QueryClient, QueryObserver } from '@tanstack/react-query';
import { expect, onTestFinished, test } from 'vitest';
import { showAcknowledged } from './show-acknowledged.ts';

/** Shows a query that has the state `before`, and returns its unanswered reads. */
function watch(
  queries: QueryClient,
  name: string,
): { readonly resolve: (state: string) => void; readonly reject: (error: Error) => void }[] {
  const reads: ReturnType<typeof watch> = [];
  queries.setQueryData(['request', name], 'before');
  const queryFn = async (): Promise<string> => new Promise((resolve, reject) => void reads.push({ resolve, reject }));
  onTestFinished(new QueryObserver(queries, { queryKey: ['request', name], queryFn, staleTime: Infinity }).subscribe(() => undefined));
  return reads;
}

test('replaces the earlier state, and drops it where it cannot be read or is not shown', async () => {
  const queries = new QueryClient();
  const [read, failing] = [watch(queries, 'read'), watch(queries, 'failing')];
  queries.setQueryData(['request', 'hidden'], 'before');
  const stateOf = (name: string): unknown => queries.getQueryData(['request', name]);
  void queries.invalidateQueries({ queryKey: ['request', 'read'] });
  const shown = showAcknowledged(queries, ['request']);
  await expect.poll(() => [read.length, failing.length]).toEqual([2, 1]);
  read[0]?.resolve('before');
  // An event of the stream restarts the read, which is no failure.
  void queries.invalidateQueries({ queryKey: ['request', 'read'] });
  failing[0]?.reject(new Error('behind'));
  await expect.poll(() => stateOf('failing')).toBeUndefined();
  expect(stateOf('read')).toBe('before');
  read[2]?.resolve('after');
  await shown;
  expect(['read', 'failing', 'hidden'].map(stateOf)).toEqual(['after', undefined, undefined]);
});
