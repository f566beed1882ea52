/** Runs the parts of the API suite that depend on the entry point, the log or the threads, on two processes, through the leader's HTTP server. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { rawRequest } from '../../../e2e/cluster/http.ts';
import { RealCluster } from '../../../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../../../e2e/cluster/node-process.ts';
import { runApiSuite } from './run-api-suite.ts';

let cluster: RealCluster;
let leader: NodeProcess;

beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 2 });
  leader = await cluster.leader();
});
afterAll(async () => {
  await cluster.stop();
});

const target = {
  name: 'the API on two processes, through the listener of the node',
  baseUrl: () => leader.url,
  adminKey: () => cluster.adminKey,
  follower: () => {
    const [{ id, url }] = cluster.others(leader) as [NodeProcess];
    return { node: id, url };
  },
};

runApiSuite(target, 'listener', 'log', 'threads');

test('a page at the advertised address signs in through a proxy that uses another host name', async () => {
  const signIn = async (origin: string): Promise<string | number> => {
    const headers = { host: 'confman_upstream', origin };
    const { status, code } = await rawRequest(`${leader.url}/api/v1/session`, { method: 'POST', headers, body: { key: cluster.adminKey } });
    return code ?? status;
  };
  expect([await signIn(leader.url), await signIn('http://confman.example')]).toEqual([200, 'origin-mismatch']);
});
