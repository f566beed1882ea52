import { expect, onTestFinished } from 'vitest';
import type { Backend } from '../testing/backend.ts';
import { paths } from '../shell/paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  click,
  dialog,
  editCell,
  eventually,
  expectNoDialog,
  expectText,
  field,
  find,
  main,
  press,
  submitButton,
  the,
} from '../testing/page.ts';

const test = consoleTest({ runsJobs: true });

const changes = the('region', 'Changes');
const change = the('region', 'Change');

async function expectRows(...texts: readonly RegExp[]): Promise<void> {
  const expected = texts.map((text): unknown => expect.stringMatching(text));
  await eventually(() => expect(all('link', undefined, changes).map(({ textContent }) => textContent)).toEqual(expected));
}

/** Starts an instance of a service, and returns a function that waits until it has a value of `pool`. */
async function startInstance(api: Backend, namespace: string): Promise<(pool: string) => Promise<void>> {
  let pool: unknown;
  const view = await api.client.subscribe(namespace, { apply: ({ entries }) => void (pool = entries.get('pool')?.value) });
  onTestFinished(() => view.close());
  await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(1);
  return async (expected) => expect.poll(() => pool).toBe(expected);
}

test('shows what a namespace was, and goes back to it in one change', async ({ as, api, namespace }) => {
  const { config } = api.client;
  const { data: first } = await config.batch(namespace, {
    operations: ['kept', 'changed', 'deleted'].map((key) => ({ op: 'put', key, value: 'first' })),
    message: 'First settings',
  });
  await config.batch(namespace, {
    operations: [
      { op: 'put', key: 'changed', value: 'second' },
      { op: 'delete', key: 'deleted' },
      { op: 'put', key: 'added', value: 'second' },
    ],
  });
  // What lies below is another namespace.
  await config.put(`${namespace}/below`, 'other', { value: 'x' });

  const tab = await as('editor', paths.namespace(namespace));
  await click(the('link', 'History', the('navigation', 'Namespace')));
  await expectRows(/^3 keys changed/, /^First settings/);
  await click(the('link', /^First settings/, changes));
  await expectText(change, 'First settings');
  await click(the('link', 'Restore to this point'));
  for (const name of ['added: Added since', 'changed: Changed since', 'deleted: Deleted since']) await find(the('button', name));
  expect(all('row')).toHaveLength(4);

  // The point in time is part of the URL.
  await tab.visit(tab.address);
  await press('Restore all 3 keys');
  await expectText(dialog, 'Saved together, or not at all');
  expect(the('textbox')()).toHaveDisplayValue(/^Restore added, changed, deleted to 20/);
  await config.put(namespace, 'changed', { value: 'theirs' });
  await press('Save 3 changes');
  await expectText(the('alert'), 'Somebody else has just changed changed');
  expect((await api.entry(namespace, 'changed')).value).toBe('theirs');
  await press('Save 3 changes');
  await find(the('heading', 'The values set here are the same'));
  expect(await api.values(namespace)).toEqual({ changed: 'first', deleted: 'first', kept: 'first' });
  const [changed, deleted, kept] = await config.list(namespace).all();
  expect([changed?.version, kept?.version]).toEqual([deleted?.version, first.version]);
});

test('shows the past of a deleted namespace, and says when history ends', async ({ as, api, namespace }) => {
  const { data } = await api.client.config.put(namespace, 'only', { value: 'x' });
  await api.client.namespaces.delete(namespace);
  await as('editor', paths.changes(namespace, data.version));
  await find(the('button', 'only: Deleted since'));
  await press('Restore all 1 key');
  await press('Save 1 change');
  await find(the('heading', 'The values set here are the same'));
  expect((await api.entry(namespace, 'only')).value).toBe('x');

  await as('viewer', paths.changes(namespace, '2000-01-01T00:00:00.000Z'));
  await find(the('button', 'only: Added since'));
  await expectText(main, 'you need the Editor role');
});

/** Creates a service whose production inherits from a source. */
async function serviceWithSource(api: Backend, namespace: string) {
  const { config, policies } = api.client;
  const [service, prod, source] = [`${namespace}/shop`, `${namespace}/shop/prod`, `${namespace}/shared`];
  await api.fill(source, { broker: 'amqp://one' });
  await config.put(`${service}/dev`, 'pool', { value: '1', message: 'Small pool' });
  const { data: first } = await config.put(prod, 'pool', { value: '9', message: 'Large pool' });
  await policies.put(source, { sharedWith: [prod] });
  await policies.put(prod, { inherits: [source] });
  return { service, prod, source, beforeLink: first.version };
}

