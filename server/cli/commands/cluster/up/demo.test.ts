import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../../lib/client/create-client.ts';
import { startTestApis } from '../../../../features/testing/test-api.ts';
import { connectDemoInstances, loadDemo, loadDemoReview } from './demo.ts';

test('loads the demo into an empty cluster, and never overwrites data', async () => {
  const apis = startTestApis({ nodes: ['n1'] });
  onTestFinished(async () => apis.close());
  const access = { endpoints: await apis.listen(), key: apis.adminKey };
  const client = createClient(access);
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const connect = async (): Promise<void> =>
    connectDemoInstances((name) => createClient({ ...access, headers: { 'x-confman-client': name } }), ending.signal);
  await connect();
  expect(await loadDemo(client)).toBe(true);
  expect(await client.namespaces.list().all()).toHaveLength(12);
  expect((await client.inheritance.reach('shop/shared/prod')).data.consumers).toHaveLength(3);
  expect(await client.config.value('shop/checkout/prod', 'db/pool-size')).toBe(40);
  expect(await loadDemoReview(client)).toMatchObject([{ username: 'demo-reviewer' }, { username: 'demo-editor' }]);
  expect(await client.changeRequests.list().all()).toMatchObject([{ state: 'open', keys: ['page-size'], requirements: [{ required: 1 }] }]);
  await client.policies.delete('shop/search/prod', { emergency: 'Test' });
  await client.config.put('shop/search/prod', 'page-size', { value: '0' });
  await connect();
  await expect.poll(async () => (await client.changeRequests.previewRollout('shop/search/prod')).data.instances).toBe(2);
  // Its users outlive the deletion of its namespaces, after which it is loaded again.
  expect(await loadDemoReview(client)).toEqual([]);
  await client.config.put('shop/checkout/prod', 'db/pool-size', { value: '41' });
  expect(await loadDemo(client)).toBe(false);
  expect(await client.config.value('shop/checkout/prod', 'db/pool-size')).toBe(41);
});
