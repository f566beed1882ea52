import { paths } from '../../components/shell/paths.ts';
import { namespacePath } from '../../lib/contract/api-paths.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expect, expectAccessible, REFUSED_DRY_RUN, test } from '../support/fixtures.ts';

test.beforeEach(async ({ api, namespace }) => {
  await api.fill(`${namespace}/prod`, { 'db/password': 'hunter2', 'payments/api-key': 'hunter3', pool: 5 });
});

test.afterEach(async ({ api, namespace }) => {
  const { items } = (await api.client.policies.list({ consistency: 'linearizable' })).data;
  for (const { path } of items.filter((one) => isWithin(one.path, namespace))) await api.client.policies.delete(path);
});

test('Settings takes commas, lists what each pattern matches, and names what a removal exposes', async ({ as, api, namespace }) => {
  const page = await as('admin', { at: paths.service(namespace) });
  const settings = new SettingsPage(page);
  const restricted = async (): Promise<unknown> =>
    (await api.client.policies.get(namespace, { consistency: 'linearizable' })).data.own?.policy?.restricted;
  await settings.open();
  await settings.fill('Restricted keys', 'db/password, payments/api-key\n*token*');
  await expect(page.getByRole('main')).toContainText(`payments/api-key matches 1 key: ${namespace}/prod payments/api-key`);
  await settings.confirm('restricted *token* matches no key');
  expect(await restricted()).toEqual(['db/password', 'payments/api-key', '*token*']);

  await settings.fill('Restricted keys', 'payments/api-key');
  await expect(settings.unsaved).toContainText(`1 key becomes readable without the reveal permission: ${namespace}/prod db/password`);
  expect(await restricted()).toHaveLength(3);
});

