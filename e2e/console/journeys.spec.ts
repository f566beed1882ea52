import type { Locator } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { acceptInvitation } from '../support/invitation.ts';
import { uniqueName } from '../support/names.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

// Dry runs under review, and a viewer's read of a request, are refused.
test.use({ tolerated: /status of 40[34]/ });

const TABS_MAX = 200;

/** Reaches a control with Tab alone, and presses a key there. */
async function tabTo(control: Locator, key = 'Enter'): Promise<void> {
  await expect(control).toBeEnabled();
  const { keyboard } = control.page();
  for (let tabs = 0; tabs < TABS_MAX && !(await control.evaluate((one) => one === document.activeElement)); tabs++)
    await keyboard.press('Tab');
  await expect(control).toBeFocused();
  await keyboard.press(key);
}

test('the keyboard alone requires approval, proposes, approves and rolls out', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 20 });
  await api.client.policies.put(namespace, { rollout: { bake: '1s' } });
  const [ana, ben] = [await as('viewer'), await as('viewer')];
  for (const page of [ana, ben])
    await acceptInvitation(api, page.request, { username: `u${uniqueName()}`, role: 'admin', namespaces: [namespace] });
  const client = createClient({ endpoints: api.cluster.nodes.map(({ url }) => url), key: api.cluster.adminKey, onNotice: () => undefined });
  const view = await client.subscribe(prod, { apply: () => undefined });
  try {
    const [settings, service] = [new SettingsPage(ana), new ServicePage(ana)];
    await ana.goto(paths.settings(namespace));
    await tabTo(settings.field('Approval in prod'), 'Space');
    await tabTo(settings.unsaved.getByRole('button', { name: 'Confirm and save' }));
    await expect(settings.unsaved).toBeHidden();
    await tabTo(ana.getByRole('link', { name: 'Keys', exact: true }));
    await tabTo(ana.getByRole('table').getByRole('link', { name: 'pool', exact: true }).or(service.cell('pool in prod')).first(), 'End');
    await tabTo(service.cell('pool in prod'));
    await ana.keyboard.type('40\n');
    await ana.keyboard.press('Control+s');
    await expect(service.dialog.getByRole('textbox')).toBeFocused();
    await expect(service.way('Gradually')).toBeChecked();
    await ana.keyboard.type('Larger pool\n');
    await expect(ana).toHaveURL(/number=1/);

    await ben.goto(paths.home);
    await tabTo(ben.getByRole('list', { name: 'Needs attention' }).getByRole('link', { name: 'Larger pool' }));
    await tabTo(ben.getByRole('button', { name: 'Approve and roll out' }));
    await expect.poll(async () => api.values(prod)).toEqual({ pool: '40' });

    const viewer = await as('viewer', { at: paths.changes(prod) });
    await viewer.getByRole('region', { name: 'Change', exact: true }).getByRole('link', { name: 'Who proposed and approved #1' }).click();
    await expect(viewer.getByRole('button', { name: /^Change request approved/ })).toBeVisible();
  } finally {
    view.close();
  }
});

test('four clicks invite a user with a role, and three change it', async ({ as, api }) => {
  const username = `u${uniqueName()}`;
  const page = await as('admin', { at: paths.people });
  await page.evaluate(() =>
    addEventListener('pointerdown', () => (sessionStorage['clicks'] = Number(sessionStorage['clicks'] ?? 0) + 1), true),
  );
  const clicks = async (): Promise<number> => page.evaluate(() => Number(sessionStorage['clicks']));
  const role = async (): Promise<unknown> =>
    (await api.client.users.list({ consistency: 'linearizable' })).data.items.find((one) => one.username === username)?.grants[0]?.role;
  await page.getByRole('button', { name: 'Invite user' }).click();
  await expect(page.getByLabel('Username')).toBeFocused();
  await page.keyboard.type(username);
  await page.getByRole('radio', { name: 'Viewer' }).check();
  await page.getByRole('button', { name: 'Create invitation' }).click();
  await page.getByRole('button', { name: 'Copy link and close' }).click();
  expect([await clicks(), await role()]).toEqual([4, 'viewer']);
  await page.getByRole('button', { name: `Change role of ${username}` }).click();
  await page.getByRole('radio', { name: 'Editor' }).check();
  await page.getByRole('button', { name: 'Save role' }).click();
  await expect.poll(role).toBe('editor');
  expect(await clicks()).toBe(4 + 3);
});

