/** Compares the first page of a timeline on two real nodes, after 100 and after 100,000 changes of one key in `shared`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { RealCluster, TEST_SETTINGS } from '../e2e/cluster/cluster.ts';
import { type ConfmanClient, createClient } from '../lib/client/create-client.ts';
import { Connection } from './load/connection.ts';

const LIMIT = 50;
/** Time for the search index, which a node builds from its first timeline on. */
const INDEXING_MS = 45_000;
/** By namespace, what the changes are to it. */
const CASES = { shared: 'own', heir: 'inherited', overrider: 'overridden', other: "another service's" };

async function fill(cluster: RealCluster, changes: number): Promise<ConfmanClient> {
  const client = createClient({ endpoints: [cluster.node('n1').url], key: cluster.adminKey });
  for (const namespace of Object.keys(CASES)) await client.config.put(namespace, namespace === 'heir' ? 'own' : 'k', { value: 'first' });
  await client.policies.put('shared', { sharedWith: ['heir', 'overrider'] });
  for (const consumer of ['heir', 'overrider']) await client.policies.put(consumer, { inherits: ['shared'] });
  const head = `PUT /api/v1/namespaces/shared/config/k HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer ${cluster.adminKey}\r\n`;
  let sent = 0;
  const write = async (): Promise<void> => {
    const connection = await Connection.open(Number(new URL(cluster.node('n1').url).port));
    while (sent < changes) {
      const body = JSON.stringify({ value: `v${++sent}`, type: 'text' });
      if (sent % 10_000 === 0) process.stderr.write(`${sent} changes\n`);
      const response = await connection.send(`${head}Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
      if (response.status !== 200) throw new Error(response.body);
    }
    connection.close();
  };
  await Promise.all(Array.from({ length: 128 }, write));
  return client;
}

async function compare(title: string, clients: readonly ConfmanClient[], rounds: number): Promise<void> {
  for (const [namespace, name] of Object.entries(CASES)) {
    const sides = clients.map((client) => ({ client, times: [] as number[], rows: 0 }));
    for (let round = 0; round < rounds; round++) {
      for (const side of sides) {
        const startedMs = performance.now();
        side.rows = (await side.client.timeline(namespace, { limit: LIMIT }).page()).data.items.length;
        side.times.push(performance.now() - startedMs);
      }
    }
    const [few = 0, many = 0] = sides.map(({ times }) => times.toSorted((a, b) => a - b)[rounds >> 1]);
    const rows = sides.map((side) => side.rows).join(' and ');
    process.stdout.write(
      `${title}, ${name}: p50 ${few.toFixed(1)} and ${many.toFixed(1)} ms, ratio ${(many / few).toFixed(1)}, ${rows} rows\n`,
    );
  }
}

const clusters: RealCluster[] = [];
try {
  const clients: ConfmanClient[] = [];
  for (const changes of [100, 100_000]) {
    // Unlike the product's defaults, those of the tests keep all revisions.
    const cluster = await RealCluster.start({ nodes: 1, productDefaults: true, env: TEST_SETTINGS });
    clusters.push(cluster);
    clients.push(await fill(cluster, changes));
  }
  await compare('while indexing', clients, 5);
  await sleep(INDEXING_MS);
  await compare('indexed', clients, 101);
} finally {
  await Promise.all(clusters.map(async (cluster) => cluster.stop()));
}
