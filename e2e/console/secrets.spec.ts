import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test } from '../support/fixtures.ts';

/** Every page that shows values, by its address. */
const valuePages = (namespace: string, needle: string): readonly string[] => [
  paths.namespace(namespace),
  paths.entry(namespace, 'db/password'),
  paths.history(namespace, 'db/password'),
  paths.compare(namespace, `${namespace}/other`),
  paths.deleted(namespace),
  paths.search(needle, 'value'),
];

test('hides secrets until they are revealed, wherever values are shown', async ({ as, api, namespace }) => {
  test.slow();
  const { config } = api.client;
  // Unlike any other text on a page, and the same for nobody else.
  const needle = `hunter-${namespace.slice(-6)}`;
  await config.put(namespace, 'old/secret', { value: `${needle}-old` });
  await config.delete(namespace, 'old/secret');
  await config.put(namespace, 'db/password', { value: `${needle}-1` });
  await config.put(namespace, 'db/password', { value: `${needle}-2` });
  await config.put(`${namespace}/other`, 'db/password', { value: `${needle}-3` });

  const page = await as('editor');
  const shown = (on: Page) => on.getByRole('main').getByText(needle);
  for (const url of valuePages(namespace, needle)) {
    await page.goto(url);
    const reveal = page.getByRole('main').getByRole('button', { name: /^Show the value of/ });
    if (url.startsWith('/compare')) {
      await expect(page.getByRole('button', { name: 'db/password: Different' })).toBeVisible();
      await expect(shown(page)).toHaveCount(0);
      // The details of one key are in a dialog.
      await page.getByRole('button', { name: 'db/password: Different' }).click();
      const detail = page.getByRole('dialog');
      await expect(detail.getByRole('button', { name: /^Show the value of/ })).toBeVisible();
      await expect(detail.getByText(needle)).toHaveCount(0);
    } else {
      await expect(reveal.first()).toBeVisible();
      await expect(shown(page)).toHaveCount(0);
    }
  }

  // A revealed value gets the focus, and stays revealed on this page.
  const entry = new EntryPage(page);
  await entry.open(namespace, 'db/password');
  await page.getByRole('button', { name: 'Show the value of db/password' }).press('Enter');
  await expect(entry.editor).toBeFocused();
  await entry.replaceValue(`${needle}-4`);
  await entry.reviewButton.click();
  await expect(entry.diff).toContainText(`${needle}-2`);
  await entry.save.click();
  await expect(entry.committed).toBeVisible();

  const shell = new Shell(page);
  await shell.command(`${needle}-4`);
  await expect(shell.palette.getByRole('option', { name: /db\/password/ })).toContainText('••••');
  await page.keyboard.press('Escape');

  const pages = new ConfigPages(page);
  await pages.open(namespace);
  await pages.choose('Import');
  await pages.dialog.getByRole('textbox', { name: /^Document/ }).fill(`db/password: ${needle}-5\n`);
  const preview = pages.dialog.getByRole('list', { name: /^Changes in/ });
  await expect(preview).toContainText('••••');
  await expect(preview).not.toContainText(needle);
  await preview.getByRole('button', { name: 'Show the value of db/password' }).click();
  await expect(preview).toContainText(`${needle}-4 → ${needle}-5`);
  await page.keyboard.press('Escape');
  await pages.dialog.getByRole('button', { name: 'Discard input' }).click();
  await pages.choose('Export');
  await expect(pages.dialog).toContainText('passwords and other secrets included');
});

test('restores a deleted key from the list, with the value that it had', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'kept', { value: 'x' });
  await config.put(namespace, 'db/pool', { value: '20', type: 'number' });
  await config.delete(namespace, 'db/pool');
  const page = await as('editor');
  await page.goto(paths.deleted(namespace));
  await expect(page.getByRole('row', { name: /db\/pool/ })).toContainText('20');
  await page.getByRole('button', { name: 'Restore db/pool' }).click();
  const history = new HistoryPage(page);
  await history.submit.click();
  await expect(page.getByRole('heading', { name: 'No deleted keys' })).toBeVisible();
  expect(await api.entry(namespace, 'db/pool')).toMatchObject({ value: '20', type: 'number', message: 'Restored from revision 1' });
});

test('a value that contains a secret stays masked when the filter hides that secret', async ({ as, api, namespace }) => {
  await api.fill(namespace, { password: 'Hunter-2024', greeting: 'say Hunter-2024' });
  const page = await as('viewer', { at: paths.namespace(namespace) });
  await page.getByRole('searchbox', { name: 'Filter keys' }).fill('greeting');
  await expect(page.getByRole('row')).toHaveCount(2);
  await expect(page.getByRole('button', { name: 'Show the value of greeting' })).toBeVisible();
  await expect(page.locator('body')).not.toContainText('Hunter-2024');
  expect(await page.getByRole('main').innerHTML()).not.toContain('Hunter-2024');
});
