import { fireEvent } from '@testing-library/dom';
import { expect } from 'vitest';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { respond } from '../../testing/faults.ts';
import {
  all,
  body,
  choose,
  click,
  dialog,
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
} from '../../testing/page.ts';
import { cell, clicksOf, confirmSettings, diff, expectOf, first, replaceCode, strip, submitDialog } from '../../testing/steps.ts';

const test = consoleTest();

const SEVEN = ['dev', 'qa', 'staging', 'preprod', 'prod-ap', 'prod-eu', 'prod-us'];
const texts = (elements: readonly HTMLElement[]): readonly string[] => elements.map(({ textContent }) => textContent);
const tenKeys = (value: string) => Object.fromEntries(Array.from({ length: 10 }, (_, at) => [`key-${at}`, value]));

test('four clicks add a key to all environments, and two undo it', async ({ as, api, namespace }) => {
  const environments = ['dev', 'staging', 'prod'].map((name) => `${namespace}/${name}`);
  for (const each of environments) await api.fill(each, { pool: 5 });
  await as('admin', paths.namespace(namespace));
  await expect
    .poll(() => texts(all('columnheader')))
    .toEqual(['Key', expect.stringMatching(/^dev/), expect.stringMatching(/^staging/), 'prod']);

  const newKey = await clicksOf(async () => {
    await press('New key');
    await expectOf(field('Key')).toHaveFocus();
    await user.paste('retries');
    await click(field(/^Value in dev/));
    await user.paste('3');
    await click(the('checkbox', 'Same as dev in prod'));
    fireEvent.change(the('combobox', 'Type')(), { target: { value: 'boolean' } });
    await expectText(dialog, '3 values are invalid');
    expect(submitButton()).toSatisfy(isDisabled);
    fireEvent.change(the('combobox', 'Type')(), { target: { value: '' } });
    await submitDialog();
  });
  for (const each of environments) expect(await api.entry(each, 'retries')).toMatchObject({ value: '3', type: 'number' });

  const undo = await clicksOf(async () => {
    await press('Undo');
    await submitDialog();
  });
  for (const each of environments) expect(await api.values(each)).toEqual({ pool: '5' });
  expect({ newKey, undo }).toEqual({ newKey: 4, undo: 2 });
});

test('three clicks duplicate an environment without its secrets, and three edit ten keys as text', async ({ as, api, namespace }) => {
  const [staging, qa] = [`${namespace}/staging`, `${namespace}/qa`];
  await api.fill(staging, { ...tenKeys('old'), stripe: 'hunter2' });
  await api.client.policies.put(staging, { secret: ['stripe'] });
  const tab = await as('admin', paths.namespace(staging));
  const duplicate = await clicksOf(async () => {
    await choose('More actions', /^Duplicate namespace/);
    await expectOf(field('New path')).toHaveFocus();
    await user.paste('qa');
    await submitDialog();
  });
  await expect.poll(() => tab.address).toBe(paths.namespace(qa));
  expect(await api.values(qa)).toEqual(tenKeys('old'));
  await api.fill(qa, { stripe: 'hunter2' });

  const editTen = await clicksOf(async () => {
    await click(the('link', 'Edit as text'));
    await expectText(first('.cm-content'), 'stripe: ••••');
    await expectOf(first('.cm-content')).toHaveFocus();
    const lines = texts([...document.querySelectorAll<HTMLElement>('.cm-line')]);
    await replaceCode(lines.join('\n').replaceAll('old', 'new'));
    await expectText(body, '1 unsaved');
    await press(/^Review/);
    await submitDialog();
  });
  expect(await api.values(qa)).toEqual({ ...tenKeys('new'), stripe: 'hunter2' });
  expect({ duplicate, editTen }).toEqual({ duplicate: 3, editTen: 3 });
});

test('a viewer of one environment sees only that column, read-only', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'staging', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5 });
  const { data } = await api.client.keys.create({ name: 'one-column', role: 'viewer', scope: [`${namespace}/prod`] });
  await as({ key: data.secret! }, paths.namespace(namespace));
  await expect.poll(() => texts(all('columnheader'))).toEqual(['Key', 'prodRead-only']);
  expect(texts(all('cell'))).toEqual(['5']);
  expect(all('button', /^(?:New key|Change pool)/)).toEqual([]);
  expect(texts(all('link', undefined, the('navigation', 'Main')))).toEqual(['Configuration', 'Requests', 'Audit', 'Cluster']);
  await press(/Status of all nodes/);
  await find(the('link', /^Open the cluster page/, body));
});

