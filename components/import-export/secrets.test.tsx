import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  choose,
  click,
  dialog,
  expectNoDialog,
  expectText,
  fill,
  find,
  isDisabled,
  press,
  submitButton,
  the,
} from '../testing/page.ts';
import { catchDownload } from '../testing/steps.ts';

const test = consoleTest();

const DOCUMENT = the('textbox', /^Document/);
/** Neither this value nor its key looks like a credential. */
const SECRET = 'plum';
const EXPORT = `license=${SECRET}\nlevel=debug\n# confman-restricted = "license"\n`;
const MANIFEST = `apiVersion: v1\nkind: Secret\nstringData: {license: ${SECRET}}\n`;

test("an administrator's export is restricted again where it is imported", async ({ as, api, namespace }) => {
  const [prod, staging] = [`${namespace}/prod`, `${namespace}/staging`];
  await api.client.policies.put(prod, { restricted: ['license'] });
  await api.fill(prod, { license: SECRET });
  await api.fill(staging, { level: 'debug' });
  const tab = await as('admin', paths.namespace(prod));
  const download = catchDownload();
  await choose('More actions', /^Export/);
  await press('Download');
  const content = await download();

  await tab.visit(paths.namespace(staging));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, content);
  expect(await find(the('checkbox', `Restrict license in ${staging}`))).toBeChecked();
  await press(/^Import 1 key/);
  await expectNoDialog();
  expect((await api.client.config.get(staging, 'license', { restricted: 'omit' })).data.restricted).toBe(true);
});

test('a value that a policy masks stays masked in the review of its import elsewhere', async ({ as, api, namespace }) => {
  const [prod, staging] = [`${namespace}/prod`, `${namespace}/staging`];
  await api.client.policies.put(prod, { secret: ['license'] });
  await api.fill(prod, { license: SECRET, level: 'verbose' });
  await api.fill(staging, { other: 1 });
  const tab = await as('editor', paths.namespace(prod));
  const download = catchDownload();
  await choose('More actions', /^Export/);
  await press('Download');
  const content = await download();

  await tab.visit(paths.namespace(staging));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, content);
  await expectText(the('list', `Changes in ${staging}`), 'verbose');
  expect(the('list', `Changes in ${staging}`)()).not.toHaveTextContent(SECRET);
});

test("an editor cannot expose an export's secret, and that of another system only with consent", async ({ as, api, namespace }) => {
  await api.fill(namespace, { other: 1 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, EXPORT);
  await expectText(dialog, 'license is restricted where it was exported');
  expect(the('list', /^Changes in/)()).not.toHaveTextContent(SECRET);
  expect(all('checkbox', 'Store it anyway')).toEqual([]);
  expect(isDisabled(submitButton)).toBe(true);

  await fill(DOCUMENT, MANIFEST);
  await expectText(dialog, 'license is a secret in Kubernetes');
  await click(the('checkbox', 'Store it anyway'));
  await press(/^Import 1 key/);
  await expectNoDialog();
  expect(await api.values(namespace)).toEqual({ other: '1', license: SECRET });
});

test('a comment describes no restricted key', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['license'] });
  await api.fill(namespace, { other: 1 });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(DOCUMENT, `# was ${SECRET}\nlicense=new\n# How much is logged\nlevel=debug\n`);
  await expectText(dialog, 'Description: How much is logged');
  expect(dialog()).not.toHaveTextContent('Description: was');
  await press(/^Import 2 keys/);
  await expectNoDialog();
  expect((await api.entry(namespace, 'license')).description).toBeUndefined();
});

test('New service restricts the secrets of an export, and no comment describes one', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}-other`, { pool: 1 });
  await as('admin', paths.home);
  await press('New service');
  await fill('Name', namespace);
  await fill(DOCUMENT, `# was ${SECRET}\n${EXPORT}`);
  expect(await find(the('switch', 'license is secret'))).toBeChecked();
  await press('Create service');
  await find(the('button', 'Create read-only key'));
  const { data } = await api.client.config.get(`${namespace}/dev`, 'license', { restricted: 'omit' });
  expect([data.restricted, data.description]).toEqual([true, undefined]);
});
