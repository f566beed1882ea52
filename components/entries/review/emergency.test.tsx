import { expect } from 'vitest';
import { phaseOf } from '../../../lib/contract/life-cycle.ts';
import { paths } from '../../shell/paths.ts';
import { ANA, BEN, runInstances } from '../../testing/actors.ts';
import type { Backend } from '../../testing/backend.ts';
import { consoleTest } from '../../testing/console-test.ts';
import { refusal, respond } from '../../testing/faults.ts';
import {
  all,
  body,
  click,
  dialog,
  editCell,
  expectText,
  field,
  fill,
  isDisabled,
  main,
  press,
  submitButton,
  the,
  user,
} from '../../testing/page.ts';
import { expectOf, replaceCode, submitDialog } from '../../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const REVIEW = { review: { approvals: 1 } };
const REQUIRED = { rollout: { required: true, bake: 'manual' } };
const CHOICE = 'Publish as an emergency';
const reason = field('Reason for the emergency');

async function chooseEmergency(): Promise<void> {
  await click(the('checkbox', CHOICE));
  await fill(reason, 'Outage');
}

async function queue(api: Backend, namespace: string, keys: readonly string[]): Promise<() => Promise<readonly string[]>> {
  const { changeRequests, policies } = api.client;
  await runInstances(api, namespace);
  await policies.put(namespace, REQUIRED, { confirm: true });
  for (const key of keys) {
    const { data } = await changeRequests.create(namespace, { title: `Set ${key}`, operations: [{ op: 'put', key, value: '0' }] });
    await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: {} });
  }
  const phases = async () =>
    Promise.all(keys.map(async (_, at) => phaseOf((await changeRequests.get({ namespace, number: at + 1 })).data)));
  await expect.poll(phases).toEqual(keys.map((_, at) => (at === 0 ? 'running' : 'waiting')));
  return phases;
}

test('an emergency is a choice, needs a reason, and ends the requests that it has named', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 5, ttl: 5 });
  const phases = await queue(api, prod, ['pool', 'other', 'ttl']);
  await as(ANA, paths.service(namespace));
  for (const cell of ['pool in dev', 'pool in prod', 'ttl in prod']) await editCell(cell, '7');
  await press(/^Review/);
  await expectOf(the('checkbox', CHOICE)).not.toBeChecked();
  await expectText(dialog, 'The same keys are being rolled out');
  expect(dialog()).not.toHaveTextContent('Open change requests change the same keys');
  await click(the('checkbox', CHOICE));
  await expectText(dialog, `Skips the rollout in ${prod}`);
  expect(all('link', /#\d/, dialog).map(({ textContent }) => textContent)).toEqual([`${prod} #1: Set pool`, `${prod} #3: Set ttl`]);
  await fill(reason, ' ');
  the('checkbox', CHOICE)().focus();
  await user.keyboard('{Control>}{Enter}{/Control}');
  await expectOf(reason).toHaveFocus();
  expect(submitButton()).toSatisfy(isDisabled);
  await fill(reason, 'Outage');
  await submitDialog();
  await expectText(body, `The emergency has ended ${prod} #1, #3`);
  await expectText(main, 'an approver has to acknowledge it');
  expect(body()).not.toHaveTextContent('request created');
  expect([await api.values(dev), await api.values(prod)]).toEqual([
    { pool: '7', ttl: '5' },
    { pool: '7', ttl: '7' },
  ]);
  expect((await api.client.changeRequests.get({ namespace: prod, number: 4 })).data.emergency?.reason).toBe('Outage');
  expect(await api.client.changeRequests.list({ namespace: dev }).all()).toEqual([]);
  await expect.poll(phases).toEqual(['rolled-back', 'running', 'cancelled']);
});

