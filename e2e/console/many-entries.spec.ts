import { readFile } from 'node:fs/promises';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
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

test('imports one profile of Spring, and the extensions of PHP', async ({ as, api, namespace }) => {
  await api.client.config.batch(namespace, { operations: [{ op: 'put', key: 'server.port', value: '80', type: 'number' }] });
  const config = new ConfigPages(await as('editor'));
  await config.open(namespace);
  await config.choose('Import');
  const document = config.dialog.getByRole('textbox', { name: /^Document/ });
  const preview = config.dialog.getByRole('region', { name: 'Preview' });
  await document.fill('server: {port: 8080}\n---\nspring.config.activate.on-profile: prod\nserver.port: 80\n');
  await config.dialog.getByRole('textbox', { name: 'Spring profiles' }).fill('prod');
  await expect(preview).toContainText('Unchanged 1');

  await document.fill('[PHP]\nextension=curl\nextension=gd\n');
  await config.dialog.getByRole('combobox', { name: 'Format' }).selectOption('ini');
  await expect(preview).toContainText(/Line 2: .* keeps all values/);
  await expectAccessible(config.dialog.page(), 'dialog');
  await config.dialog.getByRole('combobox', { name: 'Dialect' }).selectOption('php');
  await expect(preview).toContainText('Invalid 0');
  await config.dialog.getByRole('button', { name: 'Import 1 key' }).click();
  await expect(config.dialog).toHaveCount(0);
  expect(JSON.parse((await api.entry(namespace, 'PHP/extension')).value ?? '')).toEqual(['curl', 'gd']);
});

test('says what an import would change before it does, and exports what comes back', async ({ as, api, namespace }) => {
  test.slow();
  await api.client.config.batch(namespace, {
    operations: [
      { op: 'put', key: 'same', value: 'x' },
      { op: 'put', key: 'limit', value: '10', type: 'number' },
    ],
  });
  const page = await as('editor');
  const config = new ConfigPages(page);
  await config.open(namespace);
  await config.choose('Import');
  await config.dialog.getByRole('textbox', { name: /^Document/ }).fill('same: x\nlimit: 20\nnew: true\n/bad: 1\n');
  const preview = config.dialog.getByRole('region', { name: 'Preview' });
  for (const label of ['New 1', 'Changed 1', 'Unchanged 1', 'Invalid 1']) await expect(preview).toContainText(label);
  await config.dialog.getByRole('checkbox', { name: /^Overwrite/ }).uncheck();
  await config.dialog.getByRole('button', { name: 'Import 1 key' }).click();
  await expect(config.dialog).toHaveCount(0);
  expect((await api.entry(namespace, 'limit')).value).toBe('10');

  await config.choose('Export');
  const download = page.waitForEvent('download');
  await config.dialog.getByRole('radio', { name: /^\.env/ }).check();
  await expectAccessible(page, 'dialog');
  await config.dialog.getByRole('button', { name: 'Download' }).click();
  const content = await readFile(await (await download).path(), 'utf8');
  expect(content).toContain('# confman: {"key":"limit","type":"number"}\nlimit=10\n');
  expect(content).toContain('# confman: {"key":"new","type":"boolean"}\nnew=true\n');

  // All of it comes back, types too, over a change and a deletion.
  await api.client.config.put(namespace, 'limit', { value: 'none', type: 'text' });
  await api.client.config.delete(namespace, 'new');
  await config.choose('Import');
  await config.dialog.getByRole('textbox', { name: /^Document/ }).fill(content);
  for (const label of ['New 1', 'Changed 1', 'Unchanged 1']) await expect(preview).toContainText(label);
  await config.dialog.getByRole('button', { name: 'Import 2 keys' }).click();
  await expect(config.dialog).toHaveCount(0);
  expect(await api.entry(namespace, 'limit')).toMatchObject({ value: '10', type: 'number' });
  expect(await api.entry(namespace, 'new')).toMatchObject({ value: 'true', type: 'boolean' });
});

test('copies, renames and deletes, one and many', async ({ as, api, namespace }) => {
  test.slow();
  const keys = Array.from({ length: 30 }, (_, at) => `key-${String(at).padStart(2, '0')}`);
  await api.client.config.batch(namespace, { operations: keys.map((key) => ({ op: 'put', key, value: key })) });
  const page = await as('editor');
  const config = new ConfigPages(page);
  await config.open(namespace);

  await config.select('key-00');
  await page.getByRole('button', { name: 'Rename' }).click();
  await config.dialog.getByRole('textbox', { name: 'New key' }).fill('renamed');
  await expectDialogFits(page);
  await config.dialog.getByRole('button', { name: 'Rename' }).click();
  const entry = new EntryPage(page);
  await expect(entry.heading).toHaveText('renamed');
  await expect(entry.editor).toHaveText('key-00');

  await entry.more.click();
  await page.getByRole('menuitem', { name: 'Duplicate' }).click();
  await config.dialog.getByRole('textbox', { name: 'New key' }).fill('key-01');
  await expectDialogFits(page);
  await config.dialog.getByRole('button', { name: 'Duplicate' }).click();
  await expect(config.dialog.getByRole('alert')).toContainText('The key key-01 already exists');
  await config.dialog.getByRole('button', { name: 'Cancel' }).click();

  await config.open(namespace);
  await config.filter.fill('key-1');
  await expect(page.getByText('10 of 30 keys')).toBeVisible();
  await page.getByRole('checkbox', { name: 'Select all shown' }).check();
  await expect(page.getByText('10 selected')).toBeVisible();
  await page.getByRole('button', { name: 'Delete' }).click();
  await expect(config.dialog).toContainText('Delete 10 keys?');
  await expectAccessible(page, 'dialog');
  await config.dialog.getByRole('button', { name: 'Delete 10 keys' }).click();
  await expect(config.dialog).toHaveCount(0);
  await config.filter.fill('');
  await expect(page.getByText('20 keys', { exact: true })).toBeVisible();
});

test('edits and deletes a namespace, and says what goes with it', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'only', { value: 'x' });
  const page = await as('admin');
  const config = new ConfigPages(page);
  await config.open(namespace);
  await config.choose('Edit description and owner');
  await expectDialogFits(page);
  await config.dialog.getByRole('textbox', { name: /^Who is responsible/ }).fill('team-a');
  await config.dialog.getByRole('button', { name: 'Save' }).click();
  await expect(page.getByText('Owner: team-a')).toBeVisible();

  await config.choose('Delete namespace');
  await expectDialogFits(page);
  await expect(config.dialog).toContainText('This also deletes its 1 key');
  const submit = config.dialog.getByRole('button', { name: 'Delete namespace' });
  await expect(submit).toBeDisabled();
  await config.dialog.getByRole('textbox').fill(namespace);
  await submit.click();
  // Home, which looks different if this was the only namespace of the cluster.
  await expect(page).toHaveURL((url) => url.pathname === '/');
  await expect(page.getByRole('heading', { level: 1, name: /^(Configuration|Create your first service)$/ })).toBeVisible();
  await expect(config.inTree(namespace)).toHaveCount(0);
  await expect(api.client.namespaces.get(namespace, { consistency: 'linearizable' })).rejects.toMatchObject({
    code: 'namespace-not-found',
  });
});
