import type { Locator, Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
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

test(
  'shows waiting, then what was saved, never the old value as new, on a node that is behind',
  { tag: '@quick' },
  async ({ as, api, cluster, namespace }) => {
    await api.client.config.put(namespace, 'limit', { value: 'old' });
    const { follower, leader } = await api.roles();
    const page = await as('editor', { node: leader });
    const entry = new EntryPage(page);
    await entry.open(namespace, 'limit');
    await expect(entry.editor).toHaveText('old');

    await api.pauseApply(follower, true);
    try {
      await entry.replaceValue('new');
      await entry.reviewAndSave();
      await expect(entry.committed).toContainText('on 2 of 3 nodes');
      const version = await entry.committedVersion();

      // The same browser, at the node that is behind: its very first paint says so.
      const { url } = cluster.node(follower);
      const paint = async (): Promise<string> => (await page.context().request.get(`${url}${paths.entry(namespace, 'limit')}`)).text();
      // The browser may have seen later versions too, such as those that a background job writes.
      const awaited = (text: string): number => Number(/waiting for \d+:(\d+)/.exec(text)?.[1] ?? 0);
      const saved = Number(version.split(':')[1]);
      await expect.poll(async () => awaited(await paint())).toBeGreaterThanOrEqual(saved);
      await entry.open(namespace, 'limit', url);
      await expect(entry.waiting).toHaveText(new RegExp(`^${follower} is \\d+ changes? behind$`));
      await page.getByText('Versions', { exact: true }).click();
      await expect(page.getByText(/waiting for \d/)).toBeVisible();
      expect(awaited(await page.getByText(/waiting for \d/).innerText())).toBeGreaterThanOrEqual(saved);
      await expect(entry.editor).toHaveCount(0);
      await page.reload();
      await expect(entry.waiting).toBeVisible();
      await expect(entry.editor).toHaveCount(0);

      await api.pauseApply(follower, false);
      await expect(entry.editor).toHaveText('new');
      await expect(entry.waiting).toHaveCount(0);
      await expect(entry.freshness).toContainText(follower);
    } finally {
      await api.pauseApply(follower, false);
    }
  },
);

test('after a save on a lagging node, shows neither old client counts nor an old service page', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { data } = await api.client.config.put(prod, 'limit', { value: 'old' });
  await api.client.readers.report(prod, data.version);
  const { follower } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.entry(prod, 'limit') });
  const [entry, service] = [new EntryPage(page), new ServicePage(page)];
  await expect(page.getByTestId('readers')).toHaveText('1 up to date');
  try {
    await api.pauseApply(follower, true);
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(page.getByText('revision 2')).toBeVisible();
    await expect(page.getByText('Checking clients')).toBeVisible();
    await api.pauseApply(follower, false);
    await page.getByRole('link', { name: 'View all: Clients' }).click();
    await expect(page.getByRole('table', { name: 'Clients' })).toContainText(/Revision 1/);
    await expectAccessible(page);

    await page.getByRole('heading', { level: 1 }).getByRole('link').click();
    await service.edit('limit in prod', 'newer');
    await api.pauseApply(follower, true);
    await service.review.click();
    await service.save.click();
    await expect(entry.freshness).toContainText(/Includes your change .+ other values from version/);
    await page.reload();
    await expect(entry.waiting).toBeVisible();
    await expect(page.getByRole('table')).toHaveCount(0);
  } finally {
    await api.pauseApply(follower, false);
  }
  await expect(service.cell('limit in prod')).toHaveText('newer');
  const { version } = await api.entry(prod, 'limit');
  await expect(entry.freshness).toContainText(`Includes your change ${version} · served by ${follower} (follower) · commit lag`);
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
    await expect(entry.waiting).toBeVisible();
    await expect(service.unsaved).toHaveCount(0);
    await expect(service.cell('limit in prod')).toHaveText('current');
    await expect(service.cell('pool in dev')).toHaveText('added');
    await expect(main).not.toContainText('missing');
    await expect(new EntryPage(tab).waiting).toBeVisible();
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
    await expect(entry.waiting).toBeVisible();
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