for (const [who, actor, policies, submit] of [
  ['an editor', BEN, { prod: REVIEW }, 'Save and propose'],
  ['a policy that forbids it', ANA, { prod: { ...REVIEW, emergency: false } }, 'Save and propose'],
  ['a folder that forbids it', ANA, { prod: REVIEW, 'prod/db': { emergency: false } }, 'Save and propose'],
  ['a change that is forbidden in part', ANA, { dev: REVIEW, prod: { ...REVIEW, emergency: false } }, 'Propose'],
  ['a change that needs no approval', ANA, {}, 'Save 2 changes'],
] as const)
  test(`no emergency is offered for ${who}`, async ({ as, api, namespace }) => {
    for (const name of ['dev', 'prod']) await api.fill(`${namespace}/${name}`, { 'db/pool': 5 });
    for (const [path, policy] of Object.entries(policies)) await api.client.policies.put(`${namespace}/${path}`, policy, { confirm: true });
    await as(actor, paths.service(namespace));
    for (const name of ['dev', 'prod']) await editCell(`db/pool in ${name}`, '7');
    await press(/^Review/);
    await expectOf(the('button', submit)).not.toSatisfy(isDisabled);
    expect(all('checkbox', CHOICE)).toEqual([]);
  });

test('the editor of a key publishes in an emergency, and a refusal is not reported as a success', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: '5' });
  await api.client.policies.put(namespace, { ...REVIEW, ...REQUIRED }, { confirm: true });
  const tab = await as(ANA);
  const publish = async (): Promise<void> => {
    await tab.visit(paths.entry(namespace, 'pool'));
    await replaceCode('7');
    await press(/^Review/);
    await chooseEmergency();
    await expectText(dialog, `Skips the approval and the rollout in ${namespace}`);
    await submitDialog();
  };
  const heal = respond(/^POST .*\/publish/, () => refusal('forbidden'));
  await publish();
  await expectText(body, `${namespace} #1 was not published`);
  expect(body()).not.toHaveTextContent('Published in an emergency');
  heal();
  await publish();
  await expectText(main, 'Published in an emergency');
  expect(await api.values(namespace)).toEqual({ pool: '7' });
});

test('a revert in an emergency stops the value that it undoes', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  await api.client.config.put(namespace, 'pool', { value: '0', message: 'Typo' });
  await api.client.policies.put(namespace, REVIEW, { confirm: true });
  await as(ANA, paths.changes(namespace));
  await press(/^Revert “Typo/);
  await chooseEmergency();
  await submitDialog();
  expect(await api.values(namespace)).toEqual({ pool: '5' });
  expect(await api.client.stops.list({ prefix: namespace }).all()).toMatchObject([{ key: 'pool', cause: 'undone' }]);
});

test('an emergency keeps the published value against a waiting request', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  const phases = await queue(api, namespace, ['other', 'pool']);
  await as(ANA, paths.entry(namespace, 'pool'));
  await press('Keep this value');
  await chooseEmergency();
  await expectText(dialog, `${namespace} #2: Set pool`);
  await submitDialog();
  expect([await phases(), await api.values(namespace)]).toEqual([['running', 'cancelled'], { pool: '5' }]);
});

test('an emergency warns of the value with which a rollout has failed, and of no other', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { changeRequests, policies } = api.client;
  await api.fill(prod, { pool: 5 });
  await runInstances(api, prod, ['web-1'], {
    apply: ({ entries }) => {
      if (entries.get('pool')?.value === '0') throw new Error('empty');
    },
  });
  await policies.put(prod, REQUIRED, { confirm: true });
  const { data } = await changeRequests.create(prod, { title: 'Shrink', operations: [{ op: 'put', key: 'pool', value: '0' }] });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: {} });
  await expect.poll(async () => phaseOf((await changeRequests.get(data)).data)).toBe('rolled-back');
  const tab = await as('admin');
  const review = async (value: string): Promise<void> => {
    await tab.visit(paths.service(namespace));
    await editCell('pool in prod', value);
    await press(/^Review/);
    await chooseEmergency();
    await expectText(dialog, 'This changes stopped keys');
  };
  await review('0');
  await expectText(dialog, 'This publishes a value that has failed in a rollout');
  await review('7');
  await expectOf(dialog).not.toHaveTextContent('a value that has failed');
});
