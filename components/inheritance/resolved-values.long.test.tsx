/** Every page that compares, previews or writes sees the values that programs get. */
import { expect } from 'vitest';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  choose,
  click,
  dialog,
  expectText,
  fill,
  find,
  isDisabled,
  main,
  press,
  row,
  submitButton,
  the,
  user,
} from '../testing/page.ts';
import {
  confirmSettings,
  diff,
  expectOf,
  fillSetting,
  first,
  replaceCode,
  submitDialog,
  toggleSetting,
  unsavedSettings,
} from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

/** `shop/staging` and `shop/prod` each inherit from the same environment of `shared`. */
async function linked(api: Backend, namespace: string, policy: Policy = {}): Promise<Record<'staging' | 'prod' | 'source', string>> {
  for (const stage of ['staging', 'prod']) {
    const [source, consumer] = [`${namespace}/shared/${stage}`, `${namespace}/shop/${stage}`];
    await api.fill(source, { broker: `amqp://${stage}`, level: 'error', pool: 3 });
    await api.fill(consumer, { port: 80 });
    if (stage === 'staging') await api.fill(consumer, { port: 81 });
    await api.client.policies.put(source, { sharedWith: [consumer] });
    await api.client.policies.put(consumer, { ...policy, inherits: [source] });
  }
  return { staging: `${namespace}/shop/staging`, prod: `${namespace}/shop/prod`, source: `${namespace}/shared/prod` };
}

test('compares resolved values, and promotes onto an inherited one only if it is selected', async ({ as, api, namespace }) => {
  const { staging, prod, source } = await linked(api, namespace);
  await api.fill(staging, { level: 'info' });
  await api.fill(prod, { pool: 10 });
  await api.fill(source, { region: 'eu' });
  const tab = await as('editor', paths.compare(staging, prod));
  await expectText(row('level'), 'infoerrorfrom sharedDifferent');
  await expectText(row('pool'), '3from shared10Different');
  expect(the('checkbox', /^Select region/)()).toSatisfy(isDisabled);
  await click(the('checkbox', /^Select all/));
  await find(the('button', 'Promote 1 change to prod'));
  for (const key of ['level', 'pool']) await click(the('checkbox', new RegExp(`^Select ${key}`)));
  await press('Promote 3 changes to prod');
  await expectText(diff, `Changedlevelerror → infoOverrides the value of ${source}`);
  await submitDialog();
  expect(await api.values(prod)).toEqual({ level: 'info', port: '81', pool: '3' });

  await tab.visit(paths.entry(prod, 'level'));
  await api.client.config.delete(staging, 'level');
  await expectText(the('link', /^staging ?error/), 'errorfrom shared');
});

test('the page of an inherited key shows its value, leads to its source, and overrides it', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await as('editor', paths.service(`${namespace}/shop`));
  await click(the('link', 'pool'));
  await expectOf(the('link', `Edit in ${source}`)).toHaveAttribute('href', paths.entry(source, 'pool'));
  await expectText(first('.cm-content'), /^3$/);
  await press('Override');
  await find(the('button', /^Review/));
  await replaceCode('5');
  await user.keyboard('{Control>}s{/Control}');
  await expectText(diff, '3 → 5');
  await submitDialog();
  await expectText(main, 'revision 1');
  await expectText(main, 'overrides shared');
  expect(await api.entry(prod, 'pool')).toMatchObject({ value: '5', type: 'number' });
});

test('import, text, revert and restore review the resolved value, with the inherited type', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await api.fill(source, { zip: '10115' });
  const tab = await as('editor', paths.namespace(prod));
  const save = async (expected: string): Promise<void> => {
    await expectText(diff, expected);
    await submitDialog();
  };
  await choose('More actions', /^Import/);
  await fill(the('textbox', /^Document/), 'level=error\npool=many\nzip=20095\n');
  await expectText(the('region', 'Preview'), 'New 0Changed 1Unchanged 1Invalid 1');
  await save('10115 → 20095');
  const { type, version } = await api.entry(prod, 'zip');
  expect(type).toBe('text');

  await tab.visit(paths.change(prod, version));
  await press('Revert');
  await save(`Changedzip20095 → 10115Then inherited from ${source}`);

  await tab.visit(paths.changes(prod, version));
  await press('Restore all 1 key');
  await expectText(diff, '10115 → 20095');

  await tab.visit(paths.text(prod));
  await expectText(main, '4 inherited values are not listed');
  await replaceCode('port: 80\nzip: 80331');
  await press(/^Review/);
  await save('10115 → 80331');
  expect(await api.entry(prod, 'zip')).toMatchObject({ type: 'text' });
});

