import { type DehydratedState, QueryClient, dehydrate } from '@tanstack/react-query';
import { ConfmanError } from '@/lib/client/errors.ts';
import type { FirstFailure } from '@/components/shell/reads/read-state.ts';
import type { ReactElement, ReactNode } from 'react';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { serverApi } from './server-api.ts';

interface Prefetch {
  readonly api: Awaited<ReturnType<typeof serverApi>>;
  readonly queries: QueryClient;
  /** Hands what has been read to the page in the browser. */
  readonly hydrate: (page: ReactNode) => ReactElement;
}

/** Returns the query cache of one render. Every query is sent only once, and the browser gets the results that it needs. */
export async function startPrefetch(): Promise<Prefetch> {
  const api = await serverApi();
  const queries = new QueryClient({ defaultOptions: { queries: { retry: false } } });
  const hydrate = (page: ReactNode): ReactElement => (
    <Hydrate state={withoutMeta(dehydrate(queries))} dropped={api.dropped}>
      {page}
    </Hydrate>
  );
  return { api, queries, hydrate };
}

/**
 * Waits for a read in the first render.
 *
 * @returns why the read failed; null if it succeeded
 */
export async function failureOf(read: Promise<unknown>): Promise<FirstFailure | null> {
  try {
    await read;
    return null;
  } catch (error) {
    if (!(error instanceof ConfmanError)) throw error;
    return { code: error.code, message: error.message, problem: error.problem };
  }
}

/** The `meta` of a query holds functions, which cannot be sent. The browser's own query supplies it again. */
function withoutMeta(state: DehydratedState): DehydratedState {
  return { ...state, queries: state.queries.map(({ meta: _meta, ...query }) => query) };
}
