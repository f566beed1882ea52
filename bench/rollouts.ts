/**
 * Measures rollouts to 1,000 and 10,000 instances on three real nodes: time to roll back, memory and log entries. `npm run bench --
 * rollouts`.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type Socket, connect } from 'node:net';
import { Pool } from 'undici';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { until } from '../testing/harness/until.ts';
import { createNodeClient } from '../lib/client/node/create-node-client.ts';
import { INSTANCE_HEADER, REPORT_MS } from '../lib/contract/rollouts.ts';
import { must } from '../lib/kernel/assert.ts';

const namespace = 'bench';
const ROUNDS = 3;
/** Connections that are opened at once. */
const OPENING = 200;

/** An instance with its own stream, which accepts every candidate. Reports share a pool of connections. */
class Instance {
  readonly socket: Socket;
  readonly #pool: Pool;
  readonly #headers: Record<string, string>;
  #timer: NodeJS.Timeout | undefined;
  rollout: string | null = null;
  accepted: string | null = null;
  withdrawnMs = 0;

  constructor(url: string, pool: Pool, key: string, name: string) {
    this.#pool = pool;
    this.#headers = { authorization: `Bearer ${key}`, [INSTANCE_HEADER]: name, 'x-confman-client': name };
    const lines = Object.entries(this.#headers).map((header) => `${header.join(': ')}\r\n`);
    this.socket = connect({ host: '127.0.0.1', port: Number(new URL(url).port) }).setEncoding('utf8');
    this.socket.write(
      `GET /api/v1/watch?namespace=${namespace}&subtree=false&values=true HTTP/1.1\r\nHost: bench\r\n${lines.join('')}\r\n`,
    );
    let rest = '';
    this.socket.on('data', (chunk: string) => {
      const received = (rest + chunk).split('\n');
      rest = received.pop() ?? '';
      for (const line of received) if (line.startsWith('data: {"id"')) this.#receive(JSON.parse(line.slice(6)) as { id: string | null });
    });
  }

  #receive({ id }: { readonly id: string | null }): void {
    this.rollout = id;
    clearTimeout(this.#timer);
    if (id === null) this.withdrawnMs = performance.now();
    else this.#reportIn(Math.random() * REPORT_MS);
  }

  #reportIn(ms: number): void {
    const { rollout } = this;
    const repeat = async (): Promise<void> => {
      await this.report('accepted');
      this.accepted = rollout;
      if (this.rollout === rollout) this.#reportIn(REPORT_MS);
    };
    this.#timer = setTimeout(() => void repeat(), ms).unref();
  }

  async report(status: string, pool = this.#pool): Promise<void> {
    const body = JSON.stringify({ namespace, version: '0:0', rollout: this.rollout, status });
    const headers = { ...this.#headers, 'content-type': 'application/json' };
    await (await pool.request({ method: 'POST', path: '/api/v1/readers', headers, body })).body.dump();
  }
}

function memoryMb({ nodes }: RealCluster): number {
  return Math.round(
    nodes.reduce((sum, { pid }) => sum + Number(/^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]), 0) / 1024,
  );
}

async function measure(cluster: RealCluster, count: number): Promise<object> {
  const { nodes, adminKey: key } = cluster;
  const node = createNodeClient({ endpoints: nodes.map(({ url }) => url), key });
  const { client } = node;
  const requests = client.changeRequests;
  const endpoints = nodes.map(({ url }) => ({ url, pool: new Pool(url, { connections: 32 }) }));
  const direct = new Pool(cluster.node('n1').url);
  await client.config.put(namespace, 'v', { value: '0' });
  const idleMb = memoryMb(cluster);
  const fleet: Instance[] = [];
  while (fleet.length < count) {
    const { url, pool } = must(endpoints[fleet.length % endpoints.length], 'there are nodes');
    fleet.push(new Instance(url, pool, key, `instance-${fleet.length}`));
    if (fleet.length % OPENING === 0) await Promise.all(fleet.slice(-OPENING).map(async ({ socket }) => once(socket, 'data')));
  }
  const connectedMb = memoryMb(cluster);
  const { data: request } = await requests.create(namespace, { title: 'Change', operations: [{ op: 'put', key: 'v', value: '1' }] });
  const rollbackMs: number[] = [];
  let rollingMb = 0;
  for (let round = 0; round < ROUNDS; round++) {
    await requests.publish(request, { iteration: 1, rollout: { stages: [100], bake: 'manual' } });
    await until('all have the candidate', () => fleet.every(({ rollout }) => rollout !== null));
    await until('all have accepted', () => fleet.every(({ rollout, accepted }) => rollout !== null && accepted === rollout));
    rollingMb = Math.max(rollingMb, memoryMb(cluster));
    const rejectedMs = performance.now();
    await fleet[0]?.report('rejected', direct);
    await until('all have dropped it', () => fleet.every(({ rollout }) => rollout === null));
    rollbackMs.push(Math.round(Math.max(...fleet.map(({ withdrawnMs }) => withdrawnMs)) - rejectedMs));
    process.stderr.write(`${count} instances: rolled back in ${rollbackMs.at(-1)} ms; ${idleMb}, ${connectedMb} and ${rollingMb} MB\n`);
  }
  const { version } = (await requests.publish(request, { iteration: 1, rollout: { bake: '1s' } })).data;
  const published = await until('it is published', async () => (await requests.get(request)).data.publishedVersion);
  await until('all have the publication', () => fleet.every(({ rollout }) => rollout === null));
  for (const { socket } of fleet) socket.destroy();
  await Promise.all([node.close(), direct.close(), ...endpoints.map(async ({ pool }) => pool.close())]);
  return {
    instances: count,
    rollbackMs,
    idleMb,
    connectedMb,
    rollingMb,
    logEntries: Number(published.split(':')[1]) - Number(version.split(':')[1]) + 1,
  };
}

for (const count of process.argv.length > 2 ? process.argv.slice(2).map(Number) : [1000, 10_000]) {
  const cluster = await RealCluster.start({ productDefaults: true });
  try {
    process.stdout.write(`${JSON.stringify(await measure(cluster, count))}\n`);
  } finally {
    await cluster.stop();
  }
}
