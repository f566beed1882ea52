import { until } from '../../testing/harness/until.ts';
import type { RealCluster } from './cluster.ts';
import type { NodeProcess } from './node-process.ts';

/** Restarts a node with a `state-bytes-max` of which its state takes 85%. @returns that limit */
export async function makeNearlyFull(cluster: RealCluster, node: NodeProcess): Promise<number> {
  const size = async (): Promise<number> => cluster.metric(node, 'confman_state_bytes');
  const before = await size();
  // The limit cannot be below 1 MiB.
  await until('it is written', async () => (await cluster.put(node, 'large', 'k', 'x'.repeat(900_000))).status < 300);
  await until('it is measured', async () => (await size()) > before + 800_000);
  const kib = Math.round((await size()) / 0.85 / 1024);
  await node.terminate();
  node.start({ '--state-bytes-max': `${kib}KiB` });
  return kib * 1024;
}
