import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { clientAs } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { THREE_NODES, holdBack, makeStale } from '../testing/faults.ts';
import {
  all,
  click,
  dialog,
  editor,
  eventually,
  expectNo,
  expectText,
  fill,
  find,
  main,
  press,
  select,
  the,
  user,
} from '../testing/page.ts';
import { catchDownload, strip } from '../testing/steps.ts';

const test = consoleTest(THREE_NODES);

const auditOf = (namespace: string): string => `${paths.audit}?namespace=${encodeURIComponent(namespace)}`;
const table = the('table', 'Audit events');
const search = the('searchbox', 'Search all fields');
/** The buttons that open rows. */
const events = (): HTMLElement[] => [...document.querySelectorAll<HTMLElement>('table button[aria-expanded=false]')];
const expectEvents = async (count: number): Promise<void> => eventually(() => expect(events().length).toBe(count));
const manyKeys = (count: number, value = 'v'): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`k${at}`, value]));

test('shows who changed what, opens to the change, and keeps its filters in the address', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'limits', { value: 'max = 1', message: 'A first limit' });
  await config.put(namespace, 'limits', { value: 'max = 2', message: 'Doubled the limit' });
  await config.put(namespace, 'other', { value: 'x' });
  await config.delete(namespace, 'other');
  const tab = await as('viewer', auditOf(namespace));
  await expectEvents(5);
  await expectText(the('button', /^Filters/), '1');

  await press(/^Key changed.*limits/, table);
  await expectText(editor('Revision 1'), /^max = 1$/);
  await expectText(editor('Revision 2'), /^max = 2$/);
  await press(/^Key changed.*limits/, table);

  await fill(search, 'DOUBLED');
  await expectEvents(1);
  expect(tab.address).toContain('search=DOUBLED');
  await tab.visit(tab.address);
  await expectEvents(1);
  expect(search()).toHaveValue('DOUBLED');

  await fill(search, 'nothing like it');
  await find(the('heading', 'No matching events'));
  await user.click(all('button', 'Clear all filters').at(-1)!);
  await eventually(() => expect(search()).toHaveValue(''));
  expect(tab.address).toBe(paths.audit);

  await select('Action', 'Key deleted');
  await expectEvents(1);
  expect(tab.address).toContain('action=config.deleted');
  expect(events()[0]).toHaveAccessibleName(/^Key deleted.*other/);
});

test('counts new events, and shows them only when asked', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'k', { value: 'one' });
  const tab = await as('viewer', auditOf(namespace));
  await expectEvents(2);
  await expectText(the('region', 'Cluster status'), 'live');

  await config.put('not-asked-for', 'k', { value: 'x' });
  await config.put(namespace, 'k', { value: 'two' });
  await config.put(`${namespace}/elsewhere`, 'k', { value: 'x' });
  await expectText(the('button', /new events?/), '3 new events');
  expect(events()).toHaveLength(2);
  await press(/new events?/);
  await expectEvents(5);
  await expectNo('button', /new events?/);

  await click(the('switch', 'Live'));
  await eventually(() => expect(tab.address).toContain('live=off'));
  await config.put(namespace, 'k', { value: 'three' });
  await tab.visit(tab.address);
  await expectEvents(6);
  expect(the('switch', 'Live')()).not.toBeChecked();
});

test('does not lose new events with a change of the filter, or when it stops following', async ({ as, api, namespace }) => {
  const { config } = api.client;
  await config.put(namespace, 'k', { value: 'one' });
  await as('viewer', auditOf(namespace));
  await expectEvents(2);
  await expectText(the('region', 'Cluster status'), /live$/);
  await config.put(namespace, 'k', { value: 'two' });
  await find(the('button', /1 new event/));
  await fill(search, 'nothing has this');
  await expectEvents(0);
  await fill(search, '');
  await expectEvents(3);

  await config.put(namespace, 'k', { value: 'three' });
  await find(the('button', /1 new event/));
  await click(the('switch', 'Live'));
  await eventually(() => expect(the('switch', 'Live')()).not.toBeChecked());
  await press(/1 new event/);
  await expectEvents(4);
});