test('shows a restore, a deletion and a new namespace that its node has not applied', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'first', pool: 'doomed' });
  await api.client.config.put(namespace, 'limit', { value: 'second' });
  const { follower } = await api.roles();
  const page = await as('admin', { node: follower, at: paths.home });
  const [config, history, entry] = [new ConfigPages(page), new HistoryPage(page), new EntryPage(page)];
  await expect(new Shell(page).strip).toContainText('live');
  await follow(page, paths.namespace(namespace));
  await expect(config.table).toContainText('second');
  await follow(page, paths.history(namespace, 'limit', { to: 1 }));
  await history.restoreButton.click();
  await api.pauseApply(follower, true);
  try {
    await history.submit.click();
    await expect(history.revision(3)).toBeVisible();

    await follow(page, paths.namespace(namespace));
    await expect(config.table).toContainText('first');
    // The dialog's script needs one of the browser's six connections while all reads of the page are being retried.
    let retries = 0;
    await page.waitForResponse((response) => {
      if (response.status() === 503 && response.request().headers()['x-confman-max-wait'] !== '300ms') retries += 1;
      return retries > 6;
    });
    await config.select('pool');
    await page.getByRole('button', { name: /^Delete/ }).click();
    await config.dialog.getByRole('button', { name: /^Delete/ }).click();
    await expect(config.dialog).toHaveCount(0);
    await expect(config.table).not.toContainText('doomed');

    await follow(page, paths.home);
    await expect(entry.waiting).toBeVisible();
    await expect(page.getByRole('main').getByRole('link', { name: new RegExp(`^${namespace} .*limit`) })).toHaveCount(0);
    await entry.readFromLeader.click();
    await config.createNamespace(`${namespace}-new`, 'Made on a lagging node');
    await expect(page.getByRole('main')).toContainText('Made on a lagging node');
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('reads from the leader after one click, on every page, until its node has caught up', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const name of [dev, prod]) await api.fill(name, { limit: 'outdated' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.service(namespace) });
  const [entry, service, shell] = [new EntryPage(page), new ServicePage(page), new Shell(page)];
  const detour = page.getByText(`Reading from the leader until ${follower} has caught up`);
  const expectLagsToAgree = async (...locators: readonly Locator[]): Promise<void> =>
    expect(async () => {
      const [lag] = /^[1-9]\d*/.exec((await shell.lag.innerText()).trim()) ?? ['none'];
      for (const locator of locators)
        expect(await locator.innerText()).toMatch(new RegExp(`commit lag ${lag}\\b|is ${lag} changes? behind`, 'i'));
    }).toPass({ timeout: 30_000 });
  const notice = page.getByRole('status').filter({ has: entry.waiting });
  await service.edit('limit in prod', 'current');
  await api.pauseApply(follower, true);
  try {
    await service.review.click();
    await service.save.click();
    await expectLagsToAgree(entry.freshness, notice);
    await expect(entry.waiting).toContainText('Your change is saved.');
    await page.reload();
    await expectLagsToAgree(notice);

    await entry.readFromLeader.click();
    await expect(service.cell('limit in prod')).toHaveText('current');
    await expect(entry.freshness).toContainText(`served by ${leader} (leader)`);
    await expect(detour).toBeVisible();
    await expectAccessible(page);
    const waited = await watchFor(page, 'as soon as the node has caught up');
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
    await expect(detour).toBeVisible();
  } finally {
    await api.pauseApply(follower, false);
  }
  await expect(detour).toHaveCount(0);
  await page.reload();
  await expect(entry.freshness).toContainText(`served by ${follower} (follower)`);
  await expect(detour).toHaveCount(0);
});

test('leaves a chosen node that is behind for the leader', async ({ as, api, namespace }) => {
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
    await entry.readFromLeader.click();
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
    await expect(seen.waiting).toBeVisible();
    await api.pauseApply(follower, false);
    await expect(seen.editor).toHaveText('new');
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('shows the commit lag as it grows and shrinks', async ({ as, api, namespace }) => {
  const { follower, leader } = await api.roles();
  const page = await as('viewer', { node: leader, at: paths.home });
  const shell = new Shell(page);
  await api.pauseApply(follower, true);
  try {
    for (let count = 1; count <= 5; count += 1) await api.client.config.put(namespace, 'counter', { value: String(count), type: 'number' });
    // The cluster writes entries of its own meanwhile, such as the use of keys.
    await expect(shell.lag).toHaveText(/(?:[5-9]|\d\d+) changes behind/);
    await expect(shell.node(follower)).toHaveAccessibleName(/(?:[5-9]|\d\d+) changes behind/);
  } finally {
    await api.pauseApply(follower, false);
  }
  // Quiet again: a word in the bar.
  await expect(shell.lag).toHaveCount(0);
  await expect(shell.strip).toContainText('Healthy');
});
