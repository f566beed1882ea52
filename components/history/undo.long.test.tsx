import { expect } from 'vitest';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { holdBack, makeStale, THREE_NODES } from '../testing/faults.ts';
import { all, choose, click, dialog, expectText, fill, find, isDisabled, press, submitButton, the } from '../testing/page.ts';
import { expectOf, submitDialog, way } from '../testing/steps.ts';

const test = consoleTest({ ...THREE_NODES, runsJobs: true });

test('shows an older change with its own diff, and reverts only that', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5, old: 'x', shared: 'a' });
  const { data } = await api.client.config.batch(namespace, {
    message: 'Tune',
    operations: [
      { op: 'put', key: 'pool', value: '9' },
      { op: 'delete', key: 'old' },
      { op: 'put', key: 'added', value: 'y' },
      { op: 'put', key: 'shared', value: 'b' },
    ],
  });
  await api.fill(namespace, { later: 'z', shared: 'c' });
  await as('editor', paths.change(namespace, data.version));
  await expectText(the('region', 'Change'), /Tuneadmin.*5 → 9/);
  await press('Revert');
  await expectText(the('alert', undefined, dialog), /cannot be undone.*shared/);
  expect(submitButton()).toSatisfy(isDisabled);
  await click(the('checkbox', /^Undo the rest/));
  await submitDialog();
  expect(await api.values(namespace)).toEqual({ pool: '5', old: 'x', later: 'z', shared: 'c' });
});

test('History reverts a description', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  await api.client.config.batch(namespace, { message: 'Explain', operations: [{ op: 'describe', key: 'pool', description: 'Wrong' }] });
  await as('editor', paths.changes(namespace));
  await press(/^Revert “Explain/);
  await expectText(dialog, 'Removes the description');
  await submitDialog();
  await find(the('button', 'Undo'));
  expect((await api.entry(namespace, 'pool')).description).toBeUndefined();
});

test('a revert keeps only the entry that has changed since, and reaches failing instances at once', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 40, ttl: 60 });
  let pool: unknown;
  await runInstances(api, prod, ['web-1'], {
    apply: ({ entries }) => void (pool = entries.get('pool')?.value),
    healthy: () => pool !== '0',
  });
  const { config } = api.client.withChange();
  const operations = ['pool', 'ttl'].map((key) => ({ op: 'put', key, value: '0' }) as const);
  for (const one of [dev, prod]) await config.batch(one, { message: 'Tune', operations });
  await api.fill(dev, { pool: 7 });
  await as('editor', paths.timeline(namespace));
  await expect.poll(async () => (await api.client.changeRequests.previewRollout(prod)).data.coverage.down?.[0]?.failure).toBeDefined();
  await press(/^Revert “Tune/);
  await expectText(the('alert', undefined, dialog), `pool in ${dev} has been changed`);
  await expectOf(way('All at once')).toBeChecked();
  await click(the('checkbox', /^Undo the rest/));
  await submitDialog();
  await expect.poll(() => pool).toBe('40');
  expect(await api.values(dev)).toEqual({ pool: '7', ttl: '60' });
});

test('a restore names the running rollout first, rolls it back, and keeps a rotated secret', async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  await api.fill(namespace, { pool: 40 });
  await api.fill(`${namespace}/eu`, { pool: 40 });
  await config.put(namespace, 'db', { type: 'yaml', value: 'password: old' });
  const { version } = (await config.put(namespace, 'password', { value: 'leaked' })).data;
  await config.put(namespace, 'db', { type: 'yaml', value: 'password: new' });
  await config.put(namespace, 'password', { value: 'fresh', message: 'Rotate' });
  await config.put(namespace, 'level', { value: 'debug', message: 'Log' });
  let pool: unknown;
  await runInstances(api, namespace, ['web-1'], { apply: ({ entries }) => void (pool = entries.get('pool')?.value) });
  const { data } = await changeRequests.create(namespace, { title: 'Shrink', operations: [{ op: 'put', key: 'pool', value: '0' }] });
  await changeRequests.publish(data, { iteration: 1, rollout: { bake: 'manual' } });
  await expect.poll(() => pool).toBe('0');
  await as('editor', paths.changes(namespace, version));
  await press(/^Restore all/);
  await expectText(dialog, /Rolls back the running rollout.*password in \S+ is a secret.*"Log".*not restored: \S+\/eu/);
  await expectText(dialog, /db in \S+ has a secret that would change/);
  await click(the('checkbox', /^Undo the rest/));
  await submitDialog();
  await expect.poll(() => pool).toBe('40');
  await expect.poll(async () => api.values(namespace)).toEqual({ db: 'password: new', password: 'fresh', pool: '40' });
});

