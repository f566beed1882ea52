import { HistoryPage } from '../pages/history-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved } from '../support/appearance.ts';

test('compares any two revisions, and restores one after saying what it will do', async ({ as, api, namespace }) => {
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

test('aligns line numbers in the single-column diff, also with reduced motion', async ({ as, api, namespace }) => {
  const { config } = api.client;
  for (const max of [1, 2]) await config.put(namespace, 'limits', { value: `{\n  "max": ${max}\n}\n`, type: 'json' });
  const page = await as('viewer');
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.setViewportSize({ width: 390, height: 844 });
  const history = new HistoryPage(page);
  await history.open(namespace, 'limits');
  await history.revision(2).click();
  await expect(history.side('Revision 2')).toContainText('"max": 2');
  await expect(history.timeline).toBeHidden();
  const apart = (): Promise<readonly number[]> =>
    page.evaluate(() => {
      const tops = (selector: string): number[] => [...document.querySelectorAll(selector)].map((part) => part.getBoundingClientRect().top);
      // The first one only holds the width.
      const numbers = tops('.cm-lineNumbers .cm-gutterElement').slice(1);
      return tops('.cm-line').map((top, at) => Math.round(top - (numbers[at] ?? 0)));
    });
  await expect.poll(apart).toEqual([0, 0, 0, 0]);
});
