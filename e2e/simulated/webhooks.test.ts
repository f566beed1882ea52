/** Webhooks through a failover, and through a restore. */
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { KEYS, env, killWhileDelivering, put } from '../scenarios/webhooks.ts';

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
