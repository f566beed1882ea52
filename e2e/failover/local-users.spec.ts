import type { Page } from '@playwright/test';
import { RealCluster } from '../cluster/cluster.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

const PASSWORD = ' correct horse battery ';

let cluster: RealCluster;

test.beforeAll(async () => {
  cluster = await RealCluster.start({ nodes: 1, env: { CONFMAN_WEB: 'true' } });
});
test.afterAll(async () => {
  await cluster.stop();
});

const click = async (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

test('an administrator signs in by link, invites a user, ends their session and removes them', async ({ page, browser }) => {
  test.slow();
  const { url } = cluster.nodes[0]!;
  const issued = await fetch(`${url}/api/v1/session/links`, { method: 'POST', headers: { authorization: `Bearer ${cluster.adminKey}` } });
  const { url: link } = (await issued.json()) as { url: string };
  await page.goto(link);
  await expect(page.getByRole('button', { name: 'Account: admin' })).toBeVisible();
  const ana = await (await browser.newContext()).newPage();
  await ana.goto(link);
  await expect(ana.getByText('already used')).toBeVisible();

  await page.goto(`${url}/access/people`);
  await click(page, 'Invite user');
  await page.getByLabel('Username').fill('ana');
  await page.getByLabel('Only in these namespaces').fill('*/prod');
  await expectAccessible(page);
  await click(page, 'Create invitation');
  await ana.goto(await page.getByRole('textbox', { name: 'Invitation link' }).inputValue());
  await expect(ana.getByLabel('Username')).toHaveValue('ana');
  for (const label of ['Password', 'Repeat password']) await ana.getByLabel(label, { exact: true }).fill(PASSWORD);
  await expectAccessible(ana);
  await click(ana, 'Set password and sign in');
  await click(ana, 'Account: ana');
  await expect(ana.getByText('Editor in */prod')).toBeVisible();
  await ana.goto(`${url}/access`);
  await expect(ana.getByRole('button', { name: 'New token' })).toBeVisible();

  await page.setViewportSize({ width: 390, height: 800 });
  await page.goto(`${url}/access/rules`);
  await expect(page.getByRole('button', { name: 'Edit user-ana' })).toBeInViewport({ ratio: 1 });
  await page.goto(`${url}/access/people`);
  await expect(page.getByRole('button', { name: 'End sessions of ana' })).toBeInViewport({ ratio: 1 });
  await expectAccessible(page);
  await click(page, 'End sessions of ana');
  const signedOut = ana.getByRole('dialog', { name: 'Signed out' });
  await expect(signedOut).toBeVisible();
  const tab = await ana.context().newPage();
  await tab.goto(`${url}/sign-in`);
  await tab.getByLabel('Username').fill('ana');
  await tab.getByLabel('Password').fill(PASSWORD);
  await click(tab, 'Sign in with password');
  await expect(signedOut).toBeHidden();

  await page.setViewportSize({ width: 1280, height: 800 });
  await click(page, 'Remove access of ana');
  await click(page, 'Remove access');
  await expect(page.getByText('No users yet')).toBeVisible();
  await page.goto(`${url}/audit`);
  await expect(page.getByRole('button', { name: /^Sessions ended user ana/ })).toBeVisible();
  await page.getByRole('button', { name: /^Access rule deleted access rule user-ana/ }).click();
  await expect(page.getByRole('main')).toContainText('"*/prod"');
});
