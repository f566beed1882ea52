/**
 * Returns an exponential backoff without jitter: `baseMs`, doubled with every retry, up to `maxMs`.
 *
 * @param retry counted from 0
 */
export function backoffMs(retry: number, baseMs: number, maxMs: number): number {
  // The exponent is capped because 0 times Infinity is NaN.
  return Math.min(maxMs, baseMs * 2 ** Math.min(retry, 30));
}
