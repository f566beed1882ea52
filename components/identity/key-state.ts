import type { ApiKey } from '../../lib/contract/model.ts';

export type KeyState = 'active' | 'soon' | 'expired' | 'revoked';

export const USE_DELAY_HINT = 'Uses of about the last ten minutes may not be recorded yet';

const EXPIRES_SOON_MS = 7 * 86_400_000;

/** State of a key: whether it is in force, and for how much longer. */
export function keyState({ expiresAt, revokedAt }: Pick<ApiKey, 'expiresAt' | 'revokedAt'>, nowMs: number): KeyState {
  if (revokedAt !== null) return 'revoked';
  if (expiresAt === null) return 'active';
  const leftMs = Date.parse(expiresAt) - nowMs;
  return leftMs <= 0 ? 'expired' : leftMs <= EXPIRES_SOON_MS ? 'soon' : 'active';
}

export type Lifetime = 'never' | 'week' | 'month' | 'quarter' | 'year' | 'date';

const DAYS: Readonly<Record<Exclude<Lifetime, 'never' | 'date'>, number>> = { week: 7, month: 30, quarter: 90, year: 365 };

/**
 * Returns when a new key expires; null if it never does.
 *
 * @param day such as `2026-12-31`, for the lifetime `date`. The key expires at the end of that day in UTC
 * @returns undefined if the day does not exist or has passed
 */
export function expiryOf(lifetime: Lifetime, day: string, nowMs: number): string | null | undefined {
  if (lifetime === 'never') return null;
  if (lifetime !== 'date') return new Date(nowMs + DAYS[lifetime] * 86_400_000).toISOString();
  const end = /^\d{4}-\d{2}-\d{2}$/.test(day) ? Date.parse(`${day}T23:59:59.999Z`) : Number.NaN;
  if (Number.isNaN(end) || end <= nowMs) return undefined;
  const expiry = new Date(end).toISOString();
  // JavaScript moves a day that the month does not have, such as 31 June, into the next month.
  return expiry.startsWith(day) ? expiry : undefined;
}
