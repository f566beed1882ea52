import { expect } from 'vitest';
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
  isDisabled,
  main,
  press,
  select,
  submitButton,
  the,
} from '../../testing/page.ts';
import { cell, expectOf, first, message, replaceCode, submitDialog } from '../../testing/steps.ts';

const test = consoleTest();

const SEVEN = ['dev', 'qa', 'staging', 'preprod', 'prod-ap', 'prod-eu', 'prod-us'];

test('New key offers hidden environments too, and saves a secret only where it was typed', async ({ as, api, namespace }) => {
  for (const name of SEVEN) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('editor', paths.service(namespace));
  await press('New key');
  await fill('Key', 'DB_URL');
  await fill(/^Value in dev/, 'postgres://db');
  await expectText(submitButton, '7 changes');
  await fill(/^Value in dev/, 'postgres://app:one@db');
  await fill(/^Value in qa/, 'postgres://app:two@db');
  await expectText(dialog, 'only from onlookers');
  await submitDialog();
  const stored = await Promise.all(SEVEN.map(async (name) => (await api.values(`${namespace}/${name}`))['DB_URL']));
  expect(stored.filter((value) => value !== undefined)).toEqual(['postgres://app:one@db', 'postgres://app:two@db']);
});

test('New key masks, restricts or unmasks a key whatever it looks like, but none that exists', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('admin', paths.service(namespace));
  const add = async (key: string, visibility: string, suggested = 'Plain'): Promise<void> => {
    await press('New key');
    await fill('Key', key);
    await fill(/^Value in dev/, 'abc');
    await expectOf(the('combobox', 'Visibility')).toHaveValue(suggested);
    await select('Visibility', visibility);
    await click(submitButton);
  };
  await add('licence', 'Masked');
  await expectNoDialog();
  await add('pin', 'Restricted');
  await expectNoDialog();
  await add('TOKEN_HEADER', 'Plain', 'Restricted');
  await expectNoDialog();
  await add('pool', 'Restricted');
  await expectText(dialog, 'pool already exists');
  for (const name of ['dev', 'prod'])
    await expect
      .poll(async () => (await api.client.policies.get(`${namespace}/${name}`)).data.own?.policy)
      .toEqual({ secret: ['licence'] });
  expect((await api.client.policies.get(namespace)).data.own?.policy).toEqual({ restricted: ['pin'], secret: ['!TOKEN_HEADER'] });
  expect(await api.values(`${namespace}/dev`)).toEqual({ licence: 'abc', pin: 'abc', pool: '5', TOKEN_HEADER: 'abc' });
  expect(await api.values(`${namespace}/prod`)).toEqual({ pool: '5', TOKEN_HEADER: 'abc' });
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