test('a review shows what a consumer of two sources gets, and guards a protected one', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  const base = `${namespace}/base`;
  await api.fill(base, { level: 'trace' });
  await api.client.policies.put(base, { sharedWith: [prod] });
  await api.client.policies.put(prod, { inherits: [base, source], protected: true });
  await as('editor', paths.namespace(source));
  await choose('Actions for level', /^Delete/);
  await expectText(the('list', `Changes in ${prod}`), `error → traceThen inherited from ${base}`);
  expect(submitButton()).toSatisfy(isDisabled);
  await fill(/Type its name to confirm/, source);
  await submitDialog();
  expect(await api.values(source)).not.toHaveProperty('level');
});

test('marks the cell and the instance that a rollout of a source reaches', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await runInstances(api, prod, ['shop-1']);
  const { changeRequests } = api.client;
  const { data } = await changeRequests.create(source, { title: 'Quieter', operations: [{ op: 'put', key: 'level', value: 'fatal' }] });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
  const tab = await as('editor');
  for (const path of [paths.service(`${namespace}/shop`), paths.namespace(prod)]) {
    await tab.visit(path);
    await expectText(row('level'), '→ fatal #1, 1 of 1 instances');
    await expectText(the('navigation', 'Open change requests'), `${source} #1 Quieter`);
  }
  await tab.visit(paths.clients(prod));
  await expectText(row('shop-1'), `running the candidate of ${source} #1`);
  await as('viewer', paths.namespace(prod));
  await expectText(main, `${source} #1 is being rolled out`);
  await changeRequests.close(data, {});
});

test('a rename that would break a link is refused before anything is created', async ({ as, api, namespace }) => {
  const { prod } = await linked(api, namespace);
  await as('admin', paths.namespace(prod));
  await choose('More actions', /^Rename/);
  await fill('New path', `${namespace}/store`);
  await click(submitButton);
  await expectText(dialog, `is not shared with ${namespace}/store`);
  await expectText(dialog, 'add it under “Shared with”');
  await expect(api.client.namespaces.get(`${namespace}/store`)).rejects.toMatchObject({ status: 404 });
});

test('Settings shows the values that an unlinked consumer loses, and asks a protected one for its name', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace, { protected: true });
  await api.fill(source, Object.fromEntries(Array.from({ length: 8 }, (_, at) => [`token${at}`, 'Marker'])));
  await as('admin', paths.settings(prod));
  await fillSetting('Inherits from in prod', '');
  await expectText(unsavedSettings, 'broker is lost');
  expect(the('button', 'Confirm and save')()).toSatisfy(isDisabled);
  expect(unsavedSettings()).not.toHaveTextContent('Marker');
  await fill(/Type its name to confirm/, prod);
  await confirmSettings(`broker is lost: "amqp://prod" (text, from ${source})`);
});

test('Settings says where a source has to become stricter', async ({ as, api, namespace }) => {
  const { source } = await linked(api, namespace);
  await as('admin', paths.settings(`${namespace}/shop`));
  await toggleSetting('Approval in prod', 'Require approval');
  await expectOf(the('link', `Require 1 approval in ${source} first`, unsavedSettings)).toHaveAttribute('href', paths.settings(source));
  expect(unsavedSettings()).not.toHaveTextContent('would not');
});

test('the administrator of a source cuts a link by typing its name, under review with a reason', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace);
  await api.client.policies.put(source, { sharedWith: [prod], review: { approvals: 1 } }, { confirm: true });
  await api.client.policies.put(prod, { inherits: [source], required: ['broker'], review: { approvals: 1 } }, { confirm: true });
  await as('admin', paths.settings(`${namespace}/shared`));
  await fillSetting('Shared with in prod', '');
  await expectText(unsavedSettings, `${source} is unlinked from ${prod}`);
  await fill(/^Reason for the emergency change/, 'Leaked');
  await expectOf(the('button', 'Confirm and save')).toSatisfy(isDisabled);
  await fill(/Type its name to confirm/, source);
  await confirmSettings('required keys that are lost there: broker');
  expect((await api.client.policies.get(prod)).data.own?.policy).not.toHaveProperty('inherits');
});

test('a move warns of a secret that the source would show, and is saved whole or not at all', async ({ as, api, namespace }) => {
  const { prod, source } = await linked(api, namespace, { secret: ['port'] });
  await as('admin', paths.service(`${namespace}/shop`));
  await choose('Menu of port in prod', `Move to ${source}`);
  await expectText(dialog, `port is secret in ${prod}, but not in ${source}`);
  expect(all('button', 'Skip this key')).toEqual([]);
});
