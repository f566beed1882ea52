/** The same reads, writes and waits if the nodes keep the log, and if a store on the same disk keeps it. */
import { tmpdir } from 'node:os';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { getPlan, putPlan, seed } from '../payload.ts';
import { measurePoint, type Point, type Subject } from '../rounds.ts';
import { ConfmanCluster } from '../subjects/confman.ts';
import { etcdVersion, startEtcd } from '../subjects/etcd.ts';
import { type AddedWait, measureWaits } from './added-wait.ts';
import type { Context } from './context.ts';

const CONNECTIONS = [1, 16, 64] as const;
const WARM_UP_SECONDS = 3;
const KEYS_MAX = 1_000_000;

export interface Engines {
  /** Reads, with the ratio of the cluster whose nodes keep the log to each of the others. */
  readonly reads: readonly Point[];
  readonly writes: readonly Point[];
  readonly waits: readonly AddedWait[];
}

interface Engine {
  readonly name: string;
  readonly cluster: ConfmanCluster;
  readonly token: string;
  readonly stop: () => Promise<void>;
}

export async function measureEngines(context: Context): Promise<Engines> {
  const engines = [await own(context), ...(await overPostgres(context)), ...(await overEtcd(context))];
  const measure = async (what: string, subjects: readonly Subject[]): Promise<readonly Point[]> => {
    for (const subject of subjects) await subject.run(16);
    const points: Point[] = [];
    for (const connections of CONNECTIONS) {
      context.log(`(external-log) ${what} by engine, ${connections} connections`);
      points.push(await measurePoint(subjects, connections, context.options.rounds));
    }
    return points;
  };
  const reads = await measure(
    'reads',
    engines.map((engine) => subjectOf(context, engine, 'read')),
  );
  const writes = await measure(
    'writes',
    engines.map((engine) => subjectOf(context, engine, 'write')),
  );
  const waits: AddedWait[] = [];
  for (const { name, cluster } of engines) {
    context.log(`(external-log) write, then read: ${name}`);
    waits.push(await measureWaits(context, cluster, name, 0));
  }
  for (const { stop } of engines) await stop();
  return { reads, writes, waits };
}

/** Creates a subject that sends reads to a follower, and writes to the leader or writer. */
function subjectOf({ generator, options }: Context, { name, cluster, token }: Engine, what: 'read' | 'write'): Subject {
  let runs = 0;
  return {
    name,
    run: async (connections) => {
      const { leader, follower } = await cluster.roles();
      runs += 1;
      const seconds = runs === 1 ? WARM_UP_SECONDS : options.seconds;
      const plan = what === 'read' ? getPlan(cluster, token) : putPlan(cluster, `m${runs}-`, KEYS_MAX);
      return { load: await generator.run({ port: (what === 'read' ? follower : leader).port, connections, seconds, plan }) };
    },
  };
}

async function begin({ processes, root }: Context, name: string, log: string | null, stopStore: () => Promise<void>): Promise<Engine> {
  const cluster = await ConfmanCluster.start(processes, { root, web: false, entryPoint: 'node', log });
  const { leader } = await cluster.roles();
  const { token } = await seed(cluster, leader);
  const stop = async (): Promise<void> => {
    await cluster.stop();
    await stopStore();
  };
  return { name, cluster, token, stop };
}

const own = (context: Context): Promise<Engine> => begin(context, 'the nodes', null, () => Promise.resolve());

async function overPostgres(context: Context): Promise<readonly Engine[]> {
  if (!hasPostgres) return [];
  // PostgreSQL keeps its data on a disk, as the nodes do.
  const server = await PostgresServer.start({ folder: tmpdir() });
  return [await begin(context, 'PostgreSQL', server.socketUrl, () => server.remove())];
}

async function overEtcd(context: Context): Promise<readonly Engine[]> {
  const version = await etcdVersion();
  if (version === null) return [];
  const etcd = await startEtcd(context.processes, version);
  return [await begin(context, 'etcd', etcd.urls.map((url) => url.replace('http:', 'etcd:')).join(','), () => etcd.stop())];
}
