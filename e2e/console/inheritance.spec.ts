import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { problemOf } from '../../server/http/problem-body.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expect, test } from '../support/fixtures.ts';

// The new namespace is looked up before it exists.
test.use({ tolerated: /status of 404/ });

const BROKER = 'amqp://broker';

test('moves a value of three services into a shared namespace, overrides and resets it', async ({ as, api, namespace }) => {
  const shared = `${namespace}/shared`;
  const services = ['cart', 'search', 'web'].map((name) => `${namespace}/${name}/prod`);
  const client = createClient({
    endpoints: api.cluster.nodes.map(({ url }) => url),
    key: api.cluster.adminKey,
    onNotice: () => undefined,
  });
  const closed = new AbortController();
  const seen = services.map((): unknown[] => []);
  for (const [at, one] of services.entries()) {
    await api.fill(one, { broker: BROKER, port: 80 });
    await client.subscribe(one, { signal: closed.signal, apply: ({ entries }) => void seen[at]?.push(entries.get('broker')?.value) });
  }
  const page = await as('admin');
  const [settings, table] = [new SettingsPage(page), new ServicePage(page)];
  const row = page.getByRole('row', { name: /broker/ });
  const reset = async (): Promise<void> => {
    await row
      .getByRole('button', { name: /^(?:Actions|Menu)/ })
      .last()
      .click();
    await page.getByRole('menuitem', { name: 'Reset to inherited' }).click();
    await expect(table.dialog.getByRole('list', { name: /^Changes in/ })).toBeVisible();
    await table.way('All at once').check();
    await table.dialog.getByRole('button', { name: 'Reset to inherited' }).click();
    await expect(row).toContainText('from shared');
  };
  try {
    await page.goto(paths.newEntry(shared, 'broker'));
    await new EntryPage(page).replaceValue(BROKER);
    await page.keyboard.press('Control+s');
    await table.dialog.getByRole('button', { name: /^(?:Save|Create)/ }).click();
    await expect(table.dialog).toBeHidden();
    await page.goto(paths.settings(shared));
    await settings.fill('Shared with', `${namespace}/*/prod`);
    await settings.confirm('can let their readers see');
    for (const one of services) {
      await page.goto(paths.settings(one));
      await settings.fill('Inherits from', shared);
      await settings.unsaved.getByRole('button', { name: 'Save' }).click();
      await expect(settings.unsaved).toBeHidden();
      await page.goto(paths.namespace(one));
      await expect(row).toContainText('overrides shared');
      await reset();
    }
    expect(new Set(seen.flat())).toEqual(new Set([BROKER]));

    await page.goto(paths.service(`${namespace}/web`));
    await table.edit('broker in prod', 'amqp://mine');
    await table.review.click();
    await table.way('All at once').check();
    await table.save.click();
    await expect(table.dialog).toBeHidden();
    await expect.poll(() => seen.map((values) => values.at(-1))).toEqual([BROKER, BROKER, 'amqp://mine']);

    await page.goto(paths.namespace(shared));
    await expect(page.getByRole('region', { name: 'Shared values' })).toContainText('Inherited by 3 namespaces');
    await table.edit('broker', 'amqp://next');
    await table.review.click();
    await expect(table.dialog).toContainText('Reaches 2 inheriting namespaces with 2 running instances; 1 overrides it.');
    await table.way('All at once').check();
    await table.save.click();
    await expect(table.dialog).toBeHidden();
    await page.goto(paths.service(`${namespace}/web`));
    // The mark loads late, so the buttons have to be in the same place with and without it.
    await expect(row).toContainText('overrides shared');
    const placeOf = async (key: string) => (await page.getByRole('button', { name: `Menu of ${key} in prod` }).boundingBox())!.x;
    expect(await placeOf('broker')).toBe(await placeOf('port'));
    await reset();
    await expect.poll(() => seen.map((values) => values.at(-1))).toEqual(services.map(() => 'amqp://next'));

    await page.goto(paths.namespace(shared));
    await page.getByRole('button', { name: 'Actions for broker' }).click();
    await page.getByRole('menuitem', { name: /^Delete/ }).click();
    await expect(table.dialog).toContainText('They lose the deleted keys');
  } finally {
    closed.abort();
  }
});

