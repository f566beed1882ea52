/**
 * Healthy clusters that test files of one process use one after the other, because to start three nodes is most of what many of them cost.
 * A cluster has the data of the files before, so each file needs names of its own.
 */
import { rmSync } from 'node:fs';
import { RealCluster } from './cluster.ts';
import type { NodeProcess } from './node-process.ts';
import { until } from '../../testing/harness/until.ts';

/** Clusters that no test uses at the moment. */
const idle: RealCluster[] = [];

/** Vitest ends its processes by this signal. */
process.once('SIGTERM', () => {
  for (const { nodes, folder } of idle) {
    for (const node of nodes) if (node.isRunning) process.kill(node.pid, 'SIGKILL');
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
  process.kill(process.pid, 'SIGTERM');
});

/** Time for a cluster to recover from what a file has done to it. */
const RECOVERY_MS = 20_000;

/** Whether a cluster is like one that was just started, apart from its data. */
async function isReusable(cluster: RealCluster): Promise<boolean> {
  if (!cluster.nodes.every(({ isRunning }) => isRunning)) return false;
  const healthy = until(
    'all is well on every node',
    async () => {
      const statuses = await Promise.all(cluster.nodes.map(async (node) => cluster.status(node)));
      return statuses.every(({ cluster: { verdict, reasons } }) => verdict === 'healthy' && reasons.length === 0);
    },
    RECOVERY_MS,
  );
  if (!(await healthy.catch(() => false))) return false;
  // Once a second group has existed, tokens permanently have another format.
  const { epoch } = (await cluster.api(cluster.nodes[0] as NodeProcess, '/cluster/registry')).json;
  return epoch === 0;
}

/** Returns a cluster as `RealCluster.start()` does. Whoever takes it gives it back, or stops it. */
export async function takeCluster(): Promise<RealCluster> {
  return idle.pop() ?? RealCluster.start();
}

/** Keeps a cluster for the next file. If anything is wrong with it, it is stopped. */
export async function releaseCluster(cluster: RealCluster): Promise<void> {
  if (await isReusable(cluster)) idle.push(cluster);
  else await cluster.stop();
}
