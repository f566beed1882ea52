import { paths } from '../../components/shell/paths.ts';
import { AuditPage } from '../pages/audit-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved, expectUsableEverywhere, PHONE } from '../support/appearance.ts';

// Layout shifts on a desktop are checked in the functional tests of these pages.
test('has accessible activity pages, on a desktop and on a phone', async ({ as, api, namespace }) => {
  // Five pages and two dialogs, and each is checked in full.
  test.slow();
  const { config } = api.client;
  await config.put(namespace, 'limits', { value: '{\n  "max": 120\n}\n', type: 'json', message: 'First' });
  await config.put(namespace, 'limits', { value: '{\n  "max": 240\n}\n', type: 'json', message: 'Raised' });
  await config.put(namespace, 'old', { value: 'x' });
  await config.delete(namespace, 'old');
  const page = await as('admin');
  const open = async (path: string): Promise<void> => {
    await page.setViewportSize(PHONE);
    await page.goto(path);
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
  };

  const history = new HistoryPage(page);
  await open(paths.history(namespace, 'limits', { to: 2 }));
  await expect(history.comparison.locator('.cm-content').first()).toBeVisible();
  await expectNothingMoved(page);
  await expectUsableEverywhere(page, undefined, history.comparison);
  await page.getByRole('button', { name: 'All revisions' }).click();
  await history.revision(1).click();
  await history.restoreButton.click();
  await expect(history.dialog.locator('.cm-content').first()).toBeVisible();
  await expectUsableEverywhere(page, 'dialog', history.dialog);

  await open(paths.deleted(namespace));
  await expect(page.getByRole('link', { name: 'old' })).toBeVisible();
  await expectUsableEverywhere(page);

  await open(`${paths.audit}?namespace=${encodeURIComponent(namespace)}`);
  const audit = new AuditPage(page);
  await expect(audit.events.first()).toBeVisible();
  await expectNothingMoved(page);
  await audit.event(/^Key changed/).click();
  await expect(audit.table.locator('.cm-content').first()).toBeVisible();
  await expectUsableEverywhere(page, undefined, audit.table);

  await open(paths.access);
  await expect(page.getByRole('table', { name: 'API keys' })).toBeVisible();
  await expectNothingMoved(page);
  await expectUsableEverywhere(page);
  await page.getByRole('button', { name: 'New API key' }).click();
  await expect(page.getByRole('dialog')).toBeVisible();
  await expectUsableEverywhere(page, 'dialog');
  await page.keyboard.press('Escape');

  await open(`${paths.reference}?op=putEntry`);
  await expect(page.getByText(/^curl -i/)).toBeVisible();
  await expectNothingMoved(page);
  await expectUsableEverywhere(page);
});
