import { cookies, headers } from 'next/headers';
import { cache } from 'react';
import { type ConfmanClient, createClient } from '@/lib/client/create-client.ts';
import { Session } from '@/lib/client/session.ts';
import type { Notice } from '@/lib/client/types.ts';
import { forwardingReads, leaderCookieName } from '@/components/shell/reads/leader-reads.ts';
import {
  type ReadingChoice,
  decodeReadingCookie,
  decodeTokenCookie,
  defaultReading,
  readingCookieName,
  tokenCookieName,
} from '@/components/shell/reads/token-cookie.ts';
import type { ConsoleApi } from '@/components/shell/queries/console-api.ts';
import { apiFetch } from './api-fetch.ts';
import { nodeHandle } from './node-handle.ts';

/** Time that a first render waits for the node to catch up. Afterwards the browser continues to wait. */
const CATCH_UP_WAIT_MS = 300;
/** Time limit for a read in the first render. */
const READ_TIMEOUT_MS = 1500;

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
  const fromLeader = clusterId !== null && (jar.get(leaderCookieName(clusterId))?.value ?? '') !== '';
  const dropped: Extract<Notice, { type: 'version-dropped' }>[] = [];
  const client: ConfmanClient = createClient({
    endpoints: [''],
    session: new Session(token),
    // No rendered page contains a restricted value.
    headers: { 'x-confman-restricted': 'omit' },
    fetch: forwardingReads(apiFetch(requestHeaders.get('cookie')), () => fromLeader),
    timeouts: { totalMs: READ_TIMEOUT_MS, attemptMs: READ_TIMEOUT_MS },
    retry: { attemptsMax: 1 },
    onNotice: (notice) => {
      if (notice.type === 'version-dropped') dropped.push(notice);
    },
  });
  return {
    client,
    choice,
    dropped,
    options: (failures) => ({
      timeoutMs: READ_TIMEOUT_MS,
      ...(choice.mode === 'session' ? {} : { consistency: choice.mode }),
      ...(fromLeader || failures === null ? {} : { maxWaitMs: CATCH_UP_WAIT_MS, node: choice.node ?? undefined }),
    }),
  };
});
