import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('a promotion shows what differs, skips detected secrets, and can be undone', async ({ as, api, namespace }) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  const url = `https://example.com/${'path/'.repeat(40)}`;
  for (const one of [staging, prod]) await api.fill(one, { url: `${url}green`, region: 'eu-west-1', port: '80', gone: 'x' });
  await api.fill(staging, {
    url: `${url}blue`,
    region: 'eu-west-1 ',
    port: 80,
    dsn: 'postgres://app:hunter2@db',
    STRIPE_API_KEY: 'hunter2',
  });
  await api.client.config.delete(prod, 'gone');
  const page = await as('editor', { at: paths.compare(staging, prod) });
  const { dialog } = new ConfigPages(page);
  await page.getByRole('button', { name: 'gone: Missing in prod' }).click();
  await expect(dialog).toContainText('Deleted by admin');
  await expect(dialog.getByRole('insertion').first()).toHaveText('x');
  await expectAccessible(page, 'dialog');
  await page.keyboard.press('Escape');

  await page.getByRole('checkbox', { name: 'Select all differences shown' }).click();
  await expect(page.getByRole('main')).toContainText('Select all leaves out secrets (STRIPE_API_KEY, dsn)');
  await expect(page.getByRole('main')).not.toContainText('hunter2');
  await page.getByRole('button', { name: 'Promote 4 changes to prod' }).click();
  await expect(dialog.getByRole('insertion')).toHaveText(['x', '1␣', 'blue']);
  await expect(dialog).toContainText('Type: Text → Number');
  await dialog.getByRole('textbox').press('ControlOrMeta+Enter');

  await page.getByRole('button', { name: 'Undo' }).click();
  expect(await api.values(prod)).toMatchObject({ url: `${url}blue`, gone: 'x' });
  await dialog.getByRole('button', { name: 'Save 4 changes' }).click();
  await expect(dialog).toHaveCount(0);
  expect(await api.values(prod)).toEqual({ url: `${url}green`, region: 'eu-west-1', port: '80' });
});
