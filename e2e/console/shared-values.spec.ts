/** Every page that compares, previews or writes sees the values that programs get. */
import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import type { Api } from '../support/api.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

const click = async (page: Page, name: string | RegExp): Promise<void> => page.getByRole('button', { name, exact: true }).click();

/** `shop/staging` and `shop/prod` each inherit from the same environment of `shared`. */
async function linked(api: Api, namespace: string, policy: Policy = {}): Promise<Record<'staging' | 'prod' | 'source', string>> {
  for (const stage of ['staging', 'prod']) {
    const [source, consumer] = [`${namespace}/shared/${stage}`, `${namespace}/shop/${stage}`];
    await api.fill(source, { broker: `amqp://${stage}`, level: 'error', pool: 3 });
    await api.fill(consumer, { port: stage === 'prod' ? 80 : 81 });
    await api.client.policies.put(source, { sharedWith: [consumer] });
    await api.client.policies.put(consumer, { ...policy, inherits: [source] });
  }
  return { staging: `${namespace}/shop/staging`, prod: `${namespace}/shop/prod`, source: `${namespace}/shared/prod` };
}

test('compares resolved values, and promotes onto an inherited one only if it is selected', async ({ as, api, namespace }) => {
  const { staging, prod, source } = await linked(api, namespace);
  await api.fill(staging, { level: 'info' });
  await api.fill(prod, { pool: 10 });
  await api.fill(source, { region: 'eu' });
  const page = await as('editor', { at: paths.compare(staging, prod) });
  const [{ review: dialog, diff }, row] = [new EntryPage(page), page.getByRole('row')];
  await expect(row.filter({ hasText: 'level' })).toContainText('infoerrorfrom sharedDifferent');
  await expect(row.filter({ hasText: 'pool' })).toContainText('3from shared10Different');
  await expect(page.getByRole('checkbox', { name: 'Select region' })).toBeDisabled();
  await page.getByRole('checkbox', { name: 'Select all' }).check();
  await expect(page.getByRole('button', { name: 'Promote 1 change to prod' })).toBeVisible();
  await expectAccessible(page);
  for (const key of ['level', 'pool']) await page.getByRole('checkbox', { name: `Select ${key}` }).check();
  await click(page, 'Promote 3 changes to prod');
  await expect(diff).toContainText(`Changedlevelerror → infoOverrides the value of ${source}`);
  await dialog.getByRole('button', { name: /^Save/ }).click();
  await expect(dialog).toBeHidden();
  expect(await api.values(prod)).toEqual({ level: 'info', port: '81', pool: '3' });

  await page.goto(paths.entry(prod, 'level'));
  await api.client.config.delete(staging, 'level');
  await expect(page.getByRole('link', { name: /^staging error/ })).toContainText('errorfrom shared');
});

test('the page of an inherited key shows its value, leads to its source, and overrides it', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  const page = await as('editor', { at: paths.service(`${namespace}/shop`) });
  const entry = new EntryPage(page);
  await page.getByRole('link', { name: 'pool', exact: true }).click();
  await expect(page.getByRole('link', { name: `Edit in ${source}` })).toHaveAttribute('href', paths.entry(source, 'pool'));
  await expect(entry.editor).toHaveText('3');
  await expectAccessible(page);
  await click(page, 'Override');
  await entry.replaceValue('5');
  await page.keyboard.press('Control+s');
  await expect(entry.diff).toContainText('3 → 5');
  await entry.save.click();
  await expect(page.getByRole('main')).toContainText('revision 1');
  await expect(page.getByRole('main')).toContainText('overrides shared');
  expect(await api.entry(prod, 'pool')).toMatchObject({ value: '5', type: 'number' });
});

test('import, text, revert and restore review the resolved value, with the inherited type', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await api.fill(source, { zip: '10115' });
  const page = await as('editor', { at: paths.namespace(prod) });
  const [config, { diff, reviewButton }] = [new ConfigPages(page), new EntryPage(page)];
  const save = async (expected: string): Promise<void> => {
    await expect(diff).toContainText(expected);
    await config.dialog.getByRole('button', { name: /^(?:Save|Import \d)/ }).click();
    await expect(config.dialog).toBeHidden();
  };
  await config.choose('Import');
  await config.dialog.getByRole('textbox', { name: /^Document/ }).fill('level=error\npool=many\nzip=20095\n');
  await expect(config.dialog.getByRole('region', { name: 'Preview' })).toContainText('New 0Changed 1Unchanged 1Invalid 1');
  await save('10115 → 20095');
  const { type, version } = await api.entry(prod, 'zip');
  expect(type).toBe('text');

  await page.goto(paths.change(prod, version));
  await click(page, 'Revert');
  await save(`Changedzip20095 → 10115Then inherited from ${source}`);

  await page.goto(paths.changes(prod, version));
  await click(page, 'Restore all 1 key');
  await expect(diff).toContainText('10115 → 20095');
  await click(page, 'Cancel');

  await page.goto(paths.text(prod));
  await expect(page.getByRole('main')).toContainText('4 inherited values are not listed');
  await page.locator('.cm-content').press('ControlOrMeta+End');
  await page.keyboard.insertText('zip: 80331');
  await reviewButton.click();
  await save('10115 → 80331');
  expect(await api.entry(prod, 'zip')).toMatchObject({ type: 'text' });
});

