/** Writes the largest batches back to back through a follower of three nodes with default settings. Fails if there is an election. */
import { randomBytes } from 'node:crypto';
import { parseArgs } from 'node:util';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { BATCH_BYTES_MAX, BATCH_OPERATIONS_MAX } from '../lib/contract/batch-limits.ts';
import { must } from '../lib/kernel/assert.ts';
import { spreadOf } from './stats.ts';

const KEY_CHARS = 16;
const CASES = [
  { count: 128, writers: 1 },
  { count: BATCH_OPERATIONS_MAX, writers: 1 },
  { count: BATCH_OPERATIONS_MAX, writers: 4 },
  { count: BATCH_OPERATIONS_MAX + 1, writers: 1 },
] as const;

const batches = Number(parseArgs({ options: { batches: { type: 'string', default: '40' } } }).values.batches);

function operationsOf(count: number): readonly object[] {
  const chars = Math.floor(BATCH_BYTES_MAX / count) - KEY_CHARS;
  return Array.from({ length: count }, (_, at) => ({
    op: 'put',
    key: String(at).padStart(KEY_CHARS, 'k'),
    value: randomBytes(chars).toString('base64').slice(0, chars),
  }));
}

const cluster = await RealCluster.start({ productDefaults: true });
try {
  const follower = must(cluster.others(await cluster.leader())[0], 'three nodes have a follower');
  const headers = { 'x-confman-max-wait': '30s' };
  const currentTerm = async (): Promise<number> =>
    Number.parseInt(String((await cluster.put(follower, 'probe', 'k', 'v', { headers })).json['version']), 10);
  for (const { count, writers } of CASES) {
    const [termBefore, body] = [await currentTerm(), { operations: operationsOf(count) }];
    const isTooLarge = count > BATCH_OPERATIONS_MAX;
    const times: number[] = [];
    const write = async (): Promise<void> => {
      for (let sent = 0; sent < batches; sent += writers) {
        const startedMs = performance.now();
        const { status, json, text } = await cluster.api(follower, '/namespaces/large/batch', { method: 'POST', headers, body });
        if (isTooLarge ? json['code'] !== 'invalid-body' : status !== 200) throw new Error(text);
        times.push(performance.now() - startedMs);
      }
    };
    await Promise.all(Array.from({ length: writers }, write));
    const { median, max } = spreadOf(times);
    const elections = (await currentTerm()) - termBefore;
    const title = `${times.length} batches of ${count} keys and 4 MiB, ${writers} at a time${isTooLarge ? ', refused' : ''}`;
    process.stdout.write(`${title}: p50 ${median.toFixed(0)} ms, max ${max.toFixed(0)} ms, ${elections} elections\n`);
    if (elections !== 0) process.exitCode = 1;
  }
} finally {
  await cluster.stop();
}
