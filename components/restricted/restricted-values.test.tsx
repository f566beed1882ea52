import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  body,
  choose,
  click,
  dialog,
  editor,
  eventually,
  expectNo,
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
} from '../testing/page.ts';

const test = consoleTest();

const MARKER = 'hunter2-marker';
const consent = the('checkbox', /anyway/);

/** A review is also disabled while it checks. So the consent is withdrawn once, after the checks have ended. */
async function giveRequiredConsent(): Promise<void> {
  expect(await find(consent)).not.toBeChecked();
  await click(consent);
  await findEnabled(submitButton);
  await click(consent);
  expect(isDisabled(submitButton)).toBe(true);
  await click(consent);
}

test.beforeEach(async ({ api, namespace }) => {
  await api.client.policies.put(namespace, { restricted: ['pin*'] });
  await api.fill(`${namespace}/dev`, { pin: `${MARKER}-dev` });
  await api.fill(`${namespace}/prod`, { host: 'db', pin: MARKER, 'pin-old': MARKER });
});

test('no page with values loads a restricted one, and Reveal fetches one', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { version } = (await api.client.config.delete(prod, 'pin-old')).data;
  await api.client.changeRequests.create(prod, { title: 'Rotate', operations: [{ op: 'put', key: 'pin', value: `${MARKER}-new` }] });
  const reveals = async (): Promise<unknown> => api.client.audit({ namespace, subtree: true, action: 'secret.revealed' }).all();
  const tab = await as('admin');
  for (const address of [
    paths.service(namespace),
    paths.namespace(prod),
    paths.text(prod),
    paths.deleted(prod),
    paths.change(prod, version),
    paths.history(prod, 'pin'),
    paths.compare(`${namespace}/dev`, prod),
    paths.search('pin'),
    paths.request({ namespace: prod, number: 1 }),
    paths.entry(prod, 'pin'),
  ]) {
    await tab.visit(address);
    await expectText(main, address === paths.text(prod) ? '••••' : 'Restricted');
    expect(tab.serverData + body().innerHTML, address).not.toContain(MARKER);
  }
  expect(await reveals()).toEqual([]);

  const value = the('region', 'Value of revision 1');
  await press(/^Reveal/, value);
  await expectText(value, MARKER);
  expect(await reveals()).toMatchObject([{ key: 'pin', newRevision: 1 }]);
});

test('a value leaves every open page once it is restricted', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const tab = await as('admin');
  const pages: readonly ((key: string, version: string) => string)[] = [
    () => paths.namespace(prod),
    () => paths.text(prod),
    () => paths.deleted(prod),
    (_, version) => paths.change(prod, version),
    (key) => paths.history(prod, key),
    () => paths.compare(`${namespace}/dev`, prod),
    () => paths.search('code'),
  ];
  for (const [at, addressOf] of pages.entries()) {
    await api.client.policies.put(namespace, { restricted: ['pin*'] }, { confirm: true });
    // Each page gets new values, because history masks those that have been restricted.
    const [key, value] = [`code${at}`, `open-marker-${at}`];
    const { version } = (await api.client.config.put(prod, key, { value })).data;
    await api.client.config.put(prod, `${key}-old`, { value });
    await api.client.config.delete(prod, `${key}-old`);
    const address = addressOf(key, version);
    await tab.visit(address);
    await expectText(main, value);
    const reads = tab.requests.length;
    await api.client.policies.put(namespace, { restricted: ['pin*', 'code*'] });
    await eventually(() => expect(main().innerHTML, address).not.toContain('open-marker'));
    // A mask alone would leave the value in the cache.
    await eventually(() => {
      expect(
        tab.requests.slice(reads).filter((one) => /\/(?:entries|keys|config|deleted|search)/.test(one.address)),
        address,
      ).not.toEqual([]);
      expect(all('button', /^Show the value of code/), address).toEqual([]);
    });
  }
});

test('the menu of a restricted key does not offer to unmask it', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { password: MARKER });
  await as('admin', paths.service(namespace));
  for (const [key, current, offered] of [
    ['password', /^Masked.*only from onlookers/, 3],
    ['pin', /^Restricted.*by pin\* in the settings/, 1],
  ] as const) {
    await press(`Actions for ${key}`);
    await expectText(() => all('menuitemradio').find((item) => item.getAttribute('aria-checked') === 'true')!, current);
    expect(all('menuitemradio')).toHaveLength(offered);
    await user.keyboard('{Escape}');
    await expectNo('menu');
  }
});

test('a promotion that would expose a restricted value waits for consent', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.policies.put(prod, { restricted: ['code'] });
  await api.fill(prod, { code: MARKER });
  await as('admin', paths.compare(prod, `${namespace}/dev`));
  await click(the('checkbox', /\bcode\b/));
  await press(/^Promote 1/);
  await click(the('checkbox', /^Restrict code/));
  await expectText(dialog, 'Not restricted');
  await expectText(dialog, `restricted value of code in ${prod}`);
  await giveRequiredConsent();
});

