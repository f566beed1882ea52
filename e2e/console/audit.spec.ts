import { readFile } from 'node:fs/promises';
import { AuditPage } from '../pages/audit-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';

test('loads what matches without a jump, and exports it line by line', async ({ as, api, namespace }) => {
  for (const value of ['one', 'two', 'three']) await api.client.config.put(namespace, 'k', { value, message: `to ${value}` });
  const page = await as('viewer');
  const audit = new AuditPage(page);
  await audit.open(`?namespace=${encodeURIComponent(namespace)}&action=config.updated`);
  await expect(audit.events).toHaveCount(2);
  await expectNothingMoved(page);
  const [file] = await Promise.all([page.waitForEvent('download'), audit.export.click()]);
  expect(file.suggestedFilename()).toMatch(/^audit-.*\.ndjson$/);
  const lines = (await readFile(await file.path(), 'utf8')).trimEnd().split('\n');
  expect(lines.map((line) => (JSON.parse(line) as { message: string }).message)).toEqual(['to three', 'to two']);
});

test('the dialog of a redaction is accessible', async ({ as, api, namespace }) => {
  const password = `pasted-${namespace.slice(-12)}`;
  await api.client.config.put(namespace, 'dsn', { value: 'x', message: `Now ${password}` });
  const page = await as('admin');
  await new AuditPage(page).open(`?namespace=${encodeURIComponent(namespace)}`);
  await page.getByRole('button', { name: 'Redact' }).click();
  await page.getByLabel('Text to erase').fill(password);
  await page.getByRole('button', { name: 'Find', exact: true }).click();
  await expect(page.getByText(`History of ${namespace}: 1`)).toBeVisible();
  await expectAccessible(page, 'dialog');
});
