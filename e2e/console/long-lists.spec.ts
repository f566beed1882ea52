import { paths } from '../../components/shell/paths.ts';
import { expect, test } from '../support/fixtures.ts';
import { uniqueName } from '../support/names.ts';
import { createClient } from '../../lib/client/create-client.ts';

test.use({ tolerated: /status of 400/ });

test('API keys are loaded by the page, and the filter finds any, also on a node that cannot search', async ({ as, api }) => {
  // They sort last, so the keys of other tests stay on the first page.
  const name = `zz-${uniqueName()}`;
  const created = await Promise.all(
    Array.from({ length: 52 }, async (_, at) => api.client.keys.create({ name: `${name}-k${at}`, role: 'viewer' })),
  );
  try {
    const page = await as('admin', { at: paths.access });
    const [rows, filter] = [page.locator('tbody tr'), page.getByLabel('Filter API keys')];
    await expect(rows).toHaveCount(50);
    await filter.fill(name);
    await expect(page.getByRole('heading', { name: '52 active keys' })).toBeVisible();
    await page.getByRole('button', { name: 'Show more' }).press('Enter');
    await expect(rows.nth(51)).toContainText('-k51');
    await expect(page.getByRole('button', { name: 'End of the list' })).toBeFocused();
    await page.route(/\/keys\?search=/, async (route) => route.continue({ url: `${route.request().url()}&unknown=1` }));
    await filter.fill(`${name}-k5`);
    await expect(rows).toContainText(['-k5', '-k50', '-k51']);
    await expect(rows).toHaveCount(3);
  } finally {
    await Promise.all(created.map(async ({ data }) => api.client.keys.revoke(data.id)));
  }
});

test('the filter of the inbox finds a request beyond the first page', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  const requests = api.client.changeRequests;
  for (let number = 1; number <= 52; number++) {
    const { data } = await requests.create(namespace, {
      title: number === 1 ? 'Oldest' : 'Later',
      operations: [{ op: 'put', key: `k${number}`, value: '1' }],
    });
    await requests.close(data);
  }
  const page = await as('admin', { at: `${paths.requests}?show=closed` });
  await page.getByLabel('Filter requests').fill(`oldest ${namespace}`);
  await expect(page.getByRole('main').getByRole('link', { name: namespace })).toHaveText([/^Oldest/]);
  await page.getByLabel('Filter requests').fill(`absent ${namespace}`);
  await expect(page.getByText('Nothing matches the filter.')).toBeVisible();
});

test('every client can be reached, by the filter or with Show more', async ({ as, api, namespace }) => {
  const { data } = await api.client.config.put(namespace, 'pool', { value: '5' });
  const connection = { endpoints: [api.cluster.node('n1').url], key: api.cluster.adminKey };
  for (let at = 0; at < 101; at++)
    await createClient({ ...connection, headers: { 'x-confman-client': `web-${at}` } }).readers.report(namespace, data.version);
  const page = await as('viewer', { at: paths.clients(namespace) });
  const rows = page.locator('tbody tr');
  await expect(rows).toHaveCount(100);
  await page.getByLabel('Filter clients').fill('web-99');
  await expect(rows).toHaveText([/^web-99/]);
  await page.getByLabel('Filter clients').clear();
  await page.getByRole('button', { name: 'Show more' }).press('Enter');
  await expect(rows).toHaveCount(101);
  await expect(page.getByRole('button', { name: 'End of the list' })).toBeFocused();
});
