import { getByLabelText } from '@testing-library/dom';
import { expect } from 'vitest';
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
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
  row,
  submitButton,
  the,
} from '../testing/page.ts';

const test = consoleTest();

const unsaved = the('region', 'Unsaved settings');

/** Fills a field, after opening its section if that is collapsed. */
async function fillSetting(label: string, text: string): Promise<void> {
  const section = (await find(() => getByLabelText(main(), label))).closest('details');
  if (section?.open === false) await click(section.querySelector('summary')!);
  await fill(label, text);
}

/** Waits until the dry run has found something, and saves. */
async function confirm(finding: string): Promise<void> {
  await expectText(unsaved, finding);
  await press('Confirm and save');
  await expectNo('region', 'Unsaved settings');
}

async function expectChecked(label: string): Promise<void> {
  await eventually(() => expect(field(label)()).toBeChecked());
}

test.beforeEach(async ({ api, namespace }) => {
  await api.fill(`${namespace}/prod`, { 'db/password': 'hunter2', 'payments/api-key': 'hunter3', pool: 5 });
});

test('Settings takes commas, lists what each pattern matches, and names what a removal exposes', async ({ as, api, namespace }) => {
  const restricted = async (): Promise<unknown> => (await api.client.policies.get(namespace)).data.own?.policy?.restricted;
  await as('admin', paths.settings(namespace));
  await fillSetting('Restricted keys', 'db/password, payments/api-key\n*token*');
  await expectText(main, `payments/api-key matches 1 key: ${namespace}/prod payments/api-key`);
  await confirm('restricted *token* matches no key');
  expect(await restricted()).toEqual(['db/password', 'payments/api-key', '*token*']);

  await fillSetting('Restricted keys', 'payments/api-key');
  await expectText(unsaved, `1 key becomes readable without the reveal permission: ${namespace}/prod db/password`);
  expect(await restricted()).toHaveLength(3);
});

test('Settings shows inherited rules with their source, and exempts one environment from approval', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/web/qa`, { pool: 1 });
  const policy = { review: { approvals: 2 }, restricted: ['db/password'], schemas: [{ keys: 'pool', schema: { maximum: 10 } }] };
  await api.client.policies.put(namespace, policy, { confirm: true });
  const tab = await as('admin', `${paths.service(`${namespace}/prod`)}?settings=1`);
  const inherited = the('region', `Inherited from ${namespace}`);
  await expectText(inherited, /2 approvals.*Restricted keysdb\/password/);
  await expectText(main, `Already required by ${namespace}`);
  await expectChecked('Require approval');

  await tab.visit(paths.settings(`${namespace}/web`));
  await expectChecked('Approval in all environments');
  await press('Add own rule');
  await expectText(unsaved, 'Require approval');
  await press('Remove own rule');
  await expectNo('region', 'Unsaved settings');
  await expectChecked('Approval in qa');
  expect(field('Approval in qa')()).toBeDisabled();

  await click(the('link', undefined, inherited));
  await expectChecked('Approval in prod');
  await expectChecked('Approval in all environments');
  await click(field('Approval in prod'));
  await expectText(row('All environments'), /except .*prod/);
  await confirm(`changes in ${namespace}/prod no longer need review`);
  await tab.visit(paths.settings(`${namespace}/prod`));
  await expectText(inherited, 'pool: {"maximum":10}');
  expect(inherited()).not.toHaveTextContent('approvals');
});

test('four clicks require approval and rollouts for prod only, with the plan of the service', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { pool: 1 });
  await api.client.policies.put(namespace, { rollout: { bake: '9m' } });
  await as('admin', paths.service(namespace));
  await click(the('link', 'Settings'));
  await click(field('Approval in prod'));
  await click(field('Rollout required in prod'));
  await eventually(() => expect(the('table')().textContent.match(/Not saved/g)).toHaveLength(2));
  await confirm('could approve');
  const { items } = (await api.client.policies.list()).data;
  expect(items.filter(({ path }) => isWithin(path, namespace)).map(({ path, policy }) => [path, policy])).toEqual([
    [namespace, { rollout: { bake: '9m' } }],
    [`${namespace}/prod`, { review: { approvals: 1 }, rollout: { required: true, bake: '9m' } }],
  ]);
});

test('approval is required in all environments but the exempt paths', async ({ as, api, namespace }) => {
  await as('admin', paths.settings(namespace));
  await click(field('Approval in all environments'));
  await fillSetting('Exempt paths', 'dev');
  await confirm('could approve');
  expect((await api.client.policies.get(namespace)).data.own?.policy).toEqual({ review: { approvals: 1 }, except: [`${namespace}/dev`] });
});

test('required keys are set in the settings, marked where they are missing, and kept', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { PORT: '80' });
  await as('admin', paths.namespace(namespace));
  await click(the('link', 'Settings'));
  await fillSetting('Required keys', 'PORT\nHOST');
  await confirm(`the required key PORT is missing in ${namespace}/prod`);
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
