import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { expect, test } from '../support/fixtures.ts';

test(
  'creates a namespace and an entry, edits it, and shows what was saved after a refresh',
  { tag: '@quick' },
  async ({ as, namespace }) => {
    const page = await as('admin', { at: paths.home });
    const config = new ConfigPages(page);
    const entry = new EntryPage(page);

    await config.createNamespace(namespace, 'Made by a test');
    await expect(page.getByRole('heading', { level: 1, name: namespace })).toBeVisible();
    await expect(page.getByText('Made by a test')).toBeVisible();
    await expect(page.getByRole('heading', { name: 'No keys yet' })).toBeVisible();

    await config.newKey.click();
    await config.dialog.getByRole('link', { name: 'full editor' }).click();
    await expect(config.dialog).toBeHidden();
    await entry.key.fill('db/url');
    await entry.replaceValue('postgres://one');
    // A reload would keep the value, and the key as well.
    await expect(page).toHaveURL(paths.newEntry(namespace, 'db/url'));
    await entry.reviewAndSave('First value');
    await expect(entry.heading).toHaveText('db/url');
    await expect(page.getByText('revision 1')).toBeVisible();

    await entry.replaceValue('postgres://two');
    await entry.reviewAndSave('Moved to the second host');
    await expect(entry.committed).toContainText('on 3 of 3 nodes');
    await page.reload();
    await expect(entry.editor).toHaveText('postgres://two');
    await expect(page.getByText('“Moved to the second host”')).toBeVisible();

    await page.getByRole('link', { name: namespace }).first().click();
    await expect(config.entry('db/url')).toBeVisible();
  },
);

test('browses, filters and sorts many entries', async ({ as, api, namespace }) => {
  const keys = Array.from({ length: 250 }, (_, at) => `service-${at % 5}/key-${at}`);
  for (let from = 0; from < keys.length; from += 125) {
    await api.client.config.batch(namespace, { operations: keys.slice(from, from + 125).map((key) => ({ op: 'put', key, value: 'v' })) });
  }
  const page = await as('viewer');
  const config = new ConfigPages(page);
  await config.open(namespace);
  await expect(page.getByText('250 keys', { exact: true })).toBeVisible();

  await config.filter.fill('key-24');
  await expect(page.getByText('11 of 250 keys')).toBeVisible();
  await config.filter.fill('no such key');
  await expect(page.getByText('No key matches')).toBeVisible();
  await page.getByRole('button', { name: 'Clear the filter' }).click();

  await config.table.getByRole('button', { name: 'Key', exact: true }).click();
  await config.table.getByRole('button', { name: 'Key', exact: true }).click();
  await expect(config.table.getByRole('row').nth(1)).toContainText('service-4/key-249');
  await expect(config.newKey).toHaveCount(0);
});

test('shows where the open namespace is among many', async ({ as, api, namespace }) => {
  for (let at = 0; at < 90; at += 1) await api.client.namespaces.put(`${namespace}/a${at}`);
  await api.client.namespaces.put(`${namespace}/z-last`);
  const page = await as('viewer');
  const config = new ConfigPages(page);
  await config.open(`${namespace}/z-last`);
  await expect(config.tree.getByRole('link', { name: /^z-last/ })).toBeInViewport();
  await expect(config.tree.getByRole('link', { name: /^z-last/ })).toHaveAttribute('aria-current', 'page');
});

test('scrolls the list of namespaces, never the page', async ({ as, api, namespace }) => {
  for (let at = 10; at < 100; at += 1) await api.client.namespaces.put(`${namespace}/a${at}`);
  await api.client.policies.put(namespace, { label: 'production', colour: 'red' });
  const page = await as('admin');
  const config = new ConfigPages(page);
  await config.open(`${namespace}/a10`);
  await expect(config.tree.getByRole('link', { name: 'a10', exact: true })).toBeInViewport();
  expect(await page.evaluate(() => document.documentElement.scrollHeight - window.innerHeight)).toBe(0);
});

test('jumps to the error in an invalid value instead of opening the review', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'limits', { value: '{"max": 1}', type: 'json' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'limits');
  await entry.replaceValue('{\n  "max": nothing\n}');
  await expect(page.getByRole('button', { name: /^Line 2:/ })).toBeVisible();
  await entry.reviewButton.click();
  await expect(page.getByRole('alert').filter({ hasText: 'This cannot be saved yet. Line 2:' })).toBeVisible();
  await expect(entry.review).toHaveCount(0);
  // The caret is where the error is.
  await page.keyboard.press('Delete');
  await expect(entry.editor).toContainText('"max": othing');
});

