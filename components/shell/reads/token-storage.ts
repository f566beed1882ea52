import type { SessionState, SessionStorage } from '../../../lib/client/session.ts';
import { type Token, TokenError, formatToken, historiesOf, mergeTokens, parseToken } from '../../../lib/contract/token.ts';
import { decodeTokenCookie, encodeTokenCookie, tokenCookieName } from './token-cookie.ts';

/** Storage for a single value under a name: a cookie, or a field of localStorage. */
export interface Slot {
  read(): string | undefined;
  write(value: string): void;
}

/**
 * Stores the token of a session where other tabs and the server's render can find it. Several tabs write at the same time, so a new token
 * is merged with the stored one, and never removes what another tab has seen. Only histories that this session has dropped are removed.
 *
 * @param slots storages, all of which are read and written
 */
export function tokenStorage(slots: readonly Slot[]): SessionStorage {
  let sessionToken: Token = [];
  const loadStored = (): SessionState | null => slots.map((slot) => decodeTokenCookie(slot.read())).reduce(mergeStates, null);
  return {
    load() {
      const state = loadStored();
      sessionToken = state === null ? [] : parseToken(state.token);
      return state;
    },
    save(state) {
      const next = parseToken(state.token);
      const retained = new Set(historiesOf(next));
      const dropped = new Set(historiesOf(sessionToken).filter((history) => !retained.has(history)));
      sessionToken = next;
      const storedState = loadStored();
      const rest = storedState === null ? [] : parseToken(storedState.token).filter(({ history }) => !dropped.has(history));
      const merged = mergeStates(state, { token: formatToken(rest), clock: storedState?.clock ?? null });
      for (const slot of slots) slot.write(encodeTokenCookie(merged ?? state));
    },
  };
}

/** Merges two states. If they contradict each other, the first one counts. */
function mergeStates(a: SessionState | null, b: SessionState | null): SessionState | null {
  if (a === null || b === null) return a ?? b;
  const clock = a.clock === null || (b.clock !== null && b.clock > a.clock) ? b.clock : a.clock;
  try {
    return { token: formatToken(mergeTokens(constraints(a), constraints(b))), clock };
  } catch (error) {
    if (error instanceof TokenError) return { ...a, clock };
    throw error;
  }
}

function constraints(state: SessionState): Token {
  return parseToken(state.token).filter(({ index }) => index > 0n);
}

/** Returns the storages of a browser: a cookie, which the server reads too, and localStorage as a copy. */
export function browserSlots(clusterId: string): readonly Slot[] {
  const name = tokenCookieName(clusterId);
  return [cookieSlot(name), localSlot(name)];
}

/** A cookie that both scripts and the server's render can read. It is not secret. */
export function cookieSlot(name: string): Slot {
  return {
    read: () => {
      const start = `${name}=`;
      return document.cookie
        .split('; ')
        .find((cookie) => cookie.startsWith(start))
        ?.slice(start.length);
    },
    write: (value) => {
      const secure = location.protocol === 'https:' ? '; Secure' : '';
      document.cookie = `${name}=${value}; Path=/; SameSite=Lax; Max-Age=31536000${secure}`;
    },
  };
}

function localSlot(name: string): Slot {
  return {
    read: () => {
      try {
        return localStorage.getItem(name) ?? undefined;
      } catch {
        // localStorage is disabled in this browser. The cookie is enough.
        return undefined;
      }
    },
    write: (value) => {
      try {
        localStorage.setItem(name, value);
      } catch {
        // localStorage is disabled or full. The cookie is enough.
      }
    },
  };
}
