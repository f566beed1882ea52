import type { Route } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';

test('compares any two revisions, and restores one after saying what it will do', { tag: '@quick' }, async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'limits', { value: '{\n  "max": 1\n}\n', type: 'json', message: 'First' });
  await config.put(namespace, 'limits', { value: '{\n  "max": 2\n}\n', message: 'Doubled' });
  await config.put(namespace, 'limits', { value: 'three', type: 'text', message: 'Broke it' });
  const page = await as('editor');
  const history = new HistoryPage(page);
  await history.open(namespace, 'limits');
  await expect(history.timeline.getByRole('listitem')).toHaveCount(3);
  await expect(history.page.getByRole('main')).toContainText('via client library');
  await expect(history.timeline).toContainText('This is the complete history');
  await expect(history.side('Revision 2')).toContainText('"max": 2');
  await expect(history.side('Revision 3')).toHaveText('three');
  await expectNothingMoved(page);
  await expect(history.comparison).toContainText('The type changed from JSON to Text');

  await history.comparison.getByRole('combobox', { name: 'Compare' }).selectOption('Revision 3');
  await history.comparison.getByRole('combobox', { name: 'with' }).selectOption('Revision 1');
  await expect(page).toHaveURL(/from=3&to=1$/);
  await expect(history.side('Revision 1')).toContainText('"max": 1');
  await page.reload();
  await expect(history.side('Revision 1')).toContainText('"max": 1');

  await history.restoreButton.click();
  await expect(history.dialog).toContainText('The value of revision 1 becomes revision 4 (JSON)');
  await history.message.fill('Back to the first');
  await history.submit.click();
  await expect(history.timeline.getByRole('listitem').first()).toContainText('Back to the first');
  await expect(history.page.getByRole('main')).toContainText('via console');
  expect(await api.entry(namespace, 'limits')).toMatchObject({ revision: 4, type: 'json', message: 'Back to the first' });
});

test('keeps both choices of somebody who is quicker than the page', async ({ as, api, namespace }) => {
  for (const value of ['one', 'two', 'three']) await api.client.config.put(namespace, 'quick', { value });
  const page = await as('viewer');
  const history = new HistoryPage(page);
  await history.open(namespace, 'quick');
  await expect(history.side('Revision 3')).toHaveText('three');
  // Both in one task: nothing can be drawn in between.
  await history.comparison.evaluate((comparison) => {
    for (const [at, revision] of ['3', '1'].entries()) {
      const select = comparison.querySelectorAll('select')[at] as HTMLSelectElement;
      select.value = revision;
      select.dispatchEvent(new Event('change', { bubbles: true }));
    }
  });
  await expect(page).toHaveURL(/from=3&to=1$/);
  await expect(history.side('Revision 1')).toHaveText('one');
});

test('restores nothing over a change that somebody made in between, and shows it', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'shared', { value: 'one' });
  await config.put(namespace, 'shared', { value: 'two' });
  const page = await as('editor');
  const history = new HistoryPage(page);
  await history.open(namespace, 'shared');
  await history.revision(1).click();
  await page.route(
    /\/restore\?/,
    async (route) => {
      await config.put(namespace, 'shared', { value: 'theirs' });
      await route.continue();
    },
    { times: 1 },
  );
  await history.restoreButton.click();
  await history.submit.click();
  await expect(history.dialog.getByRole('alert')).toContainText('Somebody else has just changed shared');
  await expect(history.dialog).toContainText('becomes revision 4');
  await expect(history.dialog).toContainText('theirs → one');
  expect((await api.entry(namespace, 'shared')).value).toBe('theirs');
  await history.submit.click();
  await expect(history.dialog).toHaveCount(0);
  expect((await api.entry(namespace, 'shared')).value).toBe('one');
});

test('finds a deleted key and brings it back', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'db/url', { value: 'postgres://one', message: 'First' });
  await config.put(namespace, 'kept', { value: 'x' });
  await config.delete(namespace, 'db/url');
  const page = await as('editor');
  const history = new HistoryPage(page);
  await page.goto(paths.deleted(namespace));
  await expect(page.getByText('1 deleted key', { exact: true })).toBeVisible();
  await page.getByRole('link', { name: 'db/url' }).click();
  await expect(page.getByText('This key was deleted by admin')).toBeVisible();
  await history.restoreButton.click();
  await expect(history.dialog).toContainText('The key comes back with the value of revision 1, as revision 3 (Text)');
  await history.submit.click();
  await expect(history.timeline).toContainText('current');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'db/url');
  await expect(entry.editor).toHaveText('postgres://one');
  await page.goto(paths.deleted(namespace));
  await expect(page.getByRole('heading', { name: 'No deleted keys' })).toBeVisible();
});

