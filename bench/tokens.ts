/**
 * Shows what version tokens buy: in each consistency mode, real clients with one shuffled list of endpoints make 90 % reads.
 * `npm run bench -- tokens`.
 */
import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createNodeClient, type NodeClient } from '../lib/client/node/create-node-client.ts';
import { CONSISTENCY_MODES, type ConsistencyMode } from '../lib/contract/model.ts';
import { assert, must } from '../lib/kernel/assert.ts';
import { atRate } from './load/at-rate.ts';
import { describeMachine } from './machine.ts';
import { whole } from './options.ts';
import { Processes } from './processes.ts';
import { inTurns } from './rounds.ts';
import { percentile } from './stats.ts';
import { ConfmanCluster, type ConfmanNode } from './subjects/confman.ts';
import { cpuMsOf } from './usage.ts';

const ROOT = join(import.meta.dirname, '..');
const READS_PER_WRITE = 9;
const KEYS = 1_000;
const VALUE_BYTES = 1_000;
const LEADER_SHARE_MAX = 0.4;

const TEXT = { type: 'string' } as const;
const { values } = parseArgs({ options: { clients: TEXT, rate: TEXT, rounds: TEXT, seconds: TEXT } });
const options = {
  // Chance then moves the leader's share of the clients by 1.6 percentage points (one standard deviation).
  clients: whole('clients', values.clients ?? '900'),
  rate: whole('rate', values.rate ?? '500'),
  rounds: whole('rounds', values.rounds ?? '4'),
  seconds: whole('seconds', values.seconds ?? '10'),
};

/** Whether a user's reads go through the client that has made the write. */
type Reader = 'same' | 'other';

/** What the rounds of one mode add up to. */
class Totals {
  /** Reads directly after a write, and those of them that returned an older value. */
  readonly firstReads: Record<Reader, { all: number; missed: number }> = { same: { all: 0, missed: 0 }, other: { all: 0, missed: 0 } };
  readonly latencyMs = { firstRead: [] as number[], read: [] as number[], write: [] as number[] };
  readonly cpuMs = { leader: 0, all: 0 };
  missedReads = 0;
  leaderReads = 0;
}

interface Setup {
  readonly cluster: ConfmanCluster;
  readonly leader: ConfmanNode;
  readonly clients: readonly NodeClient[];
}

let visits = 0;

/** A user writes a key, and then reads it. Every other user's requests each go through another client, as behind a load balancer. */
async function visit({ clients, leader }: Setup, mode: ConsistencyMode, totals: Totals): Promise<void> {
  const number = ++visits;
  const [namespace, key, value] = [`users-${number % 10}`, `k${number % KEYS}`, String(number).padStart(VALUE_BYTES, '0')];
  const reader: Reader = number % 2 === 0 ? 'same' : 'other';
  const writer = randomInt(clients.length);
  const configOf = (at: number): NodeClient['client']['config'] => must(clients[at % clients.length], 'there are clients').client.config;

  let startedMs = performance.now();
  const { token } = (await configOf(writer).put(namespace, key, { value })).meta;
  totals.latencyMs.write.push(performance.now() - startedMs);
  const minVersion = mode === 'read-your-writes' ? must(token, 'a write has a token') : undefined;
  for (let count = 0; count < READS_PER_WRITE; count++) {
    const config = configOf(reader === 'same' ? writer : writer + randomInt(1, clients.length));
    startedMs = performance.now();
    const { data, meta } = await config.get(namespace, key, { consistency: mode, minVersion });
    const tookMs = performance.now() - startedMs;
    assert(meta.consistency === mode, () => `a read was served as ${meta.consistency}`);
    const missed = Number(Number(data.value) < number);
    totals.latencyMs.read.push(tookMs);
    totals.missedReads += missed;
    if (must(meta.replicas[0], 'a read names its node').node === leader.id) totals.leaderReads += 1;
    if (count > 0) continue;
    totals.latencyMs.firstRead.push(tookMs);
    totals.firstReads[reader].all += 1;
    totals.firstReads[reader].missed += missed;
  }
}

