/**
 * Measures nodes in another region, behind the proxies of `PeerNetwork`. `npm run bench -- regions [latency] [partition] [external-log]`.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { confman } from '../e2e/cluster/cli.ts';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../e2e/cluster/node-process.ts';
import { PeerNetwork } from '../e2e/cluster/peer-network.ts';
import { freePorts } from '../testing/harness/ports.ts';
import { until } from '../testing/harness/until.ts';
import type { ConfmanClient } from '../lib/client/create-client.ts';
import { createNodeClient } from '../lib/client/node/create-node-client.ts';
import { assert } from '../lib/kernel/assert.ts';
import { STORE_PASSWORD } from '../server/external-log/testing/credentials.ts';
import { PostgresServer } from '../server/external-log/testing/postgres-server.ts';
import { spreadOf } from './stats.ts';

const VOTERS = ['n1', 'n2', 'n3'];
const [ROUNDS, PARTITION_MS, STATE_VALUES, VALUE_BYTES] = [9, 600_000, 400, 256 * 1024];

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const cleanups: (() => Promise<unknown>)[] = [];

function clientOf({ adminKey }: RealCluster, { url }: NodeProcess): ConfmanClient {
  const node = createNodeClient({ endpoints: [url], key: adminKey });
  cleanups.push(async () => node.close());
  return node.client;
}

/** The median time of each job, in milliseconds. The jobs take turns, after a round that warms up. */
async function medians(times: number, ...jobs: readonly (() => Promise<unknown>)[]): Promise<readonly number[]> {
  const samples = jobs.map((): number[] => []);
  for (let round = 0; round <= ROUNDS; round++)
    for (const [at, job] of jobs.entries())
      for (let count = 0; count < times; count++) {
        const startedMs = performance.now();
        await job();
        if (round > 0) samples[at]?.push(performance.now() - startedMs);
      }
  return samples.map((all) => spreadOf(all).median);
}

const compared = ([a = NaN, b = NaN]: readonly number[]): string =>
  `${a.toFixed(2)} ms against ${b.toFixed(2)} ms, ratio ${(a / b).toFixed(2)}`;
const write = (client: ConfmanClient) => async (): Promise<unknown> => client.config.put('shop', 'k', { value: String(performance.now()) });
const read = (client: ConfmanClient) => async (): Promise<unknown> => client.config.get('shop', 'k');
const writeAndRead = (client: ConfmanClient) => async (): Promise<void> => {
  const value = String(performance.now());
  await client.config.put('shop', 'k', { value });
  assert((await client.config.get('shop', 'k')).data.value === value, 'a read has missed its own write');
};

async function withReplicas(count: number, flags: readonly string[] = []): Promise<RealCluster> {
  const cluster = await RealCluster.prepare({ productDefaults: true, nodes: 3 + count, joining: count, proxied: true, flags });
  cleanups.push(async () => cluster.stop());
  const voters = VOTERS.map((id) => cluster.node(id));
  for (const node of voters) node.start();
  await cluster.ready(voters);
  for (const node of cluster.others(...voters)) {
    cluster.network.distance(node.id, VOTERS);
    await cluster.addReadReplica(cluster.node('n1'), node);
  }
  return cluster;
}

async function latency(): Promise<void> {
  const far = await withReplicas(2);
  const near = await RealCluster.start({ productDefaults: true, nodes: 5, proxied: true });
  cleanups.push(async () => near.stop());
  const leader = await far.leader();
  const [replica, follower] = [clientOf(far, far.node('n4')), clientOf(far, far.others(leader)[0] ?? leader)];
  const [both = NaN] = await medians(5, writeAndRead(replica));
  print(`write and read at a read replica: ${both.toFixed(0)} ms, ${(both / 150).toFixed(2)} round trips`);
  await write(follower)();
  const sent = async (): Promise<number> => far.metric(far.node('n4'), 'confman_raft_read_rounds_total');
  const [before, sinceMs] = [await sent(), performance.now()];
  print(
    `read with a satisfied token, at a read replica against a follower: ${compared(await medians(300, read(replica), read(follower)))}`,
  );
  print(`  meanwhile it asked the leader ${(await sent()) - before} times in ${((performance.now() - sinceMs) / 1000).toFixed(1)} s`);
  far.network.distance('n5', [...VOTERS, 'n4'], true);
  const writers = [clientOf(far, leader), clientOf(near, await near.leader())];
  print(
    `write at the leader, two read replicas (one cut off) against two more followers: ${compared(await medians(100, ...writers.map(write)))}`,
  );
}

