import { expect } from 'vitest';
import { paths } from '../../shell/paths.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { refusal, respond } from '../../testing/faults.ts';
import {
  all,
  body,
  choose,
  click,
  dialog,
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
import { expectOf, submitDialog } from '../../testing/steps.ts';

const test = consoleTest();

const DOCUMENT = the('textbox', /^Document/);

test('the switches of New service decide for every environment, and Connect names the secrets that one lacks', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(`${namespace}-other`, { pool: 1 });
  const tab = await as('admin', paths.home);
  await press('New service');
  await fill('Name', namespace);
  await fill('Environments', 'prod, dev');
  await fill(DOCUMENT, 'PIN=1234\nDB_PASSWORD=hunter2\nMAX_TOKENS=4096\nPASSWORD_LOGIN=false\nTOKEN_HEADER=x-auth\n');
  await click(the('switch', 'PIN is secret'));
  await click(the('switch', 'TOKEN_HEADER is secret'));
  await expectText(the('table'), /PIN.*Restricted.*DB_PASSWORD.*Restricted.*MAX_TOKENS.*Plain.*LOGIN.*Plain.*HEADER.*Masked/);
  await expectText(dialog, 'restricted in every environment');
  await click(the('checkbox', 'Same as dev in prod'));
  expect(all('list', /^Changes in/)).toEqual([]);
  await press('Create service');
  await find(the('button', 'Create read-only key'));
  await select('Environment', `${namespace}/prod`);
  await expectText(dialog, 'Secrets missing in prod: DB_PASSWORD, PIN');
  await api.fill(`${namespace}/prod`, { PIN: 5678 });
  await expectText(dialog, /Secrets missing in prod: DB_PASSWORD, TOKEN_HEADER/);

  const plain = { MAX_TOKENS: '4096', PASSWORD_LOGIN: 'false' };
  expect(await api.values(`${namespace}/prod`)).toEqual({ ...plain, PIN: '5678' });
  expect(await api.values(`${namespace}/dev`)).toEqual({ ...plain, PIN: '1234', DB_PASSWORD: 'hunter2', TOKEN_HEADER: 'x-auth' });
  await api.fill(`${namespace}/later`, { PIN: 1 });
  expect((await api.client.config.get(`${namespace}/later`, 'PIN', { restricted: 'omit' })).data.restricted).toBe(true);
  await tab.visit(paths.service(namespace));
  await expectText(the('table'), '4096');
  expect(the('table')()).not.toHaveTextContent('x-auth');
  await find(the('switch', /PASSWORD_LOGIN in prod/));
});

test('New service leaves production empty and exempts no key, so a later credential is a secret', async ({ as, api, namespace }) => {
  const [dev, staging, prod] = [`${namespace}/dev`, `${namespace}/staging`, `${namespace}/prod`];
  const local = { DATABASE_URL: 'postgres://postgres:postgres@localhost/app', MAX_TOKENS: '4096', POOL: '5' };
  await api.fill(`${namespace}-other`, { pool: 1 });
  const tab = await as('admin', paths.home);
  await press('New service');
  await fill('Name', namespace);
  await fill(DOCUMENT, `DATABASE_URL=${local.DATABASE_URL}\nMAX_TOKENS=4096\nPOOL=5\n`);
  await click(the('switch', 'DATABASE_URL is secret'));
  await fill('POOL in prod', 'auto');
  await expectText(dialog, 'A secret is saved only where you enter it.');
  await press('Create service');
  await find(the('button', 'Create read-only key'));
  expect(await Promise.all([dev, staging, prod].map(async (one) => api.values(one)))).toEqual([
    local,
    { MAX_TOKENS: '4096', POOL: '5' },
    { POOL: 'auto' },
  ]);
  expect(await api.entry(dev, 'POOL')).toMatchObject({ type: 'text' });
  expect((await api.client.policies.get(prod)).data.inForce.secret).toEqual([]);
  expect(await api.client.audit({ namespace, action: 'policy.weakened' }).all()).toEqual([]);

  await api.fill(prod, { DATABASE_URL: 'postgres://app:hunter2@db/app' });
  await tab.visit(paths.namespace(prod));
  await find(the('button', 'Show the value of DATABASE_URL'));
});

