import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('creates a service from a pasted file, and its snippets work as copied', async ({ as, api, namespace }, info) => {
  const page = await as('admin', { at: paths.home, closed: true });
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  const { dialog } = new ConfigPages(page);
  await page.getByRole('button', { name: 'New service' }).click();
  await dialog.getByLabel('Name', { exact: true }).fill(namespace);
  await dialog.getByRole('textbox', { name: /^Document/ }).fill('# Connections per instance\nPOOL=5\nBETA=true\nZIP=007\n');
  await expect(dialog).toContainText('New 3');
  await dialog.getByRole('checkbox', { name: 'Same as dev in prod' }).check();
  await expectAccessible(page, 'dialog');
  await dialog.getByRole('button', { name: 'Create service' }).click();
  await dialog.getByRole('button', { name: 'Create read-only key' }).click();
  await expect(dialog).toContainText('export CONFMAN_KEY=');
  await expectAccessible(page, 'dialog');
  expect(await api.entry(`${namespace}/prod`, 'POOL')).toMatchObject({ type: 'number', description: 'Connections per instance' });
  expect(await api.entry(`${namespace}/prod`, 'ZIP')).toMatchObject({ type: 'text' });
  expect((await api.client.policies.get(`${namespace}/prod`)).data.inForce.label?.value).toBe('production');

  await api.fill(`${namespace}-shared`, { BROKER: 'amqp://one' });
  await api.client.policies.put(`${namespace}-shared`, { sharedWith: [namespace] });
  await api.client.policies.put(`${namespace}/dev`, { inherits: [`${namespace}-shared`] });
  for (const { url } of api.cluster.nodes) await api.keyAt(url, 'viewer');
  const copy = async (name: string): Promise<string> => {
    if (name !== 'credentials') await dialog.getByRole('tab', { name }).click();
    await dialog.getByRole('button', { name: `Copy ${name}` }).click();
    return page.evaluate(async () => navigator.clipboard.readText());
  };
  const credentials = await copy('credentials');
  const options = { cwd: join(import.meta.dirname, '..', '..'), env: { ...process.env, XDG_STATE_HOME: info.outputPath('state') } };
  const shell = async (script: string): Promise<string> =>
    (await promisify(execFile)('sh', ['-c', `${credentials}\n${script}`], options)).stdout;
  expect(await shell(`${await copy('confman run')} | grep ^POOL`)).toBe('POOL=5\n');
  expect(await shell(await copy('curl'))).toMatch(/"value":"amqp:\/\/one".*"value":"007"/s);
  // In a checkout, the package is this module.
  const program = (await copy('Node.js client')).replace('@confman/client', './lib/client/node/index.ts');
  expect(await shell(`node --import tsx --input-type=module <<'END'\n${program}\nEND`)).toBe(
    'BROKER amqp://one\nBETA true\nPOOL 5\nZIP 007\n',
  );
});

test('the first load of an entry list has less than 255 kB of gzipped JavaScript', async ({ as, api, namespace }, info) => {
  await api.fill(namespace, { pool: 5 });
  const page = await as('admin', { at: paths.namespace(namespace) });
  await expect(new Shell(page).strip).toContainText('live');
  const scripts = await page.evaluate(() =>
    performance
      .getEntriesByType('resource')
      .map(({ name }) => name)
      .filter((name) => new URL(name).pathname.endsWith('.js')),
  );
  let bytes = 0;
  for (const url of new Set(scripts)) bytes += gzipSync(await (await page.request.get(url)).body()).length;
  info.annotations.push({ type: 'bytes', description: String(bytes) });
  expect(bytes).toBeGreaterThan(0);
  expect(bytes).toBeLessThan(255_000);
});
