/** What a node keeps on its disk, and the way out of a full store. */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../cluster/until.ts';

const MIB = 2 ** 20;
const large = (number: number): string => String(number).padEnd(400_000, '.');

async function alone(...flags: readonly string[]): Promise<readonly [RealCluster, NodeProcess]> {
  const cluster = await RealCluster.start({ nodes: 1, flags: ['--history-keep', '1/1s', ...flags] });
  onTestFinished(async () => cluster.stop());
  return [cluster, cluster.nodes[0] as NodeProcess];
}

test('a full store names its limit, and takes writes again once its entries are deleted', async () => {
  const [cluster, node] = await alone('--state-bytes-max', '5MiB');
  let count = 0;
  await until('it is full', async () => (await cluster.put(node, 'big', `k${count}`, large(count++))).status === 507);
  expect((await cluster.status(node)).cluster.reasons).toMatchObject([{ text: expect.stringContaining('state-bytes-max') as string }]);
  expect((await cluster.api(node, '/namespaces/big', { method: 'DELETE' })).status).toBeLessThan(300);
  await until('it takes writes', async () => (await cluster.put(node, 'small', 'k', 'v')).status < 300, 120_000);
});

test('the log has a bound in bytes', async () => {
  const [cluster, node] = await alone();
  const folder = join(node.spec.data, 'log');
  const logBytes = (): number =>
    readdirSync(folder).reduce((sum, name) => sum + (statSync(join(folder, name), { throwIfNoEntry: false })?.size ?? 0), 0);
  for (let number = 0; number < 500; number++) expect((await cluster.put(node, 'big', 'k', large(number))).status).toBeLessThan(300);
  await until('the log is compacted', async () => (await cluster.put(node, 'big', 'k', 'v')).status < 300 && logBytes() < 150 * MIB);
});
