import { expect, test } from 'vitest';
import { shardsFixture } from '../shards/testing/shards-fixture.ts';

const fixture = shardsFixture(() => ({ nodes: ['n1'] }));

test('the session reports every capability that clients of this release and of 0.10.0 look for', async () => {
  expect((await fixture().api.get('/api/v1/session')).json['capabilities']).toEqual({
    batchOperationsMax: 1000,
    hasChangeRecords: true,
    hasRolloutQueue: true,
    hasRejections: true,
    hasAllRulesInForce: true,
    hasReaderTotals: true,
    hasRankedNames: true,
    hasMetricWindows: true,
    hasStops: true,
    hasKeyStops: true,
    hasManagedNamespaces: true,
  });
});
