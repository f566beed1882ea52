/** Runs the parts of the API suite that depend on the log, on clusters with a shared log. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealCluster } from '../../../e2e/cluster/cluster.ts';
import type { NodeProcess } from '../../../e2e/cluster/node-process.ts';
import { createLog } from '../../main/offline/create-log.ts';
import { STORE_PASSWORD } from '../../external-log/testing/credentials.ts';
import { EtcdServer, hasEtcd } from '../../external-log/testing/etcd-server.ts';
import { hasPostgres, PostgresServer } from '../../external-log/testing/postgres-server.ts';
import { runApiSuite } from './run-api-suite.ts';

interface Store {
  readonly url: string;
  remove(): Promise<void>;
}

function suiteOver(kind: string, start: () => Promise<Store>, batchBytesMax?: number): void {
  let store: Store;
  let cluster: RealCluster;
  let leader: NodeProcess;

  beforeAll(async () => {
    store = await start();
    await createLog({ log: [store.url], logPassword: STORE_PASSWORD, clusterName: 'confman' }, () => 'c0c0c0c0');
    // Nodes do not vote on such a log, so one beside the leader is enough.
    cluster = await RealCluster.start({ nodes: 2, log: store.url });
    leader = await cluster.leader();
  });
  afterAll(async () => {
    await cluster.stop();
    await store.remove();
  });

  runApiSuite(
    {
      name: `the API on two processes over ${kind}`,
      baseUrl: () => leader.url,
      adminKey: () => cluster.adminKey,
      batchBytesMax,
      follower: () => {
        const [{ id, url }] = cluster.others(leader) as [NodeProcess];
        return { node: id, url };
      },
    },
    'log',
  );

  test('an operation that a shared log does not support is refused with an alternative', async () => {
    const group = await cluster.api(leader, '/cluster/groups', { method: 'POST', body: { id: 'g1' } });
    expect([group.status, group.json]).toMatchObject([501, { code: 'engine-unsupported' }]);
    const added = await cluster.api(leader, '/cluster/members', { method: 'POST', body: { id: 'n4', peer: 'n4:1', url: 'http://n4:1' } });
    expect([added.status, added.json]).toMatchObject([501, { code: 'engine-unsupported' }]);
    expect(added.text).toContain('--log');
  });

  test('the status names the log store', async () => {
    await expect.poll(async () => (await cluster.status(leader)).cluster.store?.name).toMatch(kind);
  });

  test('a node that is lost can be forgotten, and the log goes on', async () => {
    const [lost] = cluster.others(leader) as [NodeProcess];
    expect((await cluster.removeMember(leader, lost.id)).status).toBe(409);
    await lost.kill();
    await expect.poll(async () => (await cluster.removeMember(leader, lost.id)).status).toBe(200);
    expect((await cluster.put(leader, 'shop', 'after', 'the loss')).status).toBe(201);
  });
}

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  suiteOver('PostgreSQL', () => PostgresServer.start());
});

describe.runIf(hasEtcd)('with an etcd (apt-get install etcd-server)', () => {
  // etcd accepts requests of up to 1.5 MiB.
  suiteOver('etcd', () => EtcdServer.start(), 1024 * 1024);
});
