/**
 * The cost of groups in which nothing happens. Two clusters of three nodes run at the same time, one with the maximum number of groups
 * and one with a single group.
 */
import { until } from '../../testing/harness/until.ts';
import { GROUPS_MAX } from '../../server/shards/changes.ts';
import { type Spread, spreadOf } from '../stats.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import { makeGroups, settled } from '../subjects/groups.ts';
import { metricOf } from '../subjects/metrics.ts';
import { cpuMsOf, memoryMbOf } from '../usage.ts';
import type { Context, Expectation } from './context.ts';

const GROUPS = [1, GROUPS_MAX] as const;
const SECONDS = 10;
/** Largest relative difference between two measurements of the messages that an idle cluster sends. */
const STEADY = 0.1;
const POLL_MS = 2_000;
/** Processor time that the other groups may add, in thousandths of a processor for all three nodes together. */
const ADDED_CPU_MAX = 30;

/** Cost of three idle nodes together. */
export interface Idle {
  readonly groups: number;
  /** Milliseconds of processor time per second. */
  readonly cpu: Spread;
  readonly messagesPerSecond: Spread;
  readonly appendsPerSecond: Spread;
  readonly memoryMb: number;
}

interface Sample {
  readonly atMs: number;
  readonly cpuMs: number;
  readonly messages: number;
  readonly appends: number;
}

async function sampleOf(cluster: ConfmanCluster): Promise<Sample> {
  const texts = await Promise.all(cluster.nodes.map(async (node) => cluster.metrics(node)));
  const sum = (name: string): number => texts.reduce((total, text) => total + metricOf(text, name), 0);
  return {
    atMs: performance.now(),
    cpuMs: cluster.nodes.reduce((total, { pid }) => total + cpuMsOf(pid), 0),
    messages: sum('confman_peer_messages_sent_total'),
    appends: sum('confman_log_appends_total'),
  };
}

function perSecond(before: Sample, after: Sample, of: 'cpuMs' | 'messages' | 'appends'): number {
  return ((after[of] - before[of]) / (after.atMs - before.atMs)) * 1_000;
}

const pause = async (ms: number): Promise<void> =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });

/** Resolves when every state has been checkpointed, nodes no longer write, and the number of messages stays the same. */
async function untilIdle(cluster: ConfmanCluster): Promise<void> {
  const { length: groups } = await settled(cluster);
  for (const node of cluster.nodes)
    await until(`${node.id} has checkpointed its groups`, async () => {
      const checkpoints = metricOf(await cluster.metrics(node), 'confman_state_checkpoints_total');
      if (checkpoints < groups) throw new Error(`${checkpoints} of ${groups}`);
      return true;
    });
  let last = await sampleOf(cluster);
  let rate = Number.NaN;
  await until(
    'the cluster is idle',
    async () => {
      await pause(POLL_MS);
      const now = await sampleOf(cluster);
      const [before, appends] = [rate, perSecond(last, now, 'appends')];
      rate = perSecond(last, now, 'messages');
      last = now;
      if (appends > 0 || !(Math.abs(rate - before) <= STEADY * before)) throw new Error(`${appends} appends/s, ${rate} messages/s`);
      return true;
    },
    120_000,
  );
}

export async function measureIdleGroups({ processes, root, options, log }: Context): Promise<readonly Idle[]> {
  const clusters: ConfmanCluster[] = [];
  for (const groups of GROUPS) {
    log(`(idle-groups) a cluster with ${groups} groups`);
    const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
    await makeGroups(
      cluster,
      Array.from({ length: groups - 1 }, (_, at) => ({ id: `g${at + 1}` })),
    );
    clusters.push(cluster);
  }
  for (const cluster of clusters) await untilIdle(cluster);
  const samples: (readonly Sample[])[] = [await Promise.all(clusters.map(sampleOf))];
  for (let round = 1; round <= options.rounds; round += 1) {
    log(`(idle-groups) idle, round ${round}`);
    await pause(SECONDS * 1_000);
    samples.push(await Promise.all(clusters.map(sampleOf)));
  }
  const found = clusters.map((cluster, at) => {
    const rate = (of: 'cpuMs' | 'messages' | 'appends'): Spread =>
      spreadOf(samples.slice(1).map((now, round) => perSecond(samples[round]?.[at] as Sample, now[at] as Sample, of)));
    const memoryMb = cluster.nodes.reduce((total, { pid }) => total + memoryMbOf(pid), 0);
    return {
      groups: GROUPS[at] ?? 0,
      cpu: rate('cpuMs'),
      messagesPerSecond: rate('messages'),
      appendsPerSecond: rate('appends'),
      memoryMb,
    };
  });
  for (const cluster of clusters) await cluster.stop();
  return found;
}

export function expectIdleGroups([one, many]: readonly Idle[]): readonly Expectation[] {
  const measured = (many?.cpu.median ?? Number.NaN) - (one?.cpu.median ?? Number.NaN);
  return [
    {
      part: 'idle-groups',
      what: `${GROUPS_MAX - 1} idle groups more add less than ${ADDED_CPU_MAX} ms of processor time per second, over three nodes`,
      measured,
      met: measured < ADDED_CPU_MAX,
    },
  ];
}
