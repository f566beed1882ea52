import { fireEvent } from '@testing-library/dom';
import { expect, vi } from 'vitest';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import {
  choose,
  click,
  dialog,
  editCell,
  expectNoDialog,
  expectText,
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
import { cell, expectOf, first, message, replaceCode, submitDialog } from '../../testing/steps.ts';

const test = consoleTest();

const SECRET = the('switch', 'Value is secret');
const SEVEN = ['dev', 'qa', 'staging', 'preprod', 'prod-ap', 'prod-eu', 'prod-us'];

test('New key offers hidden environments too, and saves a secret only where it was typed', async ({ as, api, namespace }) => {
  for (const name of SEVEN) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('editor', paths.service(namespace));
  await press('New key');
  await fill('Key', 'DB_URL');
  await fill(/^Value in dev/, 'postgres://db');
  await expectText(submitButton, '4 changes');
  await click(the('checkbox', 'Same as dev in prod-eu'));
  await expectText(submitButton, '5 changes');
  await fill(/^Value in dev/, 'postgres://app:one@db');
  await fill(/^Value in qa/, 'postgres://app:two@db');
  await expectText(dialog, 'only from onlookers');
  expect(SECRET()).not.toBeChecked();
  expect(SECRET).toSatisfy(isDisabled);
  await submitDialog();
  const stored = await Promise.all(SEVEN.map(async (name) => (await api.values(`${namespace}/${name}`))['DB_URL']));
  expect(stored.filter((value) => value !== undefined)).toEqual(['postgres://app:one@db', 'postgres://app:two@db']);
});

test('the switch of New key states its effect, writes no exemption, and restricts no key that exists', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 5 });
  await api.client.policies.put(prod, { restricted: ['other'] });
  await as('admin', paths.service(namespace));
  const add = async (key: string, before: string, after: string, isEverywhere = false): Promise<void> => {
    await press('New key');
    await fill('Key', key);
    await fill('Value in dev', 'abc');
    await expectText(the('table'), before);
    await click(SECRET);
    if (isEverywhere) await click(the('checkbox', 'Restrict it in dev too'));
    await expectText(the('table'), after);
    if (isEverywhere) await expectText(dialog, 'Grant the reveal permission');
    await click(submitButton);
  };
  await add('licence', 'Plain', 'Restricted in prod');
  await expectNoDialog();
  await add('TOKEN_HEADER', 'Restricted in prod', 'Masked');
  await expectNoDialog();
  await add('pin', 'Plain', 'Restricted', true);
  await expectNoDialog();
  await add('pool', 'Plain', 'Restricted');
  await expectText(dialog, 'pool already exists');
  const policies = await Promise.all([namespace, dev, prod].map(async (path) => (await api.client.policies.get(path)).data.own?.policy));
  expect(policies).toEqual([{ restricted: ['pin'] }, { secret: ['licence'] }, { restricted: ['other', 'licence'] }]);
  expect(await api.values(dev)).toEqual({ licence: 'abc', pin: 'abc', pool: '5', TOKEN_HEADER: 'abc' });
  expect(await api.values(prod)).toEqual({ pool: '5' });
});

test('New key shares no value with an environment that is labelled production, and shows what it would overwrite', async ({
  as,
  api,
  namespace,
}) => {
  for (const name of ['dev', 'eu']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await api.client.policies.put(`${namespace}/eu`, { label: 'production' });
  await as('editor', paths.service(namespace));
  await press('New key');
  await fill('Key', 'pool');
  await fill('Value in dev', '6');
  await click(submitButton);
  await expectText(the('list', `Changes in ${namespace}/dev`), /5 → 6/);
  await submitDialog();
  expect(await Promise.all(['dev', 'eu'].map(async (name) => api.values(`${namespace}/${name}`)))).toEqual([{ pool: '6' }, { pool: '5' }]);
});

test('New key shares no value with an environment from which production inherits', async ({ as, api, namespace }) => {
  const environments = ['dev', 'base', 'staging', 'prod'].map((name) => `${namespace}/${name}`);
  for (const one of environments) await api.fill(one, { pool: 5 });
  await api.client.policies.put(`${namespace}/base`, { sharedWith: [`${namespace}/prod`] }, { confirm: true });
  await api.client.policies.put(`${namespace}/prod`, { inherits: [`${namespace}/base`] }, { confirm: true });
  await as('editor', paths.service(namespace));
  await press('New key');
  await fill('Key', 'host');
  await fill('Value in dev', 'localhost');
  await submitDialog();
  const hosts = await Promise.all(environments.map(async (one) => (await api.values(one))['host']));
  expect(hosts).toEqual(['localhost', undefined, 'localhost', undefined]);
});

test('a rename masks no setting because an environment lacks it', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { MAX_TOKENS: 4096 });
  await api.fill(`${namespace}/prod`, { pool: 5 });
  await as('admin', paths.service(namespace));
  await choose('Actions for MAX_TOKENS', /^Rename/);
  await fill('New key', 'MAX_OUTPUT');
  await submitDialog();
  expect((await api.client.policies.get(`${namespace}/prod`)).data.inForce.secret).toEqual([]);
});

