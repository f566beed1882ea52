/** A read replica follows the voters' rule of readiness. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { until } from '../../testing/harness/until.ts';
import { confman } from '../cluster/cli.ts';
import { QUICK_ELECTIONS, RealCluster } from '../cluster/cluster.ts';

test('a read replica is ready although one of its groups has no quorum', async () => {
  const cluster = await RealCluster.prepare({ nodes: 4, joining: 1, flags: QUICK_ELECTIONS });
  onTestFinished(() => cluster.stop());
  const [n1, replica] = [cluster.node('n1'), cluster.node('n4')];
  for (const voter of cluster.others(replica)) voter.start();
  await cluster.ready(cluster.others(replica));
  const add = ['members', 'add', 'n4', '--read-replica', '--peer', replica.spec.peer, '--url', replica.url, '--endpoint', n1.url];
  expect(await confman(add, { CONFMAN_KEY: cluster.adminKey })).toMatchObject({ code: 0 });
  replica.start();
  await cluster.ready([replica]);
  const client = createClient({ endpoints: [n1.url], key: cluster.adminKey });
  await client.shards.createGroup({ id: 'eu', members: ['n2', 'n3', 'n4'] });
  await client.shards.putRoute({ prefix: 'far', group: 'eu' });
  await client.config.put('far', 'k', { value: 'v' });
  const freshness = async (): Promise<string> => String((await cluster.get(replica, 'far', 'k')).headers['x-confman-replica']);
  await until('it serves the group', async () => /role=read-replica;group=eu;.*lag=0/.test(await freshness()));

  await cluster.node('n3').kill();
  await until('it is stale there', async () => (await freshness()).includes('role=read-replica;group=eu;stale=?1'));
  await vi.waitFor(async () => expect((await cluster.api(replica, '/health/ready')).json['failing']).toEqual([]));
});
