import { paths } from '../../components/shell/paths.ts';
import { Shell } from '../pages/shell.ts';
import { PHONE } from '../support/appearance.ts';
import { expect, test } from '../support/fixtures.ts';
import { uniqueName } from '../support/names.ts';

test('four clicks invite a user from any page', async ({ as }) => {
  const username = `u${uniqueName()}`;
  const page = await as('admin');
  await new Shell(page).open(paths.home);
  await page.getByRole('button', { name: 'Manage' }).click();
  await page.getByRole('menuitem', { name: 'Invite user' }).click();
  await expect(page.getByLabel('Username')).toBeFocused();
  await page.keyboard.type(username);
  await page.getByRole('button', { name: 'Create invitation' }).click();
  await page.getByRole('button', { name: 'Copy link and close' }).click();
  await expect(page.getByRole('row', { name: username })).toContainText('Editor');
  await expect(page).toHaveURL(/people$/);
});

test('the palette lists a service before its environments', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 5 });
  const page = await as('viewer', { at: paths.home });
  const shell = new Shell(page);
  await shell.command(namespace);
  await expect(shell.highlighted).toHaveText(namespace);
  await page.keyboard.press('Enter');
  await expect(page).toHaveURL(new RegExp(`${paths.service(namespace)}$`));
});

test('every scope field warns of a pattern that matches no namespace', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/search`, { pool: 5 });
  const page = await as('admin');
  await page.setViewportSize({ width: 1366, height: 650 });
  for (const [path, name] of [
    [paths.access, 'New API key'],
    [paths.people, 'Invite user'],
    [paths.accessRules, 'New access rule'],
    [paths.webhooks, 'New webhook'],
  ] as const) {
    await new Shell(page).open(path);
    await page.getByRole('button', { name }).click();
    await page.getByLabel('Only in these namespaces').fill(`${namespace}/*\n${namespace}/serach`);
    await expect(page.getByText(`No namespace matches ${namespace}/serach yet`)).toBeInViewport();
    await page.getByRole('button', { name: 'Cancel' }).click();
  }
});

test('on a phone, actions do not squeeze a heading', async ({ as }) => {
  const page = await as('admin');
  await page.setViewportSize(PHONE);
  for (const path of [paths.audit, paths.accessRules, paths.webhooks]) {
    await page.goto(path);
    expect((await page.locator('main header p').first().boundingBox())?.width, path).toBeGreaterThan(300);
  }
});

test('pages have one line with the version and the commit lag, at the bottom', async ({ as }) => {
  const page = await as('admin');
  await page.setViewportSize(PHONE);
  const line = page.getByText(/version \d+:\d+.*commit lag \d/i).filter({ visible: true });
  for (const path of [paths.home, paths.requests, paths.audit, paths.cluster, paths.shards(), paths.access, paths.people, paths.webhooks]) {
    await page.goto(path);
    await expect
      .poll(async () => line.evaluateAll((all) => all.map((one) => innerHeight - one.getBoundingClientRect().top < 50)), path)
      .toEqual([true]);
  }
});
