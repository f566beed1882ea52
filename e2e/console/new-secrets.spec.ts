import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Locator } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import type { Api } from '../support/api.ts';
import { expect, test } from '../support/fixtures.ts';

const PASSWORD = 'hunter2-marker';

/** Creates the default key of Connect, and returns the environment that its default command gives to a program. */
async function runAsOffered(dialog: Locator): Promise<string> {
  await dialog.getByRole('button', { name: 'Create read-only key' }).click();
  await expect(dialog).toContainText('export CONFMAN_KEY=');
  const lines = await Promise.all(
    ['credentials', 'confman run'].map(async (name) => dialog.getByRole('figure', { name }).locator('pre').innerText()),
  );
  const options = { cwd: join(import.meta.dirname, '..', '..'), env: { ...process.env, XDG_STATE_HOME: test.info().outputPath('state') } };
  return (await promisify(execFile)('sh', ['-c', `${lines.join('\n')} | grep ^DB_`], options)).stdout;
}

async function restrictedIn(api: Api, path: string): Promise<readonly string[] | undefined> {
  return (await api.client.policies.get(path, { consistency: 'linearizable' })).data.own?.policy?.restricted;
}

// A restriction anywhere changes how other tests' searches run.
test.afterEach(async ({ api, namespace }) => {
  for (const { path } of (await api.client.policies.list({ consistency: 'linearizable' })).data.items)
    if (path.startsWith(`${namespace}/`)) await api.client.policies.delete(path, { confirm: path });
});

test('the defaults of New service and Connect start a program with its password, which a viewer cannot read', async ({
  as,
  api,
  namespace,
}) => {
  const settings = { MAX_TOKENS: '4096', PASSWORD_LOGIN_ENABLED: 'false', OAUTH_TOKEN_URL: 'https://id.example.com/token' };
  const file = Object.entries({ ...settings, DB_PASSWORD: PASSWORD }).map(([key, value]) => `${key}=${value}\n`);
  const page = await as('admin', { at: paths.home, closed: true });
  const { dialog } = new ServicePage(page);
  await page.getByRole('button', { name: 'New service' }).click();
  await dialog.getByLabel('Name', { exact: true }).fill(namespace);
  await dialog.getByRole('textbox', { name: /^Document/ }).fill(file.join(''));
  await expect(dialog.getByRole('checkbox', { name: 'DB_PASSWORD' })).toBeChecked();
  await dialog.getByRole('button', { name: 'Create service' }).click();
  expect(await runAsOffered(dialog)).toBe(`DB_PASSWORD=${PASSWORD}\n`);

  const { url } = api.cluster.node('n1');
  const viewer = createClient({ endpoints: [url], key: await api.keyAt(url, 'viewer') });
  await expect(viewer.config.get(`${namespace}/dev`, 'DB_PASSWORD')).rejects.toMatchObject({ code: 'reveal-required' });
  for (const name of ['staging', 'prod']) expect(await api.values(`${namespace}/${name}`)).toEqual(settings);
  expect(await restrictedIn(api, `${namespace}/prod`)).toEqual(['DB_PASSWORD']);
});

test('the key of Connect reveals an inherited password', async ({ as, api, namespace }) => {
  const [prod, shared] = [`${namespace}/prod`, `${namespace}/shared`];
  await api.fill(shared, { DB_PASSWORD: PASSWORD });
  await api.fill(prod, { POOL: 5 });
  await api.client.policies.put(shared, { sharedWith: [prod], restricted: ['DB_PASSWORD'] });
  await api.client.policies.put(prod, { inherits: [shared] });
  const page = await as('admin', { at: paths.namespace(prod), closed: true });
  await page.getByRole('button', { name: 'Connect', exact: true }).click();
  expect(await runAsOffered(new ServicePage(page).dialog)).toBe(`DB_PASSWORD=${PASSWORD}\n`);
});

