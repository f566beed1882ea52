import type { Locator } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { uniqueName } from '../support/names.ts';

const ENVIRONMENTS = ['dev', 'test', 'qa', 'staging', 'preprod', 'prod-eu', 'prod-us'];
const POOL = 'SPRING_DATASOURCE_HIKARI_MAXIMUM_POOL_SIZE';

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
  await settings.field('Approval in prod').check();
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

test('a secret is copied and replaced without being shown', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const secrets = { DB_PASSWORD: 'Marker-1', API_TOKEN: 'Marker-2'.repeat(40) };
  await api.fill(prod, secrets);
  const page = await as('editor', { at: paths.service(namespace) });
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const service = new ServicePage(page);
  await expect(page.getByRole('button', { name: /^Replace/ })).toHaveCount(2);
  for (const [key, value] of Object.entries(secrets)) {
    await page.getByRole('button', { name: `Copy ${key} in prod` }).click();
    await expect.poll(async () => page.evaluate(async () => navigator.clipboard.readText())).toBe(value);
  }
  // A field that is left empty changes nothing.
  for (const typed of ['', 'first', 'short', '']) {
    await page.getByRole('button', { name: 'Replace DB_PASSWORD in prod' }).click();
    const field = page.getByLabel('New value of DB_PASSWORD');
    await expect(field).toHaveValue('');
    await field.fill('x');
    await field.fill(typed);
    await field.press('Enter');
  }
  await page.getByRole('button', { name: 'Replace API_TOKEN in prod' }).click();
  await expect(service.dialog.locator('.cm-content')).toHaveText('');
  await service.replaceInDialog('long');
  await page.getByRole('button', { name: 'Keep for review' }).click();
  await service.review.click();
  await expect(service.save).toBeEnabled();
  await expect(page.locator('body')).not.toContainText('Marker-', { useInnerText: true });
  await service.save.click();
  await expect(service.dialog).toBeHidden();
  expect(await api.entry(prod, 'DB_PASSWORD')).toMatchObject({ value: 'short' });
  expect(await api.entry(prod, 'API_TOKEN')).toMatchObject({ value: 'long' });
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
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Menu of URL in qa' }).click();
  await page.getByRole('menuitem', { name: 'Delete in qa' }).click();
  await service.dialog.getByRole('button', { name: /^Delete/ }).click();
  await expect(page.getByRole('button', { name: /^Missing/ })).toHaveAccessibleName('Missing: add URL in qa');

  await page.getByRole('button', { name: 'Actions for URL' }).click();
  await page.getByRole('menuitem', { name: 'Rename' }).click();
  await service.dialog.getByLabel('New key').fill('DB');
  await service.dialog.getByRole('button', { name: /^Rename/ }).click();
  await expect(service.cell('DB in prod-us')).toContainText('prod-us');
  await expect(page.getByRole('link', { name: 'URL', exact: true })).toBeHidden();
  expect(await api.entry(`${namespace}/dev`, 'DB')).toMatchObject({ value: expect.stringContaining('.dev.') });
});

test('Down leads from the filter to the first match, and a lock says what is missing and whom to ask', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.namespaces.put(prod, { owner: 'Payments team' });
  await api.fill(prod, { a: 1, pool: 5 });
  const page = await as('viewer');
  for (const address of [paths.service(namespace), paths.namespace(prod)]) {
    await page.goto(address);
    await page.getByLabel('Filter keys').fill('pool');
    await page.keyboard.press('ArrowDown');
    await expect(page.getByRole('link', { name: 'pool', exact: true })).toBeFocused();
    await page.getByRole('button', { name: 'Read-only' }).click();
    await expect(page.getByRole('dialog')).toContainText(`Editor role in ${prod}. Ask its owner, Payments team, or an administrator.`);
  }
  await api.client.namespaces.put(namespace, { owner: 'Shop team' });
  await api.client.namespaces.put(prod, { owner: '' });
  await expect(page.getByRole('dialog')).toContainText('Ask its owner, Shop team, or an administrator.');
});

test('a key is renamed and duplicated with its value and its mask', async ({ as, api, namespace }) => {
  const dev = `${namespace}/dev`;
  await api.fill(dev, { licence: 'ABC-1', pin: 'restricted' });
  await api.client.policies.put(namespace, { secret: ['licence'], restricted: ['pin*'] });
  const page = await as('admin');
  const { dialog } = new ServicePage(page);
  for (const [at, action, key, newKey] of [
    [paths.service(namespace), 'Rename', 'licence', 'serial'],
    [paths.namespace(dev), 'Duplicate', 'serial', 'spare'],
    [paths.namespace(dev), 'Rename', 'pin', 'pin2'],
  ] as const) {
    await page.goto(at);
    await page.getByRole('button', { name: `Actions for ${key}` }).click();
    await page.getByRole('menuitem', { name: action }).click();
    await dialog.getByLabel('New key').fill(newKey);
    await dialog.getByRole('button', { name: action }).click();
    await expect(dialog).toBeHidden();
    await expect(page).toHaveURL(at === paths.namespace(dev) ? paths.entry(dev, newKey) : at);
  }
  expect((await api.client.policies.get(namespace)).data.own?.policy?.secret).toEqual(['licence', 'serial']);
  expect((await api.client.policies.get(dev)).data.own?.policy?.secret).toEqual(['spare']);
  await api.client.policies.delete(namespace);
  expect(await api.values(dev)).toEqual({ serial: 'ABC-1', spare: 'ABC-1', pin2: 'restricted' });
});

test('a key gets a row when it is added to a source that the user may not read', async ({ as, api, cluster, namespace }) => {
  const [source, prod] = [`${namespace}-shared`, `${namespace}/prod`];
  await api.fill(source, { broker: 'amqp' });
  await api.fill(prod, { pool: 5 });
  await api.client.policies.put(source, { sharedWith: [namespace] });
  await api.client.policies.put(prod, { inherits: [source] });
  const { data } = await api.client.keys.create({ name: uniqueName(), role: 'viewer', scope: [namespace] });
  await api.client.namespaces.get(prod, { node: 'n1' });
  const page = await as('viewer');
  await page.goto('about:blank');
  const headers = { origin: cluster.node('n1').url };
  await page.request.post('/api/v1/session', { data: { key: data.secret }, headers, failOnStatusCode: true });
  await page.goto(paths.service(namespace));
  await expect(page.getByRole('table')).toContainText('amqp');
  // A read at the start of the page may still find the first key.
  for (const key of ['region', 'timeout']) {
    await api.client.config.put(source, key, { value: '1' });
    await expect(page.getByRole('table')).toContainText(key, { timeout: 30_000 });
  }
});