test('a key is renamed and duplicated with its value and its mask', async ({ as, api, namespace }) => {
  const dev = `${namespace}/dev`;
  await api.fill(dev, { licence: 'ABC-1', pin: 'restricted' });
  await api.client.policies.put(namespace, { secret: ['licence'], restricted: ['pin*'] });
  const tab = await as('admin');
  for (const [at, action, key, newKey] of [
    [paths.service(namespace), /^Rename/, 'licence', 'serial'],
    [paths.namespace(dev), /^Duplicate/, 'serial', 'spare'],
    [paths.namespace(dev), /^Rename/, 'pin', 'pin2'],
  ] as const) {
    await tab.visit(at);
    await choose(`Actions for ${key}`, action);
    await fill('New key', newKey);
    await submitDialog();
    await expect.poll(() => tab.address).toBe(at === paths.namespace(dev) ? paths.entry(dev, newKey) : at);
  }
  expect((await api.client.policies.get(namespace)).data.own?.policy?.secret).toEqual(['licence', 'serial']);
  expect((await api.client.policies.get(dev)).data.own?.policy?.secret).toEqual(['spare']);
  await api.client.policies.delete(namespace);
  expect(await api.values(dev)).toEqual({ serial: 'ABC-1', spare: 'ABC-1', pin2: 'restricted' });
});

test('a rename names the rules that the key loses, and not those that it carries', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await api.client.policies.put(`${namespace}/prod`, { schemas: [{ keys: 'pool*', schema: { maximum: 100 } }], own: ['pool'] });
  await as('admin', paths.service(namespace));
  await choose('Actions for pool', /^Rename/);
  await fill('New key', 'size');
  await expectText(dialog, `Rules that are not carried over: schema (${namespace}/prod)`);
  await fill('New key', 'pool-size');
  await expectOf(dialog).not.toHaveTextContent('not carried over');
  await submitDialog();
  expect((await api.client.policies.get(`${namespace}/prod`)).data.own?.policy?.own).toEqual(['pool', 'pool-size']);
});

test('a selected key is renamed, and is not duplicated over another', async ({ as, api, namespace }) => {
  await api.fill(namespace, { first: 'one', second: 'two' });
  await as('editor', paths.namespace(namespace));
  await click(the('checkbox', 'Select first'));
  await press('Rename');
  await fill('New key', 'renamed');
  await submitDialog();
  await find(the('heading', 'renamed'));

  await choose('More actions', /^Duplicate/);
  await fill('New key', 'second');
  await click(submitButton);
  await expectText(the('alert'), 'The key second already exists');
  expect(await api.values(namespace)).toEqual({ renamed: 'one', second: 'two' });
});

test('deletes all keys that the filter shows', async ({ as, api, namespace }) => {
  const keys = Array.from({ length: 30 }, (_, at) => `key-${String(at).padStart(2, '0')}`);
  await api.fill(namespace, Object.fromEntries(keys.map((key) => [key, 'x'])));
  await as('editor', paths.namespace(namespace));
  await fill('Filter keys', 'key-1');
  await expectText(main, '10 of 30 keys');
  await click(the('checkbox', /^Select all shown/));
  await expectText(main, '10 selected');
  await press('Delete');
  await expectText(dialog, 'Delete 10 keys?');
  await submitDialog();
  await fill('Filter keys', '');
  await expectText(main, /(?<!of )20 keys/);
  expect(Object.keys(await api.values(namespace))).toEqual(keys.filter((key) => !key.startsWith('key-1')));
});

