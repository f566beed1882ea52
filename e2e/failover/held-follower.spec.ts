import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

/** Opens a page as a link does: without a reload, so that everything cached stays. */
async function follow(page: Page, path: string): Promise<void> {
  await page.evaluate((to) => (window as unknown as { next: { router: { push: (to: string) => void } } }).next.router.push(to), path);
  await expect(page).toHaveURL((url) => decodeURIComponent(url.pathname + url.search) === decodeURIComponent(path));
}

/** Returns a function that lists the paths on which a text has appeared from now on, however briefly. */
async function watchFor(page: Page, text: string): Promise<() => Promise<readonly string[]>> {
  const seen = await page.evaluateHandle((expected) => {
    const found = new Set<string>();
    new MutationObserver(() => {
      const main = document.querySelector('main')?.cloneNode(true) as Element | undefined;
      // An entry's list of revisions rightly has old values below the first one.
      for (const past of main?.querySelectorAll('li + li a[href*="change="]') ?? []) past.remove();
      if (main?.textContent.includes(expected) === true) found.add(location.pathname);
    }).observe(document.body, { subtree: true, childList: true, characterData: true });
    return found;
  }, text);
  return async () => seen.evaluate((found) => [...found]);
}

test('after a save on a lagging node, shows neither old client counts nor an old service page', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.config.put(prod, 'limit', { value: 'old' });
  const view = await api.client.subscribe(prod, { autoAccept: false });
  view.accept(view.snapshot());
  const { follower } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.entry(prod, 'limit') });
  const [entry, service] = [new EntryPage(page), new ServicePage(page)];
  await expect(page.getByTestId('readers')).toHaveText('1 up to date');
  try {
    await api.pauseApply(follower, true);
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(page.getByText('revision 2')).toBeVisible();
    await expect(page.getByTestId('readers')).toContainText(/1 (?:behind|unconfirmed)/);
    await api.pauseApply(follower, false);
    await page.getByRole('link', { name: 'View all: Clients' }).click();
    await expect(page.getByRole('table', { name: 'Clients' })).toContainText(/revision 1/);
    await expectAccessible(page);

    await page.getByRole('heading', { level: 1 }).getByRole('link').click();
    await service.edit('limit in prod', 'newer');
    await api.pauseApply(follower, true);
    await service.review.click();
    await service.save.click();
    await expect(service.dialog).toHaveCount(0);
    await page.reload();
    await expect(service.cell('limit in prod')).toHaveText('newer');
  } finally {
    view.close();
    await api.pauseApply(follower, false);
  }
  await expect(new Shell(page).strip).toContainText('Healthy');
  const { version } = await api.entry(prod, 'limit');
  await expect(entry.freshness).toContainText(`Includes your change ${version} · served by`);
});

test('never shows the value from before its own save, on any page or tab that has shown it', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.fill(dev, { limit: 'other' });
  await api.fill(prod, { limit: 'outdated', pool: 'small' });
  const { follower } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.namespace(prod) });
  const [entry, service, main] = [new EntryPage(page), new ServicePage(page), page.getByRole('main')];
  await expect(new Shell(page).strip).toContainText('live');
  const tab = await as('editor', { node: follower, context: page.context(), at: paths.namespace(prod) });
  await expect(new Shell(tab).strip).toContainText('live');
  await page.bringToFront();
  const search = paths.search('limit', 'key');
  const withValue = [paths.entry(prod, 'limit'), paths.entry(dev, 'limit'), paths.text(prod), paths.compare(dev, prod)];
  for (const path of [...withValue, search, paths.service(namespace)]) {
    await follow(page, path);
    await expect(main).toContainText('outdated');
  }
  await api.pauseApply(follower, true);
  try {
    await service.edit('limit in prod', 'current');
    await service.edit('pool in dev', 'added');
    const outdated = await watchFor(page, 'outdated');
    await service.review.click();
    await service.save.click();
    await expect(entry.fromLeader).toBeVisible();
    await expect(service.unsaved).toHaveCount(0);
    await expect(service.cell('limit in prod')).toHaveText('current');
    await expect(service.cell('pool in dev')).toHaveText('added');
    await expect(main).not.toContainText('missing');
    await expect(tab.getByRole('main')).toContainText('current');
    await expect(tab.getByRole('main')).not.toContainText('outdated');

    // The next edit is based on the saved version.
    await service.edit('limit in prod', 'current again');
    await service.review.click();
    await service.save.click();
    await expect(service.dialog).toHaveCount(0);
    await expect(service.cell('limit in prod')).toHaveText('current again');

    // The way back restores pages that the server rendered before the save.
    await page.goBack();
    await expect(page.getByRole('heading', { name: 'Search' })).toBeVisible();
    await expect(main).toContainText('current again');
    for (const path of [...withValue.toReversed(), paths.namespace(prod)]) {
      await page.goBack();
      await expect(page).toHaveURL((url) => decodeURIComponent(url.pathname + url.search) === decodeURIComponent(path));
      await expect(main).toContainText('current again');
    }
    expect(await outdated()).toEqual([]);
  } finally {
    await api.pauseApply(follower, false);
    await tab.close();
  }
});

