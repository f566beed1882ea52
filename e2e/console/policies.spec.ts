import { paths } from '../../components/shell/paths.ts';
import { namespacePath } from '../../lib/contract/api-paths.ts';
import { isWithin } from '../../lib/contract/names.ts';
import { ServicePage } from '../pages/service-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test.beforeEach(async ({ api, namespace }) => {
  await api.fill(`${namespace}/prod`, { 'db/password': 'hunter2', 'payments/api-key': 'hunter3', pool: 5 });
});

test.afterEach(async ({ api, namespace }) => {
  const { items } = (await api.client.policies.list({ consistency: 'linearizable' })).data;
  for (const { path } of items.filter((one) => isWithin(one.path, namespace))) await api.client.policies.delete(path);
});

test(
  'Settings takes commas, lists what each pattern matches, and names what a removal exposes',
  { tag: '@quick:policies' },
  async ({ as, api, namespace }) => {
    const page = await as('admin', { at: paths.service(namespace) });
    const { dialog, save } = new ServicePage(page);
    const restricted = async (): Promise<unknown> =>
      (await api.client.policies.get(namespace, { consistency: 'linearizable' })).data.own?.policy?.restricted;
    const enter = async (patterns: string): Promise<void> => {
      await page.getByRole('button', { name: 'Settings', exact: true }).click();
      await dialog.getByLabel('Restricted keys').fill(patterns);
      await save.click();
    };
    await enter('db/password, payments/api-key\n*token*');
    await expect(dialog).toContainText(`restricted payments/api-key matches 1 entry: ${namespace}/prod payments/api-key`);
    await expect(dialog).toContainText('restricted *token* matches no entry');
    await dialog.getByRole('button', { name: 'Confirm and save' }).click();
    await expect(dialog).toBeHidden();
    expect(await restricted()).toEqual(['db/password', 'payments/api-key', '*token*']);

    await enter('payments/api-key');
    await expect(dialog).toContainText(`1 entry becomes readable without the reveal permission: ${namespace}/prod db/password`);
    expect(await restricted()).toHaveLength(3);
  },
);

test('Settings shows inherited rules, and links to their source', async ({ as, api, namespace }) => {
  const policy = { review: { approvals: 2 }, restricted: ['db/password'], schemas: [{ keys: 'pool', schema: { maximum: 10 } }] };
  await api.client.policies.put(namespace, policy, { confirm: true });
  const page = await as('admin', { at: paths.settings(`${namespace}/prod`) });
  const { dialog, save } = new ServicePage(page);
  const inherited = dialog.getByRole('region', { name: `Inherited from ${namespace}` });
  await expect(inherited).toContainText(/2 approvals[^]*Restricted keysdb\/password/);
  await expect(inherited).toContainText('pool: {"maximum":10}');
  await expect(dialog).toContainText(`Already required by ${namespace}`);
  await expectAccessible(page, 'dialog');
  await inherited.getByRole('link').click();
  await expect(dialog.getByLabel('Require approval')).toBeChecked();

  await dialog.getByLabel('Paths without approval').fill('prod');
  await save.click();
  await expect(dialog).toContainText(`changes in ${namespace}/prod no longer need review`);
  await dialog.getByRole('button', { name: 'Confirm and save' }).click();
  await expect(dialog).toBeHidden();
  await page.goto(paths.settings(`${namespace}/prod`));
  await expect(inherited).toContainText('pool: {"maximum":10}');
  await expect(inherited).not.toContainText('approvals');
});

test('Connect offers the reveal permission where keys are restricted', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['db/password'] });
  const page = await as('admin', { at: paths.namespace(`${namespace}/prod`) });
  const { dialog } = new ServicePage(page);
  for (const reveal of [false, true]) {
    await page.getByRole('button', { name: 'Connect' }).click();
    await expect(dialog).toContainText('Restricted here: db/password');
    await dialog.getByLabel('May reveal restricted values').setChecked(reveal);
    await dialog.getByRole('button', { name: 'Create read-only key' }).click();
    await expect(dialog).toContainText(reveal ? 'including its restricted values' : 'except its restricted values');
    expect((await dialog.getByRole('figure', { name: 'confman run' }).innerText()).includes('--skip-restricted')).toBe(!reveal);
    const secret = await dialog.getByLabel('API key').inputValue();
    const url = new URL(`${namespacePath(`${namespace}/prod`)}/config`, page.url());
    expect((await fetch(url, { headers: { authorization: `Bearer ${secret}` } })).status).toBe(reveal ? 200 : 403);
    await page.keyboard.press('Escape');
    await expect(dialog).toBeHidden();
  }
});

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
