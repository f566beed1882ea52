import { EntryPage } from '../pages/entry-page.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

const base = '{\n  "name": "shop",\n  "limits": {\n    "max": 10,\n    "burst": 5\n  },\n  "region": "eu",\n  "debug": false\n}\n';

test('lets the user resolve each conflict, and edit the result', async ({ as, api, namespace }) => {
  test.slow();
  await api.client.config.put(namespace, 'service', { value: base, type: 'json' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'service');
  await entry.replaceValue(base.replace('"max": 10', '"max": 20').replace('"region": "eu"', '"region": "us"'));
  await api.client.config.put(namespace, 'service', {
    value: base.replace('"max": 10', '"max": 30').replace('"region": "eu"', '"region": "ap"'),
    type: 'json',
  });
  await expect(page.getByText(/^While you were editing, \S+ changed this key/)).toBeVisible();
  // The shortcut leads to the merge as well.
  await entry.editor.click();
  await page.keyboard.press('ControlOrMeta+s');
  await expect(entry.review).toContainText('You both changed the same 2 places');
  await expect(entry.reviewResult).toBeDisabled();

  await entry.review.getByRole('group', { name: 'Place 1 of 2' }).getByRole('radio', { name: 'Theirs', exact: true }).check();
  await entry.review.getByRole('group', { name: 'Place 2 of 2' }).getByRole('radio', { name: 'Mine', exact: true }).check();
  await expect(entry.mergeResult).toContainText('"max": 30');
  await expect(entry.mergeResult).toContainText('"region": "us"');
  await expectAccessible(page, 'dialog');

  await entry.mergeResult.click();
  await page.keyboard.press('ControlOrMeta+End');
  await page.keyboard.insertText('\n');
  await expect(entry.review).toContainText('You have edited the result');
  // Neither a further save of somebody else nor a key that closes the dialog discards the result.
  await api.client.config.put(namespace, 'service', {
    value: base.replace('"max": 10', '"max": 30').replace('"region": "eu"', '"region": "ap"').replace('"shop"', '"mart"'),
    type: 'json',
  });
  await expect(page.getByText('revision 3')).toBeVisible();
  await page.keyboard.press('Escape');
  await expect(entry.editor).toContainText('"region": "us"');
  await page.getByRole('button', { name: 'Compare and merge' }).click();
  await expect(entry.mergeResult).toContainText('"mart"');
  await expectDialogFits(page);
  await entry.reviewResult.click();
  await entry.save.click();
  await expect(entry.committed).toBeVisible();
  const merged = base.replace('"max": 10', '"max": 30').replace('"region": "eu"', '"region": "us"').replace('"shop"', '"mart"');
  expect((await api.entry(namespace, 'service')).value).toBe(`${merged}\n`);
});

test('the dialog about an entry that was deleted while it was edited is accessible', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'shared', { value: 'old' });
  const page = await as('editor');
  const entry = new EntryPage(page);
  await entry.open(namespace, 'shared');
  await entry.replaceValue('mine');
  await api.client.config.delete(namespace, 'shared');
  await expect(page.getByText('This key has been deleted')).toBeVisible();
  await entry.reviewAndSave();
  await expect(entry.review).toContainText('This key was deleted before you saved');
  await expectAccessible(page, 'dialog');
});