async function measureRound(setup: Setup, mode: ConsistencyMode, totals: Totals): Promise<void> {
  const { cluster, leader } = setup;
  const cpuMs = (): Totals['cpuMs'] => ({ leader: cpuMsOf(leader.pid), all: cpuMsOf(...cluster.nodes.map(({ pid }) => pid)) });
  const before = cpuMs();
  await atRate(options.rate / (1 + READS_PER_WRITE), options.seconds, async () => visit(setup, mode, totals));
  const after = cpuMs();
  totals.cpuMs.leader += after.leader - before.leader;
  totals.cpuMs.all += after.all - before.all;
  assert((await cluster.roles()).leader.id === leader.id, 'the leader has stayed the same');
}

async function prepare(processes: Processes): Promise<Setup> {
  const cluster = await ConfmanCluster.start(processes, { root: ROOT, web: false, entryPoint: 'node' });
  const endpoints = cluster.nodes.map(({ port }) => `http://127.0.0.1:${port}`);
  const clients = Array.from({ length: options.clients }, (_, at) =>
    createNodeClient({ endpoints, endpointOrder: 'random', key: cluster.adminKey, name: `instance-${at}` }),
  );
  processes.atEnd(async () => void (await Promise.all(clients.map(async (client) => client.close()))));
  // Creates every key, and opens the connection of every client.
  for (let at = 0; at < Math.max(KEYS, clients.length); at++)
    await clients[at % clients.length]?.client.config.put(`users-${at % 10}`, `k${at % KEYS}`, { value: '0' });
  return { cluster, clients, leader: (await cluster.roles()).leader };
}

const percent = (part: number, all: number): string => `${((100 * part) / all).toFixed(1)} %`;

function latencyOf(ms: readonly number[]): string {
  const sorted = ms.toSorted((a, b) => a - b);
  return [0.5, 0.99].map((part) => percentile(sorted, part).toFixed(1)).join('; ');
}

function rowOf(mode: ConsistencyMode, { firstReads, latencyMs, cpuMs, missedReads, leaderReads }: Totals): readonly string[] {
  const reads = latencyMs.read.length;
  return [
    `\`${mode}\``,
    `${missedReads} of ${reads}`,
    [firstReads.same, firstReads.other].map(({ missed, all }) => percent(missed, all)).join('; '),
    `${percent(leaderReads, reads)}; ${percent(cpuMs.leader, cpuMs.all)}`,
    ((1000 * cpuMs.all) / (reads + latencyMs.write.length)).toFixed(0),
    ...[latencyMs.read, latencyMs.firstRead, latencyMs.write].map(latencyOf),
  ];
}

const HEADINGS = [
  'Mode',
  'Reads that missed their own write',
  'First reads that missed it: same client; another',
  "Leader's share: reads; CPU time",
  'CPU per request, µs',
  'Read, ms: p50; p99',
  'First read, ms',
  'Write, ms',
];

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const processes = new Processes();
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
  process.once(signal, () => void processes.end().then(() => process.exit(130)));
try {
  assert(options.clients > 1, 'there are several clients');
  print(JSON.stringify({ ...describeMachine(ROOT), ...options }));
  const setup = await prepare(processes);
  // A round that warms up the nodes and the clients.
  for (const mode of CONSISTENCY_MODES) await measureRound(setup, mode, new Totals());
  const results = new Map(CONSISTENCY_MODES.map((mode) => [mode, new Totals()]));
  for (const [mode, totals] of inTurns([...results], options.rounds)) await measureRound(setup, mode, totals);
  for (const row of [HEADINGS, HEADINGS.map(() => '---'), ...[...results].map(([mode, totals]) => rowOf(mode, totals))])
    print(`| ${row.join(' | ')} |`);
  const { missedReads, leaderReads, latencyMs } = must(results.get('read-your-writes'), 'that mode was measured');
  const isMet = missedReads === 0 && leaderReads <= LEADER_SHARE_MAX * latencyMs.read.length;
  print(`\nWith tokens, no read misses its write, and the leader serves at most ${100 * LEADER_SHARE_MAX} %: ${isMet ? 'yes' : 'NO'}`);
} finally {
  await processes.end();
}
