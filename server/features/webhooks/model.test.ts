import { expect, test } from 'vitest';
import { afterAttempt, DAY_MS } from './model.ts';

const NOW_MS = Date.UTC(2026, 0, 5, 12);

test.each([
  [undefined, 5_000],
  ['1', 5_000],
  ['120', 120_000],
  ['99999999999', DAY_MS],
  ['Mon, 05 Jan 2026 12:10:00 GMT', 600_000],
  ['Monday, 05-Jan-26 12:10:00 GMT', 600_000],
  ['Mon Jan  5 12:10:00 2026', 600_000],
  ['Mon, 05 Jan 2026 11:00:00 GMT', 5_000],
  ['-1', 5_000],
  ['soon', 5_000],
])('a first failure with Retry-After %s is retried after %i ms', (retryAfter, waitMs) => {
  const delivery = { id: 'msg_1', type: 'config.created', time: '', ok: false, status: 429, error: null };
  const { failure } = afterAttempt({ cursors: {}, deliveries: [], failure: null }, { delivery, retryAfter }, 1, NOW_MS);
  expect(failure?.retryAtMs).toBe(NOW_MS + waitMs);
});
