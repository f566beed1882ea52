/** Makes `meta` a required option of TanStack Query, so that a query which does not say how it stays current does not compile. */
import type { Upkeep } from './depends-on.ts';

declare module '@tanstack/react-query' {
  interface UseQueryOptions {
    meta: Upkeep;
  }
  interface UseInfiniteQueryOptions {
    meta: Upkeep;
  }
  interface FetchQueryOptions {
    meta: Upkeep;
  }
  interface QueryExecuteOptions {
    meta: Upkeep;
  }
}
