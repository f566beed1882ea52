import { expect, vi } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { all, body, dialog, editor, eventually, expectNoDialog, expectText, fill, find, main, press, the, user } from '../testing/page.ts';

const test = consoleTest();

const KEY = 'db/password';
const SHOW = /^Show the value of/;

test.beforeEach(async ({ api, namespace }) => {
  await api.fill(namespace, { 'old/secret': 'hunter-old', [KEY]: 'hunter-1' });
  await api.client.config.delete(namespace, 'old/secret');
  await api.fill(namespace, { [KEY]: 'hunter-2' });
});

const PAGES: Readonly<Record<string, (namespace: string) => string>> = {
  'a namespace': paths.namespace,
  'an entry': (namespace) => paths.entry(namespace, KEY),
  'a history': (namespace) => paths.history(namespace, KEY),
  'deleted keys': paths.deleted,
  'a search': () => paths.search('hunter', 'value'),
};

for (const [name, addressOf] of Object.entries(PAGES))
  test(`the page of ${name} hides secrets`, async ({ as, namespace }) => {
    await as('editor', addressOf(namespace));
    await eventually(() => expect(all('button', SHOW, main)).not.toEqual([]));
    // Editors and diffs show their text only when their code has been loaded.
    await vi.dynamicImportSettled();
    expect(main()).not.toHaveTextContent('hunter-');
  });

test('a comparison hides secrets, also in the details of a key', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/other`, { [KEY]: 'hunter-3' });
  await as('editor', paths.compare(namespace, `${namespace}/other`));
  await press('db/password: Different');
  await find(the('button', SHOW, dialog));
  await vi.dynamicImportSettled();
  expect(body()).not.toHaveTextContent('hunter-');
});

test('a revealed value gets the focus, and stays revealed on its page but not in the palette', async ({ as, namespace }) => {
  await as('editor', paths.entry(namespace, KEY));
  (await find(the('button', 'Show the value of db/password'))).focus();
  await user.keyboard('{Enter}');
  await eventually(() => expect(editor('Value')()).toHaveFocus());
  await fill(editor('Value'), 'hunter-4');
  await press(/^Review/);
  await expectText(the('list', /^Changes in/), 'hunter-2');
  await press(/^Save/);
  await expectNoDialog();

  await user.keyboard('{Control>}k{/Control}');
  await fill(the('combobox', undefined, dialog), 'hunter-4');
  await expectText(the('option', /db\/password/), '••••');
});

test('a value that contains a secret stays masked when the filter hides that secret', async ({ as, api, namespace }) => {
  await api.fill(namespace, { password: 'Hunter-2024', greeting: 'say Hunter-2024' });
  await as('viewer', paths.namespace(namespace));
  await fill('Filter keys', 'greeting');
  await eventually(() => expect(all('row')).toHaveLength(2));
  await find(the('button', 'Show the value of greeting'));
  expect(body().innerHTML).not.toContain('Hunter-2024');
});

const SHOWING_ONLY_GREETING: Readonly<Record<string, (namespace: string) => string>> = {
  'its page': (namespace) => paths.entry(namespace, 'greeting'),
  'a search': (namespace) => paths.search(`${namespace} says`, 'value'),
};

for (const [name, addressOf] of Object.entries(SHOWING_ONLY_GREETING))
  test(`a value that contains a secret is masked on ${name}, which has not loaded that secret`, async ({ as, api, namespace }) => {
    await api.fill(namespace, { password: 'Hunter-2024', greeting: `${namespace} says Hunter-2024`, plain: `${namespace} says hello` });
    await as('viewer', addressOf(namespace));
    await find(the('button', 'Show the value of greeting'));
    await user.keyboard('{Control>}k{/Control}');
    await fill(the('combobox', undefined, dialog), `${namespace} says`);
    // The plain value shows that the masks have been loaded.
    await expectText(the('option', /^plain/), 'says hello');
    expect(body().innerHTML).not.toContain('Hunter-2024');
  });

test('a value is masked once a colleague stores the secret that it contains', async ({ as, api, namespace }) => {
  await api.fill(namespace, { greeting: 'welcome, Hunter-2025' });
  await as('viewer', paths.search('welcome', 'value'));
  await expectText(main, 'Hunter-2025');
  await api.fill(namespace, { password: 'Hunter-2025' });
  await find(the('button', 'Show the value of greeting'));
});
