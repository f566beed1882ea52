import { Histogram, Registry } from 'prom-client';
import { expect, test, vi } from 'vitest';
import { renderMetrics } from './families.ts';
import { RequestDurations } from './request-durations.ts';

test('durations are printed as the histogram of the library prints them', async () => {
  const description = { name: 'request_seconds', help: 'Durations' };
  const buckets = [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30];
  const theirs = new Registry();
  const durations = new RequestDurations();
  const histogram = new Histogram({ ...description, labelNames: ['method', 'route', 'status'], buckets, registers: [theirs] });
  const now = vi.spyOn(performance, 'now');
  for (const [at, ms] of [0, 0.1, 0.2, 1, 7, 30_000, 60_000].entries()) {
    const [method, status] = at % 2 === 0 ? ['GET', 200] : ['PUT', 409];
    now.mockReturnValue(ms);
    durations.of(method, '/a/:b', status).record(0);
    histogram.observe({ method, route: '/a/:b', status: String(status) }, ms / 1000);
  }
  expect(await renderMetrics([durations.family(description)], new Registry())).toBe(await theirs.metrics());
});
