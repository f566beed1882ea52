/** The console's main jobs in an ordinary Firefox. It is driven by WebDriver BiDi, which the pool of Chromium's pages does not support. */
import type { Browser, Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { publishAndRevert, RequestPage } from '../pages/request-page.ts';
import type { Api } from '../support/api.ts';
import { expect, test } from '../support/fixtures.ts';
import { awaitingHydration, untilHydrated } from '../support/hydration.ts';

/** `goto` takes Firefox's change of process for a second navigation. */
async function open(page: Page, url: string): Promise<void> {
  await Promise.all([page.waitForEvent('load'), page.evaluate((to) => location.assign(to), url)]);
  await untilHydrated(page);
}

/** Lets a new editor set a password, which signs them in. */
async function signUp(browser: Browser, api: Api, username: string): Promise<Page> {
  const { data } = await api.client.users.invite({ username, role: 'editor' });
  const context = await browser.newContext();
  // Over BiDi, `fill` assigns a field's value. React watches such assignments, and would take the event after it for no change.
  await context.addInitScript("addEventListener('input', (event) => event.isTrusted || event.target._valueTracker?.setValue(null), true)");
  const page = awaitingHydration(await context.newPage());
  await open(page, data.url ?? '');
  for (const label of ['Password', 'Repeat password']) await page.getByLabel(label, { exact: true }).fill('a long test passphrase');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('navigation', { name: 'Namespaces' })).toBeAttached();
  return page;
}

test('a save survives a reload on a node that is behind', async ({ browser, api, cluster, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  const page = await signUp(browser, api, 'ana');
  const { follower } = await api.roles();
  const entry = new EntryPage(page);
  await open(page, cluster.node(follower).url + paths.entry(namespace, 'limit'));
  await expect(entry.editor).toHaveText('old');
  await api.pauseApply(follower, true);
  try {
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toBeVisible();
    await page.reload();
    expect(await entry.editor.textContent()).toBe('new');
    await expect(entry.fromLeader).toBeVisible();
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('two users review, publish and revert a change', async ({ browser, api, cluster }) => {
  await api.fill('shop/prod', { pool: '20' });
  const [author, approver] = [await signUp(browser, api, 'cy'), await signUp(browser, api, 'di')];
  await api.client.policies.put('shop', { review: { approvals: 1 } }, { confirm: true });
  for (const page of [author, approver]) await open(page, cluster.node('n1').url + paths.service('shop'));
  const pool = async (): Promise<string | undefined> => (await api.entry('shop/prod', 'pool')).value;
  await publishAndRevert(new RequestPage(author), new RequestPage(approver), pool);
});
