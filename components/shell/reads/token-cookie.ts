import type { SessionState } from '../../../lib/client/session.ts';
import { parseToken, TokenError } from '../../../lib/contract/token.ts';

/** Separator between token and clock. Neither can contain it. */
const SEPARATOR = '~';

/**
 * Returns the name of the cookie with the session's version token. It contains the cluster's id, so that two clusters on one host do not
 * share it.
 */
export function tokenCookieName(clusterId: string): string {
  return `confman_token_${clusterId}`;
}

export function encodeTokenCookie({ token, clock }: SessionState): string {
  return encodeURIComponent(clock === null ? token : `${token}${SEPARATOR}${clock}`);
}

/** Parses the value of the cookie into a session; null if it is invalid. */
export function decodeTokenCookie(value: string | undefined): SessionState | null {
  if (value === undefined || value === '') return null;
  try {
    const [token = '', clock] = decodeURIComponent(value).split(SEPARATOR);
    parseToken(token);
    return { token, clock: clock === undefined || clock === '' ? null : clock };
  } catch (error) {
    if (error instanceof TokenError || error instanceof URIError) return null;
    throw error;
  }
}

/** The user's choices for reading, which are stored beside the token. */
export interface ReadingChoice {
  readonly mode: 'session' | 'eventual' | 'linearizable';
  /** Id of the node that has to answer; null for the node that serves the page. */
  readonly node: string | null;
}

export const defaultReading: ReadingChoice = { mode: 'session', node: null };

export function readingCookieName(clusterId: string): string {
  return `confman_read_${clusterId}`;
}

export function encodeReadingCookie({ mode, node }: ReadingChoice): string {
  return encodeURIComponent(node === null ? mode : `${mode}${SEPARATOR}${node}`);
}

export function decodeReadingCookie(value: string | undefined): ReadingChoice {
  if (value === undefined) return defaultReading;
  const [mode, node] = value.split(SEPARATOR);
  if (mode !== 'session' && mode !== 'eventual' && mode !== 'linearizable') return defaultReading;
  return { mode, node: node === undefined || !/^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(node) ? null : node };
}
