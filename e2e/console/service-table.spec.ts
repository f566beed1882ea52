import type { Locator } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNoZoom } from '../support/zoom.ts';

const ENVIRONMENTS = ['dev', 'test', 'qa', 'staging', 'preprod', 'prod-eu', 'prod-us'];
const POOL = 'SPRING_DATASOURCE_HIKARI_MAXIMUM_POOL_SIZE';
/** Pixels above a phone's first value, of 664. */
const VALUE_TOP_MAX = 260;

/** The characters of an element that are not cut off. */
async function visibleText(locator: Locator): Promise<string> {
  return locator.evaluate((element) => {
    const texts = document.createTreeWalker(element, NodeFilter.SHOW_TEXT);
    const range = new Range();
    let visible = '';
    for (let node = texts.nextNode(); node instanceof Text; node = texts.nextNode())
      for (let at = 0; at < node.length; at++) {
        range.setStart(node, at);
        range.setEnd(node, at + 1);
        const { x, y, width, height } = range.getBoundingClientRect();
        if (document.elementsFromPoint(x + width / 2, y + height / 2).includes(node.parentElement as Element)) visible += range.toString();
      }
    return visible;
  });
}

test('unsaved input shows on every page, and closing the tab asks', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { maintenance: false });
  const page = await as('admin', { at: paths.service(namespace) });
  const count = page.getByRole('banner').getByRole('button', { name: /unsaved/ });
  await page.getByRole('switch').click();
  const settings = new SettingsPage(page);
  await settings.open();
  await settings.check('Approval in prod', 'Require approval');
  await page.goto(paths.requests);
  await expect(count).toHaveText('2 unsaved');
  await count.click();
  const asked = page.waitForEvent('dialog');
  await page.close({ runBeforeUnload: true });
  await (await asked).dismiss();
  await page.getByRole('menuitem', { name: `1 change in ${namespace}/prod` }).click();
  await expect(page.getByRole('switch')).toBeChecked();
  await count.click();
  await page.getByRole('menuitem', { name: 'Discard all' }).click();
  await expect(count).toBeHidden();
  await expect.poll(async () => page.evaluate(() => dispatchEvent(new Event('beforeunload', { cancelable: true })))).toBe(true);
  await page.getByRole('button', { name: 'Undo' }).click();
  await expect(count).toHaveText('2 unsaved');

  const entry = new EntryPage(page);
  await page.goto(paths.newEntry(`${namespace}/prod`, 'region'));
  await entry.replaceValue('eu');
  await expect(count).toHaveText('3 unsaved');
  const question = page.waitForEvent('dialog').then(async (dialog) => dialog.dismiss());
  await page.getByRole('button', { name: /^Account/ }).click();
  await page.getByRole('menuitem', { name: 'Sign out' }).click();
  await question;
  await entry.reviewAndSave();
  await expect(count).toHaveText('2 unsaved');
});

test('seven environments with long keys can be told apart, and the menus fit', async ({ as, api, namespace }) => {
  for (const name of ENVIRONMENTS)
    await api.fill(`${namespace}/${name}`, {
      [POOL]: 5,
      PASSWORD: 'x',
      URL: `jdbc:postgresql://checkout-db.${name}.internal:5432/checkout`,
    });
  const page = await as('admin', { at: paths.service(namespace) });
  const service = new ServicePage(page);
  for (const size of [
    { width: 390, height: 664 },
    { width: 1366, height: 650 },
  ]) {
    await page.setViewportSize(size);
    await expect.poll(async () => visibleText(page.getByRole('link', { name: POOL, exact: true }))).toMatch(/^SPRING.*MAXIMUM_POOL_SIZE$/);
    await expect.poll(async () => visibleText(service.cell('URL in prod-us'))).toMatch(/^jdbc.*prod-us|prod-us.*checkout$/);
    await page.getByRole('button', { name: 'Actions for URL' }).click();
    await expect(page.getByRole('menuitem', { name: /^Delete/ })).toBeInViewport({ ratio: 0.9 });
    await page.locator('[role=menu]:focus-within').press('Escape');
    await expect(page.getByRole('menu')).toBeHidden();
  }
  await page.getByRole('button', { name: 'Replace PASSWORD in qa' }).hover();
  await page.getByRole('button', { name: 'Show the value of PASSWORD in qa' }).click({ trial: true });
  await page.getByRole('button', { name: 'Collapse sidebar' }).click();
  await expect(page.getByLabel('Filter namespaces')).toBeHidden();
});

test('a phone shows the values first, one environment at a time', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { dsn: `in-${name}` });
  await api.client.namespaces.put(prod, { description: 'Takes orders' });
  await api.client.policies.put(prod, { label: 'production', colour: 'red' });
  const page = await as('editor');
  await page.setViewportSize({ width: 390, height: 664 });
  const value = page.getByText('in-prod', { exact: true }).filter({ visible: true }).first();
  const topOfValue = async (): Promise<number> => (await value.boundingBox())?.y ?? Infinity;
  for (const path of [paths.entry(prod, 'dsn'), paths.namespace(prod), paths.service(namespace)]) {
    await page.goto(path);
    await expect.poll(async () => visibleText(page.getByRole('main').getByText('production', { exact: true })), path).toBe('production');
    await expect.poll(topOfValue, path).toBeLessThan(VALUE_TOP_MAX);
    await expectNoZoom(page);
  }
  await new ServicePage(page).cell('dsn in prod').click();
  await expect(page.getByLabel('New value of dsn in prod')).toBeFocused();
  await expectNoZoom(page);
  await page.keyboard.press('Escape');

  const key = page.getByRole('link', { name: 'dsn', exact: true });
  await expect(key).toHaveAttribute('href', paths.entry(prod, 'dsn'));
  await page.getByLabel('Shown column').selectOption('dev');
  await expect(page.getByText('in-dev')).toBeInViewport();
  await expect(page.getByText('in-prod')).toBeHidden();
  await expect(key).toHaveAttribute('href', paths.entry(`${namespace}/dev`, 'dsn'));

  await page.getByRole('button', { name: 'More actions' }).click();
  await expect(page.getByRole('menu')).toContainText('Takes orders');
  await page.getByRole('menuitem', { name: 'Compare' }).click();
  await expect(page).toHaveURL(/\/compare\?/);
});

test("a request's badge leaves a value readable", async ({ as, api, namespace }) => {
  const [prod, host] = [`${namespace}/prod`, 'db.example.org'];
  for (const name of ['dev', 'staging', 'prod']) await api.fill(`${namespace}/${name}`, { host: name === 'prod' ? host : name });
  const operations = [{ op: 'put', key: 'host', value: 'a-much-longer-name.eu-central-1.example.org' } as const];
  const { data: request } = await api.client.changeRequests.create(prod, { title: 'Move the database', operations });
  const page = await as('editor');
  for (const width of [390, 1366])
    for (const path of [paths.service(namespace), paths.namespace(prod)]) {
      await page.setViewportSize({ width, height: 664 });
      await page.goto(path);
      await expect.poll(async () => visibleText(page.getByRole('table').getByRole('link', { name: /#1/ })), path).toContain('#1');
      await expect.poll(async () => visibleText(page.getByRole('button', { name: `now ${host}` })), path).toBe(host);
    }
  await api.client.changeRequests.close(request, {});
});
