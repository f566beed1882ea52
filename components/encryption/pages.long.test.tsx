import { expect, onTestFinished, vi } from 'vitest';
import type { EncryptionStatus } from '../../lib/contract/schemas/encryption.ts';
import { idOfKey } from '../../server/libraries/encryption/keyring.ts';
import { encryptionReasons } from '../../server/node/node-encryption.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { amendStatus, respond } from '../testing/faults.ts';
import { all, body, click, dialog, expectNo, expectText, field, fill, find, isDisabled, main, press, row, the } from '../testing/page.ts';
import { catchDownload, expectOf, first, message } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const KEY = Buffer.alloc(32, 1);
const KEY_ID = idOfKey(KEY);
const LEAK = 'hunter2-leak';

test.beforeAll(async ({ api }) => {
  api.cluster.engine('n1').keyring.replace([KEY]);
  await api.client.cluster.activateKey({ keyId: KEY_ID });
});

test('only an administrator purges, and no current value', async ({ as, api, namespace }) => {
  for (const dsn of ['other', LEAK]) await api.fill(namespace, { dsn });
  await as('admin', paths.history(namespace, 'dsn'));
  await press('Purge revision 2');
  await expectText(dialog, 'Replace the value or delete the key first');
  await as('editor', paths.history(namespace, 'dsn'));
  await expectText(main, LEAK);
  expect(all('button', /^Purge/)).toEqual([]);
});

test('an administrator purges a value, and every page shows it as purged', async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  for (const dsn of [LEAK, 'other', LEAK]) await api.fill(namespace, { dsn });
  const leaked = await api.entry(namespace, 'dsn');
  for (const title of ['Closed', 'Open'])
    await changeRequests.create(namespace, { title, operations: [{ op: 'put', key: 'dsn', value: `${LEAK}-2` }] });
  await changeRequests.close({ namespace, number: 1 }, { iteration: 1 });
  const { version } = (await config.delete(namespace, 'dsn')).data;
  const tab = await as('admin', paths.history(namespace, 'dsn'));
  await expectText(main, 'This key was deleted');
  await click(the('link', /Revision 3/));
  await press('Purge revision 3');
  await expectText(dialog, /Older backups.*Open change requests.*#2.*Closed and published.*#1/);
  await click(field(/^Also purge the same value in revision 1/));
  await expectOf(the('button', 'Purge 2 revisions')).toSatisfy(isDisabled);
  await fill(message, 'Leaked in a log');
  await fill(/^Type /, namespace);
  await press('Purge 2 revisions');
  await expectText(main, 'The value of revision 3 was purged');
  expect(main()).not.toHaveTextContent(LEAK);
  expect(all('button', /^Restore/, main)).toEqual([]);
  const events = await api.client.audit({ namespace, action: 'config.purged' }).all();
  expect(events.map((event) => event.message)).toEqual(['Leaked in a log', 'Leaked in a log']);

  for (const [path, shown] of [
    [paths.deleted(namespace), 'Purged'],
    [paths.change(namespace, leaked.version), 'other → Purged'],
    [paths.request({ namespace, number: 1 }), 'Purged → Purged'],
    [`${paths.changes(namespace)}?at=${leaked.version}`, 'expired or were purged'],
    [paths.change(namespace, version), 'cannot be reverted: dsn'],
  ] as const) {
    await tab.visit(path);
    await expectText(main, shown);
    expect(body().innerHTML, path).not.toContain(LEAK);
  }
  expect(main()).not.toHaveTextContent('Leaked in a log');
  await press('Revert');
  await expectText(the('alert', undefined, dialog), /dsn.*purged/);

  await tab.visit(`${paths.audit}?namespace=${namespace}&action=config.deleted`);
  await click(first('tbody button', the('table', 'Audit events')));
  await expectText(main, 'The value of revision 3 was purged');
});

test('an open page drops a value that somebody else purges', async ({ as, api, namespace }) => {
  for (const dsn of [LEAK, 'other']) await api.fill(namespace, { dsn });
  await as('editor', paths.history(namespace, 'dsn', { to: 1 }));
  await expectText(main, LEAK);
  await api.client.config.purge(namespace, 'dsn', { revisions: [1] }, { confirm: namespace });
  await expectText(main, 'The value of revision 1 was purged');
  await expectOf(main).not.toHaveTextContent(LEAK);
  expect(all('button', /^Restore/)).toEqual([]);
});

test('the cluster page warns of a key file that cannot be reloaded, until it is fixed', async ({ as, api }) => {
  let reloadFailed = false;
  // The engine in memory has no key file, so it gets the reasons that a real node derives from its report.
  amendStatus(api, (status) => {
    const reasons = status.nodes.flatMap(({ id, encryption }) => encryptionReasons(id, { ...encryption!, reloadFailed }, undefined));
    return { ...status, cluster: { ...status.cluster, reasons } };
  });
  await as('viewer', paths.cluster);
  await expectText(main, 'Healthy');
  expect(main()).not.toHaveTextContent('The key file of n1');
  reloadFailed = true;
  await expectText(main, /The key file of n1 is missing or invalid.*Fix the file before you restart the node/);
  reloadFailed = false;
  await expectOf(main).not.toHaveTextContent('The key file of n1');
});

