/** A cluster moves to a log in a PostgreSQL and back, with its history, its keys and the versions that clients have. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { Load } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

const one = (cluster: RealCluster): NodeProcess => cluster.nodes[0] as NodeProcess;

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-moves-'));
  const clusters: RealCluster[] = [];
  let server: PostgresServer;
  beforeAll(async () => {
    server = await PostgresServer.start();
  });
  afterAll(async () => {
    await Promise.all(clusters.map(async (cluster) => cluster.stop()));
    await server.remove();
    rmSync(folder, { recursive: true, force: true });
  });

  async function writeLoad(cluster: RealCluster, count: number): Promise<Load> {
    const load = Load.begin(cluster, 3);
    await load.burst(count + 1);
    await load.end();
    return load;
  }

  /** A key that the cluster itself has made. */
  async function newKey(cluster: RealCluster): Promise<string> {
    const made = await cluster.api(one(cluster), '/keys', { method: 'POST', body: { name: 'service', role: 'viewer' } });
    expect(made.status, made.text).toBe(201);
    return String(made.json['secret']);
  }

  test('a cluster goes on in the log of a store, and comes back from there', async () => {
    const own = await RealCluster.start({ nodes: 1 });
    clusters.push(own);
    const first = await writeLoad(own, 60);
    const key = await newKey(own);
    for (const node of own.nodes) await node.terminate();

    const into = ['log', 'create', '--log', server.url];
    const moved = await confman([...into, '--from', one(own).spec.data]);
    expect([moved.code, moved.err]).toEqual([0, '']);
    expect((await confman([...into, '--from', one(own).spec.data])).out).toContain('the log is complete already');
    const shared = await RealCluster.start({ nodes: 2, log: server.url, adminKey: own.adminKey });
    clusters.push(shared);
    await expectAllWritten(shared, first);
    for (const node of shared.nodes) expect((await shared.api(node, '/namespaces', { key })).status).toBe(200);
    const second = await writeLoad(shared, 60);
    await expectAllWritten(shared, second);

    const file = join(folder, 'all.confman-backup');
    const saved = await confman(['backup', file, '--endpoint', one(shared).url], { CONFMAN_KEY: own.adminKey, HOME: folder });
    expect([saved.code, saved.err]).toEqual([0, '']);
    const back = await RealCluster.prepare({ nodes: 1, adminKey: own.adminKey });
    clusters.push(back);
    const restored = await confman(['restore-backup', file, ...one(back).spec.flags]);
    expect([restored.code, restored.err]).toEqual([0, '']);
    one(back).start();
    await back.ready();
    for (const load of [first, second]) await expectAllWritten(back, load);
    expect((await back.api(one(back), '/namespaces', { key })).status).toBe(200);
    expect((await writeLoad(back, 10)).violations).toEqual([]);

    // The database is lost with its log: another one goes on from what a node has.
    for (const node of shared.nodes) await node.terminate();
    const env = { CONFMAN_CLUSTER_NAME: 'again' };
    const begun = await confman([...into, '--from', one(shared).spec.data], env);
    expect([begun.code, begun.err]).toEqual([0, '']);
    expect([moved.out.includes('is named'), begun.out]).toEqual([false, expect.stringContaining('is named "confman"')]);
    const misnamed = await RealCluster.prepare({ nodes: 1, log: server.url, env: { CONFMAN_CLUSTER_NAME: 'prod' } });
    clusters.push(misnamed);
    one(misnamed).start();
    const awaited = await until(
      'the node names the logs',
      () =>
        one(misnamed)
          .logged('log-awaited')
          .find((line) => 'help' in line) ?? null,
    );
    expect(awaited['detail']).toContain('no log of this cluster, "prod"');
    expect(awaited['help']).toContain('the logs of "again", "confman"');
    await one(misnamed).listening();
    expect((await misnamed.api(one(misnamed), '/health/ready', { key: null })).text).not.toContain('again');
    await one(misnamed).kill();
    const again = await RealCluster.start({ nodes: 1, log: server.url, adminKey: own.adminKey, env });
    clusters.push(again);
    for (const load of [first, second]) await expectAllWritten(again, load);

    // Nodes without volumes: a backup is taken while the database is down, and restored into a new log.
    await server.end('SIGINT');
    const [last, data] = [join(folder, 'last.confman-backup'), join(folder, 'restored')];
    const rescue = { CONFMAN_CLUSTER_NAME: 'rescued', CONFMAN_CLUSTER_SECRET: 'a secret of the rescued cluster' };
    const taken = await confman(['backup', last, '--consistency', 'eventual', '--endpoint', one(again).url], {
      CONFMAN_KEY: own.adminKey,
      HOME: folder,
    });
    expect(taken.code, taken.err).toBe(0);
    await server.boot();
    expect((await confman(['restore-backup', last, '--data', data, '--log', server.url], rescue)).out).toContain(
      `log create --from ${data}`,
    );
    expect(await confman([...into, '--from', data], rescue)).toMatchObject({ code: 0, err: '' });
    const rescued = await RealCluster.start({ nodes: 1, log: server.url, adminKey: own.adminKey, env: rescue });
    clusters.push(rescued);
    await expectAllWritten(rescued, second);
  });
});
