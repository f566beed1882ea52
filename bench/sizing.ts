/** Measures what one node needs at a steady load, with TLS, the console and real clients. `npm run bench -- sizing`. */
import { execFileSync } from 'node:child_process';
import { randomBytes, randomInt } from 'node:crypto';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { rawRequest } from '../e2e/cluster/http.ts';
import { createNodeClient, type NodeClient } from '../lib/client/node/create-node-client.ts';
import { must } from '../lib/kernel/assert.ts';
import { atRate } from './load/at-rate.ts';
import { startWithTls } from '../e2e/cluster/tls.ts';
import { cpuMsOf, memoryMbOf, untilIdle } from './usage.ts';

interface Size {
  readonly namespaces: number;
  readonly subscribers: number;
  readonly readsPerSecond: number;
  readonly writesPerSecond: number;
}

const SIZES: readonly Size[] = [
  { namespaces: 20, subscribers: 100, readsPerSecond: 20, writesPerSecond: 1 },
  { namespaces: 200, subscribers: 2000, readsPerSecond: 500, writesPerSecond: 10 },
];
const ENTRIES = 50;
const SECONDS = 60;

const value = (): string => randomBytes(768).toString('base64');

async function measure(cluster: RealCluster, ca: string, size: Size): Promise<object> {
  const { nodes, adminKey: key } = cluster;
  const clients = nodes.map(({ url }) => createNodeClient({ endpoints: [url], key, ca }));
  const anyClient = (): NodeClient['client'] => must(clients[randomInt(clients.length)], 'there are nodes').client;
  const anyEntry = (): readonly [string, string] => [`service-${randomInt(size.namespaces)}`, `k${randomInt(ENTRIES)}`];
  for (let at = 0; at < size.namespaces; at++) {
    const operations = Array.from({ length: ENTRIES }, (_, number) => ({ op: 'put', key: `k${number}`, value: value() }) as const);
    await anyClient().config.batch(`service-${at}`, { operations });
  }
  for (let at = 0; at < size.subscribers; at++) {
    const own = createNodeClient({ endpoints: [must(nodes[at % nodes.length], 'there are nodes').url], key, ca, name: `instance-${at}` });
    await own.client.subscribe(`service-${at % size.namespaces}`);
    clients.push(own);
  }
  const subscribers = clients.splice(nodes.length);
  // The console's thread loads its pages at the first request.
  for (const { url } of nodes) await rawRequest(`${url}/sign-in`, { ca });
  // A node builds its search index only after a search or a visit to the console.
  for (const { client } of clients) await client.search({ search: 'absent' }).page();
  await untilIdle(
    nodes.map(({ pid }) => pid),
    3,
  );
  const [before, startMs] = [nodes.map(({ pid }) => cpuMsOf(pid)), performance.now()];
  await Promise.all([
    atRate(size.readsPerSecond, SECONDS, async () => anyClient().config.get(...anyEntry())),
    atRate(size.writesPerSecond, SECONDS, async () => anyClient().config.put(...anyEntry(), { value: value() })),
  ]);
  const tookMs = performance.now() - startMs;
  const result = {
    ...size,
    seconds: Math.round(tookMs / 1000),
    millicores: nodes.map(({ pid }, at) => Math.round((1000 * (cpuMsOf(pid) - (before[at] ?? 0))) / tookMs)),
    peakMiB: nodes.map(({ pid }) => Math.round(memoryMbOf(pid, 'VmHWM'))),
    diskMiB: nodes.map(({ spec }) => Number.parseInt(execFileSync('du', ['-sm', spec.data], { encoding: 'utf8' }), 10)),
  };
  await Promise.all([...subscribers, ...clients].map(async (client) => client.close()));
  return result;
}

for (const size of SIZES) {
  const cluster = await RealCluster.prepare({ productDefaults: true, compares: true, env: { CONFMAN_WEB: 'true', CONFMAN_LAB: '0' } });
  try {
    const ca = await startWithTls(cluster);
    process.stdout.write(`${JSON.stringify(await measure(cluster, ca, size))}\n`);
  } finally {
    await cluster.stop();
  }
}
