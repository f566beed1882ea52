/** The loads of the realistic workload, and how one of them is put on a follower of a store. */
import type { Generator } from '../load/generator.ts';
import type { RequestPlan } from '../load/plan.ts';
import type { Part } from '../options.ts';
import { CPU, type Subject } from '../rounds.ts';
import { cpuMsOf, untilIdle } from '../usage.ts';
import type { Freshness, Store } from './stores.ts';

export const FEW_KEYS = 10_000;
export const MANY_KEYS = 100_000;

export interface Scenario {
  readonly part: Part;
  readonly title: string;
  readonly keys: number;
  readonly connections: number;
  readonly read: 'get' | 'list';
  readonly freshness: Freshness;
  /** Share of the requests that overwrite a key. */
  readonly writes: number;
  /** `all` adds Confman with a workload token to the stores; `confman` leaves the other stores out. */
  readonly subjects: 'all' | 'stores' | 'confman';
  /** Minimum number of requests per CPU second that is expected, as a multiple of etcd's. */
  readonly target?: number;
}

const READS = { keys: FEW_KEYS, connections: 64, read: 'get', freshness: 'local', writes: 0, subjects: 'stores' } as const;
export const POINT_READS: Scenario = { ...READS, part: 'reads', title: 'reads, 10,000 keys', subjects: 'all', target: 1.5 };
export const MIXED: Scenario = {
  ...READS,
  part: 'mixed',
  title: '90/10, 10,000 keys',
  freshness: 'fresh',
  writes: 0.1,
  subjects: 'all',
  target: 1.25,
};
export const MANY_READS: Scenario = { ...READS, part: 'reads-large', title: 'reads, 100,000 keys', keys: MANY_KEYS };

export const SCENARIOS: readonly Scenario[] = [
  POINT_READS,
  MIXED,
  { ...READS, part: 'mixed', title: '70/30, 10,000 keys', freshness: 'fresh', writes: 0.3, target: 0.9 },
  { ...READS, part: 'consistency', title: 'eventual reads', freshness: 'eventual', subjects: 'confman' },
  { ...READS, part: 'consistency', title: 'linearizable reads', freshness: 'linearizable', subjects: 'confman' },
  { ...READS, part: 'consistency', title: 'linearizable reads, one connection', freshness: 'linearizable', connections: 1, target: 0.8 },
  { ...READS, part: 'overwrites', title: 'overwrites, 10,000 keys', writes: 1, target: 1 },
  { ...READS, part: 'namespaces', title: 'namespaces of 100 entries', read: 'list' },
  MANY_READS,
  { ...READS, part: 'mixed-large', title: '90/10, 100,000 keys', keys: MANY_KEYS, freshness: 'fresh', writes: 0.1 },
  { ...READS, part: 'mixed-large', title: '70/30, 100,000 keys', keys: MANY_KEYS, freshness: 'fresh', writes: 0.3 },
];

export function planOf(store: Store, { read, freshness, keys, writes }: Scenario): RequestPlan {
  const numbers = { first: 0, count: keys, isRandom: true };
  if (writes === 1) return { ...store.put, ...numbers };
  return {
    ...store[read](freshness),
    ...numbers,
    token: store.token,
    writes: writes === 0 ? undefined : { share: writes, request: store.put },
  };
}

/** The CPU time of a measurement includes the background work that its writes leave behind, so that the next subject does not pay for it. */
export function subjectOf(generator: Generator, store: Store, scenario: Scenario, seconds: number): Subject {
  const pids = store.nodes.map(({ pid }) => pid);
  const run: Subject['run'] = async (connections) => {
    const leaderPort = await store.leaderPort();
    const leader = store.nodes.find(({ port }) => port === leaderPort);
    const follower = store.nodes.find((node) => node !== leader);
    if (leader === undefined || follower === undefined) throw new Error(`${store.name} has no leader`);
    const [allMs, leaderMs] = [cpuMsOf(...pids), cpuMsOf(leader.pid)];
    const load = await generator.run({ port: follower.port, connections, seconds, plan: planOf(store, scenario) });
    if (scenario.writes > 0) await untilIdle(pids, store.token === undefined ? 1 : 2);
    const perRequest = (ms: number): number => (ms * 1_000) / load.requests;
    return { load, extra: { [CPU]: perRequest(cpuMsOf(...pids) - allMs), 'at the leader': perRequest(cpuMsOf(leader.pid) - leaderMs) } };
  };
  return { name: store.name, run };
}