test('arrows lead through pre-production, and never from one production to another', async ({ as, api, namespace }) => {
  for (const name of SEVEN) await api.fill(`${namespace}/${name}`, { pool: 5 });
  await as('editor', paths.service(namespace));
  await expect
    .poll(() => all('link', /^Promote/, the('table')).map((link) => link.getAttribute('aria-label')))
    .toEqual(['Promote qa to staging', 'Promote staging to preprod', 'Promote preprod to prod-ap']);
});

test('a secret is copied and replaced without being shown', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const secrets = { DB_PASSWORD: 'Marker-1', API_TOKEN: 'Marker-2'.repeat(40) };
  await api.fill(prod, secrets);
  await as('editor', paths.service(namespace));
  await expect.poll(() => all('button', /^Replace/)).toHaveLength(2);
  for (const [key, value] of Object.entries(secrets)) {
    await press(`Copy ${key} in prod`);
    await expect.poll(async () => navigator.clipboard.readText()).toBe(value);
  }
  // A field that is left empty changes nothing.
  for (const typed of ['', 'first', 'short', '']) {
    await press('Replace DB_PASSWORD in prod');
    const input = await find(field(/^New value of DB_PASSWORD/));
    expect(input).toHaveValue('');
    await fill(input, 'x');
    await fill(input, typed);
    await user.keyboard('{Enter}');
  }
  await press('Replace API_TOKEN in prod');
  expect((await find(first('.cm-content', dialog))).textContent).toBe('');
  await replaceCode('long', dialog);
  await press('Keep for review');
  await expectNoDialog();
  await press(/^Review/);
  await expectText(diff, 'DB_PASSWORD');
  expect(body()).not.toHaveTextContent('Marker-');
  await submitDialog();
  expect(await api.values(prod)).toEqual({ DB_PASSWORD: 'short', API_TOKEN: 'long' });
});

test('a missing value is a warning only if it is required or production lacks it', async ({ as, api, namespace }) => {
  const [dev, eu] = [`${namespace}/dev`, `${namespace}/eu`];
  await api.fill(dev, { debug: 1 });
  await api.fill(eu, { pool: 5, zone: 'a' });
  await as('editor', paths.service(namespace));
  await expectText(main, '3 keys · 3 not set everywhere');
  await expectText(the('button', 'Not set: add debug in eu'), 'Not set');

  await api.client.policies.put(eu, { label: 'Production' });
  await expectText(main, '3 keys · 1 missing value');
  await expectText(the('button', 'Missing: add debug in eu'), /^Missing$/);
  await find(the('button', 'Not set: add pool in dev'));

  await api.client.policies.put(dev, { required: ['pool'] }, { confirm: true });
  await expectText(main, '3 keys · 2 missing values');
  await find(the('button', 'Missing, required: add pool in dev'));
});

test('Enter in the cell of a missing key stores an empty value, and Escape stores nothing', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { prefix: '', suffix: '' });
  await api.fill(`${namespace}/prod`, { pool: 5 });
  await as('editor', paths.service(namespace));
  for (const [key, keystroke] of [
    ['prefix', '{Enter}'],
    ['suffix', '{Escape}'],
  ] as const) {
    await press(`Missing: add ${key} in prod`);
    await user.keyboard(keystroke);
  }
  await press(/^Review/);
  await submitDialog();
  expect(await api.values(`${namespace}/prod`)).toEqual({ pool: '5', prefix: '' });
});

test('a key is deleted in one environment, and renamed in the others', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'qa', 'prod']) await api.fill(`${namespace}/${name}`, { pool: 5, URL: `db.${name}` });
  await as('admin', paths.service(namespace));
  await choose('Menu of URL in qa', /^Delete in qa/);
  await submitDialog();
  await find(the('button', 'Not set: add URL in qa'));

  await choose('Actions for URL', /^Rename/);
  await fill('New key', 'DB');
  await submitDialog();
  await expectText(cell('DB in prod'), 'db.prod');
  await expectNo('link', 'URL');
  expect(await api.values(`${namespace}/dev`)).toEqual({ pool: '5', DB: 'db.dev' });
  expect(await api.values(`${namespace}/qa`)).toEqual({ pool: '5' });
});

