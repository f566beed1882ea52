import { expect } from 'vitest';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { click, dialog, editor, expectNoDialog, expectText, fill, find, main, press, the, user } from '../../testing/page.ts';

const test = consoleTest();

const WRITE = /^(?:PUT|POST) (?!.*dryRun)/;
const value = editor('Value');
const result = editor('Result of the merge');

async function save(): Promise<void> {
  await click(the('button', /^Save(?! the)/, dialog));
  await expectNoDialog();
}

test('merges the edits of two people in different places of an entry', async ({ as, api, namespace }) => {
  const base = '{\n  "name": "shop",\n  "max": 10,\n  "region": "eu",\n  "debug": false\n}\n';
  await api.client.config.put(namespace, 'service', { value: base, type: 'json' });
  await as('editor', paths.entry(namespace, 'service'));
  await fill(value, base.replace('"shop"', '"shop-eu"'));
  const theirs = base.replace('false', 'true');
  await api.client.config.put(namespace, 'service', { value: theirs, message: 'Looking for the leak' });

  await expectText(main, 'While you were editing, admin changed this key');
  await press('Compare and merge');
  await expectText(dialog, 'The changes do not overlap');
  await expectText(dialog, '“Looking for the leak”');
  await expectText(result, /"shop-eu".*"debug": true/);
  await press(/^Review result/);
  await save();
  expect((await api.entry(namespace, 'service')).value).toBe(theirs.replace('"shop"', '"shop-eu"'));
});

test('Ctrl+Enter in the editor of a merge saves exactly the text that it shows', async ({ as, api, namespace }) => {
  await api.fill(namespace, { lines: 'a\nb\nc\nd\ne' });
  await as('editor', paths.entry(namespace, 'lines'));
  await fill(value, 'mine\nb\nc\nd\ne');
  await api.fill(namespace, { lines: 'a\nb\nc\nd\ntheirs' });
  await press('Compare and merge');
  const shown = await find(result);
  shown.focus();
  await user.keyboard('{Control>}{Enter}{/Control}');
  expect(shown.querySelectorAll('.cm-line').length).toBe(5);
  await save();
  expect((await api.entry(namespace, 'lines')).value).toBe('mine\nb\nc\nd\ntheirs');
});

test('leads to the merge when the save itself comes too late, and takes theirs on request', async ({ as, api, namespace }) => {
  await api.fill(namespace, { shared: 'old' });
  const tab = await as('editor', paths.entry(namespace, 'shared'));
  await fill(value, 'mine');
  await press(/^Review/);
  tab.intercept(WRITE, async () => api.fill(namespace, { shared: 'theirs' }));
  await press(/^Save/, dialog);
  await expectText(dialog, 'You both changed the same place');
  await press('Take theirs');
  await expectNoDialog();
  await expectText(value, /^theirs$/);
  // What was typed can be restored.
  value().focus();
  await user.keyboard('{Control>}z{/Control}');
  await expectText(value, /^mine$/);
});

test('says so when both have typed the same', async ({ as, api, namespace }) => {
  await api.fill(namespace, { shared: 'old' });
  const tab = await as('editor', paths.entry(namespace, 'shared'));
  await fill(value, 'new');
  await press(/^Review/);
  tab.intercept(WRITE, async () => api.fill(namespace, { shared: 'new' }));
  await press(/^Save/, dialog);
  await expectText(dialog, 'They saved exactly what you typed');
});

test('creates an entry again that was deleted while it was edited', async ({ as, api, namespace }) => {
  await api.fill(namespace, { shared: 'old' });
  await as('editor', paths.entry(namespace, 'shared'));
  await fill(value, 'mine');
  await api.client.config.delete(namespace, 'shared');
  await expectText(main, 'This key has been deleted');
  expect(value()).toHaveTextContent(/^mine$/);
  await press(/^Review/);
  await press(/^Save/, dialog);
  await expectText(dialog, 'This key was deleted before you saved');
  await press('Recreate with my text');
  await save();
  expect((await api.entry(namespace, 'shared')).value).toBe('mine');
});
