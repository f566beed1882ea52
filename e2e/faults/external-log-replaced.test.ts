/** A backup is restored into the store that has the cluster's log, by the commands of the manual, while a forgotten node runs. */
import { renameSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import { EtcdServer, hasEtcd } from '../../server/external-log/testing/etcd-server.ts';
import { hasPostgres, PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { until } from '../../testing/harness/until.ts';
import { printedBlock, startInitialized } from '../cluster/init-cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

const PAGE = 'operating/external-log-troubleshooting.md';
const LINEARIZABLE = { 'x-confman-consistency': 'linearizable' };

const STORES = [
  { name: 'PostgreSQL', isInstalled: hasPostgres, startStore: async () => PostgresServer.start() },
  { name: 'etcd', isInstalled: hasEtcd, startStore: async () => EtcdServer.start() },
];

describe.each(STORES)('in $name', ({ isInstalled, startStore }) => {
  test.runIf(isInstalled)('the nodes of a replaced log stop serving, and new ones join the new log', async () => {
    const server = await startStore();
    onTestFinished(async () => server.remove());
    const { cluster, shell, attempt, start } = await startInitialized({ nodes: 3, spare: 1, log: server.url });
    const [renewed, forgotten, added] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
    await cluster.put(renewed, 'shop', 'k', 'good');
    await shell(printedBlock(PAGE, 'confman backup last'));
    await cluster.makeLeader(forgotten);
    await cluster.put(forgotten, 'shop', 'k', 'bad');
    await renewed.terminate();
    expect(await shell(printedBlock(PAGE, '--replace'))).toContain('It is NOT in the external log yet');

    const expectStopped = async (node: NodeProcess): Promise<void> => {
      await until(`${node.id} stops serving`, async () => (await cluster.get(node, 'shop', 'k')).text.includes('log-replaced'));
      const responses = [await cluster.put(node, 'shop', 'k', 'lost'), await cluster.api(node, '/health/readable')];
      expect(responses.map(({ status }) => status)).toEqual([503, 503]);
      const { verdict, reasons } = (await cluster.status(node)).cluster;
      expect([verdict, reasons.filter((reason) => reason.node === node.id).map(({ code }) => code)]).toEqual([
        'unavailable',
        ['log-replaced'],
      ]);
    };
    await expectStopped(forgotten);
    await shell(printedBlock(PAGE, 'confman backup last').replace('last.', 'old.').replace('node1', 'node2'));

    await shell(printedBlock(PAGE, 'log delete'));
    renewed.start();
    await expectStopped(renewed);
    await renewed.terminate();
    renameSync(renewed.spec.data, `${renewed.spec.data}.old`);
    renewed.start();
    await start(await shell('confman init-cluster add prod n3=node3.example.com'));
    await cluster.ready([renewed]);
    for (const node of [renewed, added]) expect((await cluster.get(node, 'shop', 'k', LINEARIZABLE)).json['value']).toBe('good');
    expect((await cluster.put(added, 'shop', 'k', 'better')).status).toBe(200);
    await until('the new cluster is healthy', async () => (await cluster.status(added)).cluster.verdict === 'healthy');
    expect((await attempt(`${printedBlock(PAGE, 'log delete').trim()} --current`)).err).toContain('in use by n1, n3');

    await forgotten.terminate();
    await server.remove();
    forgotten.start();
    await expectStopped(forgotten);
  });
});
