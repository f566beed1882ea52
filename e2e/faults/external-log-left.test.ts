/** A node stays at a PostgreSQL database that the others have left. The copy is on the same server, so it has the same system identifier. */
import { expect, onTestFinished, test } from 'vitest';
import { ensureLog } from '../../server/external-log/testing/ensure-log.ts';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { until } from '../../testing/harness/until.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

const LINEARIZABLE = { 'x-confman-consistency': 'linearizable' };

test.runIf(hasPostgres)('a node at the old database confirms no read, is stale, and is told to follow', async () => {
  const server = await PostgresServer.start();
  onTestFinished(async () => server.remove());
  await ensureLog([server.url]);
  const cluster = await RealCluster.start({ nodes: 3, log: server.url });
  onTestFinished(async () => cluster.stop());
  const [moved, running, stopped] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const { token } = await cluster.put(moved, 'shop', 'k', 'old');
  for (const node of [running, stopped]) await cluster.getAt(token, node, 'shop', 'k');
  // The node that has moved must not keep forwarding its writes to this one.
  await cluster.makeLeader(running);
  await stopped.terminate();

  server.sql('LOCK confman_record; REVOKE INSERT ON confman_record FROM confman');
  server.sql('CREATE DATABASE copy OWNER confman', 'postgres');
  server.restoreFrom(server, 'copy');
  server.sql('GRANT INSERT ON confman_record TO confman', 'copy');
  const copy = { '--log': server.url.replace('/confman?', '/copy?') };
  await moved.terminate();
  moved.start(copy);
  await until('the copy is written', async () => (await cluster.put(moved, 'shop', 'k', 'new')).status < 300);

  const expectLeft = async (node: NodeProcess, advice: string): Promise<void> => {
    expect((await cluster.get(node, 'shop', 'k', { ...LINEARIZABLE, 'x-confman-max-wait': '1s' })).status).toBe(503);
    await until(`${node.id} is told to follow`, async () =>
      (await cluster.status(node)).cluster.reasons.some(({ node: id, help }) => id === node.id && help.includes(advice)),
    );
    const { json, headers } = await cluster.get(node, 'shop', 'k');
    expect([json['value'], headers['x-confman-replica']]).toEqual(['old', expect.stringContaining(';stale=?1')]);
    const health = [await cluster.api(node, '/health/readable'), await cluster.api(node, '/health/ready')];
    expect(health.map(({ status }) => status)).toEqual([200, 503]);
    const env = { CONFMAN_ENDPOINT: `${node.url},${moved.url}`, CONFMAN_KEY: cluster.adminKey, XDG_STATE_HOME: cluster.folder };
    expect(await confman(['get', 'shop', 'k'], env)).toMatchObject({ code: 0, out: expect.stringMatching(/^new\n?$/) as string });
    await node.terminate();
    node.start(copy);
    await cluster.ready([node]);
    expect((await cluster.get(node, 'shop', 'k', LINEARIZABLE)).json['value']).toBe('new');
  };
  await expectLeft(running, `restart ${running.id} with its address`);
  // It finds no other node through the old database.
  stopped.start();
  await until('it is readable', async () => (await cluster.api(stopped, '/health/readable')).status === 200);
  await expectLeft(stopped, 'point the node at the new server');
});
