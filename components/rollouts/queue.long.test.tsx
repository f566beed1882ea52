/** Every page shows the same rollout, and the queue in the order in which the server starts it. */
import { expect } from 'vitest';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { paths } from '../shell/paths.ts';
import { runInstances } from '../testing/actors.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { all, body, click, dialog, editCell, eventually, expectText, find, main, press, the } from '../testing/page.ts';

const test = consoleTest({ runsJobs: true });

const changes = the('region', 'Changes');

/** Opens a request for each key, and queues them. The last comes second, so that the order of approvals is not that of the queue. */
async function queue(api: Backend, namespace: string, keys: readonly string[]): Promise<void> {
  const { changeRequests, policies } = api.client;
  await api.fill(namespace, { pool: 5 });
  await runInstances(api, namespace, ['web-1', 'web-2', 'web-3']);
  await policies.put(namespace, { rollout: { required: true, bake: 'manual' } }, { confirm: true });
  for (const key of keys) await changeRequests.create(namespace, { title: `Set ${key}`, operations: [{ op: 'put', key, value: '0' }] });
  const [first = 1, ...later] = keys.map((_, at) => at + 1);
  for (const number of [first, ...later.toReversed()]) {
    await changeRequests.publish({ namespace, number }, { iteration: 1, whenApproved: true, rollout: {} });
    await expect
      .poll(async () => phaseOf((await changeRequests.get({ namespace, number })).data))
      .toBe(number === 1 ? 'running' : 'waiting');
  }
}

async function expectItems(name: string, ...expected: readonly (readonly string[])[]): Promise<void> {
  const itemsOf = (list: HTMLElement) => all('listitem', undefined, list).map(({ textContent }) => textContent);
  await eventually(() => expect(all('list', name).map(itemsOf)).toEqual(expected));
}

const STEPS = ['1 of 3 instances1 of 1 accepted', '2 of 3 instancesNot reached', '3 of 3 instancesNot reached'];

test('every page has the steps in instances, and the queue in its order', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await queue(api, prod, ['a', 'b', 'c']);
  const tab = await as('editor');
  const requests = [1, 3].map((number) => paths.request({ namespace: prod, number }));
  for (const address of [...requests, paths.changes(prod), paths.namespace(prod), paths.service(namespace)]) {
    await tab.visit(address);
    await expectItems('Progress', STEPS);
    await expectItems('Queue', ['1 prod #2 Set b Waiting for the rollout of #1.', '2 prod #3 Set c Waiting for the rollout of #1.']);
  }
  await editCell('pool in prod', '6');
  await press(/^Review/);
  await expectItems('Plan', ['1 of 3 instances', '2 of 3 instances', '3 of 3 instances']);
  expect(dialog()).not.toHaveTextContent('10%');
});

test('the inbox lists a queue in its order, and says when the rollout in front is paused', async ({ as, api, namespace }) => {
  await queue(api, namespace, ['a', 'b', 'c']);
  const { changeRequests, keys } = api.client;
  const first = async () => (await changeRequests.get({ namespace, number: 1 })).data;
  await expect.poll(async () => (await first()).steps.at(-1)?.reached).toEqual({ instances: 1, total: 3 });
  const data = await first();
  await changeRequests.controlRollout(data, { id: data.rollout!.id, action: 'pause' });
  const { secret } = (await keys.create({ name: 'inbox', role: 'editor', scope: [namespace] })).data;
  const tab = await as({ key: secret! }, `${paths.requests}?show=open`);
  await expectText(main, /Set a.*Set b.*which is paused.*Set c/);
  await tab.visit(paths.request({ namespace, number: 2 }));
  await expectText(main, 'Waiting for the rollout of #1, which is paused.');
  await tab.visit(paths.request(data));
  await expectText(the('list', 'Activity'), 'Reached 1 of 3 instances');
});

test('environments without a link have a queue each', async ({ as, api, namespace }) => {
  for (const name of ['dev', 'prod']) await queue(api, `${namespace}/${name}`, ['a', 'b']);
  await as('editor', paths.service(namespace));
  await expectItems('Queue', ...['dev', 'prod'].map((name) => [`1 ${name} #2 Set b Waiting for the rollout of #1.`]));
});

for (const [place, button, within] of [
  ['its row', 'Roll back “Set a”', changes],
  ['its view', 'Roll back', the('region', 'Change')],
] as const)
  test(`a rollback in ${place} names the next rollout, whose button waits until it is selected`, async ({ as, api, namespace }) => {
    await queue(api, namespace, ['a', 'b', 'c']);
    await as('editor', paths.changes(namespace));
    if (place === 'its view') await click(the('link', /^Set a/, changes));
    await find(the('list', 'Queue'));
    await press(button, within);
    await expectText(body, `Next in the queue is ${namespace} #2, “Set b”`);
    await expectText(changes, 'Rolling out #2');
    await expectText(the('region', 'Change'), /^Set a.*was rolled back.*#2 Set bRolling out/);
    expect(all('button', /^(?:Roll back|Cancel rollout)/, main)).toEqual([]);
    await click(the('link', /^Set b/, changes));
    await press('Roll back');
    await expectText(changes, 'Rolled back #2');
  });

test('the page of a rolled-back request names the rollout that follows', async ({ as, api, namespace }) => {
  await queue(api, namespace, ['a', 'b']);
  await as('editor', paths.request({ namespace, number: 1 }));
  await press('Roll back');
  await expectText(main, `${namespace} #2, “Set b”, is under way.`);
  expect(all('button', /^Roll back(?: and close)?$/)).toEqual([]);
});
