import { paths } from '../../components/shell/paths.ts';
import { ServicePage } from '../pages/service-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('collects edits across a reload, and says which environments were saved before a conflict', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  const long = 'x'.repeat(300);
  await api.fill(dev, { pool: 5, region: 'eu', beta: true, long });
  await api.fill(prod, { pool: 20, beta: false });
  const page = await as('editor', { at: paths.service(namespace) });
  const service = new ServicePage(page);
  await service.edit('pool in dev', '6');
  await service.edit('region in prod', 'us');
  // The table has only the start of this value.
  await service.cell('long in dev').click();
  await service.dialog.locator('.cm-content').press('ControlOrMeta+End');
  await page.keyboard.insertText('!');
  await service.dialog.getByRole('button', { name: 'Keep for review' }).click();
  // The concurrent change reaches the page while the cell is being edited.
  await service.cell('pool in prod').click();
  await api.fill(prod, { pool: 25, beta: true });
  await expect(page.getByRole('switch', { name: 'beta in prod' })).toBeChecked();
  await page.keyboard.insertText('30');
  await page.reload();
  await expect(service.unsaved).toContainText('4 unsaved changes');
  await expect(service.cell('pool in prod')).toHaveText('30');
  await expectUsableEverywhere(page);

  await service.review.click();
  await service.save.click();
  await expect(service.dialog).toContainText(`Saved: ${dev} (2 changes). Not saved: ${prod} (2 changes).`);
  await expect(service.dialog).toContainText('25 → 30');
  expect(await api.values(dev)).toMatchObject({ pool: '6', long: `${long}!` });
  expect(await api.values(prod)).toEqual({ pool: '25', beta: 'true' });
  await expectDialogFits(page);
  await service.save.click();
  await expect(service.dialog).toHaveCount(0);
  await expect(service.unsaved).toHaveCount(0);
  expect(await api.values(prod)).toEqual({ pool: '30', beta: 'true', region: 'us' });
});