test('pages through a long history, and names the oldest that is kept', async ({ as, api, namespace }) => {
  for (let at = 1; at <= 105; at += 1) await api.client.config.put(namespace, 'counter', { value: String(at), type: 'number' });
  const page = await as('viewer');
  const history = new HistoryPage(page);
  await history.open(namespace, 'counter');
  await expect(history.timeline.getByRole('listitem')).toHaveCount(30);
  await expect(page.getByText('As a viewer, you can compare revisions')).toBeVisible();
  await expect(history.restoreButton).toHaveCount(0);
  const older = history.timeline.getByRole('button', { name: 'Show older revisions' });
  for (const count of [60, 90]) {
    await older.click();
    await expect(history.timeline.getByRole('listitem')).toHaveCount(count);
  }
  await older.click();
  await expect(older).toHaveCount(0);
  await expect(history.timeline).toContainText(/This is the complete history|Older revisions are no longer kept/);
  await history.revision(90).click();
  await expect(history.side('Revision 89')).toHaveText('89');
});

test('shows older revisions though the key changes while they are on their way', async ({ as, api, namespace }) => {
  for (let at = 1; at <= 35; at += 1) await api.client.config.put(namespace, 'busy', { value: String(at) });
  const page = await as('viewer');
  const history = new HistoryPage(page);
  await history.open(namespace, 'busy');
  await expect(history.timeline.getByRole('listitem')).toHaveCount(30);
  const responded = new Promise<void>((resolve, reject) => {
    const respond = async (route: Route): Promise<void> => {
      await api.client.config.put(namespace, 'busy', { value: '36' });
      // The page reads what it shows again, and gives this request up for that.
      await expect(history.revision(36)).toBeVisible();
      await route.abort();
    };
    void page.route(/\/history\?.*cursor=/, async (route) => respond(route).then(resolve, reject), { times: 1 });
  });
  await history.timeline.getByRole('button', { name: 'Show older revisions' }).click();
  await expect(history.timeline.getByRole('listitem')).toHaveCount(36);
  await responded;
});

test('goes through revisions by keyboard', async ({ as, api, namespace }) => {
  for (const value of ['one', 'two', 'three']) await api.client.config.put(namespace, 'k', { value });
  const page = await as('editor');
  const history = new HistoryPage(page);
  await history.open(namespace, 'k');
  await history.revision(3).focus();
  await page.keyboard.press('ArrowDown');
  await expect(history.revision(2)).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(history.side('Revision 2')).toHaveText('two');
  await history.restoreButton.focus();
  await page.keyboard.press('Enter');
  await expect(history.message).toBeFocused();
  await page.keyboard.type('By keyboard');
  await page.keyboard.press('Enter');
  await expect(history.timeline.getByRole('listitem').first()).toContainText('By keyboard');
});

test('aligns line numbers in the single-column diff, also with reduced motion', async ({ as, api, namespace }) => {
  const { config } = api.client;
  for (const max of [1, 2]) await config.put(namespace, 'limits', { value: `{\n  "max": ${max}\n}\n`, type: 'json' });
  const page = await as('viewer');
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.setViewportSize({ width: 390, height: 844 });
  const history = new HistoryPage(page);
  await history.open(namespace, 'limits');
  await expect(history.side('Revision 2')).toContainText('"max": 2');
  const apart = (): Promise<readonly number[]> =>
    page.evaluate(() => {
      const tops = (selector: string): number[] => [...document.querySelectorAll(selector)].map((part) => part.getBoundingClientRect().top);
      // The first one only holds the width.
      const numbers = tops('.cm-lineNumbers .cm-gutterElement').slice(1);
      return tops('.cm-line').map((top, at) => Math.round(top - (numbers[at] ?? 0)));
    });
  await expect.poll(apart).toEqual([0, 0, 0, 0]);
});
