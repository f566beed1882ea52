import { expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

test('SIGUSR1 opens no debugger', async () => {
  const cluster = await RealCluster.start({ nodes: 1, env: { NODE_OPTIONS: '--inspect-port=0' } });
  onTestFinished(async () => cluster.stop());
  const node = cluster.nodes[0] as NodeProcess;
  process.kill(node.pid, 'SIGUSR1');
  expect((await cluster.put(node, 'shop', 'k', 'v')).status).toBe(201);
  expect([(await node.terminate()).code, node.said.includes('Debugger listening')]).toEqual([0, false]);
});
