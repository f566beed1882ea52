import { expect, test } from 'vitest';
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { HOOK, webhookFixture } from './testing/webhook-fixture.ts';

const { fixture, clock, subscribe, write, recorded } = webhookFixture();

/** Expects every node to count one webhook in a state, to give these reasons, and to stay healthy. */
async function expectReport(state: string, ...codes: readonly string[]): Promise<void> {
  clock.skip(1_000);
  const { apps, adminKey } = fixture().apis;
  const headers = { authorization: `Bearer ${adminKey}` };
  for (const app of apps) {
    const { cluster } = (await app.inject({ url: '/api/v1/cluster', headers })).json<ClusterStatus>();
    expect(cluster).toMatchObject({ verdict: 'healthy', reasons: codes.map((code) => ({ code })) });
    const { body } = await app.inject({ url: '/metrics', headers });
    expect(body.match(/^confman_(?:webhooks|cluster_reason)\{.* [^0]$/gm)).toEqual([
      `confman_webhooks{state="${state}"} 1`,
      ...codes.map((code) => `confman_cluster_reason{code="${code}",member=""} 1`),
    ]);
  }
}

test('a webhook that fails or has paused itself is reported, but not one that a user has paused', async () => {
  const { receiver } = await subscribe();
  await expectReport('active');
  receiver.status = 500;
  await write('shop');
  await recorded(({ state }) => state === 'failing');
  await expectReport('failing', 'webhook-failing');
  clock.wallAheadMs += 25 * 3_600_000;
  await recorded(({ paused }) => paused);
  await expectReport('paused-after-failures', 'webhook-paused');
  await fixture().api.put(HOOK, { paused: true });
  await expectReport('paused');
  receiver.status = 410;
  await fixture().api.put(HOOK, { paused: false });
  await recorded(({ paused }) => paused);
  await expectReport('paused-after-410', 'webhook-paused');
  receiver.status = 204;
  await fixture().api.put(HOOK, { paused: false });
  await expectReport('active');
});
