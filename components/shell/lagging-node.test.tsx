/** The page's node applies nothing, and every page still shows what the leader has acknowledged. */
import { QueryCache } from '@tanstack/react-query';
import { fireEvent, getByText } from '@testing-library/dom';
import { expect, onTestFinished, vi } from 'vitest';
import { parseToken } from '../../lib/contract/token.ts';
import { paths } from './paths.ts';
import { decodeTokenCookie } from './reads/token-cookie.ts';
import { consoleTest } from '../testing/console-test.ts';
import { holdBack, makeStale, refusal, respond, THREE_NODES } from '../testing/faults.ts';
import {
  body,
  choose,
  click,
  dialog,
  eventually,
  expectNo,
  expectText,
  field,
  fill,
  find,
  main,
  press,
  row,
  submitButton,
  the,
  user,
} from '../testing/page.ts';
import { reactIdle } from '../testing/react-idle.ts';
import {
  chooseAction,
  diff,
  expectOf,
  fillSetting,
  setting,
  first,
  follow,
  freshness,
  replaceCode,
  strip,
  submitDialog,
  unsavedSettings,
} from '../testing/steps.ts';

const test = consoleTest(THREE_NODES);

const FROM_LEADER = "n1 is behind; showing the leader's values";

/** Confirms that the secret in the dialog was copied. */
async function done(): Promise<void> {
  await click(the('checkbox', /^I have/));
  await press('Done');
}

test("the server's render after a save lacks the old value", async ({ as, api, namespace }) => {
  await api.fill(namespace, { mode: 'before-save' });
  const tab = await as('editor', paths.entry(namespace, 'mode'));
  await replaceCode('after-save');
  await press(/^Review/);
  await find(submitButton);
  holdBack(api);
  await submitDialog();
  await tab.visit(paths.namespace(namespace));
  expect(tab.serverData).toContain('after-save');
  expect(tab.serverData).not.toContain('before-save');
});

test("the version of the server's render enters the cookie without any request of the page", async ({ as, api, namespace }) => {
  await api.fill(namespace, { mode: 'first' });
  const tab = await as('viewer');
  onTestFinished(tab.hold(/./));
  const { version } = (await api.client.config.put(namespace, 'mode', { value: 'second' })).data;
  await tab.visit(paths.namespace(namespace));
  const stored = () => decodeTokenCookie(/confman_token_[^=]*=([^;]*)/.exec(document.cookie)?.[1])?.token;
  await eventually(() => expect(parseToken(stored() ?? '0:0')[0]?.index).toBeGreaterThanOrEqual(parseToken(version)[0]!.index));
});

test('the audit log says that it is out of date once its node is stale, and a refresh shows the new event', async ({ as, api }) => {
  await as('admin', paths.audit);
  await expectText(strip, 'live');
  holdBack(api);
  makeStale(api);
  await api.client.keys.create({ name: 'made-elsewhere', role: 'viewer' });
  await expectText(the('region', 'Age of the data'), 'This page may be out of date');
  await expectText(the('region', 'Lagging node'), 'n1 is behind; values may be outdated');
  expect(the('switch', 'Live')().title).toContain('n1 is behind');
  await press('Refresh');
  await expectText(the('table', 'Audit events'), 'made-elsewhere');
  await expectNo('region', 'Age of the data');
  await expectText(the('region', 'Lagging node'), FROM_LEADER);
});

test('a request shows each step that its node has not applied, or hides its actions and waits', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 20 });
  const operations = [{ op: 'put', key: 'pool', value: '40', type: 'number' } as const];
  const { data } = await api.client.changeRequests.create(namespace, { title: 'Larger pool', operations });
  await as('admin', paths.request(data));
  await expectText(main, 'Ready to publish');
  holdBack(api);

  await fill(the('textbox', 'Comment'), 'Looks fine');
  await press('Comment');
  await expectText(the('list', 'Activity'), 'Looks fine');
  await chooseAction('Close request');
  await press('Reopen');
  await expectText(main, 'Ready to publish');

  // The leader acknowledges the step, and then serves no read.
  const heal = respond(/^GET .*requests/, () => refusal('version-not-reached'));
  await press('Publish');
  await find(first('[data-testid=waiting]'));
  await expectOf(main).not.toHaveTextContent('Ready to publish');
  heal();
  await find(the('button', 'Revert'));
});

for (const [late, pattern] of [
  ['its environments', /within=/],
  ['both of its lists', /within=|prefix=/],
] as const)
  test(`a new service looks neither missing nor like a folder while the leader is slow with ${late}`, async ({ as, api, namespace }) => {
    const tab = await as('admin', paths.access);
    holdBack(api);
    await api.fill(`${namespace}/prod`, { pool: 'first' });
    const releasePoll = tab.hold(/namespaces\?limit=1$/);
    follow(paths.service(namespace));
    await eventually(() => expect(tab.sent(/namespaces\?limit=1$/)).not.toEqual([]));

    const release = tab.hold(pattern);
    const notify = vi.spyOn(QueryCache.prototype, 'notify');
    releasePoll();
    // The poll gives up on the slow lists.
    await eventually(() => expect(notify.mock.calls.map(([event]) => 'action' in event && event.action.type)).toContain('error'));
    await reactIdle();
    expect(main()).not.toHaveTextContent(/No namespaces|New service/);
    release();
    await expectText(the('table'), 'first');
  });