test('Down leads from the filter to the first match, and a lock says what is missing and whom to ask', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.namespaces.put(prod, { owner: 'Payments team' });
  await api.fill(prod, { a: 1, pool: 5 });
  const tab = await as('viewer');
  const popup = the('dialog');
  for (const address of [paths.service(namespace), paths.namespace(prod)]) {
    await tab.visit(address);
    await fill('Filter keys', 'pool');
    await user.keyboard('{ArrowDown}');
    await expectOf(the('link', 'pool')).toHaveFocus();
    await press(/^Read-only/);
    await expectText(popup, `Editor role in ${prod}. Ask its owner, Payments team, or an administrator.`);
  }
  await api.client.namespaces.put(namespace, { owner: 'Shop team' });
  await api.client.namespaces.put(prod, { owner: '' });
  await expectText(popup, 'Ask its owner, Shop team, or an administrator.');
});

test('a key gets a row when it is added to a source that the user may not read', async ({ as, api, namespace }) => {
  const [source, prod] = [`${namespace}-shared`, `${namespace}/prod`];
  await api.fill(source, { broker: 'amqp' });
  await api.fill(prod, { pool: 5 });
  await api.client.policies.put(source, { sharedWith: [namespace] });
  await api.client.policies.put(prod, { inherits: [source] });
  const { data } = await api.client.keys.create({ name: 'consumer', role: 'viewer', scope: [namespace] });
  await as({ key: data.secret! }, paths.service(namespace));
  await expectText(the('table'), 'amqp');
  // A read at the start of the page may still find the first key.
  for (const key of ['region', 'timeout']) {
    await api.client.config.put(source, key, { value: '1' });
    await expectText(the('table'), key);
  }
});

test('masks a proposed secret, adds an environment, and restricts a key', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  for (const each of [`${namespace}/dev`, prod]) await api.fill(each, { dsn: 'db', password: 'old' });
  await api.client.changeRequests.create(prod, { title: 'Rotate', operations: [{ op: 'put', key: 'password', value: 'hunter2' }] });
  await api.client.keys.create({ name: 'loses-dsn', role: 'viewer', scope: [namespace] });
  await as('admin', paths.service(namespace));
  await find(the('link', /→ pending #1/, the('table')));
  expect(main()).not.toHaveTextContent('hunter2');

  await choose('More actions', /^Add environment/);
  await fill('Path', `${namespace}/qa`);
  await press('Create environment');
  await find(the('columnheader', /^qa/));

  await press('Actions for dsn');
  await click(the('menuitemradio', /^Restricted/));
  await expectOf(field('Restricted keys')).toHaveFocus();
  await expectText(main, 'dsn matches 2 keys');
  await confirmSettings('lose access to dsn');
});

test('a slow read finishes, and one more brings all the writes since', async ({ as, api, namespace }) => {
  const [prod, source] = [`${namespace}/prod`, `${namespace}-shared`];
  for (const one of [`${namespace}/dev`, prod]) await api.fill(one, { pool: 'first' });
  await api.fill(source, { region: 'north' });
  await api.client.policies.put(source, { sharedWith: [prod] });
  await api.client.policies.put(prod, { inherits: [source] });
  await as('editor', paths.service(namespace));
  await expectText(strip, 'live');
  await expectText(main, 'north');
  let release = (): void => undefined;
  const released = new Promise<void>((resolve) => void (release = resolve));
  let reads = 0;
  respond(/^GET .*\/compare\?/, async (send) => {
    const response = await send();
    reads += 1;
    await released;
    return response;
  });
  let inherited = '';
  respond(/\/inherited/, async (send) => {
    const response = await send();
    inherited = await response.clone().text();
    return response;
  });
  await api.fill(prod, { pool: 'second' });
  await expect.poll(() => reads).toBe(1);
  for (const pool of ['third', 'fourth', 'last']) await api.fill(prod, { pool });
  // Refreshes of a query are throttled. Two of another query outlast that pause, so only the unfinished read can prevent the next.
  for (const zone of ['west', 'south']) {
    await api.fill(source, { zone });
    await expect.poll(() => inherited).toContain(zone);
  }
  expect(reads).toBe(1);
  release();
  await expectText(cell('pool in prod'), 'last');
  await expectText(main, 'south');
  expect(reads).toBe(2);
});