test.describe('where production restricts a secret', () => {
  test.beforeEach(async ({ api, namespace }) => {
    await api.client.policies.put(`${namespace}/prod`, { restricted: ['DB_PASSWORD'], label: 'production' });
    for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { DB_PASSWORD: `${name}-${PASSWORD}` });
  });

  test('new and renamed secrets are restricted there, and only there', async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    const page = await as('admin', { at: paths.service(namespace) });
    const { dialog, save } = new ServicePage(page);
    await page.getByRole('button', { name: 'New key' }).click();
    await dialog.getByLabel('Key', { exact: true }).fill('STRIPE_SECRET');
    for (const name of ['dev', 'prod']) await dialog.getByLabel(`Value in ${name}`).fill(`stripe-${name}`);
    await expect(dialog.getByRole('list', { name: `Changes in ${prod}` })).toContainText('Restricted');
    await save.click();
    await expect(dialog).toBeHidden();

    await page.getByRole('button', { name: 'Actions for DB_PASSWORD', exact: true }).click();
    await page.getByRole('menuitem', { name: 'Rename' }).click();
    await dialog.getByLabel('New key').fill('DB_LOGIN');
    await dialog.getByRole('button', { name: /^Rename/ }).click();
    await expect(dialog).toBeHidden();

    await page.goto(paths.newEntry(prod, 'TLS_SECRET'));
    await new EntryPage(page).replaceValue('long-text');
    await page.keyboard.press('ControlOrMeta+s');
    await save.click();
    await expect(page.getByRole('button', { name: 'Replace' })).toBeVisible();

    const pages = new ConfigPages(page);
    await pages.open(prod);
    await pages.choose('Import');
    await dialog.getByRole('textbox', { name: /^Document/ }).fill('MAIL_TOKEN=abc\nTOKEN_HEADER=x-auth\nMAX_TOKENS=9\n');
    await dialog.getByRole('checkbox', { name: /^Restrict TOKEN_HEADER/ }).uncheck();
    await dialog.getByRole('button', { name: /^Import 3/ }).click();
    await expect(dialog).toBeHidden();
    expect(await restrictedIn(api, prod)).toEqual(['DB_PASSWORD', 'STRIPE_SECRET', 'DB_LOGIN', 'TLS_SECRET', 'MAIL_TOKEN']);
    expect(await restrictedIn(api, `${namespace}/dev`)).toBeUndefined();
    expect(await api.values(prod)).toMatchObject({ DB_LOGIN: `prod-${PASSWORD}`, TLS_SECRET: 'long-text' });

    await pages.choose('Duplicate namespace');
    await dialog.getByLabel('New path').fill(`${prod}-us`);
    await expect(dialog.getByText('Rules that are not copied: label', { exact: true })).toBeVisible();
    await expect(dialog).toContainText('Include secrets (6 left out)');
    await dialog.getByLabel('Include secrets').check();
    await dialog.getByRole('button', { name: /^Duplicate/ }).click();
    await expect(page).toHaveURL(paths.namespace(`${prod}-us`));
    expect(await restrictedIn(api, `${prod}-us`)).toEqual(await restrictedIn(api, prod));
  });

  test('restoring a revision of it is audited as a restore', async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    await api.client.config.delete(prod, 'DB_PASSWORD');
    const page = await as('admin', { at: paths.deleted(prod) });
    const { dialog } = new ServicePage(page);
    await page.getByRole('button', { name: /^Restore/ }).click();
    await dialog.locator('[type=submit]').click();
    await expect(dialog).toBeHidden();
    expect(await api.client.audit({ namespace: prod, action: 'config.restored', consistency: 'linearizable' }).all()).toHaveLength(1);
  });

  test('an editor is told what is not restricted, and saves nothing if a restriction has just gone', async ({ as, api, namespace }) => {
    const prod = `${namespace}/prod`;
    const page = await as('editor', { at: paths.service(namespace), closed: true });
    const { dialog, save } = new ServicePage(page);
    await page.getByRole('button', { name: 'New key' }).click();
    await dialog.getByLabel('Key', { exact: true }).fill('STRIPE_SECRET');
    await dialog.getByLabel('Value in prod').fill('stripe-prod');
    await expect(dialog.getByText(`Not restricted: STRIPE_SECRET in ${prod}`)).toBeInViewport();

    await api.client.policies.put(prod, { restricted: ['DB_PASSWORD', 'STRIPE_SECRET'] });
    await expect(dialog.getByRole('list', { name: `Changes in ${prod}` })).toContainText('Restricted');
    await page.route(/\/api\/v1\/(?!.*dryRun)/, async (route) => {
      if (route.request().postData()?.includes('stripe-prod') === true)
        await api.client.policies.put(prod, { restricted: ['DB_PASSWORD'] });
      await route.continue();
    });
    await save.click();
    await expect(dialog.getByRole('alert')).toContainText(/Not saved.*restricted/);
    expect(await api.values(prod)).not.toHaveProperty('STRIPE_SECRET');
  });
});
