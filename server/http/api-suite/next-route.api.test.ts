/**
 * Runs the parts of the API suite that depend on the entry point, on a cluster of two processes, through the catch-all route of Next.js.
 */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RealCluster } from '../../../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../../../e2e/cluster/node-process.ts';
import { until } from '../../../testing/harness/until.ts';
import { runApiSuite } from './run-api-suite.ts';

let cluster: RealCluster;
let leader: NodeProcess;

beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 2, env: { CONFMAN_API_DOOR: 'next', CONFMAN_WEB: 'true' } });
  leader = await cluster.leader();
  // Next starts later than the rest of a node. Until then, a request waits there for 15 s.
  for (const node of cluster.nodes)
    await until(`${node.id} answers through Next`, async () => (await cluster.api(node, '/api/v1/session')).status === 200);
});
afterAll(async () => {
  await cluster.stop();
});

runApiSuite(
  {
    name: 'the API on two processes, through the Next.js route',
    baseUrl: () => leader.url,
    adminKey: () => cluster.adminKey,
    behindNext: true,
    follower: () => {
      const [{ id, url }] = cluster.others(leader) as [NodeProcess];
      return { node: id, url };
    },
  },
  'listener',
);

test('the image optimizer of Next.js is off', async () => {
  // The optimizer would refuse this address with 400.
  expect((await fetch(`${leader.url}/_next/image?url=elsewhere&w=64&q=75`)).status).toBe(404);
});
