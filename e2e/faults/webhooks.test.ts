/** Webhooks through a failover on each kind of log, and through a restore. */
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { casesOf } from '../../scripts/suites.mjs';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { ensureLog } from '../../server/external-log/testing/ensure-log.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { ETCD, POSTGRES, type Store } from '../encryption/logs.ts';

const KEYS = Array.from({ length: 30 }, (_, at) => `k${at}`);
const env = { CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' };

async function put(cluster: RealCluster, node: NodeProcess, path: string, body: object): Promise<Readonly<Record<string, unknown>>> {
  const request = { method: 'PUT', body, headers: { 'idempotency-key': Object.keys(body).join() } };
  return (await accepted(`${path} is written`, async () => cluster.api(node, path, request))).json;
}

/** Kills the delivering node during a delivery. */
async function killWhileDelivering(
  store?: Store,
): Promise<{ cluster: RealCluster; other: NodeProcess; delivered: () => readonly unknown[] }> {
  onTestFinished(() => store?.remove());
  if (store !== undefined) await ensureLog([store.url]);
  const cluster = await RealCluster.start({ nodes: store === undefined ? 3 : 2, log: store?.url, compares: false, env });
  onTestFinished(() => cluster.stop());
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  const leader = await cluster.leader();
  const [other] = cluster.others(leader) as [NodeProcess];
  const { secret } = await put(cluster, other, '/webhooks/ci', { url: receiver.url, events: ['config.created'] });
  const delivered = (): readonly unknown[] => receiver.messages(String(secret)).map(({ data }) => data.key);
  const write = async (from: number): Promise<void> => {
    for (const key of KEYS.slice(from, from + 10)) await put(cluster, other, `/namespaces/shop/config/${key}`, { value: 'v' });
  };
  await write(0);
  await until('the first events are delivered', () => delivered().length === 10);
  receiver.status = null;
  await write(10);
  await until('a delivery hangs', () => receiver.requests.at(-1)?.status === null);
  await leader.kill();
  receiver.status = 204;
  await write(20);
  await until('the last event is delivered', () => delivered().includes('k29'));
  return { cluster, other, delivered };
}

test('no event is missing after a leader change, and a restored cluster with another secret is paused until it is resumed', async () => {
  const { cluster, other, delivered } = await killWhileDelivering();
  expect(delivered()).toEqual(KEYS);
  const file = join(cluster.folder, 'backup');
  await confman(['backup', file, '--endpoint', other.url], { CONFMAN_KEY: cluster.adminKey, HOME: cluster.folder });
  const restored = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey, env });
  onTestFinished(() => restored.stop());
  const node = restored.node('n1');
  expect(await confman(['restore-backup', file, ...node.spec.flags])).toMatchObject({ code: 0 });
  node.start();
  await put(restored, node, '/namespaces/shop/config/later', { value: 'v' });
  expect((await restored.api(node, '/webhooks/ci')).json).toMatchObject({ paused: true, state: 'paused-after-restore' });
  await put(restored, node, '/webhooks/ci', { paused: false });
  await until('the new event is delivered', () => delivered().includes('later'));
  expect(delivered()).toHaveLength(31);
});

for (const { title, isInstalled, startStore } of casesOf([POSTGRES], [ETCD]))
  describe.runIf(isInstalled)(`a webhook ${title}`, () => {
    test('no event is missing after the writer is killed', async () => {
      expect((await killWhileDelivering(await startStore?.())).delivered()).toEqual(KEYS);
    });
  });
