/** The simulated host itself: a seed determines everything that its nodes do. */
import { Script, createContext } from 'node:vm';
import { expect, inject, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { until } from '../../testing/harness/until.ts';
import { startHost, stopHost } from '../../testing/sim/host/host.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load } from '../cluster/load.ts';

/** Restarts the leader under load, on a new host. @returns what was written and logged, and the time at the end */
async function run(cluster: RealCluster, seed: number): Promise<object> {
  stopHost();
  startHost(inject('productBundle'), seed);
  for (const node of cluster.nodes) node.start();
  await cluster.ready();
  await cluster.put(cluster.node('n1'), 'shop', 'k', 'v');
  // Only the first run has to import the code of views, which must not let any time pass.
  const view = await createClient({ endpoints: [cluster.node('n1').url], key: cluster.adminKey }).subscribe('shop');
  view.close();
  const load = Load.begin(cluster, 2);
  await until('there is load', () => load.acknowledged > 10);
  const leader = await cluster.leader();
  await leader.kill();
  leader.start();
  await cluster.ready();
  await load.end();
  const { out } = await confman(['audit', '--endpoint', leader.url], {
    CONFMAN_KEY: cluster.adminKey,
    HOME: leader.spec.data,
    XDG_STATE_HOME: leader.spec.data,
  });
  expect(out).toContain('load/');
  for (const node of cluster.nodes) {
    await node.kill();
    await node.wipe();
  }
  return { out, written: [...load.entries()], logs: cluster.nodes.map(({ output }) => output), endMs: performance.now() };
}

test('the same seed gives the same run, and another seed gives another', async () => {
  const cluster = await RealCluster.prepare();
  const first = await run(cluster, 1);
  expect(await run(cluster, 1)).toEqual(first);
  expect(await run(cluster, 2)).not.toEqual(first);
});

test('work takes no time, so it never reaches the time limit of a script', () => {
  const script = new Script('let turns = 0; while (turns < 50_000_000) turns++; turns');
  expect(script.runInContext(createContext({}), { timeout: 1 })).toBe(50_000_000);
});
