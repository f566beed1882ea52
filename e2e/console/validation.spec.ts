import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('required keys are set in the settings, marked where they are missing, and kept', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { PORT: '80' });
  await api.fill(`${namespace}/prod`, { PROT: '80' });
  const page = await as('admin', { at: paths.namespace(namespace) });
  const { dialog } = new ServicePage(page);
  const settings = new SettingsPage(page);
  await settings.open();
  await settings.fill('Required keys', 'PORT\nHOST');
  await settings.confirm(`the required key PORT is missing in ${namespace}/prod`);
  await page.goBack();
  await expect(page.getByRole('table').getByText('Missing, required')).toHaveCount(3);
  await expectAccessible(page);

  await page.getByRole('button', { name: 'Actions for PORT' }).click();
  await page.getByRole('menuitem', { name: /^Delete/ }).click();
  await expect(dialog).toContainText('1 required key cannot be deleted');
  await expect(dialog.getByRole('button', { name: /^(?:Delete|Save)/ })).toBeDisabled();
});

test('a promotion skips detected secrets, and its review hides only the secret field of a document', async ({ as, api, namespace }) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  await api.fill(staging, { APP_KEY: '0f1e2d3c4b5a69788796a5b4', PASSWORD: 'hunter1', LOGIN: 'app/hunter1', name: 'shop' });
  await api.client.config.put(staging, 'db', { type: 'yaml', value: 'pool: 5000\npassword: hunter2\n' });
  await api.client.config.put(prod, 'db', { type: 'yaml', value: 'pool: 5\npassword: hunter3\n' });
  const page = await as('editor');
  for (const url of [paths.namespace(staging), paths.namespace(namespace), paths.compare(staging, prod)]) {
    await page.goto(url);
    await expect(page.getByRole('table')).toContainText('shop');
    await expect(page.getByRole('table')).not.toContainText(/hunter|0f1e/);
  }
  await page.getByRole('table').getByRole('checkbox').first().check();
  await expect(
    page
      .getByRole('table')
      .getByRole('row')
      .getByRole('checkbox', { name: /APP_KEY|LOGIN|PASSWORD/, checked: false }),
  ).toHaveCount(3);
  await page.getByRole('checkbox', { name: /\bdb\b/ }).check();
  await page.getByRole('button', { name: /^Promote 2/ }).click();
  const { dialog } = new ConfigPages(page);
  await expect(dialog).toContainText('pool: 5000');
  await expect(dialog).toContainText('password: ******** (changed)');
  await expect(dialog).not.toContainText('hunter');
});

test('an import masks an expanded secret, and warns where flattening escapes a schema', async ({ as, api, namespace }) => {
  await api.fill(namespace, { name: 'shop' });
  await api.client.policies.put(namespace, { schemas: [{ keys: 'db', schema: { type: 'object' } }] });
  const pages = new ConfigPages(await as('editor'));
  await pages.open(namespace);
  await pages.choose('Import');
  const document = pages.dialog.getByRole('textbox', { name: /^Document/ });
  const preview = pages.dialog.getByRole('list', { name: /^Changes in/ });
  await document.fill('DB_PASSWORD=hunter\nLOGIN=app/${DB_PASSWORD}\n');
  await expect(preview).toContainText('LOGIN');
  await expect(preview).not.toContainText('hunter');
  await document.fill('db:\n  pool: 500\n');
  await pages.dialog.getByRole('checkbox', { name: /nested/i }).check();
  await expect(preview).toContainText('The schema for db does not cover flattened keys');
});
