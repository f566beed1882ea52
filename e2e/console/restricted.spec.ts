import { paths } from '../../components/shell/paths.ts';
import { consolePages } from '../packages/console.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

const MARKER = 'hunter2-marker';

test.beforeEach(async ({ api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['pin*'] });
  await api.fill(`${namespace}/dev`, { pin: `${MARKER}-dev` });
  await api.fill(`${namespace}/prod`, { host: 'db', pin: MARKER, 'pin-old': MARKER });
});

test.afterEach(async ({ api, namespace }) => {
  await api.client.policies.delete(namespace);
});

test('the server renders no restricted value into a page, and Reveal fetches one', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { version } = (await api.client.config.delete(prod, 'pin-old')).data;
  await api.client.changeRequests.create(prod, { title: 'Rotate', operations: [{ op: 'put', key: 'pin', value: `${MARKER}-new` }] });
  const reveals = async (): Promise<unknown> =>
    api.client.audit({ namespace, subtree: true, action: 'secret.revealed', consistency: 'linearizable' }).all();
  const page = await as('admin');
  const addresses = [
    ...Object.values(consolePages(prod, 'pin', MARKER)).map(([address]) => address),
    paths.service(namespace),
    paths.change(prod, version),
    paths.compare(`${namespace}/dev`, prod),
  ];
  for (const address of addresses) {
    const response = await page.request.get(address);
    expect(response.status(), address).toBe(200);
    expect(await response.text(), address).not.toContain(MARKER);
  }
  await page.goto(paths.entry(prod, 'pin'));
  await expect(page.getByRole('main')).toContainText('Restricted');
  expect(await reveals()).toEqual([]);

  const value = page.getByRole('region', { name: 'Value of revision 1' });
  await value.getByRole('button', { name: 'Reveal' }).click();
  await expect(value).toContainText(MARKER);
  await expectAccessible(page);
  expect(await reveals()).toMatchObject([{ key: 'pin', newRevision: 1 }]);
  expect(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage]))).not.toContain(MARKER);
  await api.client.changeRequests.close({ namespace: prod, number: 1 }, { iteration: 1 });
});