test('a review names white space around a value or a secret, and trims it', async ({ as, api, namespace }) => {
  await api.fill(namespace, { password: 'old', region: 'eu ' });
  const tab = await as('editor', paths.namespace(namespace));
  const trimAndSave = async (key: string): Promise<void> => {
    await press(`Trim ${key}`);
    await expectOf(message).toHaveFocus();
    await submitDialog();
  };
  await expectText(cell('region'), 'eu␣');
  await editCell('region', ' us ');
  await press(/^Review/);
  await trimAndSave('region');

  await tab.visit(paths.entry(namespace, 'password'));
  await press('Replace');
  expect((await find(first('.cm-content'))).textContent).toBe('');
  expect(the('button', /^Review/)()).toSatisfy(isDisabled);
  await replaceCode('hunter2\n');
  await press(/^Review/);
  await expectText(dialog, 'ends with a line break');
  await trimAndSave('password');
  expect(await api.values(namespace)).toEqual({ password: 'hunter2', region: 'us' });
});

test('New key saves an empty value in the chosen environments', async ({ as, api, namespace }) => {
  const environments = ['dev', 'staging', 'prod'].map((name) => `${namespace}/${name}`);
  for (const one of environments) await api.fill(one, { pool: 5 });
  await as('editor', paths.service(namespace));
  await press('New key');
  await fill('Key', 'suffix');
  await click(the('checkbox', 'Save an empty value for dev'));
  await click(the('checkbox', 'Same as dev in staging'));
  await click(the('checkbox', 'Same as dev in prod'));
  await submitDialog();
  expect(await Promise.all(environments.map(async (one) => (await api.values(one))['suffix']))).toEqual(['', undefined, '']);
});

test('New key masks a key without restricting it', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'staging']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('admin', paths.service(namespace));
  await press('New key');
  await fill('Key', 'licence');
  await fill('Value in dev', 'ABC-1');
  await click(the('checkbox', 'Mask it, without restricting it'));
  await expectText(dialog, 'The key is masked in every environment');
  await expectText(the('table'), 'Masked');
  await submitDialog();
  expect((await api.client.policies.get(namespace)).data.own?.policy).toEqual({ secret: ['licence'] });
  expect(await api.values(`${namespace}/dev`)).toEqual({ licence: 'ABC-1', pool: '5' });
  expect(await api.values(`${namespace}/staging`)).toEqual({ pool: '5' });
});

test('a rename in several environments has one line for each', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'staging', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('admin', paths.service(namespace));
  await choose('Actions for pool', /^Rename/);
  await fill('New key', 'size');
  await expectText(the('list', 'Renamed in'), /^\S+dev.*pool → size\S+staging.*pool → size\S+prod.*pool → size$/);
  await expectOf(dialog).not.toHaveTextContent('Deleted');
});

test('New key says that its name is taken, and a held Enter does not replace the value', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  await as('editor', paths.namespace(namespace));
  await press('New key');
  await fill('Key', 'pool');
  await fill(the('textbox', /^Value/), '6');
  (await findEnabled(submitButton)).focus();
  await user.keyboard('{Enter>}');
  await expectText(dialog, 'This key already exists, last saved by');
  (await findEnabled(submitButton)).focus();
  const submitted = vi.fn<() => void>();
  dialog().addEventListener('submit', submitted);
  for (const ctrlKey of [false, true]) expect(fireEvent.keyDown(submitButton(), { key: 'Enter', ctrlKey, repeat: true })).toBe(false);
  await user.keyboard('{/Enter}');
  expect(submitted).not.toHaveBeenCalled();
  expect(await api.values(namespace)).toEqual({ pool: '5' });

  await user.keyboard('{Enter}');
  await expectNoDialog();
  expect(await api.values(namespace)).toEqual({ pool: '6' });
});

test('Rename names the environments that inherit the key', async ({ as, api, namespace }) => {
  const [dev, qa, prod, outside] = [`${namespace}/dev`, `${namespace}/qa`, `${namespace}/prod`, `${namespace}-shared`];
  for (const source of [dev, outside]) await api.fill(source, { pool: 5 });
  for (const [consumer, source] of [
    [qa, dev],
    [prod, outside],
  ] as const) {
    await api.fill(consumer, { port: 80 });
    await api.client.policies.put(source, { sharedWith: [consumer] }, { confirm: true });
    await api.client.policies.put(consumer, { inherits: [source] }, { confirm: true });
  }
  await as('admin', paths.service(namespace));
  await choose('Actions for pool', 'Rename');
  await expectText(dialog, `${qa} inherits the key from ${dev}, so it is renamed there too`);
  await expectText(dialog, `${prod} still inherits the old key from ${outside}`);
});