test('leaves no gap after more new events than it counts', async ({ as, api, namespace }) => {
  await api.fill(namespace, { first: 'v' });
  await as('viewer', auditOf(namespace));
  await expectEvents(2);
  await expectText(strip, /live$/);
  await api.fill(namespace, manyKeys(600));
  await press(/^More than 500 new events/);
  await expectEvents(100);
  await expectText(main, 'Show older events');
  expect(main()).not.toHaveTextContent(/These are all|new event/);
});

test('has the events of the time in which it did not follow', async ({ as, api, namespace }) => {
  await api.fill(namespace, { first: 'v' });
  await as('viewer', auditOf(namespace));
  await expectEvents(2);
  await expectText(strip, /live$/);
  await click(the('switch', 'Live'));
  await eventually(() => expect(the('switch', 'Live')()).not.toBeChecked());
  await api.fill(namespace, { unseen: 'v' });
  await expectText(the('region', 'Age of the data'), 'This page may be out of date');
  await click(the('switch', 'Live'));
  await expectText(table, 'unseen');
});

test('finds a new event that the stream has skipped in a burst', async ({ as, api, namespace }) => {
  await api.fill(namespace, { rare: 'one' });
  await as('viewer', `${auditOf(namespace)}&key=rare`);
  await expectEvents(1);
  await expectText(strip, /live$/);
  const resume = holdBack(api);
  await api.fill(namespace, { rare: 'two' });
  for (const value of ['a', 'b', 'c']) await api.fill(namespace, manyKeys(1000, value));
  resume();
  await expectEvents(2);
});

test('tells two users of one name apart, and filters by the account', async ({ as, api, namespace }) => {
  for (const username of ['kim1', 'kim2'])
    await (await clientAs(api, { username, name: 'Kim', role: 'editor' })).config.put(namespace, `by-${username}`, { value: 'v' });
  const tab = await as('viewer', `${auditOf(namespace)}&action=config.created`);
  await expectText(table, /Kim user kim2.*Kim user kim1/);
  await press(/by-kim1/, table);
  await press('Only this actor');
  await eventually(() => expect(table()).not.toHaveTextContent('kim2'));
  expect(tab.address).toContain('actorId=person_');
  await press('Show all actors');
  await expectText(table, 'kim2');
  await fill('Actor', 'kim2');
  await eventually(() => expect(table()).not.toHaveTextContent('kim1'));
});

test('exports what the leader has while its node lags', async ({ as, api, namespace }) => {
  await api.fill(namespace, { first: 'v' });
  const tab = await as('viewer');
  holdBack(api);
  makeStale(api);
  await api.fill(namespace, { second: 'v' });
  await tab.visit(`${auditOf(namespace)}&action=config.created`);
  await expectEvents(2);
  const downloaded = catchDownload();
  await press('Export');
  expect(
    (await downloaded())
      .trimEnd()
      .split('\n')
      .map((line): unknown => JSON.parse(line)),
  ).toMatchObject([{ key: 'second' }, { key: 'first' }]);
});

test('pages to older events, and is used by keyboard', async ({ as, api, namespace }) => {
  await api.fill(namespace, manyKeys(120));
  await as('viewer', auditOf(namespace));
  await expectEvents(100);
  await press('Show older events');
  await expectEvents(121);
  await expectText(main, 'These are all events that match.');

  const [first, , third] = events();
  first!.focus();
  await user.keyboard('{ArrowDown}j');
  expect(third).toHaveFocus();
  await user.keyboard('{Enter}');
  await expectText(main, 'Open history');
  expect(third).toHaveAttribute('aria-expanded', 'true');
  expect(third).toHaveFocus();
  await user.keyboard('/');
  expect(search()).toHaveFocus();
});

test('an administrator redacts a password from the messages that contain it', async ({ as, api, namespace }) => {
  const password = 'hunter2-pasted';
  await api.client.config.put(namespace, 'dsn', { value: password, message: `Now ${password}` });
  await as('admin', auditOf(namespace));
  await expectText(table, password);
  await press(/^Redact/);
  await fill('Text to erase', password);
  await press('Find');
  await expectText(dialog, `History of ${namespace}: 1`);
  await press('Redact 2 texts');
  await expectText(table, 'Now ███');
  expect(table()).not.toHaveTextContent(password);
});