test('the timeline of a service has its environments, links and inherited changes', async ({ as, api, namespace }) => {
  const { service, prod, source, beforeLink } = await serviceWithSource(api, namespace);
  const tab = await as('editor', paths.changes(service));
  await expectText(change, `Sources of ${prod}: none → ${source}`);
  await api.client.config.put(source, 'broker', { value: 'amqp://two', message: 'New broker' });
  await expectRows(/^New brokerinherited/, /^Links changed/, /^Large poolpool \(none\) → 9prod/, /^Small pool.*dev/);
  await expectText(change, 'amqp://one → amqp://two');
  await click(the('link', 'prod', the('navigation', 'Environment')));
  await expectRows(/^New broker/, /^Links changed/, /^Large pool/);

  await tab.visit(paths.changes(prod, beforeLink));
  await expectText(main, 'Inherited values or links have changed since');
  await tab.visit(paths.changes(prod, '2:61'));
  expect(await find(field(/As it was on/))).not.toHaveDisplayValue(/^1961/);
});

test('a move to the source is shown as the same value, also in the review that reverts it', async ({ as, api, namespace }) => {
  const { prod, source, beforeLink } = await serviceWithSource(api, namespace);
  const move = api.client.withChange().config;
  await move.put(source, 'pool', { value: '9', message: 'Share the pool' });
  await move.batch(prod, { operations: [{ op: 'delete', key: 'pool' }], message: 'Share the pool' });
  const tab = await as('editor', paths.changes(prod));
  await expectText(change, `Same valuepool9Moved to ${source}`);
  await tab.visit(paths.changes(source, beforeLink));
  await press('Restore all 1 key');
  await expectText(the('list', `Changes in ${prod}`), 'Same valuepool');
});

test('the timeline leaves out the changes of a source that the user may not read', async ({ as, api, namespace }) => {
  const { service, source } = await serviceWithSource(api, namespace);
  await api.client.config.put(source, 'broker', { value: 'amqp://two', message: 'New broker' });
  const { data } = await api.client.keys.create({ name: 'of-the-service', role: 'viewer', scope: [service] });
  await as({ key: data.secret! }, paths.changes(service));
  await expectText(main, `Changes of ${source} are left out`);
  await expectText(main, 'last changed');
  expect(main()).not.toHaveTextContent('New broker');
  expect(all('button', /^Revert/)).toEqual([]);
});

test('a rollout has a row from its start, where it is rolled back or published', async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  const { data: good } = await config.put(namespace, 'pool', { value: '40', message: 'Good pool' });
  const expectPool = await startInstance(api, namespace);
  const rollOut = async (title: string, value: string): Promise<void> => {
    const { data } = await changeRequests.create(namespace, { title, operations: [{ op: 'put', key: 'pool', value }] });
    await changeRequests.publish(data, { iteration: 1, rollout: {} });
    await expectPool(value);
  };
  const tab = await as('editor', paths.changes(namespace));
  await rollOut('No pool', '0');
  await expectRows(/^No poolRolling out #1pool 40 → 0/, /^Good pool/);
  await eventually(() =>
    expect(all('button', undefined, change).map(({ textContent }) => textContent)).toEqual(['Roll back', 'Publish now']),
  );
  await expectText(change, '40 → 0');

  await tab.visit(paths.changes(namespace, good.version));
  await find(the('heading', 'The published values are the same'));
  await expectText(main, 'Rollout #1 is running');
  await press('Roll back “No pool”');
  await expectPool('40');
  await expectRows(/Rolled back #1/, /^Good pool/);

  await rollOut('Larger pool', '50');
  await click(the('link', /^Larger pool/, changes));
  await press('Publish now', change);
  await press('Publish now', dialog);
  await press('Revert', change);
  await expectText(the('dialog', 'Revert a change'), '50 → 40');
});

test('rolling back a save across environments offers to revert its published part', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 40 });
  const expectPool = await startInstance(api, prod);
  const tab = await as('editor', paths.service(namespace));
  for (const name of ['dev', 'prod']) await editCell(`pool in ${name}`, '0');
  await press(/^Review/);
  await click(the('radio', /^Gradually/));
  await press(/^Roll out/);
  await eventually(() => expect(tab.address).toBe(paths.request({ namespace: prod, number: 1 })));
  await expectPool('0');

  await tab.visit(paths.changes(namespace));
  await press('Roll back', change);
  await expectText(the('list', `Changes in ${dev}`, the('dialog', 'Revert the rest of the change')), '0 → 40');
  await expectPool('40');
  expect(await api.values(dev)).toEqual({ pool: '0' });
  await click(submitButton);
  await expectNoDialog();
  for (const one of [dev, prod]) expect(await api.values(one)).toEqual({ pool: '40' });
});
