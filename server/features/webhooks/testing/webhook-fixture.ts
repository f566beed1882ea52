/** A cluster in memory that delivers webhooks to loopback, with clocks that tests can advance. */
import { expect, onTestFinished } from 'vitest';
import { until } from '../../../../testing/harness/until.ts';
import type { PutWebhookRequest, Webhook } from '../../../../lib/contract/schemas/webhooks.ts';
import { entry, shardsFixture } from '../../shards/testing/shards-fixture.ts';
import { TestClock } from '../../testing/test-clock.ts';
import { WebhookReceiver } from './webhook-receiver.ts';

export const HOOKS = '/api/v1/webhooks';
export const HOOK = `${HOOKS}/hook`;

/** Call at the top of a test file. */
export function webhookFixture() {
  const clock = new TestClock();
  const fixture = shardsFixture(() => {
    clock.wallAheadMs = 0;
    return { nodes: ['n1', 'n2'], runsJobs: true, sources: clock, settings: { webhookAllow: ['127.0.0.1'] } };
  });

  async function subscribe(body: PutWebhookRequest = {}, path = HOOK) {
    const receiver = await WebhookReceiver.start();
    onTestFinished(() => receiver.stop());
    const created = await fixture().api.put(path, { url: receiver.url, events: ['config.created', 'config.updated'], ...body });
    expect(created.status, created.text).toBe(201);
    const secret = String(created.json['secret']);
    const received = (count: number) =>
      until(`${count} messages`, () => receiver.messages(secret).length >= count && receiver.messages(secret), 30_000);
    return { receiver, secret, received };
  }

  const write = (namespace: string, key = 'k', value = 'the-value') => fixture().api.put(entry(namespace, key), { value });

  /** Waits for the recorded state, and skips the pause between two records. */
  function recorded(matches: (hook: Webhook) => boolean): Promise<Webhook> {
    return until(
      'the progress is recorded',
      async () => {
        clock.skip(1_000);
        const hook = (await fixture().api.get(HOOK)).json as Webhook;
        return matches(hook) && hook;
      },
      30_000,
    );
  }

  return { fixture, clock, subscribe, write, recorded };
}
