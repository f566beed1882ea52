import type * as Tanstack from '@tanstack/react-query';
import { expect, test } from 'vitest';

type Options = [
  Parameters<typeof Tanstack.useQuery>[0],
  Parameters<typeof Tanstack.useInfiniteQuery>[0],
  Parameters<typeof Tanstack.useSuspenseQuery>[0],
  Tanstack.QueriesOptions<[{ queryKey: ['a']; queryFn: () => number }]>[0],
  Parameters<Tanstack.QueryClient['query']>[0],
  Parameters<Tanstack.QueryClient['infiniteQuery']>[0],
  Parameters<Tanstack.QueryClient['fetchQuery']>[0],
  Parameters<Tanstack.QueryClient['prefetchInfiniteQuery']>[0],
  Parameters<Tanstack.QueryClient['ensureQueryData']>[0],
  Parameters<typeof Tanstack.useSuspenseInfiniteQuery>[0],
  Parameters<typeof Tanstack.usePrefetchQuery>[0],
  Tanstack.QueriesOptions<{ queryKey: ['a']; queryFn: () => number }[]>[number],
][number];

// The lint stage fails here if a new version of TanStack Query renames an interface that required-meta.d.ts extends.
test('a query that does not say how it stays current does not compile', () => {
  const isOptional: undefined extends Options['meta'] ? true : false = false;
  expect(isOptional).toBe(false);
});