async function partition(): Promise<void> {
  const cluster = await withReplicas(1, ['--log-tail-entries', '1000']);
  const [leader, replica] = [await cluster.leader(), cluster.node('n4')];
  const client = clientOf(cluster, leader);
  const term = async (): Promise<number> => cluster.metric(leader, 'confman_raft_term');
  const termBefore = await term();
  cluster.network.distance(replica.id, VOTERS, true);
  const healMs = performance.now() + PARTITION_MS;
  for (let at = 0; at < STATE_VALUES; at++)
    await client.config.put('large', `k${at}`, { value: randomBytes(0.75 * VALUE_BYTES).toString('base64') });
  let [writes, isPartitioned, behind] = [0, true, ''];
  for (let isCurrent = false; !isCurrent; await pause(50)) {
    const { token } = await cluster.put(leader, 'shop', 'k', String(++writes));
    if (isPartitioned && performance.now() >= healMs) {
      [isPartitioned, behind] = [false, token];
      cluster.network.distance(replica.id, VOTERS);
    }
    const { status, json } = await cluster.get(replica, 'shop', 'k', {
      'x-confman-min-version': token,
      'x-confman-max-wait': isPartitioned ? '0s' : '300ms',
    });
    isCurrent = status === 200;
    assert(
      isCurrent ? json['value'] === String(writes) : json['code'] === 'version-not-reached',
      () => `${token}: ${JSON.stringify(json)}`,
    );
  }
  const sizes = leader.logged('snapshot-sending').map(({ bytes }) => (Number(bytes) / 1e6).toFixed(0));
  print(
    `after ${PARTITION_MS / 60_000} min of partition up to ${behind}: current in ${((performance.now() - healMs) / 1000).toFixed(0)} s`,
  );
  print(
    `  snapshots of ${sizes.join(', ')} MB; ${writes} writes and reads, none older than its token; ${(await term()) - termBefore} elections`,
  );
}

async function externalLog(): Promise<void> {
  const [server, link, [port = 0]] = [await PostgresServer.start(), new PeerNetwork(), await freePorts(1)];
  cleanups.push(
    async () => server.remove(),
    async () => link.stop(),
  );
  const urlOf = (at: number): string => `postgres://confman@127.0.0.1:${at}/confman?sslmode=require`;
  await link.serve('store', port, server.port);
  link.distance('store', [null]);
  const cluster = await RealCluster.prepare({ productDefaults: true, log: urlOf(server.port), proxied: true });
  cleanups.push(async () => cluster.stop());
  await confman(['log', 'create', '--log', urlOf(server.port)], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD });
  cluster.network.distance('n3', ['n1', 'n2']);
  for (const node of cluster.nodes) node.start(node.id === 'n3' ? { '--log': urlOf(port) } : {});
  await cluster.ready();
  const [near, far] = [clientOf(cluster, cluster.node('n1')), clientOf(cluster, cluster.node('n3'))];
  const latest = async (): Promise<unknown> => far.config.get('shop', 'k', { consistency: 'linearizable' });
  for (const writer of ['n1', 'n3']) {
    await until(`${writer} writes`, async () => near.cluster.transferLeader('default', writer));
    const [here, there, linearizable] = (await medians(2, writeAndRead(near), writeAndRead(far), latest)).map((ms) => ms.toFixed(0));
    print(
      `PostgreSQL, n3 distant, ${writer} is the writer: write and read ${here} ms at n1, ${there} ms at n3; linearizable read at n3 ${linearizable} ms`,
    );
  }
  print(`  read with a satisfied token, at n3 against n1: ${compared(await medians(300, read(far), read(near)))}`);
}

const PARTS = { latency, partition, 'external-log': externalLog };
for (const [name, part] of Object.entries(PARTS)) {
  if (process.argv.length > 2 && !process.argv.includes(name)) continue;
  try {
    await part();
  } finally {
    for (const cleanup of cleanups.splice(0).toReversed()) await cleanup();
  }
}
