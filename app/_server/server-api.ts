import { cookies, headers } from 'next/headers';
import { cache } from 'react';
import { type ConfmanClient, createClient } from '@/lib/client/create-client.ts';
import { Session } from '@/lib/client/session.ts';
import type { Notice } from '@/lib/client/types.ts';
import { forwardingReads } from '@/components/shell/reads/leader-reads.ts';
import {
  type ReadingChoice,
  decodeReadingCookie,
  decodeTokenCookie,
  defaultReading,
  readingCookieName,
  tokenCookieName,
} from '@/components/shell/reads/token-cookie.ts';
import { type ConsoleApi, allowsLeader, readOptions } from '@/components/shell/queries/console-api.ts';
import { apiFetch } from './api-fetch.ts';
import { nodeHandle } from './node-handle.ts';

/** Time limit for a read in the first render. The browser repeats a read that takes longer. */
const READ_TIMEOUT_MS = 2500;
/** Time limit for the session, without which no page renders. After a start, loading a page's code can block the thread for seconds. */
export const SESSION_TIMEOUT_MS = 30_000;

export interface ServerApi extends ConsoleApi {
  readonly choice: ReadingChoice;
  /** Versions of another history that were dropped during the render. The browser drops them too, and notifies the user. */
  readonly dropped: Extract<Notice, { type: 'version-dropped' }>[];
}

/**
 * Returns the API client for this request. It has the caller's cookies, and the version token of the caller's browser. There is one per
 * request.
 */
export const serverApi = cache(async (): Promise<ServerApi> => {
  const [requestHeaders, jar] = await Promise.all([headers(), cookies()]);
  const clusterId = nodeHandle().clusterId();
  const token = clusterId === null ? null : decodeTokenCookie(jar.get(tokenCookieName(clusterId))?.value);
  const choice = clusterId === null ? defaultReading : decodeReadingCookie(jar.get(readingCookieName(clusterId))?.value);
  const dropped: Extract<Notice, { type: 'version-dropped' }>[] = [];
  const client: ConfmanClient = createClient({
    endpoints: [''],
    session: new Session(token),
    // No rendered page contains a restricted value.
    headers: { 'x-confman-restricted': 'omit' },
    // The user sees nothing until the render ends, so the node gets only a moment.
    fetch: forwardingReads(
      apiFetch(requestHeaders.get('cookie')),
      () => true,
      () => allowsLeader(choice),
    ),
    timeouts: { totalMs: READ_TIMEOUT_MS, attemptMs: SESSION_TIMEOUT_MS },
    retry: { attemptsMax: 1 },
    onNotice: (notice) => {
      if (notice.type === 'version-dropped') dropped.push(notice);
    },
  });
  return { client, choice, dropped, options: () => ({ ...readOptions(choice), timeoutMs: READ_TIMEOUT_MS }) };
});
