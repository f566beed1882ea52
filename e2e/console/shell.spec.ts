import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { Shell } from '../pages/shell.ts';
import { expectNothingMoved } from '../support/appearance.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('goes anywhere by the palette, by keyboard alone', async ({ as, api, namespace }) => {
  test.slow();
  await api.client.config.put(namespace, 'palette/target', { value: 'a needle in it' });
  const page = await as('editor', { at: paths.home });
  const shell = new Shell(page);
  await shell.command(namespace);
  // Not the offer to search for it, which is there first.
  await expect(shell.highlighted).toHaveText(new RegExp(`^${namespace}`));
  await expectAccessible(page, 'dialog');
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { level: 1, name: namespace })).toBeVisible();

  await shell.command('palette/target');
  await expect(shell.highlighted).toHaveText(/^palette\/target.*e2e/);
  await page.keyboard.press('Enter');
  const entry = new EntryPage(page);
  await expect(entry.heading).toHaveText('palette/target');
  await expect(entry.editor).toBeFocused();

  await shell.command('theme dark');
  await expect(shell.highlighted).toHaveText('Theme: Dark');
  await page.keyboard.press('Enter');
  await expect(page.locator('html')).toHaveClass(/dark/);
  await shell.command('nothing that there is');
  // As a list: for a moment there is still all that fitted an empty field.
  await expect(shell.palette.getByRole('option')).toHaveText([/^Search keys and values for “nothing that there is”/]);
  await expect(shell.highlighted).toHaveCount(1);
  await page.keyboard.press('Enter');
  await expect(page.getByRole('heading', { level: 1, name: 'Search' })).toBeVisible();
});

test.describe('while nothing can be loaded', () => {
  test.use({ tolerated: /ERR_FAILED/ });

  test('says when a part of the page cannot be loaded, and tries again', async ({ as }) => {
    const page = await as('viewer');
    const shell = new Shell(page);
    // A route turns off the cache, which has the palette of earlier tests. It stays, so that it settles every request.
    let isDown = false;
    await page.route('**/_next/static/**', async (route) => (isDown ? route.abort() : route.continue()));
    await page.goto(paths.home);
    await expect(shell.strip).toContainText('live');
    await expect(page.getByRole('heading', { level: 1 })).toBeVisible();
    isDown = true;
    const missing = page.getByRole('alert').filter({ hasText: 'A part of this page could not be loaded' });
    await page.keyboard.press('ControlOrMeta+k');
    await expect(missing.getByRole('button', { name: 'Reload the page' })).toBeVisible();
    await missing.getByRole('button', { name: 'Try again' }).click();
    await expect(missing).toBeVisible();
    // An automatic retry may remove the button first.
    const retry = await missing.getByRole('button', { name: 'Try again' }).elementHandle();
    isDown = false;
    await retry.evaluate((button: HTMLElement) => button.click());
    await expect(shell.palette.getByRole('combobox')).toBeFocused();
    await expect(missing).toHaveCount(0);
  });
});

test('keeps what is typed before the palette has loaded', async ({ as }) => {
  const page = await as('viewer', { at: paths.home });
  const shell = new Shell(page);
  await expect(shell.strip).toContainText('live');
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => {
    release = resolve;
  });
  await page.route('**/_next/static/**', async (route) => {
    await released;
    await route.continue();
  });
  await page.keyboard.press('ControlOrMeta+k');
  // The first letter is a shortcut of the page, elsewhere.
  await page.keyboard.type('no such thinx');
  await page.keyboard.press('Backspace');
  await page.keyboard.type('g');
  release();
  await expect(shell.palette.getByRole('combobox')).toHaveValue('no such thing');
  await page.keyboard.type('!');
  await expect(shell.palette.getByRole('combobox')).toHaveValue('no such thing!');
});

test('finds text in values, shows the match, and keeps the search in the URL', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'haystack', { value: `first\nsecond has ${namespace}-needle inside\n` });
  const page = await as('viewer');
  await page.goto('/search');
  await page.getByRole('searchbox', { name: 'Search keys and values' }).fill(`${namespace}-NEEDLE`);
  await page.keyboard.press('Enter');
  const results = page.getByRole('list', { name: 'Search results' });
  await expect(results.getByRole('listitem')).toHaveCount(1);
  await expect(results.locator('mark')).toHaveText(`${namespace}-needle`);
  // Next.js streams the title after the page.
  await expect(page).toHaveTitle(/./);
  await expectAccessible(page);
  await page.reload();
  await expect(results.getByRole('link', { name: 'haystack' })).toBeVisible();
});

test('shows times in local time or UTC, and remembers which', async ({ as, api, namespace }) => {
  const { data } = await api.client.config.put(namespace, 'timed', { value: 'x' });
  const page = await as('viewer');
  await new ConfigPages(page).open(namespace);
  const time = page.getByRole('table').locator('time').first();
  await new Shell(page).account.click();
  await page.getByRole('menuitemradio', { name: 'UTC' }).click();
  const utc = `${data.updatedAt.replace('T', ' ').replace('Z', '')} UTC`;
  await expect(time).toHaveAttribute('title', utc);
  await page.reload();
  await expect(time).toHaveAttribute('title', utc);
});

test('requests a page on navigation, and does not prefetch it', async ({ as }) => {
  const page = await as('viewer');
  const requested: string[] = [];
  page.on('request', (request) => {
    const { pathname, searchParams } = new URL(request.url());
    if (searchParams.has('_rsc')) requested.push(pathname);
  });
  await page.goto(paths.home);
  await expect(new Shell(page).strip).toContainText('live');
  await page.getByRole('link', { name: 'Audit' }).click();
  await expect(page.getByRole('heading', { level: 1, name: 'Audit' })).toBeVisible();
  expect(requested).toEqual(['/audit']);
});

test('has its pages in a drawer on a phone', async ({ as }) => {
  const page = await as('viewer', { at: paths.home });
  await page.setViewportSize({ width: 390, height: 844 });
  await page.getByRole('button', { name: 'Open navigation' }).click();
  const drawer = page.getByRole('dialog').getByRole('navigation', { name: 'Main' });
  await expect(drawer.getByRole('link', { name: 'Configuration' })).toHaveAttribute('aria-current', 'page');
  await expectAccessible(page, 'dialog');
  await drawer.getByRole('link', { name: 'Configuration' }).click();
  await expect(drawer).toHaveCount(0);
});

test('has no layout shift while it loads', async ({ as, api, namespace }) => {
  await api.client.namespaces.put(namespace, { description: 'Nothing jumps here' });
  await api.client.config.put(namespace, 'limits', { value: '{\n  "max": 1\n}\n', type: 'json' });
  const page = await as('editor', { closed: true });
  const config = new ConfigPages(page);
  const entry = new EntryPage(page);
  await config.open(namespace);
  await expect(config.entry('limits')).toBeVisible();
  await expectNothingMoved(page, 0.01);
  await entry.open(namespace, 'limits');
  await expect(entry.editor).toContainText('"max"');
  await expectNothingMoved(page, 0.01);
});
