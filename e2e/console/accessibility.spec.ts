import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { expectUsableEverywhere, PHONE } from '../support/appearance.ts';

test('has accessible pages, on a desktop and on a phone', async ({ as, api, namespace }) => {
  // Seven pages, and each is checked in full.
  test.slow();
  await api.client.namespaces.put(namespace, { description: 'Looked at by a test', owner: 'e2e' });
  await api.client.config.put(namespace, 'limits', { value: '{\n  "max": 120\n}\n', type: 'json', message: 'Raised' });
  const page = await as('admin');
  await page.setViewportSize(PHONE);
  const entry = new EntryPage(page);

  await page.goto(paths.home);
  await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  await expectUsableEverywhere(page);

  await new ConfigPages(page).open(namespace);
  await expect(page.getByRole('table')).toBeVisible();
  await expectUsableEverywhere(page);

  await entry.open(namespace, 'limits');
  await expect(entry.editor).toContainText('120');
  await expectUsableEverywhere(page);

  await entry.replaceValue('{\n  "max": 240\n}\n');
  await entry.reviewButton.click();
  await expect(entry.review.locator('.cm-content').first()).toBeVisible();
  await expectUsableEverywhere(page, 'dialog', entry.review);
  await page.keyboard.press('Escape');

  await page.goto(paths.newEntry(namespace));
  await expect(entry.key).toBeVisible();
  await expectUsableEverywhere(page);

  await entry.open(namespace, 'missing');
  await expect(page.getByRole('heading', { name: 'Key not found' })).toBeVisible();
  await expectUsableEverywhere(page);

  await page.goto('/no/such/page');
  await expect(page.getByRole('heading', { name: 'Page not found' })).toBeVisible();
  await expectUsableEverywhere(page);
});

test('has accessible pages of a shared value, with row menus that its mark does not move', async ({ as, api, namespace }) => {
  const [source, prod] = [`${namespace}/shared`, `${namespace}/shop/prod`];
  await api.fill(source, { broker: 'amqp://one', pool: 3 });
  await api.fill(prod, { port: 80 });
  await api.client.policies.put(source, { sharedWith: [prod] });
  await api.client.policies.put(prod, { inherits: [source] });
  const { version } = (await api.client.config.put(prod, 'broker', { value: 'amqp://mine', message: 'Own broker' })).data;
  const page = await as('editor', { at: paths.service(`${namespace}/shop`) });
  // The mark loads late, so the buttons have to be in the same place with and without it.
  await expect(page.getByRole('row', { name: /broker/ })).toContainText('overrides shared');
  const placeOf = async (key: string) => (await page.getByRole('button', { name: `Menu of ${key} in prod` }).boundingBox())!.x;
  expect(await placeOf('broker')).toBe(await placeOf('port'));

  await page.goto(paths.entry(prod, 'pool'));
  await expect(new EntryPage(page).editor).toHaveText('3');
  await expectAccessible(page);

  await page.goto(paths.text(prod));
  await expect(page.locator('.cm-content')).toBeFocused();
  await expectAccessible(page);

  await page.goto(paths.change(prod, version));
  await expect(page.getByRole('region', { name: 'Change', exact: true })).toContainText('amqp://mine');
  await expectUsableEverywhere(page);
});

test('has accessible menus, popovers and dialogs', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'greeting', { value: 'hello' });
  const page = await as('admin', { at: paths.home });
  const shell = new Shell(page);
  await shell.account.click();
  await expect(page.getByRole('menu')).toBeVisible();
  await expectAccessible(page, 'menu');
  await page.keyboard.press('Escape');
  // It fades out: the next one opens when it is gone.
  await expect(page.getByRole('menu')).toHaveCount(0);

  await page.getByRole('button', { name: 'Manage' }).click();
  await expect(page.getByRole('menu')).toBeVisible();
  await expectAccessible(page, 'menu');
  await page.keyboard.press('Escape');
  // It fades out: the next one opens when it is gone.
  await expect(page.getByRole('menu')).toHaveCount(0);

  await shell.openReadSettings();
  await expect(page.getByRole('dialog')).toBeVisible();
  await expectAccessible(page, 'dialog');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);

  await new ConfigPages(page).newNamespace.click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await expectAccessible(page, 'dialog');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);

  const entry = new EntryPage(page);
  await entry.open(namespace, 'greeting');
  await entry.freshness.click();
  await expect(page.getByRole('dialog')).toContainText('Version');
  await expectAccessible(page, 'dialog');
  await page.keyboard.press('Escape');
  await expect(page.getByRole('dialog')).toHaveCount(0);

  await shell.chooseTheme('Dark');
  await expect(page.locator('html')).toHaveClass(/\bdark\b/);
});

test('opens and closes the namespace tree on a phone', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'greeting', { value: 'hello' });
  const page = await as('viewer', { at: paths.home });
  await page.setViewportSize({ width: 390, height: 844 });
  const config = new ConfigPages(page);
  const toggle = page.getByRole('button', { name: 'Namespaces', exact: true });
  await expect(config.tree).toBeHidden();
  await toggle.click();
  await expect(config.tree).toBeVisible();
  await toggle.click();
  await expect(config.tree).toBeHidden();
  await toggle.click();
  await config.treeFilter.fill(namespace);
  await config.inTree(namespace).click();
  await expect(page.getByRole('heading', { level: 1, name: namespace })).toBeVisible();
  await expect(config.tree).toBeHidden();
});
