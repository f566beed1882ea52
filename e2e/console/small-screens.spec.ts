import type { Locator } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import type { RolloutPreview } from '../../lib/contract/schemas/rollouts.ts';
import { AuditPage } from '../pages/audit-page.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expectDialogFits, fitsAndCloses, MODAL, SMALL_VIEWPORTS } from '../support/dialog-fit.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { RequestPage } from '../pages/request-page.ts';

const [LAPTOP, PHONE] = SMALL_VIEWPORTS;

test('a new key from the palette shows every environment at once, also on a phone', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'staging', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  const page = await as('editor', { at: paths.service(namespace) });
  const { dialog, save } = new ServicePage(page);
  await page.setViewportSize(LAPTOP);
  await expect(new Shell(page).strip).toContainText('live');
  await page.keyboard.press('Control+k');
  await page.getByRole('option', { name: `New key in ${namespace}` }).click();
  await expect(dialog.getByLabel('Key', { exact: true })).toBeFocused();
  await page.keyboard.type('retries');
  await dialog.getByLabel('Value in dev').pressSequentially('3');
  const prod = dialog.getByLabel('Value in prod');
  await expect(prod).toBeInViewport({ ratio: 1 });
  await expectAccessible(page, 'dialog');

  await page.setViewportSize(PHONE);
  await expect(prod).toBeInViewport({ ratio: 1 });
  await prod.fill('4');
  await expectAccessible(page, 'dialog');
  await save.click();
  await expect(dialog).toHaveCount(0);
  expect(await api.values(`${namespace}/dev`)).toMatchObject({ retries: '3' });
  expect(await api.entry(`${namespace}/prod`, 'retries')).toMatchObject({ value: '4', revision: 1 });
});

test('on a phone, a new service shows its table before it is created', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}-other`, { pool: 5 });
  const page = await as('admin', { at: paths.home });
  const { dialog } = new ServicePage(page);
  const button = (name: string) => dialog.getByRole('button', { name, exact: true });
  await page.getByRole('button', { name: 'New service' }).click();
  await page.setViewportSize(PHONE);
  await dialog.getByLabel('Name', { exact: true }).fill(namespace);
  await dialog.getByRole('textbox', { name: /^Document/ }).fill('POOL=5\n');
  await expect(dialog).toContainText('New 1');
  await expect(button('Create service')).toHaveCount(0);
  await button('Review').dblclick();
  await button('Back').click();
  await dialog.getByLabel('Name', { exact: true }).press('Enter');
  await dialog.getByLabel('POOL in prod').fill('50');
  await expectAccessible(page, 'dialog');
  await button('Create service').click();
  await expect(dialog).toContainText('Connect an application');
  expect(await api.values(`${namespace}/prod`)).toEqual({ POOL: '50' });
});

test('on a low screen, the errors of a file stand beside the button of a new service', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}-other`, { pool: 5 });
  const page = await as('admin', { at: paths.home });
  const { dialog } = new ServicePage(page);
  await page.getByRole('button', { name: 'New service' }).click();
  await page.setViewportSize({ width: 1366, height: 650 });
  await dialog.getByLabel('Name', { exact: true }).fill(namespace);
  for (const [text, error] of [
    ['POOL=5\nstray line\n', 'line 2 is not NAME=value'],
    ['POOL=5\nA//B=1\n', 'will not be imported'],
  ] as const) {
    await dialog.getByLabel('Choose a file').setInputFiles({ name: '.env', mimeType: 'text/plain', buffer: Buffer.from(text) });
    await expect(dialog.getByText(error)).toBeInViewport({ ratio: 1 });
  }
});

test('a phone shows the values of a comparison and of deleted keys', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.fill(dev, { 'storage/primary-region': 'north', gone: 'west' });
  await api.fill(prod, { 'storage/primary-region': 'south' });
  await api.client.config.delete(dev, 'gone');
  const page = await as('editor', { at: paths.deleted(dev) });
  await page.setViewportSize(PHONE);
  await expect(page.getByText('west', { exact: true })).toBeInViewport();
  await page.goto(paths.compare(dev, prod));
  for (const value of ['north', 'south']) await expect(page.getByText(value, { exact: true })).toBeInViewport();
  await expectAccessible(page);
  await page.getByRole('button', { name: 'region: Different' }).click();
  await expectDialogFits(page);
});

test('a phone opens a change as its own page, and gives a history the whole screen', async ({ as, api, namespace }) => {
  for (let size = 1; size <= 12; size++)
    await api.client.config.put(namespace, 'pool', { value: `size-${size}`, message: `Step ${size}.` });
  const page = await as('editor');
  await page.setViewportSize(PHONE);
  await page.goto(paths.changes(namespace));
  const list = page.getByRole('region', { name: 'Changes' });
  const change = page.getByRole('region', { name: 'Change', exact: true });
  const step = (number: number): Locator => list.getByRole('link', { name: `Step ${number}.` });
  await expect(step(8)).toBeInViewport({ ratio: 0.98 });
  await expect(change).toBeHidden();

  const back = page.getByRole('button', { name: 'All changes' });
  for (const leave of [async () => back.click(), async () => page.goBack()]) {
    await step(2).click();
    await expect(back).toBeFocused();
    await expect(change).toContainText('size-1 → size-2');
    await expect(change.getByRole('listitem')).toBeInViewport({ ratio: 0.98 });
    await expect(list).toBeHidden();
    await leave();
    await expect(step(2)).toBeInViewport();
    await expect(step(2)).toBeFocused();
  }

  // The open filters of the audit log scroll away with its events.
  await page.goto(`${paths.audit}?namespace=${encodeURIComponent(namespace)}`);
  const { events } = new AuditPage(page);
  await events.nth(11).evaluate((event) => event.scrollIntoView({ block: 'end' }));
  await expect(events.nth(4)).toBeInViewport();
});