test('renames a consumer with its link, but no source', async ({ as, api, namespace }) => {
  const [shared, before, after] = ['shared', 'old', 'new'].map((name) => `${namespace}/${name}`) as [string, string, string];
  const { config, inheritance, policies } = api.client;
  await config.put(shared, 'broker', { value: BROKER });
  await config.put(before, 'port', { value: '80' });
  await policies.put(shared, { sharedWith: [namespace] });
  await policies.put(before, { inherits: [shared] });
  const page = await as('admin');
  const { dialog } = new ServicePage(page);
  const rename = async (from: string): Promise<void> => {
    await page.goto(paths.namespace(from));
    await page.getByRole('button', { name: 'More actions' }).click();
    await page.getByRole('menuitem', { name: /^Rename/ }).click();
    await dialog.getByLabel('New path').fill(after);
  };
  await rename(shared);
  await expect(dialog).toContainText('Other namespaces inherit from this one');
  await rename(before);
  await expect(dialog).toContainText('port');
  await dialog.getByRole('button', { name: /^Rename/ }).click();
  await expect(page.getByRole('row', { name: /broker/ })).toContainText('from shared');
  await expect(page.getByRole('heading', { level: 1 })).toHaveText(after);
  expect((await inheritance.reach(shared, { consistency: 'linearizable' })).data.consumers).toMatchObject([{ namespace: after }]);
});

test('masks what only the source marks as secret, and does not copy it into an override', async ({ as, api, namespace }) => {
  const [shared, consumer] = [`${namespace}/shared`, `${namespace}/shop/prod`];
  await api.fill(shared, { pin: 'Pin-Marker', url: 'https://example.com/Pin-Marker' });
  await api.fill(consumer, { port: 80 });
  await api.client.policies.put(shared, { sharedWith: [consumer], secret: ['pin'] });
  await api.client.policies.put(consumer, { inherits: [shared] });
  const page = await as('editor');
  for (const path of [paths.service(`${namespace}/shop`), paths.namespace(consumer)]) {
    await page.goto(path);
    await expect(page.getByRole('button', { name: /^Show the value of/ })).toHaveCount(2);
    await expect(page.getByRole('table')).not.toContainText('Marker');
  }
  const table = new ServicePage(page);
  const { dialog, review, save } = table;
  await page.getByRole('button', { name: 'Show the value of pin' }).click();
  await table.cell('pin').click();
  await expect(page.getByLabel('New value of pin')).toHaveValue('');
  await page.keyboard.type('own');
  await page.keyboard.press('Enter');
  await review.click();
  await expect(dialog).toContainText(`pin overrides a secret of ${shared}, but is not marked as secret here`);
  await expect(dialog).not.toContainText('Marker');
  await save.click();
  await expect(dialog).toBeHidden();

  await api.client.config.put(consumer, 'pin', { value: 'Pin-Marker' });
  await page
    .getByRole('row', { name: /pin/ })
    .getByRole('button', { name: /^Actions/ })
    .click();
  await page.getByRole('menuitem', { name: 'Reset to inherited' }).click();
  await expect(dialog).toContainText(`Then inherited from ${shared}`);
  await expect(dialog).not.toContainText('Marker');
});

test.describe('while the inherited values cannot be read', () => {
  test.use({ tolerated: /status of 500/ });

  const BEHIND = problemOf('version-not-reached', 'the node lags', 'request');
  for (const [cause, response, action] of [
    ['a failure', { status: 500, body: '' }, 'Try again'],
    ['a lagging group', { status: 503, contentType: 'application/problem+json', json: BEHIND }, 'This node is behind'],
  ] as const)
    test(`reports ${cause}, and calls no key missing`, async ({ as, api, namespace }) => {
      const [shared, dev, prod] = [`${namespace}/shared`, `${namespace}/shop/dev`, `${namespace}/shop/prod`];
      for (const one of [shared, dev]) await api.fill(one, { broker: BROKER });
      await api.fill(prod, { port: 80 });
      await api.client.policies.put(shared, { sharedWith: [prod] });
      await api.client.policies.put(prod, { inherits: [shared] });
      const page = await as('editor');
      await page.route(/\/inherited/, async (route) => route.fulfill(response));
      const [notice, row] = [page.getByRole('region', { name: `Inherited values of ${prod}` }), page.getByRole('row', { name: /broker/ })];
      await page.goto(paths.namespace(prod));
      await expect(notice).toContainText(action);
      await page.goto(paths.service(`${namespace}/shop`));
      await expect(notice).toContainText(action);
      await expect(row).toContainText('Unknown');
      await expect(row).not.toContainText('Missing');
      await page.unroute(/\/inherited/);
      await expect(row).toContainText('from shared');
      await expect(notice).toHaveCount(0);
    });
});