test('Settings shows inherited rules with their source, and exempts one environment from approval', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/web/qa`, { pool: 1 });
  const policy = { review: { approvals: 2 }, restricted: ['db/password'], schemas: [{ keys: 'pool', schema: { maximum: 10 } }] };
  await api.client.policies.put(namespace, policy, { confirm: true });
  const page = await as('admin', { at: `${paths.service(`${namespace}/prod`)}?settings=1` });
  const settings = new SettingsPage(page);
  const inherited = page.getByRole('region', { name: `Inherited from ${namespace}` });
  await expect(inherited).toContainText(/2 approvals[^]*Restricted keysdb\/password/);
  await expect(page.getByRole('main')).toContainText(`Already required by ${namespace}`);
  await expect(settings.field('Require approval')).toBeChecked();
  await page.goto(paths.settings(`${namespace}/web`));
  await expect(page.getByRole('button', { name: 'Add own rule' })).toBeVisible();
  await expect(settings.field('Approval in all environments')).toBeChecked();
  await page.getByRole('button', { name: 'Add own rule' }).click();
  await expect(settings.unsaved).toContainText('Require approval');
  await expectAccessible(page);
  await page.getByRole('button', { name: 'Remove own rule' }).click();
  await expect(settings.unsaved).toBeHidden();
  await expect(settings.field('Approval in qa')).toBeChecked();
  await expect(settings.field('Approval in qa')).toBeDisabled();
  await inherited.getByRole('link').click();
  await expect(settings.field('Approval in all environments')).toBeChecked();

  await expect(settings.field('Approval in prod')).toBeChecked();
  // The checkbox is disabled until the policy has loaded, and `press` does not wait for that.
  await expect(settings.field('Approval in prod')).toBeEnabled();
  await settings.field('Approval in prod').press('Space');
  await expect(page.getByRole('row', { name: 'All environments' })).toContainText(/except .*prod/);
  await settings.confirm(`changes in ${namespace}/prod no longer need review`);
  await page.goto(paths.settings(`${namespace}/prod`));
  await expect(inherited).toContainText('pool: {"maximum":10}');
  await expect(inherited).not.toContainText('approvals');
});

test('four clicks require approval and rollouts for prod only, with the plan of the service', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { pool: 1 });
  await api.client.policies.put(namespace, { rollout: { bake: '9m' } });
  const settings = new SettingsPage(await as('admin', { at: paths.service(namespace) }));
  await settings.open();
  await settings.field('Approval in prod').check();
  await settings.field('Rollout required in prod').check();
  await expect(settings.page.getByRole('table').getByText('Not saved')).toHaveCount(2);
  await settings.confirm('could approve');
  const { items } = (await api.client.policies.list({ consistency: 'linearizable' })).data;
  expect(items.filter(({ path }) => isWithin(path, namespace)).map(({ path, policy }) => [path, policy])).toEqual([
    [namespace, { rollout: { bake: '9m' } }],
    [`${namespace}/prod`, { review: { approvals: 1 }, rollout: { required: true, bake: '9m' } }],
  ]);
  await expectUsableEverywhere(settings.page);
});

test.describe('with mistakes', () => {
  test.use({ tolerated: /status of 4(?:00|12|22)/ });

  test('unsaved settings survive a reload and a concurrent change, and errors stand at their field', async ({ as, api, namespace }) => {
    const page = await as('admin', { at: paths.settings(namespace) });
    const settings = new SettingsPage(page);
    await settings.fill('Stages', '50%, 100%');
    await settings.fill('Label', 'mine');
    await settings.fill('Bake time per stage', 'soon');
    await page.reload();
    await expect(settings.field('Label')).toBeVisible();
    await expect(settings.field('Bake time per stage')).toHaveAccessibleDescription(/from 1s to 6h/);
    await settings.fill('Bake time per stage', '1m');
    await api.client.policies.put(namespace, { label: 'theirs', required: ['pool'], rollout: { timeout: '9m' } });
    await expect(settings.unsaved).toContainText('It is now: theirs');
    await expectAccessible(page);
    await page.getByRole('button', { name: 'Keep mine' }).click();
    await page.getByRole('button', { name: 'Save', exact: true }).click();
    await expect(settings.unsaved).toBeHidden();
    expect((await api.client.policies.get(namespace, { consistency: 'linearizable' })).data.own?.policy).toEqual({
      label: 'mine',
      required: ['pool'],
      rollout: { stages: [50, 100], bake: '1m', timeout: '9m' },
    });
  });
});

test('Connect offers the reveal permission where keys are restricted', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['db/password'] });
  const page = await as('admin', { at: paths.namespace(`${namespace}/prod`) });
  const { dialog } = new ServicePage(page);
  for (const reveal of [false, true]) {
    await page.getByRole('button', { name: 'Connect', exact: true }).click();
    await expect(dialog).toContainText('Restricted here: db/password');
    await dialog.getByLabel('May reveal restricted values').setChecked(reveal);
    await dialog.getByRole('button', { name: 'Create read-only key' }).click();
    await expect(dialog).toContainText(reveal ? 'including its restricted values' : 'except its restricted values');
    expect((await dialog.getByRole('figure', { name: 'confman run' }).innerText()).includes('--skip-restricted')).toBe(!reveal);
    const secret = await dialog.getByLabel('API key').inputValue();
    const url = new URL(`${namespacePath(`${namespace}/prod`)}/config`, page.url());
    // The node may not have applied the new key yet.
    await expect.poll(async () => (await fetch(url, { headers: { authorization: `Bearer ${secret}` } })).status).toBe(reveal ? 200 : 403);
    await page.keyboard.press('Escape');
    await dialog.getByRole('button', { name: 'Close anyway' }).click();
    await expect(dialog).toBeHidden();
  }
});

test.describe('under review', () => {
  test.use({ tolerated: REFUSED_DRY_RUN });

  test('a change of a key that has a policy of its own path is proposed', async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    await api.fill(prod, { 'limits/daily': 5 });
    await api.client.policies.put(`${prod}/limits`, { review: { approvals: 1 } }, { confirm: true });
    const service = new ServicePage(await as('admin', { at: paths.service(namespace) }));
    await service.edit('limits/daily in prod', '6');
    await service.review.click();
    await service.dialog.getByRole('button', { name: /^Propose/ }).click();
    await expect(service.dialog).toBeHidden();
    expect((await api.client.changeRequests.close({ namespace: prod, number: 1 }, { iteration: 1 })).data.state).toBe('closed');
  });
});
