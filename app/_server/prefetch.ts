import { QueryClient } from '@tanstack/react-query';
import { ConfmanError } from '@/lib/client/errors.ts';
import type { FirstFailure } from '@/components/shell/reads/read-state.ts';

/** Returns the query cache of one render. Every query is sent only once, and the browser gets the results that it needs. */
export function createRenderQueryClient(): QueryClient {
  return new QueryClient({ defaultOptions: { queries: { retry: false } } });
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
