/** Finds the saved version token for an address that no command has used before. Only a response tells which cluster is behind it. */
import { ConfmanError } from '../../lib/client/errors.ts';
import { Session, type SessionState } from '../../lib/client/session.ts';
import { historyOfToken } from './state-file.ts';
import type { Fetch } from '../../lib/client/fetch.ts';

/**
 * Returns a wrapper for `fetch` that adds a saved state to the session when a response first names its history. No cluster is thus sent
 * the token of another. With `repeatsReads`, a read that was sent before and may be stale fails as retryable: the client repeats it, and
 * decides whether it demands the session's token.
 *
 * @param saved states by history
 */
export function recallingVersions(
  session: Session,
  saved: ReadonlyMap<string, SessionState>,
): (send: Fetch, options: { readonly repeatsReads: boolean }) => Fetch {
  let unused = [...saved].filter(([history]) => !session.token.some((element) => element.history === history));
  return (send, { repeatsReads }) =>
    async (url, init) => {
      const unusedAtStart = unused;
      const response = await send(url, init);
      const token = response.headers.get('x-confman-token') ?? '';
      const match = unusedAtStart.find(([history]) => history === historyOfToken(token));
      if (match === undefined) return response;
      const [, state] = match;
      if (unused.includes(match)) {
        unused = unused.filter((other) => other !== match);
        session.observe(state.token);
        session.observeClock(state.clock);
      }
      // Only writes have a request id, and event streams never demand the session's token.
      const isRead = !('x-request-id' in init.headers) && init.headers['accept'] !== 'text/event-stream';
      if (!repeatsReads || !isRead || response.status >= 500 || covers(token, state.token)) return response;
      await response.body?.getReader().cancel();
      throw new ConfmanError('invalid-answer', 'the response may be older than the saved version token', { retryable: true });
    };
}

/** Whether a token is at least as new as another in each of that one's groups. */
function covers(token: string, other: string): boolean {
  const merged = new Session();
  merged.observe(token);
  const before = merged.export().token;
  return merged.observe(other).kind === 'kept' && merged.export().token === before;
}
