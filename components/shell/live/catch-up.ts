import type { QueryClient } from '@tanstack/react-query';
import { isOlder } from '../queries/newest.ts';

/** Refetches what is older than a token, for changes that no event reports, such as those before the start of the stream. */
export async function catchUp(queries: QueryClient, token: string): Promise<void> {
  const outdated = new Set(
    queries
      .getQueryCache()
      .getAll()
      .filter(({ state }) => isOlder(state.data, token))
      .map(({ queryKey: [family] }) => family),
  );
  if (outdated.size === 0) return;
  await queries.invalidateQueries({ predicate: ({ queryKey: [family] }) => outdated.has(family) });
}
