import { expect } from 'vitest';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { paths } from '../shell/paths.ts';
import { ANA, BEN, clientAs, runInstances } from '../testing/actors.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  body,
  choose,
  click,
  dialog,
  editCell,
  expectNo,
  expectNoDialog,
  expectText,
  fill,
  find,
  main,
  press,
  the,
} from '../testing/page.ts';
import { chooseAction, expectOf, replaceCode, strip, submitDialog, way } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const list = the('region', 'Stopped keys');
const STOPS = /\/api\/v1\/stops/;

async function serve(api: Backend, namespace: string): Promise<void> {
  await api.fill(namespace, { pool: 5, ttl: 60 });
  await runInstances(api, namespace);
}

async function rollOut(api: Backend, namespace: string, key: string, value: string, origin?: 'apply'): Promise<RequestName> {
  const { changeRequests } = api.client;
  const { data } = await changeRequests.create(namespace, { title: `Set ${key}`, origin, operations: [{ op: 'put', key, value }] });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: { bake: 'manual' } });
  return data;
}

async function expectPhase(api: Backend, request: RequestName, phase: string): Promise<void> {
  await expect.poll(async () => phaseOf((await api.client.changeRequests.get(request)).data)).toBe(phase);
}

async function control(api: Backend, request: RequestName, action: 'pause' | 'resume' | 'rollback'): Promise<void> {
  const { changeRequests } = api.client;
  await changeRequests.controlRollout(request, { id: (await changeRequests.rollout(request)).data.id, action });
}

/** Writes `pool: 0` to some namespaces as one change, and undoes it. */
async function writeAndUndo(api: Backend, namespaces: readonly string[]): Promise<void> {
  const { config } = api.client.withChange();
  for (const one of namespaces) await config.put(one, 'pool', { value: '0' });
  for (const one of namespaces) await api.client.config.restore(one, 'pool', { revision: 1 });
}

async function stopsIn(api: Backend, prefix: string): Promise<readonly string[]> {
  const stops = await api.client.stops.list({ prefix, consistency: 'linearizable' }).all();
  return stops.map(({ key, cause }) => `${key} ${cause}`);
}

test('a viewer follows the stops of a service, and another service causes no read', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await serve(api, prod);
  const request = await rollOut(api, prod, 'pool', '0');
  await expectPhase(api, request, 'running');
  const tab = await as('viewer', paths.service(namespace));
  await expectText(strip, 'live');
  await expect.poll(() => tab.sent(STOPS).length).toBeGreaterThan(0);
  expect(all('region', 'Stopped keys')).toEqual([]);
  await control(api, request, 'pause');
  await expectText(list, /prod: pool is stopped, because admin has paused #1.*(just now|ago)/);
  expect([...all('button', undefined, list), ...all('link', undefined, list)]).toEqual([]);
  await control(api, request, 'resume');
  await expectNo('region', 'Stopped keys');
  await control(api, request, 'rollback');
  await expectText(list, 'admin has rolled back #1');

  const reads = tab.sent(STOPS).length;
  await api.fill(`${namespace}x/prod`, { pool: 5 });
  await writeAndUndo(api, [`${namespace}x/prod`]);
  await api.client.stops.lift(prod, { key: 'pool' });
  await expectNo('region', 'Stopped keys');
  expect(tab.sent(STOPS)).toHaveLength(reads + 1);
  await writeAndUndo(api, [prod]);
  await expectText(list, 'admin has undone a change');
  const stops = await api.client.stops.list({ prefix: prod }).all();
  const { revision } = (await api.client.config.get(prod, 'pool')).data;
  await api.client.stops.agree(prod, { stops: stops.map(({ key, id }) => ({ key, id, revision })) });
  await expectNo('region', 'Stopped keys');
});

test('an editor lifts the stops of one change in all environments, and publishes nothing', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 5, ttl: 60 });
  await writeAndUndo(api, [dev, prod]);
  await api.fill(dev, { ttl: 1 });
  await api.client.config.restore(dev, 'ttl', { revision: 1 });
  const tab = await as('editor', paths.namespace(prod));
  await click(the('link', 'Show change', list));
  await expectText(the('region', 'Change'), '5 → 0');
  await tab.visit(paths.namespace(prod));
  await press(/^Lift/, list);
  await expectText(dialog, new RegExp(`${dev}: pool.*${prod}: pool.*Nothing is published.*pipeline may change these keys`));
  await press('Lift stops');
  await expectNoDialog();
  await expectNo('region', 'Stopped keys');
  expect(await stopsIn(api, namespace)).toEqual(['ttl undone']);
  expect(await api.values(prod)).toEqual({ pool: '5', ttl: '60' });
});