test('a backup warns of a key that only memory has', async ({ as, api, namespace }) => {
  await api.fill(namespace, { host: 'db' });
  await as('admin', paths.cluster);
  const active = row(KEY_ID, the('table', 'Encryption keys'));
  await expectText(active, /active–$/);
  await expectText(the('table', 'Scrubs'), /n1 ?done/);
  amendStatus(api, (status) => ({
    ...status,
    nodes: status.nodes.map((node) => ({ ...node, encryption: { ...node.encryption!, reloadFailed: true, onlyInMemory: [KEY_ID] } })),
  }));
  await expectText(active, 'n1 (only in memory)');
  await expectText(main, 'n1 cannot reload its key file');
  catchDownload();
  // A backup of the engine in memory names no keys.
  respond(/^POST .*\/backup$/, async (send) => new Response((await send()).body, { headers: { 'x-confman-keys-at-risk': KEY_ID } }));
  await press('Back up');
  await expectText(dialog, `A restore needs the key file with ${KEY_ID}`);
  expect(dialog()).not.toHaveTextContent('plain text');
  await press('Back up', dialog);
  await expectText(dialog, `This backup needs the encryption key ${KEY_ID}`);
});

test('a node that lacks the key says so on every page, and names it', async ({ as, api, namespace }) => {
  await api.fill(namespace, { host: 'db' });
  const tab = await as('viewer');
  const { keyring } = api.cluster.engine('n1');
  keyring.replace([]);
  onTestFinished(() => void keyring.replace([KEY]));
  for (const path of [
    paths.service('tests'),
    paths.namespace(namespace),
    paths.history(namespace, 'host'),
    paths.entry(namespace, 'host'),
  ]) {
    await tab.visit(path);
    await expectText(main, `lacks the encryption key ${KEY_ID}`);
  }
  expect(the('link', 'Open the cluster page', main)()).toHaveAttribute('href', paths.cluster);
  await tab.visit(paths.cluster);
  const active = row(KEY_ID, the('table', 'Encryption keys'));
  await expectText(active, /n1$/);
  keyring.replace([KEY]);
  await expectText(active, /active–$/);
});

test('unfinished work is shown with what it waits for', async ({ as, api, namespace }) => {
  for (const dsn of [LEAK, 'other']) await api.fill(namespace, { dsn });
  const tab = await as('admin', paths.history(namespace, 'dsn', { to: 1 }));
  // One healthy node never waits, so its responses are amended.
  respond(/purge\?.*confirm=/, async (send) => Response.json({ ...((await (await send()).json()) as object), pending: ['eu'] }));
  await press('Purge revision 1');
  await fill(/^Type /, namespace);
  await press('Purge 1 revision');
  await expectText(dialog, 'has not reached these groups yet: eu');

  const status: EncryptionStatus = {
    ...(await api.client.cluster.encryption()).data,
    phase: 'rewriting',
    rowsLeft: 1200,
    waitingFor: ['Group eu cannot be reached.'],
    nodes: [{ id: 'n2', reachable: false, keyIds: [], scrub: 'blocked', asideFiles: ['state-aside.db'] }],
  };
  respond(/cluster\/encryption/, () => Response.json(status));
  await tab.visit(paths.cluster);
  await expectText(main, /Phase: rewriting.*1,200 rows left.*Group eu cannot be reached/);
  await expectText(the('table', 'Scrubs'), 'n2 unreachableblockedstate-aside.db');
});

test('a search in values shows its progress, and can be cancelled and continued', async ({ as, api, namespace }) => {
  // One request searches 4,160 keys.
  for (let batch = 0; batch < 5; batch += 1)
    await api.fill(namespace, Object.fromEntries(Array.from({ length: 840 }, (_, at) => [`k${batch}-${at}`, 'hay'])));
  await api.fill(namespace, { last: 'needle' });
  const tab = await as('viewer');
  const nextPage = /\/api\/v1\/configs\?.*cursor/;
  const release = tab.hold(nextPage);
  const send = vi.fn<(address: string, init?: RequestInit) => Promise<Response>>(fetch);
  vi.stubGlobal('fetch', send);
  const isAborted = () => send.mock.calls.findLast(([address]) => nextPage.test(address))?.[1]?.signal?.aborted;
  await tab.visit(paths.search('needle'));
  await expectText(main, /4,[01]\d\d of 4,2\d\d keys searched/);
  await expect.poll(isAborted).toBe(false);
  await press('Cancel');
  await expect.poll(isAborted).toBe(true);
  await expectText(main, 'Search cancelled');
  expect(main()).not.toHaveTextContent('No results');
  release();
  await press('Continue');
  await find(the('link', /last/, main));
  await expectNo('progressbar');
  await api.fill(namespace, { last: 'replacement' });
  await api.client.config.purge(namespace, 'last', { revisions: [1] }, { confirm: namespace });
  await expectText(main, 'No results');
});
