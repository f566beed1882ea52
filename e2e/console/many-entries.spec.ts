import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test } from '../support/fixtures.ts';
import { writeSampleFiles } from '../support/sample-files.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('imports a thousand files, browses, searches and edits them', async ({ as, api, namespace }) => {
  test.slow();
  await api.client.namespaces.put(namespace);
  const page = await as('editor');
  const config = new ConfigPages(page);
  await config.open(namespace);
  await page.getByRole('button', { name: 'Import', exact: true }).click();
  await config.dialog.locator('input[webkitdirectory]').setInputFiles(writeSampleFiles(test.info().outputPath('configs')));
  const submit = config.dialog.getByRole('button', { name: /^Import [\d,]+ keys/ });
  await expect(submit).toBeEnabled({ timeout: 60_000 });
  const planned = Number((/[\d,]+/.exec((await submit.textContent()) ?? '')?.[0] ?? '').replace(',', ''));
  expect(planned).toBeGreaterThan(1000);
  await expectDialogFits(page);
  await submit.click();
  await expect(config.dialog).toHaveCount(0, { timeout: 90_000 });

  await expect(page.getByText(`${planned.toLocaleString('en')} keys`, { exact: true })).toBeVisible();
  await config.filter.fill('actionlint');
  await expect(config.table.getByRole('row').nth(1)).toContainText('actionlint');
  await config.filter.fill('no such key anywhere');
  await page.getByRole('link', { name: 'Search values in all namespaces' }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'Search' })).toBeVisible();

  const shell = new Shell(page);
  await shell.command('actionlint');
  // Finds an entry by its key. Until the responses arrive, the list also has the namespace and matches in values.
  await shell.palette
    .getByRole('option', { name: new RegExp(`^\\S*actionlint\\S*\\s+${namespace}$`) })
    .first()
    .click();
  const entry = new EntryPage(page);
  await expect(entry.heading).toContainText('actionlint');
  await entry.editor.click();
  await page.keyboard.press('ControlOrMeta+End');
  await page.keyboard.insertText('# looked at\n');
  await entry.reviewAndSave('Looked at');
  await expect(entry.committed).toBeVisible();

  const key = (await entry.heading.textContent()) ?? '';
  const history = new HistoryPage(page);
  await history.open(namespace, key);
  await history.revision(1).click();
  await history.restoreButton.click();
  await history.submit.click();
  await expect(history.timeline.getByRole('listitem')).toHaveCount(3);
  const [now, first] = await Promise.all([
    api.entry(namespace, key),
    api.client.config.getRevision(namespace, key, 1, { consistency: 'linearizable' }),
  ]);
  expect([now.revision, now.value]).toEqual([3, first.data.value]);
});