test('Settings show what their node has not applied', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 20 });
  const tab = await as('admin');
  holdBack(api);
  await api.fill(`${namespace}/prod`, { pool: 30 });
  await tab.visit(paths.settings(namespace));
  for (const label of ['first', 'second']) {
    await fillSetting('Label in prod', '');
    fireEvent.change(field('Label')(), { target: { value: label } });
    await press('Save', unsavedSettings);
    await expectNo('region', 'Unsaved settings');
    // Without waiting, because the next comparison with the leader would replace an old value.
    expect(field('Label')()).toHaveValue(label);
    expect(setting('Label in prod')()).toHaveTextContent(label);
  }
  // No token names another user's write.
  makeStale(api);
  await api.client.policies.put(`${namespace}/prod`, { review: { approvals: 1 } }, { confirm: true });
  await tab.visit(tab.address);
  await expectText(setting('Approval in prod'), '1 approval');
});

test('API keys show what their node has not applied, and a revocation names that node', async ({ as, api }) => {
  await as('admin', paths.access);
  holdBack(api);
  await press('New API key');
  await fill('Name', 'billing');
  await press('Create key');
  await done();
  await press('Revoke billing');
  await press(/^Revoke/, dialog);
  await expectText(body, 'The change is not confirmed by n1');
  await expectOf(main).not.toHaveTextContent('billing');
});

test('users show what their node has not applied, and a removal names that node', async ({ as, api }) => {
  await as('admin', paths.people);
  holdBack(api);
  await press('Invite user');
  await fill('Username', 'zoe');
  await press('Create invitation');
  await done();
  await press('Change role of zoe');
  await click(the('radio', /^Viewer/));
  await press('Save role');
  await expectText(row('zoe'), 'Viewer');
  await choose('Actions for zoe', /^Remove access/);
  await press('Remove access', dialog);
  await expectText(body, 'The change is not confirmed by n1');
  await expectOf(main).not.toHaveTextContent('zoe');
});

test('webhooks show what their node has not applied', async ({ as, api }) => {
  await as('admin', '/webhooks');
  holdBack(api);
  await press('New webhook');
  await fill(the('textbox', 'Name'), 'deploys');
  await fill(the('textbox', /^URL/), 'https://hooks.invalid/confman');
  await fill('Only in these namespaces', 'nothing');
  await press('Save');
  await done();
  await press('Pause');
  await expectText(main, 'Paused');
  await choose('Actions for deploys', /^Delete/);
  await press(/^Delete/, dialog);
  await expectOf(main).not.toHaveTextContent('deploys');
});

test('shows a restore, a deletion and a new namespace that its node has not applied', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'first', pool: 'doomed' });
  await api.client.config.put(namespace, 'limit', { value: 'second' });
  await as('admin', paths.namespace(namespace));
  await expectText(the('table'), 'second');
  follow(paths.history(namespace, 'limit', { to: 1 }));
  await press(/^Restore/);
  await find(submitButton);
  holdBack(api);
  await submitDialog();
  await find(the('link', /Revision 3/));

  follow(paths.namespace(namespace));
  await expectText(the('table'), 'first');
  await click(the('checkbox', 'Select pool'));
  await press(/^Delete/);
  await submitDialog();
  await expectOf(the('table')).not.toHaveTextContent('doomed');

  makeStale(api);
  follow(paths.home);
  await expectText(body, FROM_LEADER);
  await press('New namespace');
  await fill('Path', `${namespace}-new`);
  await fill(/^What is it for/, 'Made on a lagging node');
  await press('Create namespace');
  await expectText(main, 'Made on a lagging node');
});

test('a promotion and a text edit compare the latest values, whatever the page shows', async ({ as, api, namespace }) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  for (const one of [staging, prod]) await api.fill(one, { pool: 'first', gone: 'b', host: 'b', zone: 'b' });
  await api.fill(staging, { pool: 'bad', gone: 'a', host: 'a', zone: 'a' });
  const tab = await as('editor', paths.compare(staging, prod));
  await click(the('checkbox', 'Select all differences shown'));
  await click(first('button', strip));
  await click(() => getByText(body(), 'Read settings'));
  await user.selectOptions(await find(the('combobox', /^Read mode/, body)), 'eventual');
  await user.keyboard('{Escape}');
  const resume = holdBack(api);
  makeStale(api);
  await api.fill(staging, { pool: 'good' });
  await api.client.config.delete(staging, 'gone');
  await api.client.policies.put(prod, { own: ['host'], secret: ['zone'] });
  await expectText(freshness, 'n1 is behind; values may be');
  await expectText(row('pool'), 'bad');
  await press(/^Promote/);
  await expectText(dialog, 'gone (now a deletion), host (now environment-specific), zone (now secret)');
  await submitDialog();

  await tab.visit(paths.text(staging));
  await replaceCode('pool: mine');
  await press(/^Review/);
  await expectText(diff, 'good → mine');
  resume();
  expect(await api.values(prod)).toEqual({ pool: 'good', gone: 'b', host: 'b', zone: 'b' });
});
