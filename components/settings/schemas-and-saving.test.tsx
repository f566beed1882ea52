import { expect } from 'vitest';
import { leafOf } from '../../lib/contract/stages.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { refusal, respond } from '../testing/faults.ts';
import {
  all,
  body,
  editCell,
  expectNo,
  expectText,
  field,
  fill,
  find,
  isDisabled,
  press,
  row,
  select,
  the,
  user,
} from '../testing/page.ts';
import {
  confirmSettings,
  expectOf,
  fillSetting,
  openSetting,
  replaceCode,
  setting,
  submitDialog,
  toggleSetting,
  unsavedSettings,
} from '../testing/steps.ts';

const test = consoleTest();

test('schemas from the form preview their mismatches, offer allowed values, and mark errors while typing', async ({
  as,
  api,
  namespace,
}) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 500, level: 'info' });
  await api.client.config.put(prod, 'limits', { value: '{"max": 1}', type: 'json' });
  const tab = await as('admin', paths.settings(namespace));
  await openSetting(`Schemas in ${leafOf(namespace)}`);
  const rule = () => all('group', /^Schema \d/).at(-1)!;
  const add = async (key: string): Promise<void> => {
    await press('Add schema');
    await expectOf(field('Key or pattern', rule)).toHaveFocus();
    await user.paste(key);
  };
  await add('pool');
  await fill(field('Maximum', rule), '100');
  await add('level');
  await user.selectOptions(the('combobox', 'Rule', rule)(), 'Allowed values');
  await fill(the('textbox', /^Allowed values/, rule), 'debug, info');
  await add('limits');
  await press('Derive from value', rule);
  await expectOf(the('textbox', /^JSON Schema/, rule)).toHaveDisplayValue(/"required"/);
  await confirmSettings(`${prod} pool: must be at most 100`);
  await expectText(setting('Schemas in prod'), 'pool: integer up to 100level: one of debug, infolimits: {"type":"object"');

  await tab.visit(paths.service(namespace));
  await select(/level in prod/, 'debug');
  await editCell('pool in prod', '101');
  await expectText(the('region', 'Unsaved changes'), 'must be at most 100');
  await expectText(row('pool'), 'must be at most 100');
  await press(/^Review/);
  await press('Skip this key');
  await submitDialog();
  expect(await api.values(prod)).toMatchObject({ pool: '500', level: 'debug' });
  await tab.visit(paths.entry(prod, 'limits'));
  await replaceCode('{\n"max": "many"}');
  await find(the('button', /^Line 2: \/max must be of type/));
});

test('Settings of several paths say which are saved, and keep the others', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 20 });
  await as('admin', paths.settings(namespace));
  await fillSetting(`Label in ${leafOf(namespace)}`, 'shop');
  await toggleSetting('Approval in prod', 'Require approval');
  const heal = respond(/^(?!GET|.*dryRun).*\/prod/, () => refusal());
  await press('Confirm and save');
  await expectText(unsavedSettings, `Saved: ${namespace}. ${namespace}/prod: The group has no leader`);
  heal();
  await confirmSettings(/approve/);
  expect((await api.client.policies.get(`${namespace}/prod`)).data.own?.policy).toMatchObject({ review: { approvals: 1 } });
});

test('a schema from the form fits the type of its key', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const entries = [
    ['flag', 'boolean', 'true'],
    ['word', 'text', 'true'],
    ['pool', 'number', '5'],
  ] as const;
  for (const [key, type, value] of entries) await api.client.config.put(prod, key, { type, value });
  await as('admin', paths.settings(namespace));
  await openSetting(`Schemas in ${leafOf(namespace)}`);
  await expect.poll(() => document.querySelector('datalist option[value=pool]')).not.toBeNull();
  const rule = () => all('group', /^Schema \d/).at(-1)!;
  const choose = async (kind: string, text: string): Promise<void> => {
    await user.selectOptions(the('combobox', 'Rule', rule)(), kind);
    await fill(the('textbox', kind, rule), text);
  };
  for (const [key] of entries) {
    await press('Add schema');
    await fill(field('Key or pattern', rule), key);
    await (key === 'pool' ? choose('Regular expression', '^\\d$') : choose('Allowed values', 'true, false'));
  }
  await expectText(body, 'this rule accepts only text, but the key is a number');
  await choose('Allowed values', '5, 6.0');
  await press(/^(?:Save|Confirm and save)/, unsavedSettings);
  await expect
    .poll(async () => (await api.client.policies.get(namespace)).data.own?.policy?.schemas?.map(({ schema }) => schema))
    .toEqual([{ enum: [true, false] }, { enum: ['true', 'false'] }, { enum: [5, 6] }]);
});

test('a refused field is named by its label', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 20 });
  await as('admin', paths.settings(namespace));
  await fillSetting('Rollout in prod', 'soon', 'Bake time per stage');
  await expectText(unsavedSettings, /cannot be saved.*Bake time per stage: .*from 1s to 6h/);
  expect(unsavedSettings()).not.toHaveTextContent('/rollout');
});

test.for([
  ['Keep mine', 'mine'],
  ['Use theirs', 'theirs'],
])('a concurrent edit of a setting is shown, and "%s" decides', async ([choice, label], { as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 20 });
  await as('admin', paths.settings(prod));
  await fillSetting('Label in prod', 'mine');
  await toggleSetting('Deletion protection in prod', 'Protect against deletions');
  await api.client.policies.put(prod, { label: 'theirs', own: ['pool'] });
  await expectText(unsavedSettings, `Label in ${prod} is now: theirs`);
  expect(isDisabled(the('button', 'Save'))).toBe(true);
  await press(`${choice}: Label in ${prod}`);
  await press('Save');
  await expectNo('region', 'Unsaved settings');
  expect((await api.client.policies.get(prod)).data.own?.policy).toEqual({ label, own: ['pool'], protected: true });
});

test('a save that a colleague overtakes overwrites nothing', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 20 });
  await as('admin', paths.settings(prod));
  await fillSetting('Label in prod', 'mine');
  const heal = respond(/^PUT (?!.*dryRun).*\/policy/, async (send) => {
    heal();
    await api.client.policies.put(prod, { own: ['pool'] });
    return send();
  });
  await press('Save');
  await expectText(unsavedSettings, 'somebody else has changed this meanwhile');
  await expectText(setting('Environment-specific keys in prod'), 'pool');
  await press('Save');
  await expectNo('region', 'Unsaved settings');
  expect((await api.client.policies.get(prod)).data.own?.policy).toEqual({ label: 'mine', own: ['pool'] });
});

test('confirming a finding about db1 does not confirm one about db2', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { db1: 'a' });
  await api.client.policies.put(prod, { restricted: ['db**'] });
  await as('admin', paths.settings(prod));
  await fillSetting('Restricted keys in prod', '');
  await expectText(unsavedSettings, `${prod} db1`);
  await api.client.config.delete(prod, 'db1');
  await api.fill(prod, { db2: 'b' });
  await press('Confirm and save');
  await expectText(unsavedSettings, `${prod} db2`);
  expect((await api.client.policies.get(prod)).data.own?.policy).toEqual({ restricted: ['db**'] });
  await confirmSettings(`${prod} db2`);
});
