import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../../lib/client/create-client.ts';
import { startTestApis } from '../../../../features/testing/test-api.ts';
import { loadDemo, loadDemoReview } from './demo.ts';

test('loads the demo into an empty cluster, and never overwrites data', async () => {
  const apis = startTestApis({ nodes: ['n1'] });
  onTestFinished(async () => apis.close());
  apis.cluster.raiseLevel();
  const client = createClient({ endpoints: await apis.listen(), key: apis.adminKey });
  expect(await loadDemo(client)).toBe(true);
  expect(await client.namespaces.list().all()).toHaveLength(9);
  expect(await client.config.value('shop/checkout/prod', 'db/pool-size')).toBe(40);
  expect(await loadDemoReview(client)).toMatchObject([{ username: 'demo-reviewer' }, { username: 'demo-editor' }]);
  expect(await client.changeRequests.list().all()).toMatchObject([{ state: 'open', keys: ['page-size'], requirements: [{ required: 1 }] }]);
  // Its users outlive the deletion of its namespaces, after which it is loaded again.
  expect(await loadDemoReview(client)).toEqual([]);
  await client.config.put('shop/checkout/prod', 'db/pool-size', { value: '41' });
  expect(await loadDemo(client)).toBe(false);
  expect(await client.config.value('shop/checkout/prod', 'db/pool-size')).toBe(41);
});