test('follows the leader on every page, and says so once, until its node has caught up', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const name of [dev, prod]) await api.fill(name, { limit: 'outdated' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.service(namespace) });
  const [entry, service, shell] = [new EntryPage(page), new ServicePage(page), new Shell(page)];
  await expect(service.cell('limit in prod')).toHaveText('outdated');
  await api.pauseApply(follower, true);
  try {
    for (const limit of ['newer', 'current']) {
      await api.fill(prod, { limit });
      await expect(service.cell('limit in prod')).toHaveText(limit);
    }
    await expect(entry.freshness).toContainText(`served by ${leader} (leader)`);
    await expect(entry.fromLeader).toBeVisible();
    await expect(shell.replication).toHaveCount(0);
    const waited = await watchFor(page, 'What you have saved is safe');
    const pages = [paths.namespace(prod), paths.entry(prod, 'limit'), paths.history(prod, 'limit'), paths.compare(dev, prod)];
    for (const path of [...pages, paths.search('limit', 'key')]) {
      await follow(page, path);
      await expect(page.getByRole('main')).toContainText('current');
    }
    await follow(page, paths.home);
    await expect(page.getByRole('link', { name: new RegExp(`^${prod} .*limit`) })).toBeVisible();
    expect(await waited()).toEqual([]);
    // The server's render reads from the leader too.
    expect(await (await page.goto(paths.namespace(prod)))?.text()).toContain('>current<');
    await page.setViewportSize({ width: 390, height: 664 });
    await expect(entry.freshness).toHaveCSS('height', '24px');
    await expect(entry.fromLeader).toBeVisible();

    await page.route('**/api/v1/namespaces?*', async (route) => route.fulfill({ json: {} }));
    await expect(entry.fromLeader).toHaveCount(0);
    await expect(entry.freshness).toContainText(`${follower} is behind`);
    await page.unrouteAll();
  } finally {
    await api.pauseApply(follower, false);
  }
  await expect(entry.fromLeader).toHaveCount(0);
  await page.reload();
  await expect(entry.freshness).toContainText(`served by ${follower} (follower)`);
  await expect(entry.fromLeader).toHaveCount(0);
});

test('a link to what its node has not applied opens it', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { follower } = await api.roles();
  const page = await as('admin', { node: follower, at: paths.cluster });
  const denied = await Promise.all(['not found', 'there is no', 'No namespaces', 'New service'].map(async (text) => watchFor(page, text)));
  await api.pauseApply(follower, true);
  try {
    await api.fill(prod, { limit: 'first' });
    await follow(page, paths.service(namespace));
    await expect(new ServicePage(page).cell('limit in prod')).toHaveText('first');
    await api.fill(prod, { pool: 'second' });
    await follow(page, paths.entry(prod, 'pool'));
    await expect(new EntryPage(page).editor).toHaveText('second');
    for (const seen of denied) expect(await seen()).toEqual([]);
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('waits for a chosen node that is behind', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: leader, at: paths.entry(namespace, 'limit') });
  const entry = new EntryPage(page);
  await expect(new Shell(page).strip).toContainText('live');
  await new Shell(page).readFrom(follower);
  await page.keyboard.press('Escape');
  await expect(entry.freshness).toContainText(follower);
  await api.pauseApply(follower, true);
  try {
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toBeVisible();
    await page.reload();
    await expect(entry.waiting).toHaveText(`${follower} is behind`);
    await expect(entry.editor).toHaveCount(0);
    // The popup's script needs one of the browser's six connections while the reads are retried.
    await new Shell(page).openReadSettings();
    await page.getByRole('combobox', { name: 'Read from' }).selectOption({ index: 0 });
    await expect(entry.editor).toHaveText('new');
    await expect(entry.freshness).toContainText(leader);
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('takes what one tab has saved as seen by all tabs', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const writer = await as('editor', { node: leader });
  await new EntryPage(writer).open(namespace, 'limit');
  await api.pauseApply(follower, true);
  try {
    const entry = new EntryPage(writer);
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toBeVisible();
    const other = await as('editor', { node: follower, context: writer.context(), at: paths.entry(namespace, 'limit') });
    const seen = new EntryPage(other);
    expect(await seen.editor.textContent()).toBe('new');
  } finally {
    await api.pauseApply(follower, false);
  }
});
