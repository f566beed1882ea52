import { expect } from 'vitest';
import { leafOf } from '../../lib/contract/stages.ts';
import { paths } from '../shell/paths.ts';
import { runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { refusal, respond } from '../testing/faults.ts';
import { all, choose, click, dialog, editCell, expectNo, expectText, field, fill, find, press, row, the, user } from '../testing/page.ts';
import { cell, confirmSettings, diff, fillSetting, replaceCode, submitDialog, unsavedSettings, way } from '../testing/steps.ts';

const test = consoleTest();

const BROKER = 'amqp://broker';

async function reset(menu: string): Promise<void> {
  await choose(menu, /^Reset to inherited/);
  await find(diff);
  await click(way('All at once'));
  await submitDialog();
  await expectText(row('broker'), 'from shared');
}

test('moves a value of two services into a shared namespace without their instances noticing', async ({ as, api, namespace }) => {
  const shared = `${namespace}/shared`;
  const services = ['cart', 'web'].map((name) => `${namespace}/${name}/prod`);
  const seen = new Set<unknown>();
  for (const one of services) {
    await api.fill(one, { broker: BROKER, port: 80 });
    await runInstances(api, one, ['web-1'], { apply: ({ entries }) => void seen.add(entries.get('broker')?.value) });
  }
  const tab = await as('admin', paths.newEntry(shared, 'broker'));
  await replaceCode(BROKER);
  await user.keyboard('{Control>}s{/Control}');
  await submitDialog();
  await tab.visit(paths.settings(shared));
  await fillSetting(`Shared with in ${leafOf(shared)}`, `${namespace}/*/prod`);
  await confirmSettings('can let their readers see');
  for (const one of services) {
    await tab.visit(paths.settings(one));
    await fillSetting('Inherits from in prod', shared);
    await press('Save', unsavedSettings);
    await expectNo('region', 'Unsaved settings');
    await tab.visit(paths.namespace(one));
    await expectText(row('broker'), 'overrides shared');
    await reset('Actions for broker');
    expect(await api.values(one)).toEqual({ port: '80' });
  }
  expect([...seen]).toEqual([BROKER]);
});

test('overrides a shared value, says whom a change of the source reaches, and resets it', async ({ as, api, namespace }) => {
  const shared = `${namespace}/shared`;
  await api.fill(shared, { broker: BROKER });
  await api.client.policies.put(shared, { sharedWith: [namespace] });
  const latest: unknown[] = [];
  for (const [at, name] of ['cart', 'search', 'web'].entries()) {
    const one = `${namespace}/${name}/prod`;
    await api.fill(one, { port: 80 });
    await api.client.policies.put(one, { inherits: [shared] });
    await runInstances(api, one, [name], { apply: ({ entries }) => void (latest[at] = entries.get('broker')?.value) });
  }
  const tab = await as('admin', paths.service(`${namespace}/web`));
  await expectText(row('broker'), 'from shared');
  await editCell('broker in prod', 'amqp://mine');
  await press(/^Review/);
  await click(way('All at once'));
  await submitDialog();
  await expect.poll(() => latest).toEqual([BROKER, BROKER, 'amqp://mine']);

  await tab.visit(paths.namespace(shared));
  await expectText(the('region', 'Shared values'), 'Inherited by 3 namespaces');
  await editCell('broker', 'amqp://next');
  await press(/^Review/);
  await expectText(dialog, 'Reaches 2 inheriting namespaces with 2 running instances; 1 overrides it.');
  await click(way('All at once'));
  await submitDialog();
  await tab.visit(paths.service(`${namespace}/web`));
  await expectText(row('broker'), 'overrides shared');
  await reset('Menu of broker in prod');
  await expect.poll(() => latest).toEqual(['amqp://next', 'amqp://next', 'amqp://next']);

  await tab.visit(paths.namespace(shared));
  await choose('Actions for broker', /^Delete/);
  await expectText(dialog, 'They lose the deleted keys');
});

test('renames a consumer with its link, but no source', async ({ as, api, namespace }) => {
  const [shared, before, after] = [`${namespace}/shared`, `${namespace}/old`, `${namespace}/new`];
  await api.fill(shared, { broker: BROKER });
  await api.fill(before, { port: 80 });
  await api.client.policies.put(shared, { sharedWith: [namespace] });
  await api.client.policies.put(before, { inherits: [shared] });
  const tab = await as('admin');
  const rename = async (from: string): Promise<void> => {
    await tab.visit(paths.namespace(from));
    await choose('More actions', /^Rename/);
    await fill('New path', after);
  };
  await rename(shared);
  await expectText(dialog, 'Other namespaces inherit from this one');
  await rename(before);
  await expectText(diff, 'port');
  await submitDialog();
  await expect.poll(() => tab.address).toBe(paths.namespace(after));
  await expectText(row('broker'), 'from shared');
  expect((await api.client.inheritance.reach(shared)).data.consumers).toMatchObject([{ namespace: after }]);
});

test('masks what only the source marks as secret, and does not copy it into an override', async ({ as, api, namespace }) => {
  const [shared, consumer] = [`${namespace}/shared`, `${namespace}/shop/prod`];
  await api.fill(shared, { pin: 'Pin-Marker', url: 'https://example.com/Pin-Marker' });
  await api.fill(consumer, { port: 80 });
  await api.client.policies.put(shared, { sharedWith: [consumer], secret: ['pin'] });
  await api.client.policies.put(consumer, { inherits: [shared] });
  const tab = await as('editor');
  for (const path of [paths.service(`${namespace}/shop`), paths.namespace(consumer)]) {
    await tab.visit(path);
    await expect.poll(() => all('button', /^Show the value of/)).toHaveLength(2);
    expect(the('table')()).not.toHaveTextContent('Marker');
  }
  await press('Show the value of pin');
  await click(cell('pin'));
  expect(await find(field(/^New value of pin/))).toHaveValue('');
  await user.keyboard('own{Enter}');
  await press(/^Review/);
  await expectText(dialog, `pin overrides a secret of ${shared}, but is not marked as secret here`);
  expect(dialog()).not.toHaveTextContent('Marker');
  await submitDialog();

  await api.client.config.put(consumer, 'pin', { value: 'Pin-Marker' });
  await choose('Actions for pin', /^Reset to inherited/);
  await expectText(dialog, `Then inherited from ${shared}`);
  expect(dialog()).not.toHaveTextContent('Marker');
});

for (const [cause, response, action] of [
  ['a failure', () => new Response('', { status: 500 }), 'Try again'],
  ['a lagging group', () => refusal('version-not-reached'), 'This node is behind'],
] as const)
  test(`reports ${cause} to read the inherited values, and calls no key missing`, async ({ as, api, namespace }) => {
    const [shared, dev, prod] = [`${namespace}/shared`, `${namespace}/shop/dev`, `${namespace}/shop/prod`];
    for (const one of [shared, dev]) await api.fill(one, { broker: BROKER });
    await api.fill(prod, { port: 80 });
    await api.client.policies.put(shared, { sharedWith: [prod] });
    await api.client.policies.put(prod, { inherits: [shared] });
    const tab = await as('editor');
    const heal = respond(/\/inherited/, response);
    const notice = `Inherited values of ${prod}`;
    for (const path of [paths.namespace(prod), paths.service(`${namespace}/shop`)]) {
      await tab.visit(path);
      await expectText(the('region', notice), action);
    }
    await expectText(row('broker'), 'Unknown');
    expect(row('broker')()).not.toHaveTextContent('Missing');
    heal();
    await expectText(row('broker'), 'from shared');
    await expectNo('region', notice);
  });
