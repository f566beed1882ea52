import { expect, vi } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { editCell, editor, eventually, expectNo, expectText, fill, find, main, press, the } from '../testing/page.ts';

const test = consoleTest();

test('the keys of a deleted namespace give way to a link to its history, and unsaved changes stay', async ({ as, api, namespace }) => {
  await api.fill(namespace, { mode: 'fast', greeting: 'hello' });
  const tab = await as('admin', paths.namespace(namespace));
  await editCell('mode', 'slow');
  await find(the('region', 'Unsaved changes'));
  await api.client.namespaces.delete(namespace, { confirm: namespace });
  await expectText(main, `${namespace} was deleted`);
  await eventually(() => expect(main()).not.toHaveTextContent('hello'));
  await expectNo('button', /^New key/);
  await vi.dynamicImportSettled();
  await eventually(() => expect(main()).not.toHaveTextContent('Namespace not found'));
  expect(await find(the('link', 'Open its history'))).toHaveAttribute('href', paths.changes(namespace));
  await expectText(the('region', 'Unsaved changes'), '1 unsaved change');

  for (const page of [paths.changes, paths.clients, paths.deleted, paths.settings, (name: string) => paths.entry(name, 'mode')]) {
    await tab.visit(page(namespace));
    await expectText(main, `${namespace} was deleted`);
  }
  await api.fill(namespace, { mode: 'back' });
  await expectText(editor('Value'), 'back');
  await eventually(() => expect(main()).not.toHaveTextContent('was deleted'));
});

test('a service whose last environment is deleted links to its history', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { greeting: 'hello' });
  await as('editor', paths.service(namespace));
  await expectText(main, 'hello');
  await api.client.namespaces.delete(prod, { confirm: prod });
  await expectText(main, `No namespaces in ${namespace}`);
  expect(await find(the('link', 'Open its history'))).toHaveAttribute('href', paths.timeline(namespace));
});

test('a draft of the text stays, but cannot be saved', async ({ as, api, namespace }) => {
  await api.fill(namespace, { mode: 'fast' });
  await as('editor', paths.text(namespace));
  const text = editor('Keys as text');
  await fill(text, 'mode: slow');
  await find(the('button', 'Discard changes'));
  await api.client.namespaces.delete(namespace, { confirm: namespace });
  await expectText(main, `${namespace} was deleted`);
  await eventually(() => expect(the('button', /^Review/)()).toBeDisabled());
  await expectText(text, 'mode: slow');
  await press('Discard changes');
  await expectNo('button', /^Review/);
});
