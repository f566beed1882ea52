/** Finds the API keys whose expiry would surprise somebody. */
import type { WallMs } from '../../../clock/clock.ts';
import type { Connection } from '../../database.ts';

const DAY_MS = 86_400_000;
const LIMITS = {
  /** A key with a shorter life is meant to expire. */
  lifeMs: 7 * DAY_MS,
  /** A key counts as in use for this long, which covers a weekly job. */
  usedMs: 8 * DAY_MS,
  /** As for certificates: this long before the end, or in the last sixth of a shorter life. */
  warningMs: 14 * DAY_MS,
  lifeParts: 6,
};

export interface ExpiringKeys {
  readonly count: number;
  readonly firstMs: number;
}

/** Reads every key, and leaves out personal access tokens, which only their owners can replace. @returns null if there is none */
export function readExpiringKeys({ sqlite }: Connection, wallMs: WallMs): ExpiringKeys | null {
  const found = sqlite
    .prepare(
      `SELECT count(*) AS count, min(expires_at_ms) AS firstMs FROM api_keys
       WHERE expires_at_ms > @wallMs AND revoked_at_ms IS NULL AND person IS NULL
         AND last_used_at_ms > @wallMs - @usedMs AND expires_at_ms - created_at_ms > @lifeMs
         AND expires_at_ms - @wallMs <= min(@warningMs, (expires_at_ms - created_at_ms) / @lifeParts)`,
    )
    .get({ ...LIMITS, wallMs }) as ExpiringKeys;
  return found.count === 0 ? null : found;
}
