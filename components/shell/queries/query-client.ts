import { QueryCache, QueryClient } from '@tanstack/react-query';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { retryWhileBehind } from './retry.ts';
import { dropRefused } from './refusals.ts';

const RETRY_MS = 3000;

/** Creates the browser's cache of responses. */
export function createQueryClient(): QueryClient {
  return new QueryClient({
    queryCache: new QueryCache({ onError: dropRefused }),
    defaultOptions: {
      queries: {
        // Requests are sent even if the browser reports that it is offline, because the node may be on this machine or in the local
        // network. A write must not be delayed until its dialog is closed.
        networkMode: 'always',
        refetchOnReconnect: true,
        // A response counts as current for this long, because changes reach the cache by the event stream.
        staleTime: 30_000,
        retry: retryWhileBehind,
        retryDelay: 1000,
        refetchOnWindowFocus: true,
        // After a temporary failure, a query is repeated for as long as it is on the screen.
        refetchInterval: ({ state }) => (isConfmanError(state.error) && state.error.retryable ? RETRY_MS : false),
      },
      mutations: { retry: false, networkMode: 'always' },
    },
  });
}
