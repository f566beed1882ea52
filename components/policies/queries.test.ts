import { QueryClient } from '@tanstack/react-query';
import { expect, onTestFinished, test } from 'vitest';
import { startTestApis } from '../../server/features/testing/test-api.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { forwardingReads } from '../shell/reads/leader-reads.ts';
import { policiesQuery } from './queries.ts';

test('a saved policy is read back although the node is behind', async () => {
  const apis = startTestApis({ nodes: ['n1', 'n2'] });
  onTestFinished(async () => apis.close());
  apis.cluster.raiseLevel();
  const client = createClient({
    endpoints: (await apis.listen()).slice(1),
    key: apis.adminKey,
    fetch: forwardingReads(fetch, () => false),
  });
  const [cache, query] = [
    new QueryClient(),
    policiesQuery({ client, options: (failures) => (failures === null ? {} : { maxWaitMs: 10 }) }),
  ];
  expect((await cache.query(query)).data.items).toEqual([]);
  apis.cluster.engine('n2').pauseApply(true);
  await client.policies.put('shop', { label: 'production' });
  expect((await cache.query(query)).data.items).toMatchObject([{ path: 'shop' }]);
});
