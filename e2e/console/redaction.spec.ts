import { paths } from '../../components/shell/paths.ts';
import { AuditPage } from '../pages/audit-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test.use({ tolerated: /status of 410/ });

test("an administrator discards another user's draft, and redacts the password from its message", async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  const password = 'hunter2-pasted';
  const page = await as('admin');
  const audit = new AuditPage(page);
  await config.put(namespace, 'dsn', { value: password, message: `Now ${password}` });
  await config.put(namespace, 'dsn', { value: 'safe' });
  await changeRequests.create(namespace, { title: 'Draft', draft: true, operations: [{ op: 'put', key: 'dsn', value: password }] });
  const dialog = page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));
  await audit.open(`?namespace=${encodeURIComponent(namespace)}`);
  await expect(audit.table).toContainText(password);
  await page.getByRole('button', { name: 'Redact' }).click();
  await dialog.getByLabel('Text to erase').fill(password);
  await dialog.getByRole('button', { name: 'Find' }).click();
  await expect(dialog).toContainText(`History of ${namespace}: 1`);
  await expectAccessible(page, 'dialog');
  await dialog.getByRole('button', { name: 'Redact 2 texts' }).click();
  await expect(audit.table).toContainText('Now ███');
  await expect(audit.table).not.toContainText(password);

  await page.goto(paths.history(namespace, 'dsn', { to: 1 }));
  await page.getByRole('button', { name: 'Purge revision 1' }).click();
  await dialog.getByLabel(/Also close these private drafts.*#1 of/).check();
  await expect(dialog).not.toContainText('unless you close them first');
  await dialog.getByLabel(`Type ${namespace}`).fill(namespace);
  await dialog.getByRole('button', { name: 'Purge 1 revision' }).click();
  await expect(page.getByRole('main')).toContainText('The value of revision 1 was purged');
  expect((await changeRequests.get({ namespace, number: 1 })).data).toMatchObject({ state: 'closed', changes: [{ purged: true }] });
});
