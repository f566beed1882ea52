import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { all, click, dialog, expectNoDialog, expectText, find, main, press, row, the } from '../testing/page.ts';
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

test('a promotion skips detected secrets, and its review hides only the secret field of a document', async ({ as, api, namespace }) => {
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
});

test('select all leaves out what the target has set or deleted, and the page says why', async ({ as, api, namespace }) => {
  const [staging, prod] = [`${namespace}/staging`, `${namespace}/prod`];
  for (const one of [staging, prod]) await api.fill(one, { debug: 'on', host: 'staging-db', pool: '5' });
  await api.fill(prod, { host: 'prod-db' });
  await api.fill(staging, { pool: '20' });
  await as('editor', paths.compare(staging, prod));
  await expectText(row('host'), 'prod-dbset here');
  await api.client.config.delete(prod, 'debug');
  await expectText(row('debug'), 'deleted here');
  await expectText(main, `Select all skips 2 keys that ${prod} has set or deleted: history does not show`);
  await click(the('checkbox', 'Select all differences shown'));
  await press('Promote 1 change to prod');
  await submitDialog();
  expect(await api.values(prod)).toEqual({ host: 'prod-db', pool: '20' });
  await click(the('checkbox', 'Select host'));
  await press('Promote 1 change to prod');
  await expectText(dialog, 'staging-db');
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