test('the revert of a request waits for consent if its secret is no longer restricted', async ({ as, api, namespace }) => {
  const { changeRequests, policies } = api.client;
  const { data: request } = await changeRequests.create(`${namespace}/prod`, {
    title: 'Remove',
    operations: [{ op: 'delete', key: 'pin' }],
  });
  await changeRequests.publish(request, { iteration: 1 });
  await policies.put(namespace, {}, { confirm: true });
  await as('admin', paths.request(request));
  await press(/^Revert/);
  await expectText(dialog, 'pin was restricted when it had this value');
  expect(dialog().innerHTML).not.toContain(MARKER);
  await giveRequiredConsent();
});

test('an import saves an exposed or encrypted value only with consent', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.policies.put(prod, { restricted: ['db/code'] }, { confirm: true });
  await as('admin', paths.namespace(prod));
  await choose('More actions', /^Import/);
  for (const [text, reason] of [
    ['db:\n  code: abc\n', 'db/code is restricted as a key'],
    ['SEALED={cipher}682bc583\nTOKEN=\nTOKEN=${TOKEN:-x}\n', 'SEALED is still encrypted'],
  ] as const) {
    await fill(the('textbox', /^Document/), text);
    await expectText(dialog, reason);
    await giveRequiredConsent();
  }
  await expectText(dialog, "uses a variable's default");
  await click(submitButton);
  await expectNoDialog();
  expect((await api.entry(prod, 'SEALED')).value).toBe('{cipher}682bc583');
});

test('the editor saves a document with a restricted field only with consent', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.client.policies.put(prod, { restricted: ['db/code'] }, { confirm: true });
  await api.fill(prod, { db: 'pool: 1' });
  await as('admin', paths.entry(prod, 'db'));
  await fill(editor('Value'), 'code: abc');
  await findEnabled(the('button', /^Review/));
  await user.keyboard('{Control>}s{/Control}');
  await expectText(dialog, 'db/code is restricted as a key');
  await giveRequiredConsent();
  await click(submitButton);
  await expectNoDialog();
  expect((await api.entry(prod, 'db')).value).toBe('code: abc');
});

test('an editor replaces a value, and only an administrator can bring the old one back', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await as('editor', paths.entry(prod, 'pin'));
  await find(the('button', /^Replace/));
  expect(all('button', 'Reveal')).toEqual([]);
  await press(/^Replace/);
  await fill(/^New value/, 'rotated');
  await user.keyboard('{Escape}');
  await press('Keep editing');
  await press(/^Save/);
  await press('Undo');
  await expectText(dialog, 'reveal permission');
  const { value, version } = await api.entry(prod, 'pin');
  expect(value).toBe('rotated');

  await as('admin', paths.change(prod, version));
  await press('Revert');
  await press(/^Save/);
  await expectNoDialog();
  expect((await api.entry(prod, 'pin')).value).toBe(MARKER);
});

test('history masks a value that is no longer restricted, and one that contains it', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { config, policies } = api.client;
  await config.put(prod, 'note', { value: `uses ${MARKER} ok` });
  const { data: note } = await config.put(prod, 'note', { value: 'nothing' });
  const { data: pin } = await config.put(prod, 'pin', { value: 'rotated' });
  await config.put(`${namespace}/dev`, 'pin', { value: 'rotated' });
  await config.delete(prod, 'pin-old');
  await policies.put(namespace, {}, { confirm: true });
  const tab = await as('viewer');
  for (const address of [
    paths.entry(prod, 'pin'),
    paths.entry(prod, 'note'),
    paths.history(prod, 'pin'),
    paths.change(prod, pin.version),
    paths.change(prod, note.version),
    paths.deleted(prod),
  ]) {
    await tab.visit(address);
    await expectText(main, '••••••••');
    expect(document.body.textContent, address).not.toContain(MARKER);
  }
});

test('a duplicate without the reveal permission says that it leaves restricted values out', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { token: 'abc' });
  const tab = await as('editor', paths.namespace(prod));
  await choose('More actions', /^Duplicate namespace/);
  await expectText(dialog, 'Restricted values cannot be copied without the reveal permission: pin, pin-old');
  await fill('New path', `${prod}-us`);
  await expectText(dialog, 'Include secrets (1 left out)');
  await click(the('checkbox', /Include secrets/));
  await press(/^Duplicate/);
  await eventually(() => expect(tab.address).toBe(paths.namespace(`${prod}-us`)));
  expect(await api.values(`${prod}-us`)).toEqual({ host: 'db', token: 'abc' });
});
