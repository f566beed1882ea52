/**
 * Whether a large copy of the state disturbs the cluster: elections, terms, and the lateness of the consensus loops during the copy.
 */
import { RealCluster } from '../../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../../e2e/cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { untilCompactedPast, electionStatsOf, metricsOf, msUntilApplied } from '../subjects/faulty-cluster.ts';
import { metricOf } from '../subjects/metrics.ts';
import type { Context, Expectation } from './context.ts';

const VALUE_BYTES = 1_000_000;
const VALUES_PER_BATCH = 4;
const ELECTION_TIMEOUT_MS = 1_000;
/** Pause before the copy. A node reports its lateness over the last minute, which must not include earlier work. */
const QUIET_MS = 60_000;

export interface LargeSnapshot {
  readonly stateMb: number;
  readonly ms: number;
  readonly elections: number;
  readonly termBefore: number;
  readonly termAfter: number;
  /** 99th percentile of the lateness, for the leader or the other follower, whichever is later. */
  readonly lateP99Ms: number;
  readonly lateMaxMs: number;
  /** Number of writes that were acknowledged during the copy. `slowestWriteMs` is the duration of the slowest one. */
  readonly writes: number;
  readonly slowestWriteMs: number;
}

async function fill(cluster: RealCluster, leader: NodeProcess, megabytes: number): Promise<void> {
  const random = (): string => Array.from({ length: 1_000 }, () => Math.random().toString(36).slice(2, 12).padEnd(10, 'x')).join('');
  for (let written = 0; written < megabytes; written += VALUES_PER_BATCH) {
    const operations = Array.from({ length: VALUES_PER_BATCH }, (_, at) => ({
      op: 'put',
      key: `v${written + at}`,
      value: random().repeat(VALUE_BYTES / 10_000),
    }));
    const body = { operations };
    const { status, text } = await cluster.api(leader, '/namespaces/bench/batch', {
      method: 'POST',
      body,
      headers: { 'x-confman-max-wait': '30s' },
    });
    if (status !== 200) throw new Error(`a batch was answered with ${status}: ${text}`);
  }
}

export async function measureLargeSnapshot({ options, log }: Context): Promise<LargeSnapshot> {
  log(`(snapshot) a copy of ${options.copyMb} MB`);
  const cluster = await RealCluster.start({
    productDefaults: true,
    compares: true,
    flags: ['--log-tail-entries', '2', '--checkpoint-interval', '1s'],
  });
  try {
    const leader = await cluster.leader();
    const [follower, other] = cluster.others(leader) as [NodeProcess, NodeProcess];
    await follower.kill();
    await fill(cluster, leader, options.copyMb);
    const target = metricOf(await metricsOf(cluster, leader), 'confman_raft_commit_index');
    await msUntilApplied(cluster, other, target);
    await untilCompactedPast(cluster, leader, target / 2);
    log('(snapshot) a minute of quiet, so that what is reported is of the copy alone');
    await new Promise((resolve) => {
      setTimeout(resolve, QUIET_MS);
    });
    return await copy(cluster, leader, follower, other, { target, stateMb: options.copyMb });
  } finally {
    await cluster.stop();
  }
}

async function copy(
  cluster: RealCluster,
  leader: NodeProcess,
  follower: NodeProcess,
  other: NodeProcess,
  { target, stateMb }: { readonly target: number; readonly stateMb: number },
): Promise<LargeSnapshot> {
  const before = await electionStatsOf(cluster, leader);
  const writes: number[] = [];
  const copying = { active: true };
  const writer = (async () => {
    while (copying.active) {
      const startMs = performance.now();
      const { status } = await cluster.put(leader, 'bench', 'beat', String(startMs), { headers: { 'x-confman-max-wait': '30s' } });
      if (status < 300) writes.push(performance.now() - startMs);
    }
  })();
  const startMs = performance.now();
  follower.start();
  await until('it listens', () => follower.logged('listening').length > 0);
  await msUntilApplied(cluster, follower, target);
  const ms = performance.now() - startMs;
  const late = await Promise.all(
    [leader, other].map(async (node) => {
      const text = await metricsOf(cluster, node);
      return [0.99, 1].map((quantile) => metricOf(text, 'confman_loop_lateness_ms', `quantile="${quantile}"`));
    }),
  );
  copying.active = false;
  await writer;
  const after = await electionStatsOf(cluster, leader);
  return {
    stateMb,
    ms,
    elections: after.elections - before.elections,
    termBefore: before.term,
    termAfter: after.term,
    lateP99Ms: Math.max(...late.map(([p99 = Number.NaN]) => p99)),
    lateMaxMs: Math.max(...late.map(([, most = Number.NaN]) => most)),
    writes: writes.length,
    slowestWriteMs: Math.max(...writes),
  };
}

export function expectLargeSnapshot({ termBefore, termAfter, lateMaxMs }: LargeSnapshot): readonly Expectation[] {
  return [
    { part: 'snapshot', what: 'no new term while a large copy is sent', measured: termAfter - termBefore, met: termAfter === termBefore },
    {
      part: 'snapshot',
      what: `no consensus loop later than an election timeout, ${ELECTION_TIMEOUT_MS} ms`,
      measured: lateMaxMs,
      met: lateMaxMs < ELECTION_TIMEOUT_MS,
    },
  ];
}
