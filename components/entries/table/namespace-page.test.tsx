import { expect, vi } from 'vitest';
import { DEBOUNCE_MS } from '../../shell/navigation/use-debounced-address.ts';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import {
  all,
  click,
  dialog,
  eventually,
  expectText,
  field,
  fill,
  find,
  findEnabled,
  isDisabled,
  main,
  press,
  submitButton,
  the,
  user,
} from '../../testing/page.ts';

const test = consoleTest();

const filter = the('searchbox', 'Filter keys');

test('browses, filters and sorts many entries', async ({ as, api, namespace }) => {
  await api.fill(namespace, Object.fromEntries(Array.from({ length: 250 }, (_, at) => [`service-${at % 5}/key-${at}`, 'v'])));
  await as('viewer', paths.namespace(namespace));
  await expectText(main, '250 keys');

  await fill(filter, 'key-24');
  await expectText(main, '11 of 250 keys');
  await fill(filter, 'no such key');
  await expectText(main, 'No key matches');
  await press('Clear the filter');

  await press('Key');
  await press('Key');
  await expectText(() => all('row')[1]!, 'service-4/key-249');
  expect(all('button', 'New key')).toEqual([]);
});

test('selects what is clicked right after typing into the filter, while the address is still to be written', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(namespace, { one: 'one', other: 'other' });
  const tab = await as('editor', paths.namespace(namespace));
  await expectText(main, '2 keys');
  // The address is written after a pause, which does not end here.
  const { setTimeout: start } = globalThis;
  vi.stubGlobal('setTimeout', (run: () => void, ms?: number) => start(ms === DEBOUNCE_MS ? () => undefined : run, ms));
  await fill(filter, 'on');
  await expectText(main, '1 of 2 keys');
  expect(tab.address).toBe(paths.namespace(namespace));
  await click(the('checkbox', 'Select all shown'));
  await expectText(main, '1 selected');
  expect(tab.address).toBe(`${paths.namespace(namespace)}?filter=on`);
});

test('reviews a number that was typed into the table, however its field is left', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 10 });
  await as('editor', paths.namespace(namespace));
  await press('Change limit, now 10');
  await fill('New value of limit', '30');
  await user.keyboard('{Escape}');
  await press('Change limit, now 10');
  await fill('New value of limit', '20');
  await user.tab();
  await press(/^Review/);
  await expectText(dialog, '10 → 20');
});

test('renaming a secret in a protected namespace needs confirmation and keeps it masked', async ({ as, api, namespace }) => {
  await api.fill(namespace, { stripe: 'hunter2' });
  await api.client.policies.put(namespace, { protected: true, secret: ['stripe'] });
  const tab = await as('admin', paths.namespace(namespace));
  await click(the('checkbox', 'Select stripe'));
  await press(/^Rename/);
  await fill('New key', 'billing');
  await expectText(the('list', /^Changes in/), 'billing');
  expect(dialog()).not.toHaveTextContent('hunter2');
  const name = field(/Type its name to confirm/);
  await fill(name, namespace);
  await findEnabled(submitButton);
  await fill(name, '');
  expect(isDisabled(submitButton)).toBe(true);
  await fill(name, namespace);
  await press(/^Rename/);
  await eventually(() => expect(tab.address).toBe(paths.entry(namespace, 'billing')));
  await find(the('button', 'Show the value of billing'));
  expect(await api.entry(namespace, 'billing')).toMatchObject({ value: 'hunter2', message: 'Renamed stripe to billing' });
});

test('selects all keys, also those that are not loaded yet', async ({ as, api, namespace }) => {
  await api.fill(namespace, Object.fromEntries(Array.from({ length: 150 }, (_, at) => [`key-${at}`, at])));
  const tab = await as('editor', paths.home);
  const release = tab.hold(/cursor=/);
  await tab.visit(paths.namespace(namespace));
  await click(the('checkbox', 'Select all shown'));
  await expectText(main, '100 loaded so far');
  release();
  await expectText(main, '150 selected');
});
