import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createClient } from '../../lib/client/create-client.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { expect, expectAccessible, test as base } from '../support/fixtures.ts';

/** Its Prometheus has a value only for the query `errors`. */
const test = base.extend({
  setup: [
    async ({ setup }, provide) => {
      const server = createServer((request, response) => {
        request.once('data', (form: Buffer) => {
          response.end(JSON.stringify({ data: { result: form.includes('errors') ? [1, '0.005'] : [] } }));
        });
      }).listen(0, '127.0.0.1');
      await once(server, 'listening');
      await provide({ ...setup, env: { CONFMAN_PROMETHEUS_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}` } });
      server.close();
    },
    { scope: 'worker' },
  ],
});

// The dry run of a direct write returns `rollout-required`.
test.use({ tolerated: /403.*dryRun=true/ });

test('draws the metrics of a rollout, and needs a reason to advance without data', async ({ as, api, namespace }) => {
  await api.fill(namespace, { region: 'eu' });
  const metrics = ['errors', 'latency'].map((name) => ({ name, query: name, max: 0.01 }));
  await api.client.policies.put(namespace, { rollout: { required: true, bake: '1s', timeout: '10s', metrics } });
  const client = createClient({ endpoints: api.cluster.nodes.map(({ url }) => url), key: api.cluster.adminKey });
  const view = await client.subscribe(namespace, { apply: () => undefined });
  try {
    await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(1);
    const page = await as('admin');
    const entry = new EntryPage(page);
    const request = new RequestPage(page);
    await entry.open(namespace, 'region');
    await entry.replaceValue('us');
    await entry.reviewButton.click();
    await expect(entry.review).toContainText('Metrics: errors up to 0.01, latency up to 0.01.');
    await entry.review.locator('button[type=submit]').click();
    await expect(request.main).toContainText(/paused: the metric latency \(limit 0.01\) has no data/i, { timeout: 90_000 });
    const chart = page.getByRole('figure', { name: 'Metrics' });
    await expect(chart).toContainText('errors is 0.005, within its limit of 0.01');
    await expect(chart.locator('path').first()).toHaveAttribute('d', /^M0 0\.5h/);
    await expectAccessible(page);
    await request.choose('Advance');
    await page.getByLabel('Reason').fill('No traffic at night');
    await page.getByRole('dialog').getByRole('button', { name: 'Advance' }).click();
    await expect.poll(async () => (await api.client.config.get(namespace, 'region')).data.value).toBe('us');
  } finally {
    view.close();
  }
});
