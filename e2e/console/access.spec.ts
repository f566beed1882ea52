import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';
import { uniqueName } from '../support/names.ts';

test('the list of keys loads without a jump, and the dialogs of keys and rules fit small screens', async ({ as, api }) => {
  const name = uniqueName();
  const when = [{ claim: 'sub', is: 'a' }];
  await api.client.accessRules.put(name, { issuer: 'https://issuer.example', when, role: 'viewer', namespaces: ['shop'] });
  const page = await as('admin', { at: paths.access });
  const { dialog } = new ConfigPages(page);
  await expect(page.getByRole('table', { name: 'API keys' })).toContainText('e2e-admin');
  await expectNothingMoved(page);

  await page.getByRole('button', { name: 'New API key' }).click();
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'Create key' }).click();
  await expect(dialog).toContainText('It will never be shown again');
  await expectDialogFits(page);
  await dialog.getByRole('checkbox').check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await page.getByRole('button', { name: `Revoke ${name}` }).click();
  await expect(dialog).toContainText(`Revoke ${name}?`);
  await expectDialogFits(page);

  await page.goto(paths.accessRules);
  await page.getByRole('button', { name: `Edit ${name}` }).click();
  await dialog.getByLabel('Only in these namespaces').fill('');
  await expect(dialog.getByRole('status')).toContainText('applies to all namespaces');
  await expectDialogFits(page);
  await api.client.accessRules.delete(name);
});
