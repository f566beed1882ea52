import { expect, test } from 'vitest';
import { ApiMetrics } from './api-metrics.ts';

const none = () => 0;

test('the first scrape has the delays of the event loop already, though nothing was measured before', async () => {
  const text = await new ApiMetrics({
    rollouts: () => [],
    webhooks: () => [],
    restarts: () => ({}),
    waiters: none,
    blockingQueries: none,
    readCache: () => ({ hits: 0, misses: 0, items: 0, bytes: 0, bytesMax: 0 }),
    belowFloor: none,
  }).text([]);
  const [, mean] = /^nodejs_eventloop_lag_mean_seconds (.+)$/m.exec(text) ?? [];
  expect(Number(mean)).toBeGreaterThan(0);
  expect(text).toMatch(/^process_cpu_seconds_total /m);
});
