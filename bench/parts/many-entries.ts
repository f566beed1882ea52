/**
 * A million entries: loading them, searching for a rare word, and deleting a namespace of 300 000 entries while a client writes to
 * another one.
 */
import { paddedNumber } from '../load/plan.ts';
import { percentile, spreadOf } from '../stats.ts';
import { ConfmanCluster, type ConfmanNode } from '../subjects/confman.ts';
import { IDLE_WINDOW_MS, memoryMbOf, untilIdle } from '../usage.ts';
import type { Context, Expectation } from './context.ts';

const LARGE = { namespace: 'large', share: 0.3 } as const;
const ENTRIES_PER_NAMESPACE = 20_000;
const VALUE_CHARS = 290;
const RARE = 'xylophone';
const RARE_ENTRIES = 5;
const WORDS = ['alpha', 'beta', 'gamma', 'delta', 'epsilon', 'zeta', 'eta', 'theta', 'iota', 'kappa'] as const;
const BATCH = 128;
const LOADERS = 6;
const READ_SECONDS = 20;
const SEARCHES = 25;
const IDLE_WINDOWS = 2;
const WATCHED_MS = 30_000;
/** Pause between two writes of the client that writes during the deletion. */
const WRITE_PAUSE_MS = 5;

export interface Latency {
  readonly p50: number;
  readonly p99: number;
  readonly most: number;
}

export interface ManyEntries {
  readonly entries: number;
  readonly loadSeconds: number;
  /** Time from the first search, right after the last write, until the index is complete. */
  readonly indexSeconds: number;
  /** Duration of a search for a word that five entries contain. */
  readonly searchMs: Latency;
  /** Resident memory of each node, after random reads have filled the cache of one. */
  readonly memoryMb: readonly number[];
  readonly deleted: number;
  readonly deletionMs: number;
  /** Duration of writes to another namespace before the deletion. `during` is the same from the beginning of the deletion. */
  readonly before: Latency;
  readonly during: Latency;
  readonly sameLeader: boolean;
}

interface SearchResponse {
  readonly items: readonly unknown[];
  readonly nextCursor: string | null;
}

/** Returns a text of about ten words, which no other entry has in this order. */
function textOf(n: number, isRare: boolean): string {
  let text = isRare ? `${RARE} ` : '';
  for (let x = n + 1; text.length < VALUE_CHARS;) {
    x = (x * 1_103_515_245 + 12_345) % 2 ** 31;
    text += `${WORDS[x % WORDS.length]}${(x % 977).toString(36)} `;
  }
  return text;
}

const pause = async (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

function latencyOf(ms: readonly number[]): Latency {
  const { median: p50, max: most } = spreadOf(ms);
  const p99 = percentile(
    ms.toSorted((a, b) => a - b),
    0.99,
  );
  return { p50, p99, most };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now();
  await work();
  return performance.now() - startedMs;
}

async function load(cluster: ConfmanCluster, leader: ConfmanNode, entries: number): Promise<void> {
  const largeEnd = Math.round(entries * LARGE.share);
  const namespaceOf = (n: number): string => (n < largeEnd ? LARGE.namespace : `other-${Math.floor(n / ENTRIES_PER_NAMESPACE)}`);
  let next = 0;
  const take = (): readonly number[] => {
    const from = next;
    while (next < entries && next - from < BATCH && namespaceOf(next) === namespaceOf(from)) next += 1;
    return Array.from({ length: next - from }, (_, at) => from + at);
  };
  const loader = async (): Promise<void> => {
    for (let some = take(); some.length > 0; some = take()) {
      const operations = some.map((n) => {
        const isRare = n % Math.ceil(entries / RARE_ENTRIES) === 0;
        return { op: 'put', key: `key-${paddedNumber(n)}`, value: textOf(n, isRare) };
      });
      await cluster.request(leader, `/namespaces/${namespaceOf(some[0] ?? 0)}/batch`, { method: 'POST', body: { operations } });
    }
  };
  await Promise.all(Array.from({ length: LOADERS }, loader));
}

export async function measureManyEntries({ processes, generator, root, log, options }: Context): Promise<ManyEntries> {
  const { entries } = options;
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  const { leader, follower } = await cluster.roles();
  log(`(million) loading ${entries} entries`);
  const loadSeconds = (await timed(async () => load(cluster, leader, entries))) / 1_000;

  log('(million) a rare word');
  const search = async (): Promise<SearchResponse> => cluster.request(follower, `/configs?search=${RARE}&limit=100`);
  const untilIdleMs = await timed(async () => {
    for (let found = await search(); found.items.length === 0 || found.nextCursor !== null; found = await search()) await pause(1_000);
    // Searches use the index before it has the last few thousand entries.
    await untilIdle([follower.pid], IDLE_WINDOWS);
  });
  const indexSeconds = (untilIdleMs - IDLE_WINDOWS * IDLE_WINDOW_MS) / 1_000;
  const searches: number[] = [];
  while (searches.length < SEARCHES) searches.push(await timed(search));

  const path = `/api/v1/namespaces/${LARGE.namespace}/config/key-{n}`;
  const plan = { method: 'GET', path, headers: cluster.headers, first: 0, count: Math.round(entries * LARGE.share), isRandom: true };
  await generator.run({ port: follower.port, connections: 64, seconds: READ_SECONDS, plan });
  const memoryMb = cluster.nodes.map(({ pid }) => memoryMbOf(pid));

  log('(million) deleting a namespace');
  let writes: number[] = [];
  const over = new AbortController();
  const writer = (async () => {
    for (let n = 0; !over.signal.aborted; n += 1) {
      writes.push(
        await timed(async () => cluster.request(leader, `/namespaces/side/config/k${n % 100}`, { method: 'PUT', body: { value: 'v' } })),
      );
      await pause(WRITE_PAUSE_MS);
    }
  })();
  await pause(WATCHED_MS);
  const before = latencyOf(writes);
  writes = [];
  let deleted = 0;
  const deletionMs = await timed(async () => {
    const target = `/namespaces/${LARGE.namespace}?confirm=${LARGE.namespace}`;
    ({ entriesDeleted: deleted } = await cluster.request<{ entriesDeleted: number }>(leader, target, { method: 'DELETE' }));
  });
  await pause(WATCHED_MS);
  over.abort();
  await writer;
  const sameLeader = (await cluster.roles()).leader.id === leader.id;
  await cluster.stop();
  const searchMs = latencyOf(searches);
  return { entries, loadSeconds, indexSeconds, memoryMb, searchMs, deleted, deletionMs, before, during: latencyOf(writes), sameLeader };
}

export function expectManyEntries({ memoryMb, searchMs, before, during, sameLeader }: ManyEntries): readonly Expectation[] {
  const slower = during.p99 / before.p99;
  const mostMb = Math.max(...memoryMb);
  return [
    { part: 'million', what: 'MB per node, at most 400', measured: mostMb, met: mostMb <= 400 },
    { part: 'million', what: 'ms for a rare word, under 100', measured: searchMs.most, met: searchMs.most < 100 },
    { part: 'million', what: 'p99 of other writes while a namespace is deleted, under twice of before', measured: slower, met: slower < 2 },
    { part: 'million', what: 'leaders lost by the deletion, none', measured: sameLeader ? 0 : 1, met: sameLeader },
  ];
}
