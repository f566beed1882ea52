import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect } from 'vitest';
import { leafOf } from '../../lib/contract/stages.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  choose,
  click,
  dialog,
  editCell,
  eventually,
  expectNo,
  expectNoDialog,
  expectText,
  field,
  fill,
  find,
  isDisabled,
  main,
  press,
  submitButton,
  the,
  user,
} from '../testing/page.ts';
import { confirmSettings, expectOf, fillSetting, openSetting, setting, toggleSetting, unsavedSettings } from '../testing/steps.ts';

/** A policy with metrics is saved only if its queries work. */
const prometheus = createServer((_, response) => response.end(JSON.stringify({ data: { result: [1, '0'] } }))).listen(0, '127.0.0.1');
await once(prometheus, 'listening');
const url = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;

const test = consoleTest({ settings: { prometheus: { url, tokenFile: null, caFile: null, tenant: null } } });
test.afterAll(() => void prometheus.close());

/** The list once it is complete. Until the other namespaces are read, it has only those of the page. */
function reach(): HTMLElement {
  const list = the('list', 'Reach of the edits')();
  if (list.textContent.includes('It may reach further namespaces')) throw new Error(`incomplete: ${list.textContent}`);
  return list;
}

test.beforeEach(async ({ api, namespace }) => {
  await api.fill(`${namespace}/prod`, { 'db/password': 'hunter2', 'payments/api-key': 'hunter3', pool: 5 });
});

test('Settings takes commas, lists what each pattern matches, and names what a removal exposes', async ({ as, api, namespace }) => {
  const restricted = async (): Promise<unknown> => (await api.client.policies.get(namespace)).data.own?.policy?.restricted;
  await as('admin', paths.settings(namespace));
  await fillSetting(`Restricted keys in ${leafOf(namespace)}`, 'db/password, payments/api-key\n*token*');
  await expectText(main, '*token* would not restrict nested keys, such as db/token: use **token**');
  expect(isDisabled(the('button', 'Save'))).toBe(true);
  await fill('Restricted keys', 'db/password, payments/api-key\n**token**');
  await expectText(main, `payments/api-key matches 1 key: ${namespace}/prod payments/api-key`);
  await confirmSettings('restricted **token** matches no key');
  expect(await restricted()).toEqual(['db/password', 'payments/api-key', '**token**']);

  await fillSetting(`Restricted keys in ${leafOf(namespace)}`, 'payments/api-key');
  await expectText(unsavedSettings, `1 key becomes readable without the reveal permission: ${namespace}/prod db/password`);
  expect(await restricted()).toHaveLength(3);
});

test('a plan of the service does not reach an environment with its own, and the review says so', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { pool: 1 });
  await as('admin', paths.settings(namespace));
  await toggleSetting('Rollout in prod', 'Require a rollout');
  await expectText(reach, 'Reaches prod. Does not reach dev.');
  await press('Save');
  await expectNo('region', 'Unsaved settings');

  await fillSetting(`Rollout in ${leafOf(namespace)}`, '3', 'Minimum instances');
  await expectText(reach, `Rollout, policy of ${namespace}: Reaches dev. Does not reach prod (keeps its own).`);
  await expectText(setting('Rollout in dev'), `At least 3 instancesfrom ${namespace}Not saved`);
  await expectText(setting('Rollout in prod'), /^Required1%, 10%, 50%, 100%, bake 2mset here$/);

  await openSetting('Rollout in prod');
  await press('Remove this plan');
  await expectText(reach, `Rollout, policy of ${namespace}: Reaches dev, prod.`);
});

test('an own plan takes from the inherited one only what the user fills in', async ({ as, api, namespace }) => {
  const [prod, metrics] = [`${namespace}/prod`, [{ name: 'errors', query: 'errors', max: 0.01 }]];
  await api.client.policies.put(namespace, { rollout: { bake: '9m', metrics } });
  await as('admin', paths.settings(namespace));
  await expectText(setting('Rollout in prod'), `bake 9mMetric errors up to 0.01: errorsfrom ${namespace}`);
  await toggleSetting('Restarts after direct writes in prod', 'Restart instances in batches after direct writes');
  await expectText(reach, `Rollout, policy of ${prod}: Reaches prod.`);
  await expectText(setting('Rollout in prod'), /bake 2mset hereNot saved$/);
  await press('Discard');

  await openSetting('Rollout in prod', prod);
  await click(field('Require a rollout'));
  await press(`Fill in the plan of ${namespace}`);
  await fill('Maximum', '0.005');
  await confirmSettings('has no range');
  expect((await api.client.policies.get(prod)).data.own?.policy).toEqual({
    rollout: { required: true, bake: '9m', metrics: [{ ...metrics[0], max: 0.005 }] },
  });
});