test('New service shares the values of production with no other environment', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}-other`, { pool: 1 });
  await as('admin', paths.home);
  await press('New service');
  await fill('Name', namespace);
  await fill(DOCUMENT, 'HOST=db.internal\nNOTE=\n');
  await select('The file has the values of', 'prod');
  await press('Create service');
  await find(the('button', 'Create read-only key'));
  const stored = await Promise.all(['dev', 'staging', 'prod'].map(async (name) => api.values(`${namespace}/${name}`)));
  expect(stored).toEqual([{}, {}, { HOST: 'db.internal', NOTE: '' }]);
});

test('New service leaves the environments that exist as they are, and says so', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { DB_PASSWORD: 'hunter2' });
  const tab = await as('admin', paths.home);
  await press('New service');
  await fill('Name', namespace);
  await fill('Environments', 'prod');
  await fill(DOCUMENT, 'DB_PASSWORD=other\n');
  await expectText(dialog, 'restricted in prod only.');
  await press('Create service');
  await find(the('button', 'Create read-only key'));

  await tab.visit(paths.service(namespace));
  await press('Actions for DB_PASSWORD');
  await expectText(the('menu'), /Plain.*Masked \(dev\).*Restricted \(prod\)/);
  for (const item of all('menuitemradio')) expect(item).not.toBeChecked();
  await click(the('menuitemradio', /^Plain/));
  await expectText(body, 'DB_PASSWORD stays restricted in prod.');
  await expectText(the('table'), 'hunter2');
});

test('a new service that stops halfway says what exists, is protected, and resumes', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}-other`, { pool: 1 });
  await as('admin', paths.home);
  const start = async (): Promise<void> => {
    await press('New service');
    await fill('Name', namespace);
    await fill(DOCUMENT, 'POOL=5\n');
    await expectText(dialog, 'New 1');
    await press('Create service');
  };
  let heal = respond(/^(?!GET|.*dryRun).*\/policy/, () => refusal());
  await start();
  await expectText(the('alert'), 'Not saved');
  await expect(api.client.namespaces.get(`${namespace}/prod`)).rejects.toMatchObject({ status: 404 });
  heal();

  heal = respond(/^(?!GET|.*dryRun).*\/staging/, () => refusal());
  await press('Try again');
  await expectText(dialog, `Protected ${namespace}/prod. Created ${namespace}/dev.`);
  await expectText(the('alert'), 'Not saved');
  heal();
  await press('Cancel');
  await start();
  await expectText(dialog, 'Connect an application');
  for (const name of ['dev', 'staging']) expect(await api.values(`${namespace}/${name}`)).toEqual({ POOL: '5' });
  expect((await api.client.policies.get(`${namespace}/prod`)).data.own?.policy).toMatchObject({ protected: true });
});

test('marks and describes a key, and a rename of its namespace keeps both', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  await api.fill(dev, { licence: 'ABC-1' });
  await api.fill(`${namespace}/staging`, { licence: 'trial' });
  const tab = await as('admin', paths.entry(dev, 'licence'));
  await find(the('link', /^staging ?trial/));
  await press('Edit description');
  await fill(the('textbox', 'Description'), 'Renewed in May');
  await press(/^Save/);
  await expect.poll(async () => api.entry(dev, 'licence')).toMatchObject({ description: 'Renewed in May', revision: 1 });

  await tab.visit(paths.namespace(dev));
  await press('Actions for licence');
  await click(the('menuitemradio', /^Masked/));
  await expectOf(the('table')).not.toHaveTextContent('ABC-1');
  await choose('More actions', /^Rename namespace/);
  await fill('New path', prod);
  await submitDialog();
  await expect.poll(() => tab.address).toBe(paths.namespace(prod));
  await find(the('button', 'Show the value of licence'));
  expect(await api.entry(prod, 'licence')).toMatchObject({ value: 'ABC-1', description: 'Renewed in May' });
  await expect(api.values(dev)).rejects.toMatchObject({ code: 'namespace-not-found' });
  await click(the('link', 'History'));
  await find(the('link', `Earlier history under ${dev}`));
});

test('a rename of a namespace names the rules of its old parent', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/dev`, { pool: 5 });
  await api.client.policies.put(namespace, { schemas: [{ keys: 'pool', schema: { maximum: 100 } }], secret: ['pool'] });
  await as('admin', paths.namespace(`${namespace}/dev`));
  await choose('More actions', /^Rename namespace/);
  await fill('New path', `${namespace}-new/dev`);
  await expectText(dialog, `Rules that are not carried over: schema (${namespace}-new/dev)`);
});

test('edits and deletes a namespace, and says what goes with it', async ({ as, api, namespace }) => {
  await api.fill(namespace, { only: 'x' });
  const tab = await as('admin', paths.namespace(namespace));
  await choose('More actions', /^Edit description and owner/);
  await fill(/^Who is responsible/, 'team-a');
  await submitDialog();
  await expectText(main, 'Owner: team-a');

  await choose('More actions', /^Delete namespace/);
  await expectText(dialog, 'This also deletes its 1 key');
  expect(submitButton()).toSatisfy(isDisabled);
  await fill(the('textbox'), namespace);
  await submitDialog();
  await expect.poll(() => tab.address).toBe(paths.home);
  await expect.poll(() => document.querySelector(`nav a[title="${namespace}"]`)).toBeNull();
  await expect(api.client.namespaces.get(namespace)).rejects.toMatchObject({ code: 'namespace-not-found' });
});
