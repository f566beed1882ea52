/** What ends the wait for the election timeout, and what does not. Times are those of the simulated host. */
import { afterEach, describe, expect, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { until } from '../../testing/harness/until.ts';
import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { expectEqualContents } from '../cluster/convergence.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

const TIMEOUT_MS = 1000;
/** An idle leader's last heartbeat can be this old. */
const HEARTBEAT_MS = 300;
const SHORT_MS = TIMEOUT_MS / 4;

let cluster: RealCluster;
afterEach(async () => {
  await cluster.stop();
});

async function start(options: RealClusterOptions = {}): Promise<NodeProcess> {
  cluster = await RealCluster.start({ productDefaults: true, ...options });
  return cluster.leader();
}

const terms = async (nodes: readonly NodeProcess[]): Promise<number[]> =>
  Promise.all(nodes.map(async (node) => cluster.metric(node, 'confman_raft_term')));

/** Time from a fault until another node leads. */
async function timeToElect(old: NodeProcess, fault: () => unknown): Promise<number> {
  const startMs = performance.now();
  await fault();
  const leads = async (node: NodeProcess): Promise<boolean> => (await cluster.metric(node, 'confman_raft_is_leader')) === 1;
  await until('another node leads', async () => (await Promise.all(cluster.others(old).map(leads))).includes(true));
  return performance.now() - startMs;
}

describe('a killed leader', () => {
  test.each([3, 5])('of %i nodes pauses no client for a quarter of the timeout, with one election and no write lost', async (nodes) => {
    let old = await start({ nodes });
    for (let kill = 0; kill < 4; kill += 1) {
      const others = cluster.others(old);
      const [term = 0] = await terms([old]);
      // One client has only a follower, and another begins at the leader.
      const writers = [[others[kill % others.length]!], [old, ...others]].map((endpoints, at) => ({
        client: createClient({ endpoints: endpoints.map(({ url }) => url), key: cluster.adminKey }),
        key: `${kill}/${at}`,
        writes: 0,
        pauseMs: 0,
      }));
      const writing = writers.map(async (writer) => {
        while (writer.writes < 20) {
          const startMs = performance.now();
          const { data } = await writer.client.config.put('failover', writer.key, { value: String(writer.writes) });
          writer.pauseMs = Math.max(writer.pauseMs, performance.now() - startMs);
          writer.writes += 1;
          expect(data.revision).toBe(writer.writes);
          if (writer === writers[0] && writer.writes === 5) setTimeout(() => void old.kill(), kill + 1);
        }
      });
      await Promise.all(writing);
      for (const { pauseMs } of writers) expect(pauseMs).toBeLessThan(SHORT_MS);
      expect(await terms(others)).toEqual(others.map(() => term + 1));
      old.start();
      await cluster.ready();
      old = await cluster.leader();
    }
    await expectEqualContents(cluster.nodes);
  });

  test('is replaced as soon in each of its groups', async () => {
    await start();
    const [old, ...others] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
    const groups = ['default', 'g1', 'g2'];
    const leaders = async (node: NodeProcess): Promise<(string | null)[]> =>
      (await cluster.status(node)).groups.map(({ leader }) => leader);
    for (const id of groups.slice(1)) await cluster.api(old, '/cluster/groups', { method: 'POST', body: { id } });
    await until('n1 leads all groups', async () => {
      for (const id of groups) await cluster.api(old, `/cluster/groups/${id}/leader`, { method: 'POST', body: { node: old.id } });
      return (await leaders(others[0])).join() === 'n1,n1,n1';
    });
    const startMs = performance.now();
    await old.kill();
    await until('each group has another leader', async () => {
      const metrics = await Promise.all(others.map(async (node) => (await cluster.api(node, '/metrics')).text));
      return metrics.join('').match(/^confman_raft_is_leader\{.*\} 1$/gm)?.length === groups.length;
    });
    expect(performance.now() - startMs).toBeLessThan(SHORT_MS);
  });

  test('is awaited for the whole timeout behind a proxy that accepts for it', async () => {
    const old = await start({ proxied: true });
    expect(await timeToElect(old, async () => old.kill())).toBeGreaterThan(TIMEOUT_MS - HEARTBEAT_MS);
  });
});

describe('a leader whose port accepts', () => {
  test('is awaited for the whole timeout while it is frozen', async () => {
    const old = await start();
    expect(await timeToElect(old, () => old.pause())).toBeGreaterThan(TIMEOUT_MS - HEARTBEAT_MS);
  });

  test('stays in office when all its connections are reset, again and again', async () => {
    const leader = await start({ proxied: true });
    const [followers, before] = [cluster.others(leader), await terms(cluster.nodes)];
    for (let reset = 0; reset < 3; reset += 1) {
      for (const { id } of followers) cluster.network.reset(leader.id, id);
      const accepted = async (node: NodeProcess): Promise<boolean> => (await cluster.put(node, 'resets', 'k', 'v')).status < 300;
      for (const follower of followers) await until(`${follower.id} reaches the leader`, async () => accepted(follower));
    }
    expect(await terms(cluster.nodes)).toEqual(before);
  });
});
