import { createClient } from '../../lib/client/create-client.ts';
import type { PutAccessRuleRequest } from '../../lib/contract/schemas/people.ts';
import { paths } from '../../components/shell/paths.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';
import { uniqueName } from '../support/names.ts';

test('creates a key whose secret is shown once and works, and revokes it by name', async ({ as, cluster }) => {
  const name = uniqueName();
  const page = await as('admin');
  await page.goto(paths.access);
  const table = page.getByRole('table', { name: 'API keys' });
  await expect(table.getByRole('row').filter({ hasText: 'you' })).toContainText('e2e-admin');
  await expectNothingMoved(page);

  await page.getByRole('button', { name: 'New API key' }).click();
  const dialog = page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'Create key' }).click();
  await expect(dialog.getByText('Enter a name.')).toBeVisible();
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
  // A click beside the dialog discards nothing.
  await page.mouse.click(1, 1);
  await dialog.getByRole('radio', { name: /^Editor/ }).check();
  await dialog.getByRole('textbox', { name: /^Only in these/ }).fill('teams//pay');
  await dialog.getByRole('button', { name: 'Create key' }).click();
  await expect(dialog.getByRole('alert')).toContainText('teams//pay');
  await dialog.getByRole('textbox', { name: /^Only in these/ }).fill('teams/pay\nteams/shop');
  await dialog.getByRole('combobox', { name: 'Expires' }).selectOption('in 30 days');
  await dialog.getByRole('button', { name: 'Create key' }).click();

  await expect(dialog).toContainText('It will never be shown again');
  const secret = await dialog.getByRole('textbox', { name: 'Secret' }).inputValue();
  expect(secret).toMatch(/^confman_/);
  await expectDialogFits(page);
  // The dialog closes only after an explicit confirmation.
  await page.keyboard.press('Escape');
  await expect(dialog.getByRole('textbox', { name: 'Secret' })).toBeVisible();
  await expect(dialog.getByRole('button', { name: 'Done' })).toBeDisabled();
  await dialog.getByRole('checkbox').check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await expect(dialog).toHaveCount(0);
  expect(await page.content()).not.toContain(secret);

  // The node has applied what the page shows, so it now accepts the key from a new client.
  const row = table.getByRole('row').filter({ hasText: name });
  await expect(row).toContainText('teams/pay, teams/shop');
  const service = createClient({ endpoints: [cluster.node('n1').url], key: secret });
  expect((await service.signIn.whoAmI()).data).toMatchObject({ role: 'editor', scope: ['teams/pay', 'teams/shop'] });

  await row.getByRole('button', { name: `Revoke ${name}` }).click();
  await expect(dialog).toContainText(`Revoke ${name}?`);
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: `Revoke ${name}` }).click();
  // While the dialog is open the table behind it counts as hidden, and no row would be found in any case.
  await expect(dialog).toHaveCount(0);
  await expect(table).toBeVisible();
  await expect(row).toHaveCount(0);
  // The table may come from the leader, before this node has applied the revocation.
  await expect.poll(async () => service.signIn.whoAmI().catch((error: unknown) => error)).toMatchObject({ code: 'unauthenticated' });
  await page.getByRole('button', { name: /^Show .* revoked or expired/ }).click();
  await expect(row).toContainText('revoked');
});

test('saves no access rule over the change of somebody else without confirmation, and loses nothing that is typed', async ({ as, api }) => {
  const name = uniqueName();
  const rules = api.client.accessRules;
  const rule: PutAccessRuleRequest = { issuer: 'https://issuer.example', when: [{ claim: 'sub', is: 'a' }], role: 'viewer' };
  const page = await as('admin');
  await page.goto(paths.accessRules);
  const dialog = page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));
  const conditions = dialog.getByLabel('Conditions');
  const save = dialog.getByRole('button', { name: /^(Save rule|Widen access)$/ });

  await page.getByRole('button', { name: 'New access rule' }).click();
  await dialog.getByLabel('Name', { exact: true }).fill(name);
  await dialog.getByLabel('Issuer').fill(rule.issuer);
  await conditions.fill('sub = typed');
  await rules.put(name, rule);
  await save.click();
  await expect(dialog.getByRole('alert')).toContainText('A rule with this name already exists');
  await expect(conditions).toHaveValue('sub = typed');
  await dialog.getByRole('button', { name: 'Cancel' }).click();

  await page.getByRole('button', { name: `Edit ${name}` }).click();
  await conditions.fill('sub = typed');
  await rules.put(name, { ...rule, role: 'editor' });
  await save.click();
  await expect(dialog.getByRole('alert')).toContainText('Somebody else has just changed it');
  await expect(conditions).toHaveValue('sub = typed');
  await save.click();
  await expect(dialog).toHaveCount(0);

  await page.getByRole('button', { name: `Edit ${name}` }).click();
  await conditions.fill('sub = typed again');
  await rules.delete(name);
  await save.click();
  await expect(dialog.getByRole('alert')).toContainText('Somebody else has just deleted it');
  await save.click();
  await expect(dialog).toHaveCount(0);
  await expect(page.getByRole('row').filter({ hasText: name })).toContainText('typed again');

  await page.getByRole('button', { name: `Edit ${name}` }).click();
  await dialog.getByRole('button', { name: 'Delete rule' }).click();
  await expect(dialog).toContainText(`Delete the access rule ${name}?`);
  await rules.delete(name);
  await dialog.getByRole('button', { name: 'Delete rule' }).click();
  await expect(dialog).toHaveCount(0);
  await expect(page.getByRole('row').filter({ hasText: name })).toHaveCount(0);
});

test('says how a change of a rule widens access before it is saved, and afterwards what the rule grants', async ({ as, api }) => {
  const name = uniqueName();
  const when = [{ claim: 'sub', is: 'a' }];
  await api.client.accessRules.put(name, { issuer: 'https://issuer.example', when, role: 'viewer', namespaces: ['shop'] });
  const page = await as('admin');
  await page.goto(paths.accessRules);
  await page.getByRole('button', { name: `Edit ${name}` }).click();
  const dialog = page.getByRole('dialog', { name: `Access rule ${name}` });
  await dialog.getByLabel('Only in these namespaces').fill('');
  await expect(dialog.getByRole('status')).toContainText('applies to all namespaces instead of only shop');
  await expectDialogFits(page);
  await dialog.getByLabel('Only in these namespaces').fill('shop/dev');
  await expect(dialog.getByRole('status')).toHaveCount(0);
  await dialog.getByRole('radio', { name: 'Editor' }).check();
  await dialog.getByRole('button', { name: 'Widen access' }).click();
  await expect(page.getByText(`${name} grants editor in shop/dev, for sub = a`).first()).toBeVisible();
  await api.client.accessRules.delete(name);
});

test('explains to others why there is nothing for them, and what their own key may do', async ({ as }) => {
  for (const role of ['viewer', 'editor'] as const) {
    const page = await as(role);
    for (const path of [paths.access, paths.accessRules, paths.people]) {
      await page.goto(path);
      await expect(page.getByText('Only administrators can manage access')).toBeVisible();
      await expect(page.getByRole('main')).toContainText(`e2e-${role}`);
      await expect(page.getByRole('button', { name: /^New / })).toHaveCount(0);
    }
  }
});
