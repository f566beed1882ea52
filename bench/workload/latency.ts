/** Latencies below saturation: lone writes at one follower, each read back at the other, which also serves reads at a fixed rate. */
import { randomInt } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { must } from '../../lib/kernel/assert.ts';
import { atRate } from '../load/at-rate.ts';
import { type Client, openClient, sendChecked } from '../load/client.ts';
import { headerOf } from '../load/connection.ts';
import type { Context } from '../parts/context.ts';
import { inTurns } from '../rounds.ts';
import { percentile, ratioOf, type Spread, spreadOf } from '../stats.ts';
import { untilIdle } from '../usage.ts';
import { FEW_KEYS, MIXED, planOf } from './scenarios.ts';
import type { Store } from './stores.ts';

const WRITE_PAUSE_MS = 20;
const READS_PER_SECOND = 500;
const READ_CONNECTIONS = 16;
const WARM_UP_SECONDS = 4;
/** A round lasts this multiple of `--seconds`, because a second has only about 40 writes. */
const DURATION_FACTOR = 2;
const REQUESTS = ['lone write', 'its read', 'other reads'] as const;

type TimesMs = Record<(typeof REQUESTS)[number], number[]>;

/** The percentiles are those of all rounds together. */
export interface RequestLatency {
  readonly request: keyof TimesMs;
  readonly name: string;
  readonly samples: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** This store's median in each round, as a multiple of the first store's; null for the first. */
  readonly ratio: Spread | null;
}

async function followerPorts(store: Store): Promise<{ readonly writing: number; readonly reading: number }> {
  const leaderPort = await store.leaderPort();
  const [first, second] = store.nodes.filter(({ port }) => port !== leaderPort);
  return { writing: must(first, 'there is a follower').port, reading: must(second, 'there are two followers').port };
}

async function measureRound(store: Store, seconds: number): Promise<TimesMs> {
  const { writing, reading } = await followerPorts(store);
  const get = store.get('fresh');
  const writer = await openClient(writing, store.put);
  const idleReaders = await Promise.all(Array.from({ length: READ_CONNECTIONS }, async () => openClient(reading, get)));
  const waiting: ((reader: Client) => void)[] = [];
  const times: TimesMs = { 'lone write': [], 'its read': [], 'other reads': [] };
  let { token } = store;
  let serial = 0;
  // The wait for a free connection counts, so that a stall shows in every read that it delays.
  const read = async (request: keyof TimesMs, n: number): Promise<void> => {
    const startedMs = performance.now();
    const reader =
      idleReaders.shift() ??
      (await new Promise<Client>((resolve) => {
        waiting.push(resolve);
      }));
    try {
      await sendChecked(reader, get, { n, serial: ++serial, token });
      times[request].push(performance.now() - startedMs);
    } finally {
      const next = waiting.shift();
      if (next === undefined) idleReaders.push(reader);
      else next(reader);
    }
  };
  const write = async (): Promise<void> => {
    for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs; await pause(WRITE_PAUSE_MS)) {
      const n = randomInt(FEW_KEYS);
      const { head, ms } = await sendChecked(writer, store.put, { n, serial: ++serial });
      times['lone write'].push(ms);
      token = headerOf(head, 'x-confman-token') ?? undefined;
      await read('its read', n);
    }
  };
  await Promise.all([write(), atRate(READS_PER_SECOND, seconds, async () => read('other reads', randomInt(FEW_KEYS)))]);
  for (const client of [writer, ...idleReaders]) client.close();
  return times;
}

export async function measureLatency({ generator, options, log }: Context, stores: readonly Store[]): Promise<readonly RequestLatency[]> {
  log('(latency) lone writes, and reads at a fixed rate');
  for (const store of stores) {
    // No other part sends requests to this follower.
    const { reading: port } = await followerPorts(store);
    await generator.run({ port, connections: MIXED.connections, seconds: WARM_UP_SECONDS, plan: planOf(store, MIXED) });
    const pids = store.nodes.map(({ pid }) => pid);
    await untilIdle(pids, 2);
    await measureRound(store, 1);
  }
  const subjects = stores.map((store) => ({ store, rounds: [] as TimesMs[] }));
  for (const { store, rounds } of inTurns(subjects, options.rounds))
    rounds.push(await measureRound(store, DURATION_FACTOR * options.seconds));
  return REQUESTS.flatMap((request) => {
    const medians = subjects.map(({ rounds }) => rounds.map((times) => spreadOf(times[request]).median));
    return subjects.map(({ store: { name }, rounds }, at) => {
      const sorted = rounds.flatMap((times) => times[request]).toSorted((a, b) => a - b);
      const ratio = at === 0 ? null : ratioOf(medians[at] ?? [], medians[0] ?? []);
      return { request, name, samples: sorted.length, p50Ms: percentile(sorted, 0.5), p99Ms: percentile(sorted, 0.99), ratio };
    });
  });
}
