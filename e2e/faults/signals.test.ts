import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { Fleet } from '../rollouts/fleet.ts';

test('SIGUSR1 opens no debugger in a node or a command', async () => {
  const cluster = await RealCluster.start({ nodes: 1, env: { NODE_OPTIONS: '--inspect-port=0' } });
  onTestFinished(async () => cluster.stop());
  const node = cluster.nodes[0] as NodeProcess;
  process.kill(node.pid, 'SIGUSR1');
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.env['NODE_OPTIONS'] = '--inspect-port=0';
  const url = await fleet.agent();
  const member = fleet.members[0]!;
  const closed = once(member.child, 'close');
  member.child.kill('SIGUSR1');
  await fleet.client.config.put(fleet.namespace, 'v', { value: 'later' });
  await until('the agent goes on', async () => (await (await fetch(`${url}/v1/kv/${fleet.namespace}/v?raw`)).text()) === 'later');
  member.child.kill('SIGTERM');
  expect([(await closed)[0], member.log.includes('Debugger listening')]).toEqual([0, false]);
  expect([(await node.terminate()).code, node.output.includes('Debugger listening')]).toEqual([0, false]);
});
