import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { uniqueName } from '../support/names.ts';
import { Shell } from '../pages/shell.ts';

// The test submits an invalid URL on purpose.
test.use({ tolerated: /status of 400/ });

let receiver: WebhookReceiver;
test.beforeAll(async () => {
  receiver = await WebhookReceiver.start();
});
test.afterAll(() => receiver.stop());

test('a failing webhook is accessible, and its dialogs fit small screens', async ({ as, api }) => {
  const name = uniqueName();
  const page = await as('admin', { at: '/webhooks' });
  await page.getByRole('button', { name: 'New webhook' }).click();
  const dialog = page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
  await dialog.getByRole('textbox', { name: 'URL' }).fill(receiver.url.replace('http', 'ftp'));
  await dialog.getByRole('textbox', { name: 'Namespaces' }).fill(name);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(dialog).toContainText('expected a URL such as');
  await expectDialogFits(page);
  await dialog.getByRole('textbox', { name: 'URL' }).fill(receiver.url);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(dialog.getByRole('textbox', { name: 'Secret' })).toBeVisible();
  receiver.status = 500;
  await api.fill(name, { k: 'v' });
  await expectDialogFits(page);
  await dialog.getByRole('checkbox').check();
  await dialog.getByRole('button', { name: 'Done' }).click();

  const card = page.locator('section').filter({ has: page.getByRole('heading', { name }) });
  await expect(card.getByRole('table')).toContainText('HTTP 500', { timeout: 60_000 });
  await expectUsableEverywhere(page);
  await card.getByRole('button', { name: 'Payload' }).first().click();
  await expect(dialog).toContainText(`"namespace": "${name}"`);
  await expectDialogFits(page);
  await page.keyboard.press('Escape');
  await new Shell(page).act(name, 'Delete');
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await expect(card).toHaveCount(0);
});
