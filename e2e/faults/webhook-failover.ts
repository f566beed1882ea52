/** Kills the delivering node during the delivery of a webhook. */
import { onTestFinished } from 'vitest';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { createLog } from '../../server/main/offline/create-log.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import type { EtcdServer } from '../../server/external-log/testing/etcd-server.ts';
import type { PostgresServer } from '../../server/external-log/testing/postgres-server.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';

export const KEYS = Array.from({ length: 30 }, (_, at) => `k${at}`);
export const env = { CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' };

export async function put(cluster: RealCluster, node: NodeProcess, path: string, body: object): Promise<Readonly<Record<string, unknown>>> {
  return until(`${path} is written`, async () => {
    const { status, json, text } = await cluster.api(node, path, {
      method: 'PUT',
      body,
      headers: { 'idempotency-key': Object.keys(body).join() },
    });
    if (status >= 300) throw new Error(text);
    return json;
  });
}

export async function killWhileDelivering(
  store?: PostgresServer | EtcdServer,
): Promise<{ cluster: RealCluster; other: NodeProcess; delivered: () => readonly unknown[] }> {
  onTestFinished(() => store?.remove());
  if (store !== undefined) await createLog({ log: [store.url], logPassword: STORE_PASSWORD, clusterName: 'confman' }, () => 'c0c0c0c0');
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