test('a failed rollout is listed after the stops of users, and binds only runs without a rollout', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5, ttl: 60 });
  await writeAndUndo(api, [namespace]);
  await runInstances(api, namespace, ['web-1'], {
    apply: ({ entries }) => {
      if (entries.get('ttl')?.value === '0') throw new Error('too short');
    },
  });
  const request = await rollOut(api, namespace, 'ttl', '0');
  await expectPhase(api, request, 'rolled-back');
  await as('editor', paths.namespace(namespace));
  await expectText(list, /has undone a change.*an instance has rejected the rollout of #1.*Pipelines need a rollout/);
  expect(await find(the('link', 'Show request', list))).toHaveAttribute('href', paths.request(request));
});

test('Revert stops the keys that it undoes, unless the user alters the earlier one', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5, host: 'a ' });
  await api.fill(namespace, { pool: 0, host: 'b', added: 1 });
  await as('editor', paths.changes(namespace));
  await click(() => all('button', /^Revert “/)[0] ?? the('button', /^Revert “/)());
  await press('Trim host');
  await submitDialog();
  expect(await api.values(namespace)).toEqual({ pool: '5', host: 'a' });
  expect(await stopsIn(api, namespace)).toEqual(['added undone', 'pool undone']);
});

test('the restore of a revision is an undo as a draft too, and stays one when it is resolved', async ({ as, api, namespace }) => {
  const { changeRequests, policies } = api.client;
  await api.fill(namespace, { pool: 5 });
  await api.fill(namespace, { pool: 0 });
  await policies.put(namespace, { review: { approvals: 1 } }, { confirm: true });
  await as(BEN, paths.history(namespace, 'pool', { to: 1 }));
  await press(/^Restore revision 1/);
  await click(the('checkbox', /^Keep it as a draft/));
  await submitDialog();
  await press('Ready for review');
  await expectText(main, 'Needs 1 approval');
  const request = { namespace, number: 1 };
  expect((await changeRequests.get(request)).data.isUndo).toBe(true);

  const { data } = await changeRequests.create(namespace, { title: 'Guess', operations: [{ op: 'put', key: 'pool', value: '1' }] });
  await changeRequests.publish(data, { iteration: 1, emergency: 'outage' });
  await press('Resolve pool');
  await click(the('radio', /^Mine/));
  await press(/^Save result/);
  await expectNoDialog();
  const { iteration, isUndo } = (await changeRequests.get(request)).data;
  expect(isUndo).toBe(true);
  await changeRequests.publish(request, { iteration, emergency: 'outage' });
  expect(await stopsIn(api, namespace)).toEqual(['pool undone']);
});

test('the copy of a proposed revert is an undo too, and an edited value is none', async ({ as, api, namespace }) => {
  const { changeRequests, policies } = api.client;
  await api.fill(namespace, { pool: 5 });
  const operations = ['pool', 'added'].map((key) => ({ op: 'put', key, value: '0' }) as const);
  await api.client.config.batch(namespace, { message: 'Tune', operations });
  const ana = await clientAs(api, ANA);
  const tab = await as(BEN);
  await policies.put(namespace, { review: { approvals: 1, approvers: ['user-ana', 'user-ben'] } }, { confirm: true });
  const isUndo = async (number: number): Promise<boolean> => (await changeRequests.get({ namespace, number })).data.isUndo === true;
  await tab.visit(paths.changes(namespace));
  await press(/^Revert “Tune/);
  await expectText(dialog, '0 → 5');
  await submitDialog();
  expect(await isUndo(1)).toBe(true);
  await ana.changeRequests.edit({ namespace, number: 1 }, { iteration: 1, title: 'Back' });
  await tab.visit(paths.request({ namespace, number: 1 }));
  await press('Propose again');
  await press('Close and propose a copy');
  await expect.poll(() => tab.address).toMatch(/number=2/);
  expect(await isUndo(2)).toBe(true);
  await expectText(main, 'Replaces #1');
  await choose('Actions for pool', 'Edit value');
  await replaceCode('6', dialog);
  await submitDialog();
  expect(await isUndo(2)).toBe(false);
});

