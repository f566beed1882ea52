/** Durable writes on three nodes with their fsyncs per write, compared with etcd under the same load generator. */
import type { LoadResult, RequestPlan } from '../load/plan.ts';
import { putPlan, VALUE } from '../payload.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import { putCall } from '../subjects/etcd-calls.ts';
import { type EtcdCluster, etcdVersion, startEtcd } from '../subjects/etcd.ts';
import { metricOf } from '../subjects/metrics.ts';
import type { Context, Expectation } from './context.ts';

const CLIENTS = [1, 16, 64, 256] as const;
/**
 * Loads before the measurement, by clients and seconds. Code is compiled only after thousands of calls, and a single client uses other parts
 * of it than many do.
 */
const WARM_UPS = [
  [16, 3],
  [1, 10],
] as const;
/** Number of keys. No run writes so many, so every key is new. */
const KEYS_MAX = 1_000_000;
const BATCHED_BELOW = 0.5;

export const WRITES = { confman: 'confman', etcd: 'etcd', against: 'other checkout' } as const;
export const FSYNCS = 'fsyncs per write';

/** A subject with control over how long it is put under load. */
interface Loaded extends Subject {
  readonly load: (connections: number, seconds: number) => ReturnType<Subject['run']>;
}

export interface Writes {
  /** A single client of nodes that were just started. */
  readonly started: Point;
  readonly points: readonly Point[];
  /** Version of etcd; null if it is not installed. */
  readonly etcd: string | null;
}

export async function measureWrites(context: Context): Promise<Writes> {
  const { options, root, processes } = context;
  const version = await etcdVersion();
  const etcd = version === null ? null : await startEtcd(processes, version);
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node' });
  const against =
    options.against === null ? null : await ConfmanCluster.start(processes, { root: options.against, web: false, entryPoint: 'node' });
  const subjects = [
    confmanSubject(context, WRITES.confman, cluster),
    ...(etcd === null ? [] : [etcdSubject(context, etcd)]),
    ...(against === null ? [] : [confmanSubject(context, WRITES.against, against)]),
  ];
  context.log('(inserts) durable writes, 1 client, just started');
  const started = await measurePoint(subjects, 1, 1);
  for (const [clients, seconds] of WARM_UPS) for (const subject of subjects) await subject.load(clients, seconds);
  const points: Point[] = [];
  for (const clients of CLIENTS) {
    context.log(`(inserts) durable writes, ${clients} clients`);
    points.push(await measurePoint(subjects, clients, options.rounds));
  }
  for (const each of [cluster, against, etcd]) await each?.stop();
  return { started, points, etcd: version };
}

/** Counts the leader's syncs during one load. */
async function withSyncs(
  syncs: () => Promise<number>,
  load: () => Promise<LoadResult>,
): Promise<{ readonly load: LoadResult; readonly extra: Readonly<Record<string, number>> }> {
  const before = await syncs();
  const result = await load();
  return { load: result, extra: { [FSYNCS]: ((await syncs()) - before) / result.requests } };
}

function confmanSubject({ generator, options }: Context, name: string, cluster: ConfmanCluster): Loaded {
  let runs = 0;
  const load: Loaded['load'] = async (connections, seconds) => {
    const { leader } = await cluster.roles();
    runs += 1;
    const plan = putPlan(cluster, `w${runs}-`, KEYS_MAX);
    return withSyncs(
      async () => metricOf(await cluster.metrics(leader), 'confman_log_appends_total'),
      async () => generator.run({ port: leader.port, connections, seconds, plan }),
    );
  };
  return { name, load, run: async (connections) => load(connections, options.seconds) };
}

function etcdSubject({ generator, options }: Context, etcd: EtcdCluster): Loaded {
  let runs = 0;
  const load: Loaded['load'] = async (connections, seconds) => {
    const port = await etcd.leaderPort();
    const plan: RequestPlan = { ...putCall('{n}', VALUE), first: runs * KEYS_MAX, count: KEYS_MAX };
    runs += 1;
    return withSyncs(
      async () => metricOf(await etcd.metrics(), 'etcd_disk_wal_fsync_duration_seconds_count'),
      async () => generator.run({ port, connections, seconds, plan }),
    );
  };
  return { name: WRITES.etcd, load, run: async (connections) => load(connections, options.seconds) };
}

export function expectWrites({ points }: Writes): readonly Expectation[] {
  const at = (clients: number): Point | undefined => points.find(({ connections }) => connections === clients);
  const fsyncs = at(64)?.subjects.find(({ name }) => name === WRITES.confman)?.extra[FSYNCS]?.median ?? Number.NaN;
  const batched = {
    part: 'inserts',
    what: `at 64 clients fewer than ${BATCHED_BELOW} fsyncs per write`,
    measured: fsyncs,
    met: fsyncs < BATCHED_BELOW,
  };
  return [batched];
}
