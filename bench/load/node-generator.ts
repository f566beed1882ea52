/**
 * Generates load if wrk is not installed. This module runs in its own process, and handles one load at a time. It saturates earlier than
 * wrk.
 */
import { percentile } from '../stats.ts';
import { Connection, headerOf } from './connection.ts';
import type { Load, LoadResult } from './plan.ts';
import { filled, requestsByTurns, requestText } from './plan.ts';

const indexOf = (token: string): number => Number(/:(\d+)/.exec(token)?.[1]);

async function run({ port, connections, seconds, plan }: Load): Promise<LoadResult> {
  const requests = requestsByTurns(plan, port);
  const write = plan.writes === undefined ? '' : requestText(plan.writes.request, port);
  let { token = '' } = plan;
  const timesMs: number[] = [];
  let errors = 0;
  let next = 0;
  const startedMs = performance.now();
  const endMs = startedMs + seconds * 1_000;
  const client = async (): Promise<void> => {
    const connection = await Connection.open(port);
    while (performance.now() < endMs) {
      const n = plan.first + (plan.isRandom === true ? Math.floor(Math.random() * plan.count) : next % plan.count);
      const text = Math.random() < (plan.writes?.share ?? 0) ? write : (requests[next % requests.length] ?? '');
      next += 1;
      const { status, head, ms } = await connection.send(filled(text, { n, serial: next, token }));
      const received = write === '' ? null : headerOf(head, 'x-confman-token');
      if (received !== null && indexOf(received) > indexOf(token)) token = received;
      timesMs.push(ms);
      if (status >= 400) errors += 1;
    }
    connection.close();
  };
  await Promise.all(
    Array.from({ length: connections }, async () =>
      client().catch(() => {
        errors += 1;
      }),
    ),
  );
  const sorted = timesMs.toSorted((a, b) => a - b);
  const perSecond = sorted.length / ((performance.now() - startedMs) / 1_000);
  return { requests: sorted.length, perSecond, errors, p50Ms: percentile(sorted, 0.5), p99Ms: percentile(sorted, 0.99) };
}

process.on('message', (load: Load) => {
  void run(load).then((result) => process.send?.(result));
});
