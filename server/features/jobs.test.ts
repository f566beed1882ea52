/** A group without a quorum delays no background work of the others. */
import { once } from 'node:events';
import { expect, onTestFinished, test, vi } from 'vitest';
import { until } from '../../testing/harness/until.ts';
import { ServiceError } from '../services/errors.ts';
import { RemoteGroups } from '../services/routing/remote.ts';
import { rolloutFixture } from './rollouts/testing/rollout-fixture.ts';
import { entry } from './shards/testing/shards-fixture.ts';
import { WebhookReceiver } from './webhooks/testing/webhook-receiver.ts';

const make = rolloutFixture({ settings: { webhookAllow: ['127.0.0.1'] } });

/** Makes the group `lost` one whose replicas are on other nodes, and do not respond until `work` ends. */
async function withoutQuorum(queries: readonly string[], work: () => Promise<void>): Promise<void> {
  const ended = new AbortController();
  const isHere = vi.spyOn(RemoteGroups.prototype, 'isHere').mockImplementation((group) => group !== 'lost');
  const read = vi.spyOn(RemoteGroups.prototype, 'read').mockImplementation(async () => {
    await once(ended.signal, 'abort');
    throw new ServiceError('group-unreachable', 'no quorum');
  });
  try {
    await until('the jobs wait for the group', () => queries.every((type) => read.mock.calls.some(([, query]) => query.type === type)));
    await work();
  } finally {
    for (const spy of [isHere, read]) spy.mockRestore();
    ended.abort();
  }
}

test('webhooks, automatic publications and rollouts go on while the reads of another group hang', async () => {
  const r = await make({});
  const { fixture } = r.ns;
  const receiver = await WebhookReceiver.start();
  onTestFinished(async () => receiver.stop());
  await fixture.group('lost');
  await fixture.api.put('/api/v1/webhooks/hook', { url: receiver.url, events: ['config.created'] });
  await r.connect();
  await withoutQuorum(['eventsAfter', 'activeRollouts', 'changeRequests'], async () => {
    await fixture.api.put(entry('healthy'), { value: '1' });
    await until('the event is delivered', () => receiver.requests.length > 0);
    await r.start({ stages: [100], bake: '1s' }, { whenApproved: true });
    await r.until({ state: 'published' }, 'accepted');
  });
  expect((await fixture.api.get(`${r.ns.path}/config/a`)).json['value']).toBe('1');
});