test('a review shows what a consumer of two sources gets, and guards a protected one', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  const base = `${namespace}/base`;
  await api.fill(base, { level: 'trace' });
  await api.client.policies.put(base, { sharedWith: [prod] });
  await api.client.policies.put(prod, { inherits: [base, source], protected: true });
  const page = await as('editor', { at: paths.namespace(source) });
  const { dialog } = new ConfigPages(page);
  await page.getByRole('button', { name: /^Actions.*level/ }).click();
  await page.getByRole('menuitem', { name: 'Delete' }).click();
  await expect(dialog.getByRole('list', { name: `Changes in ${prod}` })).toContainText(`error → traceThen inherited from ${base}`);
  await expect(dialog.getByRole('button', { name: /^Delete/ })).toBeDisabled();
  await dialog.getByLabel('Type its name to confirm').fill(source);
  await dialog.getByRole('button', { name: /^Delete/ }).click();
  await expect(dialog).toBeHidden();
});

test('marks the cell and the instance that a rollout of a source reaches', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  const options = { key: api.cluster.adminKey, headers: { 'x-confman-client': 'shop-1' }, onNotice: () => undefined };
  const client = createClient({ ...options, endpoints: api.cluster.nodes.map(({ url }) => url) });
  const view = await client.subscribe(prod, { apply: () => undefined, service: 'web' });
  const { changeRequests } = api.client;
  const { data } = await changeRequests.create(source, { title: 'Quieter', operations: [{ op: 'put', key: 'level', value: 'fatal' }] });
  try {
    await expect.poll(async () => (await changeRequests.previewRollout(source)).data.instances).toBe(1);
    await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
    const page = await as('editor');
    for (const path of [paths.service(`${namespace}/shop`), paths.namespace(prod)]) {
      await page.goto(path);
      await expect(page.getByRole('row', { name: /level/ })).toContainText('→ fatal #1, 1 of 1 instances');
      await expect(page.getByRole('navigation', { name: 'Open change requests' })).toContainText(`${source} #1 Quieter`);
    }
    await page.goto(paths.clients(prod));
    await expect(page.getByRole('row', { name: /shop-1/ })).toContainText(`Running the candidate of ${source} #1`);
    const viewer = await as('viewer', { at: paths.namespace(prod) });
    await expect(viewer.getByRole('main')).toContainText(`${source} #1 is being rolled out`);
  } finally {
    await changeRequests.close(data, {});
    view.close();
  }
});

test('a rename that would break a link is refused before anything is created', async ({ as, api, namespace }) => {
  const { prod } = await linked(api, namespace);
  const page = await as('admin', { at: paths.namespace(prod) });
  const config = new ConfigPages(page);
  await config.choose('Rename');
  await config.dialog.getByLabel('New path').fill(`${namespace}/store`);
  await config.dialog.getByRole('button', { name: /^Rename/ }).click();
  await expect(config.dialog).toContainText(`is not shared with ${namespace}/store`);
  await expect(config.dialog).toContainText('add it under “Shared with”');
  await expect(api.client.namespaces.get(`${namespace}/store`, { consistency: 'linearizable' })).rejects.toMatchObject({ status: 404 });
});

test('Settings shows the values that an unlinked consumer loses, and asks a protected one for its name', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace, { protected: true });
  await api.fill(source, Object.fromEntries(Array.from({ length: 8 }, (_, at) => [`token${at}`, 'Marker'])));
  const page = await as('admin', { at: paths.settings(prod) });
  const settings = new SettingsPage(page);
  await settings.fill('Inherits from', '');
  await expect(settings.unsaved.getByRole('button', { name: 'Confirm and save' })).toBeDisabled();
  await expect(settings.unsaved).not.toContainText('Marker');
  await settings.unsaved.getByLabel('Type its name to confirm').fill(prod);
  await settings.confirm(`broker is lost: "amqp://prod" (text, from ${source})`);
});

test('Settings says where a source has to become stricter', async ({ as, api, namespace }) => {
  const { source } = await linked(api, namespace);
  const page = await as('admin', { at: paths.settings(`${namespace}/shop`) });
  await page.getByRole('checkbox', { name: 'Approval in prod' }).check();
  const link = new SettingsPage(page).unsaved.getByRole('link', { name: `Require 1 approval in ${source} first` });
  await expect(link).toHaveAttribute('href', paths.settings(source));
  await expect(new SettingsPage(page).unsaved).not.toContainText('would not');
});

test('the administrator of a source cuts a link by typing its name, under review with a reason', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await api.client.policies.put(source, { sharedWith: [prod], review: { approvals: 1 } }, { confirm: true });
  await api.client.policies.put(prod, { inherits: [source], required: ['broker'], review: { approvals: 1 } }, { confirm: true });
  const page = await as('admin', { at: paths.settings(`${namespace}/shared`) });
  const settings = new SettingsPage(page);
  await settings.fill('prod shared with', '');
  await expect(settings.unsaved).toContainText(`${source} is unlinked from ${prod}`);
  await settings.unsaved.getByLabel('Reason for the emergency change').fill('Leaked');
  await expect(settings.unsaved.getByRole('button', { name: 'Confirm and save' })).toBeDisabled();
  await settings.unsaved.getByLabel('Type its name to confirm').fill(source);
  await settings.confirm('required keys that are lost there: broker');
  expect((await api.client.policies.get(prod, { consistency: 'linearizable' })).data.own?.policy).not.toHaveProperty('inherits');
});

test('a move warns of a secret that the source would show, and is saved whole or not at all', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace, { secret: ['port'] });
  const page = await as('admin');
  await page.goto(paths.service(`${namespace}/shop`));
  await page.getByRole('button', { name: 'Menu of port in prod' }).click();
  await page.getByRole('menuitem', { name: `Move to ${source}` }).click();
  const dialog = page.getByRole('dialog');
  await expect(dialog).toContainText(`port is secret in ${prod}, but not in ${source}`);
  await expect(dialog.getByRole('button', { name: 'Skip this key' })).toHaveCount(0);
});
