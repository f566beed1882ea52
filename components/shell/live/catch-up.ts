import type { QueryClient } from '@tanstack/react-query';
import { keys } from '../queries/keys.ts';
import { isOlder } from '../queries/newest.ts';

/**
 * Reads again what may have changed between the server's render and the start of the event stream, because there are no events for that
 * time. The audit is not read again, because its list must not move while somebody reads it.
 *
 * @param token state after which events report every change
 */
export function catchUp(queries: QueryClient, token: string): void {
  const outdated = new Set(
    queries
      .getQueryCache()
      .getAll()
      .filter(({ state }) => isOlder(state.data, token))
      .map(({ queryKey: [family] }) => family),
  );
  if (outdated.size === 0) return;
  outdated.delete(keys.audit({})[0]);
  void queries.invalidateQueries({ predicate: ({ queryKey: [family] }) => outdated.has(family) });
}