test('History cancels a waiting rollout, and a later undo does not warn of a rolled-back request', async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  await api.fill(namespace, { pool: 40 });
  await config.put(namespace, 'pool', { value: '30', message: 'Trim' });
  await runInstances(api, namespace, ['web-1'], { apply: () => undefined });
  const schedule = async (title: string, key: string) => {
    const { data } = await changeRequests.create(namespace, { title, operations: [{ op: 'put', key, value: '0' }] });
    await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
    return async () => phaseOf((await changeRequests.get(data)).data);
  };
  const first = await schedule('Shrink', 'pool');
  await expect.poll(first).toBe('running');
  const second = await schedule('Typo', 'ttl');
  await expect.poll(second).toBe('waiting');
  await as('editor', paths.changes(namespace));
  await expectText(the('region', 'Change'), /is waiting for the rollout of #1.*No instance has its values/);
  await press('Cancel rollout “Typo”');
  await expect.poll(second).toBe('closed');
  await click(the('link', /^Shrink/, the('region', 'Changes')));
  await press('Roll back');
  await expect.poll(first).toBe('rolled-back');
  await expectText(the('region', 'Changes'), 'Rolled back #1');
  await press(/^Revert “Trim/);
  await expectText(dialog, '30 → 40');
  expect(dialog().textContent).not.toContain('has to be merged');
});

test('the home page counts all keys of a change, although other writes came between its batches', async ({ as, api, namespace }) => {
  const { config } = api.client.withChange();
  for (const key of 'ab') await config.put(namespace, key, { value: '1' });
  await api.fill(namespace, Object.fromEntries(Array.from({ length: 50 }, (_, at) => [`other${at}`, 1])));
  for (const below of 'abcdefghi') await api.fill(`${namespace}/${below}`, { pool: 1 });
  await config.put(namespace, 'c', { value: '1' });
  await as('viewer', paths.home);
  await expectText(the('main'), new RegExp(`${namespace}c \\(none\\) → 1 and 2 more`));
});

/** Publishes the open requests of these namespaces, in this order. */
async function publish({ client: { changeRequests } }: Backend, namespaces: readonly string[]): Promise<void> {
  for (const namespace of namespaces)
    for (const request of (await changeRequests.list({ namespace, state: 'open' }).all()).toReversed())
      await changeRequests.publish(request, { iteration: 1, emergency: 'Incident' }, { confirm: namespace });
}

for (const review of [undefined, { approvals: 1 }])
  test(`undoes an import, a value of a source and a move ${review ? 'under review' : 'on a lagging node'}`, async ({
    as,
    api,
    namespace,
  }) => {
    const service = `${namespace}/shop`;
    const [prod, other, source] = [`${service}/prod`, `${namespace}/cart/prod`, `${namespace}/shared/prod`];
    const own = { 'db/password': 'hunter2', pool: '5' };
    await api.fill(source, { broker: 'amqp://one' });
    await api.client.policies.put(source, { sharedWith: [prod, other] });
    for (const one of [prod, other]) {
      await api.fill(one, own);
      await api.client.policies.put(one, { inherits: [source] });
    }
    await api.client.config.put(source, 'broker', { value: 'amqp://bad', message: 'New broker' });
    if (review) await api.client.policies.put(namespace, { review }, { confirm: true });
    const tab = await as('editor');
    const resume = review ? undefined : holdBack(api);
    if (!review) makeStale(api);
    const revert = async (title: string): Promise<void> => {
      await tab.visit(paths.timeline(service));
      await press(new RegExp(`^Revert “${title}`));
    };
    const save = async (...order: readonly string[]): Promise<void> => {
      await submitDialog();
      if (!review) return;
      await expect.poll(() => tab.address).toMatch(/requests/);
      await publish(api, order);
    };
    const sameValues = () => dialog().textContent.match(/Same value/g);

    await tab.visit(paths.namespace(prod));
    await choose('More actions', /^Import/);
    await fill(the('textbox', /^Document/), [...Array.from({ length: 7 }, (_, at) => `key${at}=x`), 'pool=0'].join('\n'));
    await expectText(dialog, 'New 7');
    await save(prod);
    await tab.visit(`${paths.service(service)}?filter=password`);
    await choose('Menu of db/password in prod', `Move to ${source}`);
    await save(source, prod, other);

    await revert('.*8 (keys|entries)');
    await expectText(dialog, 'key0');
    await save(prod);
    await revert('New broker');
    await expectText(dialog, 'Reaches 2 inheriting namespaces');
    await save(source);

    if (review) {
      await tab.visit(paths.request({ namespace: source, number: 1 }));
      await press('Revert');
      await expect.poll(sameValues).toHaveLength(2);
    }
    await revert('Moved');
    await expect.poll(sameValues).toHaveLength(2);
    expect(all('button', 'Skip this key')).toEqual([]);
    await save(prod, other, source);
    resume?.();
    for (const one of [prod, other]) expect(await api.values(one)).toEqual(own);
    expect(await api.values(source)).toEqual({ broker: 'amqp://one' });
  });