test('a phone shows both versions of a conflict', async ({ as, api, namespace }) => {
  const lines = (who: string): string => [1, 2, 3].map((line) => `${who} ${line}`).join('\n');
  await api.fill(namespace, { text: lines('base') });
  const entry = new EntryPage(await as('editor'));
  await entry.open(namespace, 'text');
  await entry.replaceValue(lines('mine'));
  await entry.reviewButton.click();
  await expect(entry.save).toBeEnabled();
  await entry.page.route('**/api/v1/namespaces/**', async (route) => {
    if (route.request().method() !== 'GET' && !route.request().url().includes('dryRun'))
      await api.fill(namespace, { text: lines('theirs') });
    await route.continue();
  });
  await entry.save.click();
  await entry.page.setViewportSize(PHONE);
  for (const who of ['theirs', 'mine'])
    await expect(entry.review.locator('fieldset pre', { hasText: who })).toBeInViewport({ ratio: 0.98 });
  await expectDialogFits(entry.page);
});

test('the rarer dialogs of a namespace and a request fit', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  const page = await as('admin', { at: paths.namespace(namespace) });
  for (const action of ['Duplicate', 'Rename']) {
    await new ConfigPages(page).choose(action);
    await page.getByLabel('New path').fill(`${namespace}-2`);
    await expect(page.getByRole('list', { name: `Changes in ${namespace}-2` })).toBeVisible();
    await fitsAndCloses(page);
  }
  await api.client.policies.put(namespace, { restricted: ['pin'] });
  const operations = [{ op: 'put', key: 'pin', value: '1234' } as const, { op: 'delete', key: 'pool' } as const];
  const { data: request } = await api.client.changeRequests.create(namespace, { title: 'Add a PIN', operations });
  const reviewer = await as('admin', { at: paths.request(request) });
  for (const action of ['Comment', 'Reveal', 'Edit value']) {
    await new Shell(reviewer).act('pin', action);
    if (action === 'Edit value') await expect(reviewer.locator('.cm-content')).toBeFocused();
    await fitsAndCloses(reviewer);
  }
  await api.fill(namespace, { pool: 6 });
  await reviewer.getByRole('button', { name: 'Resolve pool' }).click();
  await fitsAndCloses(reviewer);
  await api.client.changeRequests.close(request, { iteration: 1 });
  await api.client.policies.delete(namespace);
});

test('the buttons of a request stay while its instances are out of reach, and the dialogs of a rollout fit', async ({
  as,
  api,
  namespace,
}) => {
  const { changeRequests, policies } = api.client;
  await api.fill(namespace, { pool: 5 });
  const view = await api.client.subscribe(namespace, { apply: () => undefined, service: 'web', fallback: true });
  try {
    await expect.poll(async () => (await changeRequests.previewRollout(namespace)).data.instances).toBe(1);
    const operations = ['a', 'b', 'c'].map((key) => ({ op: 'put' as const, key, value: '1' }));
    const { data } = await changeRequests.create(namespace, { title: 'Three keys', operations });
    const page = await as('admin', { at: paths.request(data) });
    const request = new RequestPage(page);
    await request.button('Roll out gradually').click();
    const dialog = page.locator(MODAL);
    await expect(dialog).toContainText(/3 changes.*1 instance can take part/);
    await expectDialogFits(page);
    await page.route(/\/rollout(?:\?|$)/, async (route) => {
      const response = await route.fetch();
      const preview = (await response.json()) as RolloutPreview;
      const coverage = { ...preview.coverage, services: [], serviceCount: 0, withoutHealthCheck: 0 };
      await route.fulfill({ response, json: { ...preview, instances: 0, coverage } satisfies RolloutPreview });
    });
    await changeRequests.comment(data, { iteration: 1, text: 'Refreshes the page' });
    await expect(dialog).not.toContainText('1 instance can take part');
    await request.button('Cancel').click();
    await expect(page.getByRole('group', { name: 'Actions' }).getByRole('button')).toHaveText(['Roll out gradually', 'Publish', '']);
    await page.unrouteAll({ behavior: 'wait' });

    await policies.put(namespace, { rollout: { required: true, bake: '10m' } }, { confirm: true });
    await changeRequests.publish(data, { iteration: 1, rollout: {} });
    await expect(request.button('Pause')).toBeVisible();
    await request.choose('Advance');
    await fitsAndCloses(page);
    await changeRequests.close(data, { iteration: 1 });
    await policies.delete(namespace);
  } finally {
    view.close();
  }
});