test('keeps what was typed over a reload', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'draft', { value: 'saved' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'draft');
  await entry.replaceValue('typed, not saved');
  await page.reload();
  await expect(page.getByText('Your unsaved changes have been restored')).toBeVisible();
  await expect(entry.editor).toHaveText('typed, not saved');
  await page.getByRole('button', { name: 'Discard changes' }).first().click();
  await expect(entry.editor).toHaveText('saved');
});

test('keeps what was typed into each of two tabs, and offers both', async ({ as, api, namespace }) => {
  test.slow();
  await api.client.config.put(namespace, 'draft', { value: 'saved' });
  const first = new EntryPage(await as('editor'));
  const second = new EntryPage(await first.page.context().newPage());
  await first.open(namespace, 'draft');
  await second.open(namespace, 'draft');
  await first.replaceValue('typed into the first');
  await second.replaceValue('typed into the second');
  await first.page.reload();
  await expect(first.editor).toHaveText('typed into the first');
  await second.page.reload();
  await expect(second.editor).toHaveText('typed into the second');

  // Tabs that are closed leave their texts to the next one.
  await first.page.close();
  await second.page.goto('about:blank');
  const third = new EntryPage(await second.page.context().newPage());
  await second.page.close();
  await third.open(namespace, 'draft');
  await expect(third.editor).toHaveText('typed into the second');
  await third.page.getByRole('button', { name: 'Show the other draft' }).click();
  await expect(third.editor).toHaveText('typed into the first');
  await third.page.getByRole('button', { name: 'Discard changes' }).first().click();
  await expect(third.editor).toHaveText('saved');
  await third.page.reload();
  await expect(third.editor).toHaveText('typed into the second');
});

test('lets a viewer read, and explains why they cannot edit', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'greeting', { value: 'hello' });
  const page = await as('viewer');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'greeting');
  await expect(entry.editor).toHaveText('hello');
  await expect(page.getByText('As a viewer, you can read this key')).toBeVisible();
  await expect(entry.reviewButton).toHaveCount(0);
});

test('says what is not there, and offers to create it', async ({ as, api, namespace }) => {
  await api.client.namespaces.put(namespace);
  const page = await as('editor');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'not/here');
  await expect(page.getByRole('heading', { name: 'Key not found' })).toBeVisible();
  await page.getByRole('link', { name: 'Create key' }).click();
  await expect(entry.key).toHaveValue('not/here');
});

test('shows a change of somebody else without a refresh', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'live', { value: 'one' });
  const page = await as('viewer');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'live');
  await expect(entry.editor).toHaveText('one');
  await api.client.config.put(namespace, 'live', { value: 'two' });
  await expect(entry.editor).toHaveText('two');
});

test('selects what is clicked right after typing into the filter, while the address is still to be written', async ({
  as,
  api,
  namespace,
}) => {
  const keys = ['one', 'other'];
  await api.client.config.batch(namespace, { operations: keys.map((key) => ({ op: 'put', key, value: key })) });
  const page = await as('editor', { closed: true });
  const config = new ConfigPages(page);
  await config.open(namespace);
  await expect(page.getByText('2 keys', { exact: true })).toBeVisible();
  // The address is written after a pause, which does not end while the clock stands still.
  const nowMs = Date.now();
  await page.clock.setFixedTime(nowMs);
  await page.clock.pauseAt(nowMs);
  await config.filter.fill('on');
  await expect(page.getByText('1 of 2 keys')).toBeVisible();
  expect(new URL(page.url()).search).toBe('');
  await page.getByRole('checkbox', { name: 'Select all shown' }).check();
  await expect(page.getByText('1 selected')).toBeVisible();
  expect(new URL(page.url()).searchParams.get('filter')).toBe('on');
});

test('reviews a number that was typed into the table, however its field is left', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: '10', type: 'number' });
  const page = await as('editor', { at: paths.namespace(namespace) });
  const [number, field] = [page.getByRole('button', { name: 'Change limit, now 10' }), page.getByLabel('New value of limit')];
  await number.click();
  await field.fill('30');
  await field.press('Escape');
  await expect(number).toBeVisible();
  await number.click();
  await field.fill('20');
  await field.press('Tab');
  await page.getByRole('button', { name: /^Review/ }).click();
  await expect(page.getByRole('dialog')).toContainText('20');
});
