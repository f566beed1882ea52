import type { Route } from '@playwright/test';
import { createClient } from '../../lib/client/create-client.ts';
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

test('creates a webhook, tests it, shows a failed delivery, and edits, pauses and deletes it', async ({ as, cluster }) => {
  const name = uniqueName();
  const page = await as('admin');
  await page.goto('/webhooks');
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
  const secret = await dialog.getByRole('textbox', { name: 'Secret' }).inputValue();
  await expectDialogFits(page);
  await dialog.getByRole('checkbox').check();
  await dialog.getByRole('button', { name: 'Done' }).click();

  const card = page.locator('section').filter({ has: page.getByRole('heading', { name }) });
  await card.getByRole('button', { name: 'Send test' }).click();
  await expect(card).toContainText('Test delivered: HTTP 204');
  expect(receiver.messages(secret).map(({ type }) => type)).toContain('webhook.test');
  receiver.status = 500;
  await createClient({ endpoints: [new URL(page.url()).origin], key: cluster.adminKey }).config.put(name, 'k', { value: 'v' });
  await expect(card.getByRole('table')).toContainText('HTTP 500', { timeout: 60_000 });
  await expect(card.getByRole('heading')).toContainText('Failing');
  await expect(card).toContainText(new RegExp(`Next retry at[^]*namespace.created${name}`));
  await expectUsableEverywhere(page);
  await card.getByRole('button', { name: 'Payload' }).first().click();
  await expect(dialog).toContainText(`"namespace": "${name}"`);
  await expectDialogFits(page);
  await page.keyboard.press('Escape');

  await new Shell(page).act(name, 'Edit');
  await dialog.getByRole('combobox', { name: 'Format' }).selectOption('Slack');
  await dialog.getByLabel('One event per batch').check();
  await dialog.getByLabel('Reveals and refusals').check();
  receiver.status = 410;
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(card).toContainText(/Slack.*Reveals and refusals.*One event per batch/);
  await expect(card).toContainText('The receiver responded with 410 Gone', { timeout: 60_000 });
  receiver.status = 204;
  await card.getByRole('button', { name: 'Resume' }).click();
  await card.getByRole('button', { name: 'Pause' }).click();
  await expect(card.getByRole('heading')).toContainText('Paused');
  await new Shell(page).act(name, 'Delete');
  await expectDialogFits(page);
  await dialog.getByRole('button', { name: 'Delete' }).click();
  await expect(card).toHaveCount(0);
});

test('keeps the dialog open while saving, sends once, and keeps the input after an error', async ({ as }) => {
  const name = uniqueName();
  const page = await as('admin');
  const held: Route[] = [];
  await page.route(`**/webhooks/${name}`, (route) => void held.push(route));
  await page.goto('/webhooks');
  await page.getByRole('button', { name: 'New webhook' }).click();
  const dialog = page.getByRole('dialog', { name: 'New webhook' });
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(name);
  await dialog.getByRole('textbox', { name: 'URL' }).fill(receiver.url.replace('http', 'ftp'));
  await dialog.getByRole('button', { name: 'Save' }).press('Enter');
  await expect(dialog.getByRole('button', { name: 'Working…' })).toBeFocused();
  await page.keyboard.press('Enter');
  await page.keyboard.press('Escape');
  await expect(dialog.getByRole('button', { name: 'Cancel' })).toBeDisabled();

  await expect.poll(() => held.length).toBe(1);
  await held[0]!.continue();
  await expect(dialog.getByRole('alert')).toContainText('expected a URL such as');
  await expect(dialog.getByRole('button', { name: 'Save' })).toBeFocused();
  await expect(dialog.getByRole('textbox', { name: 'Name', exact: true })).toHaveValue(name);
  expect(held).toHaveLength(1);
});
