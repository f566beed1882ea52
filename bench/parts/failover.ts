/** The pause of writes after the leader's process is killed, beside etcd's. */
import { RealCluster } from '../../e2e/cluster/cluster.ts';
import { rawRequest } from '../../e2e/cluster/http.ts';
import { createNodeClient } from '../../lib/client/node/create-node-client.ts';
import { must } from '../../lib/kernel/assert.ts';
import { until } from '../../testing/harness/until.ts';
import { percentile } from '../stats.ts';
import { type EtcdCluster, etcdVersion, startEtcd } from '../subjects/etcd.ts';
import { type Context, type Expectation, expectation } from './context.ts';

/** Writes that are acknowledged before a kill, and after it. */
const WRITES = 50;
/** etcd holds a write that went to the dead leader for 7 s. A plain writer gives up sooner, so that the election is measured. */
const ATTEMPT_MS = 100;
const ETCD_PUT = { key: btoa('k'), value: btoa('v') };

export interface Pauses {
  readonly p50: number;
  readonly p90: number;
  readonly max: number;
}

/** The longest time between two acknowledged writes, in milliseconds. */
export interface Failover {
  readonly kills: number;
  /** Of a plain writer at a follower. */
  readonly confman: Pauses;
  readonly etcd: Pauses | null;
  /** Of the TypeScript client with its default retries, whose first endpoint is the leader. */
  readonly client: Pauses;
}

/** Returns whether the write was acknowledged. */
type Write = () => Promise<boolean>;

/** Runs each writer without pauses through a kill, and returns the longest pause of each. */
async function pausesOf(writers: readonly Write[], kill: () => Promise<void>): Promise<readonly number[]> {
  const ended = new AbortController();
  const acknowledgedMs = writers.map((): number[] => []);
  const running = writers.map(async (write, at) => {
    while (!ended.signal.aborted) if (await write().catch(() => false)) acknowledgedMs[at]?.push(performance.now());
  });
  const writeMore = async (): Promise<void> => {
    const sinceMs = performance.now();
    await until('writes are acknowledged', () => acknowledgedMs.every((times) => (times.at(-WRITES) ?? 0) > sinceMs));
  };
  try {
    await writeMore();
    await kill();
    await writeMore();
  } finally {
    ended.abort();
    await Promise.all(running);
  }
  return acknowledgedMs.map((times) => Math.max(...times.slice(1).map((ms, at) => ms - (times[at] ?? ms))));
}

async function killConfman(cluster: RealCluster, round: number): Promise<readonly number[]> {
  const leader = await cluster.leader();
  const followers = cluster.others(leader);
  const follower = must(followers[round % followers.length], 'a follower');
  const opened = createNodeClient({ endpoints: [leader, ...followers].map(({ url }) => url), key: cluster.adminKey });
  const plain: Write = async () => (await cluster.put(follower, 'bench', 'plain', 'v', { timeoutMs: ATTEMPT_MS })).status < 300;
  const retrying: Write = async () => opened.client.config.put('bench', 'client', { value: 'v' }).then(() => true);
  const pauses = await pausesOf([plain, retrying], async () => leader.kill());
  await opened.close();
  leader.start();
  await cluster.ready();
  return pauses;
}

async function killEtcd(etcd: EtcdCluster, round: number): Promise<readonly number[]> {
  const leader = await etcd.leaderPort();
  const followers = etcd.nodes.filter(({ port }) => port !== leader);
  const put = async (port: number | undefined): Promise<boolean> =>
    (await rawRequest(`http://127.0.0.1:${port}/v3/kv/put`, { method: 'POST', body: ETCD_PUT, timeoutMs: ATTEMPT_MS })).status === 200;
  const pauses = await pausesOf([async () => put(followers[round % followers.length]?.port)], async () => etcd.kill(leader));
  etcd.restart(leader);
  await until('the killed member takes writes', async () => put(leader));
  return pauses;
}

function summary(kills: readonly (readonly number[])[], writer: number): Pauses {
  const sorted = kills.map((pauses) => pauses[writer] ?? Number.NaN).toSorted((a, b) => a - b);
  return { p50: percentile(sorted, 0.5), p90: percentile(sorted, 0.9), max: percentile(sorted, 1) };
}

export async function measureFailover({ options: { kills }, processes, log }: Context): Promise<Failover> {
  const version = await etcdVersion();
  const etcd = version === null ? null : await startEtcd(processes, version);
  const cluster = await RealCluster.start({ productDefaults: true, compares: true });
  const [ofConfman, ofEtcd]: [(readonly number[])[], (readonly number[])[]] = [[], []];
  try {
    for (let round = 0; round < kills; round += 1) {
      log(`(failover) kill -9 of the leader, ${round + 1} of ${kills}`);
      ofConfman.push(await killConfman(cluster, round));
      if (etcd !== null) ofEtcd.push(await killEtcd(etcd, round));
    }
  } finally {
    await Promise.all([cluster.stop(), etcd?.stop()]);
  }
  return { kills, confman: summary(ofConfman, 0), client: summary(ofConfman, 1), etcd: etcd === null ? null : summary(ofEtcd, 0) };
}

export function expectFailover({ confman, client, etcd }: Failover): Expectation[] {
  if (etcd === null) return [];
  return [
    ...expectation('failover', "pause in nine of ten kills, to etcd's median", confman.p90 / etcd.p50, 'most', 0.25),
    ...expectation('failover', 'the same with the TypeScript client', client.p90 / etcd.p50, 'most', 0.25),
  ];
}
