import type { Page } from '@playwright/test';
import { createClient } from '../../lib/client/create-client.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { awaitingHydration } from '../support/hydration.ts';
import { Shell } from '../pages/shell.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

const PASSWORD = ' correct horse battery ';

let cluster: RealCluster;

test.beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1, env: { CONFMAN_WEB: 'true' } });
});
test.afterAll(async () => {
  await cluster.stop();
});

const click = async (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

test('the first administrator creates an account, and is signed in with it', async ({ page }) => {
  const { url } = cluster.node('n1');
  const { users } = createClient({ endpoints: [url], key: cluster.adminKey });
  await page.request.post(`${url}/api/v1/session`, { data: { key: cluster.adminKey }, headers: { origin: url } });
  // As in the demo, an invited user has not signed in yet.
  await users.invite({ username: 'invited', role: 'editor' });
  await page.goto(url);
  await click(page, 'Create your account');
  await page.getByLabel('Username').fill('root');
  await expectDialogFits(page);
  await click(page, 'Continue');
  for (const label of ['Password', 'Repeat password']) await page.getByLabel(label, { exact: true }).fill(PASSWORD);
  await click(page, 'Set password and sign in');
  await expect(page.getByRole('button', { name: 'Account: root' })).toBeVisible();
  await expect(page.getByRole('button', { name: 'New service' })).toBeVisible();
  for (const username of ['invited', 'root']) await users.remove(username);
});

test('an administrator signs in by link, invites a user, ends their session and removes them', async ({ page, browser }) => {
  test.slow();
  const { url } = cluster.nodes[0]!;
  const issued = await fetch(`${url}/api/v1/session/links`, { method: 'POST', headers: { authorization: `Bearer ${cluster.adminKey}` } });
  const { url: link } = (await issued.json()) as { url: string };
  await page.goto(link);
  await expect(page.getByRole('button', { name: 'Account: admin' })).toBeVisible();
  const ana = awaitingHydration(await (await browser.newContext()).newPage());
  await ana.goto(link);
  await expect(ana.getByText('already used')).toBeVisible();

  await page.goto(`${url}/access/people`);
  await click(page, 'Invite user');
  await page.getByLabel('Username').fill('ana');
  await page.getByLabel('Only in these namespaces').fill('*/prod');
  await expectAccessible(page, 'dialog');
  await click(page, 'Create invitation');
  const invitation = await page.getByRole('textbox', { name: 'Invitation link' }).inputValue();
  // Browsers offer no clipboard API on plain HTTP.
  await page.evaluate(() => Object.defineProperty(navigator, 'clipboard', { value: undefined }));
  await expectDialogFits(page);
  await click(page, 'Copy link and close');
  await new Shell(page).act('ana', 'Edit groups');
  await expect(page.getByRole('textbox', { name: 'Groups' })).toBeFocused();
  await page.getByLabel('Groups').and(page.getByRole('textbox')).press('Control+V');
  await expect(page.getByLabel('Groups').and(page.getByRole('textbox'))).toHaveValue(invitation);
  await click(page, 'Cancel');
  await ana.goto(invitation);
  await expect(ana.getByLabel('Username')).toHaveValue('ana');
  for (const label of ['Password', 'Repeat password']) await ana.getByLabel(label, { exact: true }).fill('password12345678');
  await click(ana, 'Set password and sign in');
  await expect(ana.getByText('too easy to guess')).toBeVisible();
  for (const label of ['Password', 'Repeat password']) await ana.getByLabel(label, { exact: true }).fill('the first of two');
  await expectAccessible(ana);
  await click(ana, 'Set password and sign in');
  await expect(new Shell(ana).strip).toContainText('live');
  await click(ana, 'Account: ana');
  const late = await (await browser.newContext()).newPage();
  await late.goto(invitation);
  await expect(late.getByText('was already used or has expired')).toBeVisible();
  await expect(late.getByLabel('Repeat password')).toHaveCount(0);
  await late.close();
  await expect(ana.getByText('Editor in */prod')).toBeVisible();
  await ana.getByRole('menuitem', { name: 'Change password' }).click();
  await ana.getByLabel('Current password').fill('wrong');
  for (const label of ['New password', 'Repeat password']) await ana.getByLabel(label).fill(PASSWORD);
  await click(ana, 'Change password');
  await expect(ana.getByText('the current password is wrong')).toBeVisible();
  await expectAccessible(ana);
  await ana.getByLabel('Current password').fill('the first of two');
  await click(ana, 'Change password');
  await expect(ana.getByText('Your password has been changed')).toBeVisible();
  await ana.goto(`${url}/access`);
  await expect(ana.getByRole('button', { name: 'New token' })).toBeVisible();

  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto(`${url}/access/rules`);
  await expect(page.getByRole('button', { name: 'Edit user-ana' })).toBeInViewport({ ratio: 1 });
  await page.goto(`${url}/access/people`);
  await expect(page.getByRole('button', { name: 'Actions for ana' })).toBeInViewport({ ratio: 1 });
  await expectAccessible(page);
  await new Shell(page).act('ana', 'End sessions');
  const signedOut = ana.getByRole('dialog', { name: 'Signed out' });
  await expect(signedOut).toBeVisible();
  await expectDialogFits(ana);
  const tab = await ana.context().newPage();
  await tab.goto(`${url}/sign-in`);
  await tab.getByLabel('Username').fill('ana');
  await tab.getByLabel('Password').fill(PASSWORD);
  await click(tab, 'Sign in with password');
  await expect(signedOut).toBeHidden();

  await page.setViewportSize({ width: 1280, height: 800 });
  const api = createClient({ endpoints: [url], key: cluster.adminKey });
  await api.accessRules.put('leads', { issuer: 'local', when: [{ claim: 'groups', is: 'leads' }], role: 'admin' });
  await click(page, 'Change role of ana');
  await page.getByRole('radio', { name: 'Viewer' }).check();
  await expectDialogFits(page);
  await click(page, 'Save role');
  await expect(page.getByRole('cell', { name: 'Viewer in */prod' })).toBeVisible();
  await new Shell(page).act('ana', 'Edit groups');
  await page.getByLabel('Groups').and(page.getByRole('textbox')).fill('leads');
  await expectDialogFits(page);
  await click(page, 'Save user');
  await expect(page.getByRole('cell', { name: /Admin\w* everywhere/ })).toBeVisible();
  const created = await ana.request.post(`${url}/api/v1/keys`, { data: { name: 'spare', role: 'admin' }, headers: { origin: url } });
  const spare = createClient({ endpoints: [url], key: ((await created.json()) as { secret: string }).secret });
  await new Shell(page).act('ana', 'Reset password');
  await expectDialogFits(page);
  await click(page, 'Cancel');
  await new Shell(page).act('ana', 'Remove access');
  await expectDialogFits(page);
  await click(page, 'Remove access');
  const left = page.getByRole('dialog', { name: 'ana is removed, but left these behind' });
  await expect(left).toContainText('API key spare');
  await expectAccessible(page, 'dialog');
  await click(page, 'Revoke all');
  await expect(left.getByRole('listitem')).toContainText('revoked');
  await expect(spare.signIn.whoAmI()).rejects.toMatchObject({ status: 401 });
  await left.getByText('Close', { exact: true }).click();
  await expect(page.getByText('No users yet')).toBeVisible();
  await page.goto(`${url}/audit`);
  await expect(page.getByRole('button', { name: /^Sessions ended user ana/ })).toBeVisible();
  await page.getByRole('button', { name: /^Access rule deleted access rule user-ana/ }).click();
  await expect(page.getByRole('main')).toContainText('"*/prod"');
});