test('the service page restricts a key, adds an environment, masks a proposed secret, and shows one environment on a phone', async ({
  as,
  api,
  namespace,
}) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const each of [dev, prod]) await api.fill(each, { dsn: `in-${each.slice(-3)}`, password: 'old' });
  await api.client.changeRequests.create(prod, { title: 'Rotate', operations: [{ op: 'put', key: 'password', value: 'hunter2' }] });
  await api.client.keys.create({ name: uniqueName(), role: 'viewer', scope: [namespace] });
  const page = await as('admin', { at: paths.service(namespace) });
  await expect(page.getByRole('table').getByRole('link', { name: '→ pending #1' })).toBeVisible();
  await expect(page.getByRole('main')).not.toContainText('hunter2');

  await page.getByRole('button', { name: 'More actions' }).click();
  await page.getByRole('menuitem', { name: 'Add environment' }).click();
  await page.getByLabel('Path').fill(`${namespace}/qa`);
  await expectDialogFits(page);
  await page.getByRole('button', { name: 'Create environment' }).click();
  await expect(page.getByRole('columnheader', { name: /^qa/ })).toBeVisible();

  await page.getByRole('button', { name: 'Actions for dsn' }).click();
  await page.getByRole('menuitemradio', { name: /^Restricted/ }).click();
  const settings = new SettingsPage(page);
  await expect(settings.field('Restricted keys')).toBeFocused();
  await expect(page.getByRole('main')).toContainText('dsn matches 2 keys');
  await settings.confirm('lose access to dsn');
  await api.client.policies.delete(namespace);

  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto(paths.service(namespace));
  await expect(page.getByText('in-rod')).toBeInViewport();
  await page.getByLabel('Shown column').selectOption('dev');
  await expect(page.getByText('in-dev')).toBeInViewport();
  await expect(page.getByText('in-rod')).toBeHidden();
});

test('Back asks before it discards a form, and keeps the open editor of a cell', async ({ as, api, namespace }) => {
  await api.client.config.put(`${namespace}/prod`, 'limits', { value: '{}', type: 'json' });
  const page = await as('admin', { at: paths.settings(namespace) });
  const service = new ServicePage(page);
  const back = async (): Promise<void> => page.evaluate(() => history.back());
  await page.getByRole('link', { name: 'Keys', exact: true }).click();
  await page.getByRole('button', { name: 'New key' }).click();
  await service.dialog.getByRole('textbox').first().fill('half-typed');
  await back();
  await page.getByRole('button', { name: 'Keep editing' }).click();
  await expect(service.dialog.getByRole('textbox').first()).toHaveValue('half-typed');
  await service.dialog.getByRole('button', { name: 'Cancel' }).click();

  await service.cell('limits in prod').click();
  await service.replaceInDialog('[1]');
  await back();
  await expect(service.unsaved).toContainText('1 unsaved change');
  await expect(page).toHaveURL(paths.service(namespace));
});

test('a dialog of a request keeps its input across an edit by somebody else, and a removal asks first', async ({ as, api, namespace }) => {
  const operations = ['a', 'b'].map((key) => ({ op: 'put' as const, key, value: 'v' }));
  const { data: request } = await api.client.changeRequests.create(namespace, { title: 'Two keys', operations });
  const page = await as('viewer');
  await acceptInvitation(api, page.request, { username: `u${uniqueName()}`, role: 'editor', namespaces: [namespace] });
  await page.goto(paths.request(request));
  const { dialog } = new ServicePage(page);
  await page.getByRole('button', { name: 'Edit title and description' }).click();
  await dialog.getByLabel('Description').fill('Mine');
  await api.client.changeRequests.edit(request, { iteration: 1, operations: [{ op: 'put', key: 'a', value: 'theirs' }] });
  await expect(dialog).toContainText('theirs');
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'I have read them' }).click();
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(dialog).toBeHidden();
  await page.getByRole('button', { name: 'Actions for b' }).click();
  await page.getByRole('menuitem', { name: 'Remove from request' }).click();
  await expect(dialog).toContainText('An edit voids all reviews');
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'Remove from request' }).click();
  await expect.poll(async () => (await api.client.changeRequests.get(request)).data).toMatchObject({ description: 'Mine', keys: ['a'] });
});

test('the grid gives an environment the plan that is saved with it, and a second click restores its own approval rule', async ({
  as,
  api,
  namespace,
}) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 1 });
  for (const [path, approvals] of [
    [namespace, 1],
    [prod, 2],
  ] as const)
    await api.client.policies.put(path, { review: { approvals } }, { confirm: true });
  const settings = new SettingsPage(await as('admin', { at: paths.settings(namespace) }));
  await settings.fill('Bake time per stage', '7m');
  await settings.field('Rollout required in prod').check();
  await settings.field('Approval in prod').uncheck();
  await settings.field('Approval in prod').check();
  await settings.fill('Secret keys', 'nothing');
  await settings.confirm('matches no key');
  const { own } = (await api.client.policies.get(prod, { consistency: 'linearizable' })).data;
  expect(own?.policy).toEqual({ review: { approvals: 2 }, rollout: { required: true, bake: '7m' } });
  for (const path of [prod, namespace]) await api.client.policies.delete(path);
});
