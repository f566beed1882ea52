import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test as base } from '../support/fixtures.ts';

const authority = new TestAuthority();

const test = base.extend({
  setup: [
    // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
    async ({}, provide) => {
      const folder = await mkdtemp(join(tmpdir(), 'confman-ca-'));
      await writeFile(join(folder, 'ca.pem'), authority.ca);
      await provide({ nodes: 1, env: { NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') } });
      await rm(folder, { recursive: true });
    },
    { scope: 'worker' },
  ],
});

let trusted: WebhookReceiver;
let untrusted: WebhookReceiver;
test.beforeAll(async () => {
  trusted = await WebhookReceiver.start(authority.issue('receiver'));
  untrusted = await WebhookReceiver.start(new TestAuthority().issue('receiver'));
});
test.afterAll(() => {
  trusted.stop();
  untrusted.stop();
});

test('a webhook sends signed events by HTTPS, and only to a receiver with a trusted certificate', async ({ as, api, namespace }) => {
  const page = await as('admin', { at: '/webhooks' });
  const dialog = page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));
  const card = page.locator('section').filter({ has: page.getByRole('heading', { name: 'deploy' }) });
  await page.getByRole('button', { name: 'New webhook' }).click();
  await dialog.getByRole('textbox', { name: 'Name', exact: true }).fill('deploy');
  await dialog.getByRole('textbox', { name: 'URL' }).fill(untrusted.url);
  await dialog.getByRole('button', { name: 'Save' }).click();
  const secret = await dialog.getByRole('textbox', { name: 'Secret' }).inputValue();
  await dialog.getByRole('checkbox').check();
  await dialog.getByRole('button', { name: 'Done' }).click();
  await card.getByRole('button', { name: 'Send test' }).click();
  await expect(card).toContainText(/Test failed.*certificate/i);

  await new Shell(page).act('deploy', 'Edit');
  await dialog.getByRole('textbox', { name: 'URL' }).fill(trusted.url);
  await dialog.getByRole('button', { name: 'Save' }).click();
  await expect(card).toContainText(new URL(trusted.url).host);
  await api.fill(namespace, { pool: 40 });
  await expect
    .poll(() => trusted.messages(secret))
    .toContainEqual(expect.objectContaining({ type: 'config.created', data: expect.objectContaining({ namespace, key: 'pool' }) }));
  await expect(card).toContainText('HTTP 204');
  expect(untrusted.requests).toEqual([]);
});
