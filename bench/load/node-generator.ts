/** Generates load over HTTP/1.1 or gRPC, in its own process, one load at a time. It saturates earlier than wrk. */
import { percentile } from '../stats.ts';
import { type Client, hasSucceeded, openClient } from './client.ts';
import { headerOf } from './connection.ts';
import { type Load, type LoadResult, requestsByTurns } from './plan.ts';

const indexOf = (token: string): number => Number(/:(\d+)/.exec(token)?.[1]);

async function run({ port, connections, seconds, plan }: Load): Promise<LoadResult> {
  const requests = requestsByTurns(plan);
  const { writes } = plan;
  let { token = '' } = plan;
  const timesMs: number[] = [];
  let errors = 0;
  let next = 0;
  const opened = Array.from({ length: connections }, async () => openClient(port, plan));
  // Handshakes of TLS would take a large share of a short measurement.
  await Promise.allSettled(opened);
  const startedMs = performance.now();
  const endMs = startedMs + seconds * 1_000;
  const client = async (connection: Client): Promise<void> => {
    while (performance.now() < endMs) {
      const n = plan.first + (plan.isRandom === true ? Math.floor(Math.random() * plan.count) : next % plan.count);
      const request = writes !== undefined && Math.random() < writes.share ? writes.request : (requests[next % requests.length] ?? plan);
      next += 1;
      const response = await connection.send(request, { n, serial: next, token });
      const received = writes === undefined ? null : headerOf(response.head, 'x-confman-token');
      if (received !== null && received !== token && indexOf(received) > indexOf(token)) token = received;
      timesMs.push(response.ms);
      if (!hasSucceeded(request, response)) errors += 1;
    }
    connection.close();
  };
  await Promise.all(
    opened.map(async (connection) =>
      connection.then(client).catch(() => {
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
