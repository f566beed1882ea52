import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { untilPagesServed } from './cluster.ts';
import { test as base } from './fixtures.ts';

interface WorkerFixtures {
  /** The cluster as processes that a test may kill, wipe and start again. It hands them back running. */
  readonly processes: RealCluster;
}

/** Console errors that a browser may log when a node is down, or has been restored and refuses earlier versions. */
export const NODE_DOWN_ERRORS = /Failed to load resource: (?:net::ERR_|the server responded with a status of 409)/;

/** Tests of the console on a cluster whose nodes may die; those that are to join do not run yet. */
export function testOnProcesses(
  { nodes = 3, joining = 0 }: Pick<RealClusterOptions, 'nodes' | 'joining'>,
  envOf?: () => RealClusterOptions['env'],
) {
  return base.extend<object, WorkerFixtures>({
    processes: [
      // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
      async ({}, provide) => {
        const cluster = await RealCluster.prepare({ nodes, joining, env: { CONFMAN_WEB: 'true', ...envOf?.() } });
        try {
          const founders = cluster.nodes.slice(0, nodes - joining);
          for (const node of founders) node.start();
          await cluster.ready(founders);
          await Promise.all(founders.map(untilPagesServed));
          await provide(cluster);
        } finally {
          await cluster.stop();
        }
      },
      { scope: 'worker', timeout: 240_000 },
    ],
    cluster: [
      async ({ processes }, provide) =>
        provide({ adminKey: processes.adminKey, nodes: processes.nodes.slice(0, nodes - joining), node: (id) => processes.node(id) }),
      { scope: 'worker' },
    ],
  });
}

/**
 * Tests on one cluster of three nodes, with a fourth that may join, for all files that name this: starting nodes is much of what they cost.
 * Each leaves three members that run. Groups stay, so the file that makes some comes last.
 */
export const test = testOnProcesses({ nodes: 4, joining: 1 }, () => ({ CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' }));
