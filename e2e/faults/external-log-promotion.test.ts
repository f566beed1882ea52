/** An asynchronous standby is promoted while the old primary keeps running. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { movingAddress } from '../../server/external-log/testing/moving-address.ts';
import { PostgresPair } from '../../server/external-log/testing/postgres-pair.ts';
import { hasPostgres } from '../../server/external-log/testing/postgres-server.ts';
import { until } from '../../testing/harness/until.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';

const LINEARIZABLE = { 'x-confman-consistency': 'linearizable' };
const BRIEFLY = { 'x-confman-max-wait': '300ms' };
const LAST_INDEX = 'SELECT max(last) FROM confman_record';

async function startPair(): Promise<PostgresPair> {
  const pair = await PostgresPair.start('asynchronous', 'confman');
  onTestFinished(async () => pair.remove());
  return pair;
}

/** Starts nodes, and promotes a standby that has the value `old`, but lacks the acknowledged value `new`. */
async function promoteUnder(pair: PostgresPair, log: string, nodes = 2): Promise<RealCluster> {
  const cluster = await RealCluster.start({ nodes, log, compares: false });
  onTestFinished(async () => cluster.stop());
  expect((await cluster.put(cluster.node('n1'), 'shop', 'k', 'old')).status).toBe(201);
  await until('the standby has everything', () => pair.standby.sql(LAST_INDEX) === pair.primary.sql(LAST_INDEX));
  await pair.standby.detach();
  expect((await cluster.put(cluster.node('n1'), 'shop', 'k', 'new')).status).toBe(200);
  for (const node of cluster.nodes) expect((await cluster.get(node, 'shop', 'k', LINEARIZABLE)).text).toContain('"new"');
  pair.promote();
  return cluster;
}

async function replace(node: NodeProcess, log: string): Promise<void> {
  await node.terminate();
  await node.wipe();
  node.start({ '--log': log });
}

async function reasonsAt(cluster: RealCluster, node: NodeProcess): Promise<readonly string[]> {
  return (await cluster.status(node)).cluster.reasons.map(({ code }) => code);
}

describe.runIf(hasPostgres)('with a PostgreSQL (apt-get install postgresql)', () => {
  test.each(['a list of servers', 'an address that moves'])('nodes leave a replaced primary with all writes, given %s', async (kind) => {
    const pair = await startPair();
    const address = await movingAddress(pair.primary);
    onTestFinished(() => address.remove());
    const log = kind === 'a list of servers' ? pair.url : address.url;
    const cluster = await promoteUnder(pair, log, kind === 'a list of servers' ? 2 : 1);
    address.pointAt(pair.primary);
    await until('the new primary has the write', () => Number(pair.primary.sql(LAST_INDEX)) >= Number(pair.standby.sql(LAST_INDEX)));
    for (const node of cluster.nodes) {
      await replace(node, log);
      await cluster.ready();
      expect((await cluster.get(node, 'shop', 'k', LINEARIZABLE)).text).toContain('"new"');
    }
    await until('it is healthy', async () => (await reasonsAt(cluster, cluster.node('n1'))).length === 0);
  });

  test('a node reports the servers that refuse its search for a new primary, but none that is down', async () => {
    const pair = await startPair();
    const cluster = await RealCluster.start({ nodes: 1, log: pair.url, compares: false });
    onTestFinished(async () => cluster.stop());
    const node = cluster.node('n1');
    const isReported = async ({ url }: { readonly url: string }): Promise<boolean> =>
      (await cluster.status(node)).cluster.reasons.some(({ text }) =>
        new RegExp(`:${new URL(url).port}.*authentication failed`).test(text),
      );
    expect((await cluster.put(node, 'shop', 'k', 'old')).status).toBe(201);
    pair.primary.sql("ALTER ROLE confman PASSWORD 'rotated'");
    await until('both are reported', async () => (await isReported(pair.primary)) && isReported(pair.standby));
    expect((await cluster.status(node)).cluster.verdict).toBe('degraded');
    expect((await cluster.api(node, '/health/ready')).status).toBe(200);
    expect((await cluster.put(node, 'shop', 'k', 'new')).status).toBe(200);

    await pair.standby.end('SIGINT');
    pair.primary.sql(`ALTER ROLE confman PASSWORD '${STORE_PASSWORD}'`);
    await until('it is healthy', async () => (await cluster.status(node)).cluster.verdict === 'healthy');
    expect(node.logged('store-login-failed')).toHaveLength(2);
  });

  test('nodes at different primaries confirm nothing, and the loss is reported after all of them were replaced', async () => {
    const pair = await startPair();
    const cluster = await promoteUnder(pair, pair.primary.url);
    const [one, two] = cluster.nodes as [NodeProcess, NodeProcess];
    await replace(one, pair.primary.url);
    await until('the new node notices', async () => {
      expect((await cluster.get(one, 'shop', 'k', { ...LINEARIZABLE, ...BRIEFLY })).text).not.toContain('"old"');
      return one.logged('store-went-back').length > 0;
    });
    await until('the old node notices', async () => (await reasonsAt(cluster, two)).includes('store-went-back'));
    for (const node of cluster.nodes) {
      expect((await cluster.api(node, '/health/ready')).status).toBe(503);
      expect((await cluster.get(node, 'shop', 'k', { ...LINEARIZABLE, ...BRIEFLY })).status).toBe(503);
      expect((await cluster.put(node, 'shop', 'k', 'newer', { headers: BRIEFLY })).status).toBe(503);
    }
    // This stops a rolling update before it removes the last copy.
    expect((await cluster.api(one, '/health/readable')).status).toBe(503);

    for (const node of [two, one]) {
      await replace(node, pair.primary.url);
      await cluster.ready();
      await until(`${node.id} reports the loss`, async () => (await reasonsAt(cluster, node)).includes('writes-lost'));
    }
    pair.primary.sql("DELETE FROM confman_node WHERE log = (SELECT log || '/lost' FROM confman_log WHERE name = 'confman')");
    await until('the report is cleared', async () => (await reasonsAt(cluster, one)).length === 0);
  });
});
