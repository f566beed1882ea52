import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { all, click, dialog, expectNoDialog, expectText, find, isDisabled, main, press, row, submitButton, the } from '../testing/page.ts';
import { submitDialog } from '../testing/steps.ts';

const test = consoleTest();

test('promotes five values from staging to production in one change, unless somebody was faster', async ({ as, api, namespace }) => {
  const [staging, production] = [`${namespace}/staging`, `${namespace}/prod`];
  const five = ['db/pool', 'feature/a', 'feature/b', 'feature/c', 'timeout'];
  await api.fill(staging, { 'db/pool': 'old' });
  await api.fill(staging, { ...Object.fromEntries(five.map((key) => [key, 'new'])), 'db/url': 'staging', same: 'x' });
  await api.fill(production, { 'db/pool': 'old', 'db/url': 'production', same: 'x', 'left/over': 'y' });
  await api.client.policies.put(production, { label: 'production', colour: 'red', own: ['db/url'] });
  await as('editor', paths.compare(staging, production));
  await find(the('button', 'db/url: Environment-specific'));
  await find(the('button', 'left/over: Only in prod'));

  // Three clicks: all that production lacks, the review, and the save.
  await click(the('checkbox', 'Select all differences shown'));
  await press('Promote 5 changes to prod');
  await expectText(dialog, 'production');
  await expectText(dialog, 'old → new');
  await api.client.config.put(production, 'db/pool', { value: 'theirs' });
  await press('Save 5 changes');
  await expectText(the('alert'), 'Somebody else has just changed db/pool');
  await expectText(dialog, 'theirs');
  expect((await api.entry(production, 'db/pool')).value).toBe('theirs');
  await press('Save 5 changes');
  await expectNoDialog();
  const saved = await Promise.all(five.map(async (key) => api.entry(production, key)));
  expect(new Set(saved.map(({ value, version }) => `${value} ${version}`)).size).toBe(1);
  expect((await api.entry(production, 'db/url')).value).toBe('production');
});

test('a viewer can select nothing to promote, and is told why', async ({ as, api, namespace }) => {
  for (const name of ['staging', 'prod']) await api.fill(`${namespace}/${name}`, { pool: name });
  await as('viewer', paths.compare(`${namespace}/staging`, `${namespace}/prod`));
  await find(the('button', 'pool: Different'));
  await expectText(main, 'you need the Editor role');
  expect(all('checkbox')).toEqual([]);
});

test('a promotion skips detected secrets, and its review masks the secret field of a document and asks about it', async ({
  as,
  api,
  namespace,
}) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  await api.fill(staging, { APP_KEY: '0f1e2d3c4b5a69788796a5b4', PASSWORD: 'hunter1', LOGIN: 'app/hunter1', name: 'shop' });
  await api.client.config.put(staging, 'db', { type: 'yaml', value: 'pool: 5000\npassword: hunter2\n' });
  await api.client.config.put(prod, 'db', { type: 'yaml', value: 'pool: 5\npassword: hunter3\n' });
  const tab = await as('editor');
  for (const address of [paths.namespace(staging), paths.namespace(namespace), paths.compare(staging, prod)]) {
    await tab.visit(address);
    await expectText(the('table'), 'shop');
    expect(the('table')()).not.toHaveTextContent(/hunter|0f1e/);
  }
  await click(the('checkbox', 'Select all differences shown'));
  await find(the('button', /^Promote 1/));
  for (const key of [/APP_KEY/, /LOGIN/, /PASSWORD/]) expect(the('checkbox', key)()).not.toBeChecked();
  await click(the('checkbox', /\bdb\b/));
  await press(/^Promote 2/);
  await expectText(dialog, 'pool: 5000');
  await expectText(dialog, 'password: ******** (changed)');
  expect(dialog()).not.toHaveTextContent('hunter');

  // The document's password needs a confirmation of its own, and again after the target has changed.
  const consent = the('checkbox', `Copy the secret fields of db to ${prod}`);
  expect(submitButton()).toSatisfy(isDisabled);
  await click(consent);
  await api.client.config.put(prod, 'db', { value: 'pool: 5\npassword: hunter4\n' });
  await press('Save 2 changes');
  await expectText(dialog, 'Somebody else has just changed db');
  expect(consent()).not.toBeChecked();
  await click(consent);
  await submitDialog();
  expect(await api.values(prod)).toEqual({ db: 'pool: 5000\npassword: hunter2\n', name: 'shop' });
});

test('select all leaves out and lists marked keys in any state, and ignores who wrote a value first', async ({ as, api, namespace }) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  await api.fill(prod, { old: 'x', pool: '5', port: 80 });
  await api.fill(staging, { fake: 'on', pool: '5', port: '8080' });
  await api.fill(staging, { pool: '20' });
  await api.client.policies.put(staging, { own: ['fake', 'port'] });
  await as('editor', paths.compare(staging, prod));
  await expectText(main, 'Select all leaves out deletions (old), environment-specific keys (fake, port).');
  await expectText(row('fake'), 'environment-specific');
  expect(the('button', 'Promote to prod')()).toSatisfy(isDisabled);
  await click(the('checkbox', 'Select all differences shown'));
  await press('Promote 1 change to prod');
  await submitDialog();
  expect(await api.values(prod)).toEqual({ old: 'x', pool: '20', port: '80' });
  await click(the('checkbox', 'Select fake'));
  await press('Promote 1 change to prod');
  await expectText(dialog, 'This key is marked as environment-specific.');
});

test.for([
  ['admin', '1 difference ·', 'Values differ'],
  ['editor', '2 not compared ·', 'Not compared'],
] as const)(
  'Compare and the table of a service tell an %s the same about restricted values',
  async ([role, summary, mark], { as, api, namespace }) => {
    await api.client.policies.put(namespace, { restricted: ['pin', 'code'] });
    for (const name of ['staging', 'prod']) await api.fill(`${namespace}/${name}`, { pin: name, code: 'equal' });
    const tab = await as(role, paths.compare(`${namespace}/staging`, `${namespace}/prod`));
    await expectText(main, summary);
    expect(main()).not.toHaveTextContent('No differences');
    await tab.visit(paths.service(namespace));
    await expectText(row('pin'), mark);
  },
);
