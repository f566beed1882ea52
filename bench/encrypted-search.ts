/** Measures a search in encrypted values on one real node, and the latency of lists beside it against the same lists alone. */
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { createClient } from '../lib/client/create-client.ts';

const ENTRIES = 50_000;
const BATCH = 125;
const ROUNDS = 5;
const ALONE_MS = 1500;

async function timeOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

function report(name: string, times: readonly number[]): void {
  const sorted = times.toSorted((a, b) => a - b);
  const at = (share: number): string | undefined => sorted[Math.floor(share * sorted.length)]?.toFixed(1);
  process.stdout.write(`${name}: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, ${times.length} samples\n`);
}

const folder = mkdtempSync(join(tmpdir(), 'confman-bench-keys-'));
writeFileSync(join(folder, 'keys'), randomBytes(32).toString('base64'));
const cluster = await RealCluster.start({ productDefaults: true, nodes: 1, flags: ['--encryption-key-file', join(folder, 'keys')] });
try {
  const client = createClient({ endpoints: [cluster.node('n1').url], key: cluster.adminKey });
  for (let from = 0; from < ENTRIES; from += BATCH)
    await client.config.batch('bench', {
      operations: Array.from({ length: BATCH }, (_, at) => ({ op: 'put', key: `k${from + at}`, value: randomBytes(512).toString('hex') })),
    });
  const search = async (): Promise<void> => {
    let scanned: number | undefined;
    for await (const { data } of client.search({ search: 'needle' }).pages()) scanned = data.progress?.scanned;
    if (scanned !== ENTRIES) throw new Error(`the search examined ${scanned} encrypted entries`);
  };
  // A list without values is never cached, so it needs the reader thread.
  const list = async (): Promise<unknown> => client.config.list('bench', { values: false, limit: 20 }).page();
  const [searches, alone, beside]: [number[], number[], number[]] = [[], [], []];
  for (let round = 0; round < ROUNDS; round += 1) {
    searches.push(await timeOf(search));
    for (const endMs = performance.now() + ALONE_MS; performance.now() < endMs;) alone.push(await timeOf(list));
    const ended = new AbortController();
    const lists = async (): Promise<void> => {
      while (!ended.signal.aborted) beside.push(await timeOf(list));
    };
    await Promise.all([search().finally(() => ended.abort()), lists()]);
  }
  report(`search in ${ENTRIES} values`, searches);
  report('list alone', alone);
  report('list beside a search', beside);
} finally {
  await cluster.stop();
  rmSync(folder, { recursive: true });
}
