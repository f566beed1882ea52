/** Webhooks through a failover, on any kind of log. */
import { onTestFinished } from 'vitest';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { ensureLog } from '../../server/external-log/testing/ensure-log.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { accepted } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import type { Store } from '../encryption/logs.ts';

export const KEYS = Array.from({ length: 30 }, (_, at) => `k${at}`);
export const env = { CONFMAN_WEBHOOK_ALLOW: '127.0.0.1' };

export async function put(cluster: RealCluster, node: NodeProcess, path: string, body: object): Promise<Readonly<Record<string, unknown>>> {
  const request = { method: 'PUT', body, headers: { 'idempotency-key': Object.keys(body).join() } };
  return (await accepted(`${path} is written`, async () => cluster.api(node, path, request))).json;
}

/** Kills the delivering node during a delivery. */
export async function killWhileDelivering(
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
