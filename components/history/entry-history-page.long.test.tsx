import { fireEvent } from '@testing-library/dom';
import { expect, vi } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { currentRouter } from '../testing/next/router.tsx';
import {
  all,
  click,
  dialog,
  editor,
  eventually,
  expectNo,
  expectNoDialog,
  expectText,
  field,
  fill,
  find,
  findEnabled,
  main,
  press,
  row,
  submitButton,
  the,
  user,
} from '../testing/page.ts';

const test = consoleTest();

const timeline = the('region', 'Revisions');
const revision = (number: number): (() => HTMLElement) => the('link', new RegExp(`Revision ${number}\\b`), timeline);
const expectRevisions = async (count: number): Promise<void> =>
  eventually(() => expect(all('listitem', undefined, timeline).length).toBe(count));

test('keeps both choices of somebody who is quicker than the page', async ({ as, api, namespace }) => {
  for (const quick of ['one', 'two', 'three']) await api.fill(namespace, { quick });
  const tab = await as('viewer', paths.history(namespace, 'quick'));
  await expectText(editor('Revision 3'), /^three$/);
  // Next.js reports a new address later than its stand-in does: here, only after both choices.
  const following = vi.spyOn(currentRouter(), 'followAddress').mockReturnValue();
  for (const [at, choice] of all('combobox', undefined, the('region', 'Comparison')).entries())
    fireEvent.change(choice, { target: { value: ['3', '1'][at] } });
  following.mockRestore();
  currentRouter().followAddress();
  await expectText(editor('Revision 1'), /^one$/);
  expect(tab.address).toMatch(/from=3&to=1$/);
});

test('restores nothing over a change that somebody made in between, and shows it', async ({ as, api, namespace }) => {
  for (const shared of ['one', 'two']) await api.fill(namespace, { shared });
  const tab = await as('editor', paths.history(namespace, 'shared'));
  await click(revision(1));
  await press('Restore revision 1');
  await expectText(dialog, 'two → one');
  const stop = tab.intercept(/\/restore\?(?!.*dryRun)/, async () => api.fill(namespace, { shared: 'theirs' }));
  await press('Restore');
  await expectText(the('alert'), 'Somebody else has just changed shared');
  stop();
  await expectText(dialog, 'becomes revision 4');
  await expectText(dialog, 'theirs → one');
  expect((await api.entry(namespace, 'shared')).value).toBe('theirs');
  await press('Restore');
  await expectNoDialog();
  expect((await api.entry(namespace, 'shared')).value).toBe('one');
});

test('finds a deleted key and brings it back', async ({ as, api, namespace }) => {
  await api.fill(namespace, { 'db/url': 'postgres://one', kept: 'x' });
  await api.client.config.delete(namespace, 'db/url');
  const tab = await as('editor', paths.deleted(namespace));
  await expectText(main, '1 deleted key');
  await click(the('link', 'db/url'));
  await expectText(main, 'This key was deleted by admin');
  await press(/^Restore revision/);
  await expectText(dialog, 'The key comes back with the value of revision 1, as revision 3 (Text)');
  await press('Restore');
  await expectText(timeline, 'current');
  expect((await api.entry(namespace, 'db/url')).value).toBe('postgres://one');
  await tab.visit(paths.deleted(namespace));
  await find(the('heading', 'No deleted keys'));
});

test('restores a deleted key from the list, with the value that it had', async ({ as, api, namespace }) => {
  await api.fill(namespace, { 'db/pool': 20, kept: 'x' });
  await api.client.config.delete(namespace, 'db/pool');
  await as('editor', paths.deleted(namespace));
  await find(the('cell', '20', row('db/pool')));
  await press('Restore db/pool');
  await press('Restore');
  await find(the('heading', 'No deleted keys'));
  expect(await api.entry(namespace, 'db/pool')).toMatchObject({ value: '20', type: 'number', message: 'Restored from revision 1' });
});

test('pages through a long history, and names the oldest that is kept', async ({ as, api, namespace }) => {
  for (let counter = 1; counter <= 65; counter += 1) await api.fill(namespace, { counter });
  await as('viewer', paths.history(namespace, 'counter'));
  await expectRevisions(30);
  await expectText(main, 'As a viewer, you can compare revisions');
  expect(all('button', /^Restore revision/)).toEqual([]);
  for (const count of [60, 65]) {
    await press('Show older revisions');
    await expectRevisions(count);
  }
  await expectNo('button', 'Show older revisions');
  await expectText(timeline, 'This is the complete history');
  await click(revision(20));
  await expectText(editor('Revision 19'), /^19$/);
});

test('shows older revisions though the key changes while they are on their way', async ({ as, api, namespace }) => {
  for (let busy = 1; busy <= 35; busy += 1) await api.fill(namespace, { busy });
  const tab = await as('viewer', paths.history(namespace, 'busy'));
  await expectRevisions(30);
  const stop = tab.intercept(/\/history\?.*cursor=/, async () => {
    stop();
    await api.fill(namespace, { busy: 36 });
    // The page reads what it shows again, and gives this request up for that.
    await find(revision(36));
  });
  await press('Show older revisions');
  await expectRevisions(36);
});

test('goes through revisions by keyboard', async ({ as, api, namespace }) => {
  for (const k of ['one', 'two', 'three']) await api.fill(namespace, { k });
  await as('editor', paths.history(namespace, 'k'));
  (await find(revision(3))).focus();
  await user.keyboard('{ArrowDown}');
  expect(revision(2)()).toHaveFocus();
  await user.keyboard('{Enter}');
  await expectText(editor('Revision 1'), /^one$/);
  (await find(the('button', 'Restore revision 2'))).focus();
  await user.keyboard('{Enter}');
  await eventually(() => expect(the('textbox', /^Why are you making this change/)()).toHaveFocus());
  await user.keyboard('Keys');
  await findEnabled(submitButton);
  await user.keyboard('{Enter}');
  await expectText(revision(4), 'Keys');
});

test("an administrator purges a revision, and discards another user's draft that has its value", async ({ as, api, namespace }) => {
  const { changeRequests } = api.client;
  for (const dsn of ['hunter2-pasted', 'safe']) await api.fill(namespace, { dsn });
  await changeRequests.create(namespace, { title: 'Draft', draft: true, operations: [{ op: 'put', key: 'dsn', value: 'hunter2-pasted' }] });
  await as('admin', paths.history(namespace, 'dsn', { to: 1 }));
  await press(/^Purge revision 1/);
  await click(field(/Also close these private drafts.*#1 of/));
  await eventually(() => expect(dialog()).not.toHaveTextContent('unless you close them first'));
  await fill(new RegExp(`Type ${namespace}`), namespace);
  await press('Purge 1 revision');
  await expectText(main, 'The value of revision 1 was purged');
  expect((await changeRequests.get({ namespace, number: 1 })).data).toMatchObject({ state: 'closed', changes: [{ purged: true }] });
});