test('an inherited cell edits its source, and exempts one environment from approval', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/qa`, { pool: 1 });
  await api.client.policies.put(namespace, { review: { approvals: 2 } }, { confirm: true });
  const tab = await as('admin', paths.settings(`${namespace}/prod`));
  await expectText(setting('Approval in prod'), `2 approvalsfrom ${namespace}`);
  await fillSetting('Approval in prod', '3', 'Approvals');
  await expectText(reach, `Approval, policy of ${namespace}: Reaches ${namespace}/prod, ${namespace}/qa.`);
  await fill('Approvals', '2');
  await click(field('Exempt prod from this approval'));
  await expectText(reach, `Reaches ${namespace}/prod. Does not reach ${namespace}/qa.`);
  await confirmSettings(`changes in ${namespace}/prod no longer need review`);
  await expectText(setting('Approval in prod'), `Exemptfrom ${namespace}`);
  await user.click(field('Approvals')());
  await user.keyboard('{Escape}');
  await expectOf(the('button', 'Approval in prod')).toHaveFocus();
  await tab.visit(paths.settings(namespace));
  await expectText(setting(`Approval in ${leafOf(namespace)}`), '2 approvalsExcept prodset here');
});

test('an open editor stays while the policy of a new environment is read', async ({ as, api, namespace }) => {
  const tab = await as('admin', paths.settings(namespace));
  await fillSetting('Label in prod', 'live');
  const input = field('Label')();
  const release = tab.hold(/GET .*policies\?.*qa/);
  await api.fill(`${namespace}/qa`, { pool: 1 });
  await expect.poll(() => tab.sent(/GET .*policies\?.*qa/)).not.toEqual([]);
  expect(input).toHaveFocus();
  expect(all('button', 'Label in qa')).toEqual([]);
  release();
  await find(setting('Label in qa'));
  expect(input).toHaveFocus();
});

test('only an administrator of the cluster edits its policy', async ({ as, api, namespace, onTestFinished }) => {
  await api.fill(`${namespace}-other/prod`, { pool: 1 });
  await api.client.policies.put('', { required: ['pool'] });
  onTestFinished(async () => void (await api.client.policies.delete('')));
  const { data: key } = await api.client.keys.create({ name: 'team', role: 'admin', scope: [namespace] });
  await as({ key: key.secret! }, paths.settings(namespace));
  await expectText(setting('Required keys in prod'), 'poolfrom the cluster');
  await openSetting('Required keys in prod');
  await expectText(main, 'Administrators of the cluster can change this.');
  expect(all('radio').map((one) => one.parentElement?.textContent)).toEqual([`${namespace}/prod`, namespace]);

  await as('admin', paths.settings(namespace));
  await fillSetting('Required keys in prod', '');
  // The namespaces of earlier tests count too.
  await expectText(reach, /^Required keys, policy of the cluster: Reaches (\d+) of \1 environments\./);
  for (const service of [namespace, `${namespace}-other`]) await expectText(reach, `${service}: Reaches prod.`);
  await confirmSettings('pool is no longer required by the policy of the cluster');
  expect((await api.client.policies.get('')).data.own?.policy).toEqual({});
});

test.for(['viewer', 'editor'] as const)(
  'the role %s reads the rules of its environments, and no others',
  async (role, { as, api, namespace }) => {
    const hidden = `${namespace}/classified`;
    await api.fill(hidden, { pool: 1 });
    const policy = { review: { approvals: 1, except: [hidden] }, secret: ['pin', '!MAX_TOKENS'], required: 'a b c d e f g'.split(' ') };
    await api.client.policies.put(namespace, policy, { confirm: true });
    const { data: key } = await api.client.keys.create({ name: `scoped-${role}`, role, scope: [`${namespace}/prod`] });
    const tab = await as({ key: key.secret! }, paths.service(namespace));
    await click(the('link', 'Settings'));
    await expectText(setting('Approval in prod'), `1 approvalfrom ${namespace}`);
    await expectText(setting('Secret keys in prod'), /^pinfrom/);
    await expectText(setting('Unmasked keys in prod'), /^MAX_TOKENSfrom/);
    await expectText(setting('Required keys in prod'), 'abcdeand 2 more');
    await openSetting('Required keys in prod');
    await expectText(the('region', 'Required keys in prod'), `abcdefgfrom ${namespace}Administrators of ${namespace} can change this.`);
    expect(all('textbox', undefined, main)).toEqual([]);
    expect(all('columnheader').map(({ textContent }) => textContent)).toEqual(['Rule', 'prod']);
    await tab.visit(tab.address);
    await expectText(setting('Approval in prod'), '1 approval');
    expect(tab.serverData + main().textContent).not.toContain('classified');
  },
);

test('the arrow keys move between cells, and Tab leaves the table after one row', async ({ as, namespace }) => {
  await as('viewer', paths.settings(namespace));
  (await find(the('button', 'Approval in prod'))).focus();
  await user.keyboard('{ArrowDown}{ArrowLeft}');
  expect(the('button', `Rollout in ${leafOf(namespace)}`)()).toHaveFocus();
  expect(all('button', undefined, the('table')).filter(({ tabIndex }) => tabIndex === 0)).toHaveLength(2);
});

test('an approval that is switched on and off again leaves no draft', async ({ as, namespace }) => {
  await as('admin', paths.settings(namespace));
  await toggleSetting('Approval in prod', 'Require approval');
  await fill('Approvals', '2');
  await expectText(the('banner'), '1 unsaved');
  await click(field('Require approval'));
  await expectNo('button', '1 unsaved');
});

test('required keys are set in the settings, marked where they are missing, and kept', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { PORT: '80' });
  await as('admin', paths.namespace(namespace));
  await click(the('link', 'Settings'));
  await fillSetting(`Required keys in ${leafOf(namespace)}`, 'PORT\nHOST');
  await confirmSettings(`the required key PORT is missing in ${namespace}/prod`);
  history.back();
  await eventually(() => expect(the('table')().textContent.match(/Missing, required/g)).toHaveLength(3));

  await choose('Actions for PORT', /^Delete/);
  await expectText(dialog, '1 required key cannot be deleted');
  expect(isDisabled(submitButton)).toBe(true);
});

test('a change of a key that has a policy of its own path is proposed', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { 'limits/daily': 5 });
  await api.client.policies.put(`${prod}/limits`, { review: { approvals: 1 } }, { confirm: true });
  await as('admin', paths.service(namespace));
  await editCell('limits/daily in prod', '6');
  await press(/^Review/);
  await press(/^Propose/, dialog);
  await expectNoDialog();
  expect((await api.client.changeRequests.get({ namespace: prod, number: 1 })).data).toMatchObject({ changes: [{ key: 'limits/daily' }] });
  expect((await api.entry(prod, 'limits/daily')).value).toBe('5');
});

test('the reach of an edit in several services is counted, and listed by service', async ({ as, api, namespace }) => {
  for (const name of ['api/dev', 'api/prod', 'web/dev', 'web/prod']) await api.fill(`${namespace}-org/${name}`, { pool: 1 });
  const org = `${namespace}-org`;
  for (const path of [org, `${org}/api/prod`]) await api.client.policies.put(path, { protected: true });
  await as('admin', paths.settings(`${org}/web`));
  await toggleSetting('Deletion protection in dev', 'Protect against deletions');
  await expectText(main, 'Deleting the namespace, or more than 10 keys at once');
  await expectText(
    reach,
    `Reaches 3 of 4 environments.${org}/web: Reaches dev, prod.${org}/api: Reaches dev. Does not reach prod (keeps its own).`,
  );
});

test('too few approvers are reported once', async ({ as, namespace }) => {
  await as('admin', paths.settings(namespace));
  await toggleSetting('Approval in prod', 'Require approval');
  await expectText(unsavedSettings, new RegExp(String.raw`In ${namespace}/prod, \d users? could approve, but 2 are needed`));
  expect(unsavedSettings().textContent.match(/could approve/g)).toHaveLength(1);
});

test('administrators are warned of a stored restriction that misses nested keys, until it is widened', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['*password*'] });
  await as('admin', paths.settings(`${namespace}/prod`));
  await expectText(main, `misses nested keys, which every viewer can read: ${namespace}/prod db/password; use **password**`);
  await fillSetting('Restricted keys in prod', '*password*\npool');
  await expectText(unsavedSettings, 'misses nested keys');
  await fill('Restricted keys', '**password**');
  await expectText(main, '**password** matches 1 key');
  expect(unsavedSettings()).not.toHaveTextContent('Weaker');
  await press(/^(?:Confirm and save|Save)$/);
  await eventually(() => expect(main()).not.toHaveTextContent('misses nested keys'));
});

test('the exempt paths of an environment are those of the policy above it', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { protected: true, review: { approvals: 1 } }, { confirm: true });
  await as('admin', paths.settings(namespace));
  await openSetting('Exempt paths in prod', `${namespace}/prod`);
  await fill('Exempt paths', 'prod');
  await expectText(main, 'To exempt prod itself, edit a policy above');
  await press('Discard');
  await press('Done');
  await fillSetting('Exempt paths in prod', 'prod');
  await confirmSettings('“Paths without approval” exempts a path from approval alone');
  expect((await api.client.policies.get(namespace)).data.own?.policy?.except).toEqual([`${namespace}/prod`]);
});

test('sharing a key with other services opens Shared with', async ({ as, namespace }) => {
  await as('admin', paths.service(namespace));
  await choose('Actions for pool', 'Share with other services');
  await expectOf(field('Shared with')).toHaveFocus();
});