test('a restore that is rolled out names the request that it has ended', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await api.fill(namespace, { pool: 0 });
  await expectPhase(api, await rollOut(api, namespace, 'ttl', '1'), 'running');
  await expectPhase(api, await rollOut(api, namespace, 'pool', '1'), 'waiting');
  await as(BEN, paths.history(namespace, 'pool', { to: 1 }));
  await press(/^Restore revision 1/);
  await click(way('Gradually'));
  await expectText(dialog, /This undo ends/);
  await submitDialog();
  await expectText(body, `The undo has ended ${namespace} #2`);
});

test('another value for a queued key stays in its request, which links to the first; an emergency ends that', async ({
  as,
  api,
  namespace,
}) => {
  const prod = `${namespace}/prod`;
  await serve(api, prod);
  const first = await rollOut(api, prod, 'pool', '0');
  await expectPhase(api, first, 'running');
  await api.client.policies.put(prod, { rollout: { required: true } }, { confirm: true });
  await as(ANA, paths.service(namespace));
  await editCell('pool in prod', '7');
  await press(/^Review/);
  await expectText(dialog, /rollout of other values is refused/);
  await submitDialog();
  await expectText(body, /has not started.*change request 1 is rolling out another change of pool/);
  await expectText(body, 'Open #1');
  await expectText(main, '5 → 7');
  await expectOf(the('link', `${prod} #1: Set pool`, main)).toHaveAttribute('href', paths.request(first));
  await chooseAction('Emergency publish');
  await fill('Reason', 'outage');
  await submitDialog();
  await expectText(body, `The emergency has ended ${prod} #1`);
});

test('the editor names a waiting request instead of saying only that nothing has changed', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await expectPhase(api, await rollOut(api, namespace, 'ttl', '1'), 'running');
  const request = await rollOut(api, namespace, 'pool', '0');
  await as('editor', paths.entry(namespace, 'pool'));
  await expectText(main, 'No changes, but #2 is going to change this key');
  expect(the('link', '#2', main)()).toHaveAttribute('href', paths.request(request));
});

test('a request says that its keys are stopped only while they are', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  const request = await rollOut(api, namespace, 'pool', '0', 'apply');
  await as('editor', paths.request(request));
  await press('Roll back and close');
  await expectText(dialog, /pipelines leave them.*skips this namespace/);
  await submitDialog();
  await expectText(main, /pool is stopped, because editor-\d+ has rolled back #1.*skips this namespace/);
  await api.client.stops.lift(namespace, { key: 'pool' });
  await expectText(main, 'next run proposes it again');
  expect(main()).not.toHaveTextContent('is stopped');
});

test('the review names the stop of an edited key, and the save leaves it in force', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 5, ttl: 60 });
  await writeAndUndo(api, [prod]);
  await api.fill(prod, { ttl: 1 });
  await api.client.config.restore(prod, 'ttl', { revision: 1 });
  await as('editor', paths.service(namespace));
  await editCell('pool in prod', '7');
  await press(/^Review/);
  await expectText(dialog, `${prod}: pool is stopped, because admin has undone a change`);
  expect(dialog()).not.toHaveTextContent('ttl');
  await submitDialog();
  expect(await api.values(prod)).toEqual({ pool: '7', ttl: '60' });
  expect(await stopsIn(api, namespace)).toEqual(['pool undone', 'ttl undone']);
});

test('a published request says who has reverted it, although no request did', async ({ as, api, namespace }) => {
  const { changeRequests, config } = api.client;
  await api.fill(namespace, { pool: 5 });
  const { data } = await changeRequests.create(namespace, { title: 'Tune', operations: [{ op: 'put', key: 'pool', value: '0' }] });
  await changeRequests.publish(data, { iteration: 1 });
  await as('editor', paths.request(data));
  await find(the('button', 'Revert'));
  await config.restore(namespace, 'pool', { revision: 1 });
  await expectText(main, 'Reverted by admin');
  await expectNo('button', 'Revert');
});
