/** A request on its way through the queue, its pauses and its rollback. */
import { expect } from 'vitest';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RolloutPlan } from '../../lib/contract/schemas/rollouts.ts';
import { paths } from '../shell/paths.ts';
import { ANA, BEN, clientAs, program, runInstances } from '../testing/actors.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { refusal, respond } from '../testing/faults.ts';
import { all, choose, click, dialog, editCell, eventually, expectNo, expectText, fill, find, main, press, the } from '../testing/page.ts';
import { strip, submitDialog } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const MANUAL = { bake: 'manual' };
const REQUIRED = { required: true, ...MANUAL };
const activity = the('list', 'Activity');
const put = (key: string) => [{ op: 'put', key, value: '2' } as const];

/** Opens a request for one key, and sets it to roll out. */
async function rollOut(
  { client }: Pick<Backend, 'client'>,
  namespace: string,
  key: string,
  rollout: RolloutPlan = MANUAL,
): Promise<RequestName> {
  const { data } = await client.changeRequests.create(namespace, { title: `Set ${key}`, operations: put(key) });
  await client.changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout });
  return data;
}

async function control(
  { client: { changeRequests } }: Backend,
  request: RequestName,
  action: 'rollback' | 'advance' | 'publish',
): Promise<void> {
  await changeRequests.controlRollout(request, { id: (await changeRequests.rollout(request)).data.id, action });
}

async function expectPhase(api: Backend, request: RequestName, phase: ReturnType<typeof phaseOf>): Promise<void> {
  await eventually(async () => expect(phaseOf((await api.client.changeRequests.get(request)).data)).toBe(phase));
}

/** A namespace with the key `pool`, and an instance. */
async function serve(api: Backend, namespace: string): Promise<void> {
  await api.fill(namespace, { pool: '1' });
  await runInstances(api, namespace);
}

/** A source, and a consumer with an instance. */
async function linked(api: Backend, service: string): Promise<readonly [source: string, consumer: string]> {
  const [source, consumer] = [`${service}/base`, `${service}/prod`];
  await api.fill(source, { pool: '1' });
  await api.fill(consumer, { idle: '1' });
  await api.client.policies.put(source, { sharedWith: [consumer] });
  await api.client.policies.put(consumer, { inherits: [source] });
  await runInstances(api, consumer);
  return [source, consumer];
}

test('a review queues its rollout behind a running one, and the waiting rollout can be cancelled', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await serve(api, prod);
  await rollOut(api, prod, 'first');
  await as(BEN, paths.service(namespace));
  await editCell('pool in prod', '2');
  await press(/^Review/);
  await expectText(dialog, `The rollout is queued, and starts by itself after:${prod} #1: Set first`);
  await submitDialog();
  expect(await find(the('link', 'the rollout of #1'))).toHaveAttribute('href', paths.request({ namespace: prod, number: 1 }));
  await press('Cancel the rollout');
  await expectText(main, /Publication cancelled.*ben has cancelled its rollout/);
});

for (const [place, addressOf] of [
  ['its page', (request) => paths.request(request)],
  ['the inbox', () => `${paths.requests}?show=open`],
  ['the home page', () => paths.home],
  ['the page of its namespace', ({ namespace }) => paths.namespace(namespace)],
] satisfies [string, (request: RequestName) => string][])
  test(`${place} follows what a request waits for, also in a linked namespace`, async ({ as, api, namespace }) => {
    const [source, consumer] = await linked(api, namespace);
    const [first, second] = [await rollOut(api, consumer, 'first'), await rollOut(api, consumer, 'second')];
    const request = await rollOut(api, source, 'pool');
    await as('editor', addressOf(request));
    await expectText(strip, 'live');
    if (place === 'the home page') await press(/^Show \d+ more$/);
    await find(the('link', `the rollout of ${consumer} #1`));
    await api.client.changeRequests.close(first);
    await find(the('link', `the rollout of ${consumer} #2`));
    await api.client.changeRequests.close(second);
    await expectText(main, /Set pool( #1)?Rolling out/);
    await expectNo('link', `the rollout of ${consumer} #2`);
    await api.client.changeRequests.close(request);
  });

test('a request whose value was published by the rollout in front has no conflict, and nothing to revert', async ({
  as,
  api,
  namespace,
}) => {
  await serve(api, namespace);
  const first = await rollOut(api, namespace, 'pool');
  await as('editor', paths.request(await rollOut(api, namespace, 'pool')));
  await expectText(main, 'Waiting for the rollout of #1.');
  await control(api, first, 'publish');
  await expectText(main, 'Its entries already had these values, so nothing was written.');
  await expectNo('button', 'Revert');
});

test('a waiting request whose key gets another value says why it was cancelled', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await rollOut(api, namespace, 'first');
  await as('editor', paths.request(await rollOut(api, namespace, 'pool')));
  await expectText(main, 'Waiting for the rollout of #1.');
  await api.fill(namespace, { pool: '9' });
  await expectText(main, /Out of date: .*Automatic publication was cancelled: .*pool/);
});

test('the main button rolls out where only the folder of a key requires it', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await api.client.policies.put(`${namespace}/db`, { rollout: REQUIRED }, { confirm: true });
  const { data } = await api.client.changeRequests.create(namespace, { title: 'Resize', operations: put('db/pool') });
  await as('editor', paths.request(data));
  await expectText(main, 'Ready to roll out');
  await press('Roll out gradually');
  await expectText(dialog, 'A policy requires a rollout with this plan');
  await submitDialog();
  await expectPhase(api, data, 'running');
  await api.client.changeRequests.close(data);
});

test('an import of several batches is rolled out where a policy requires it', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  await api.client.policies.put(namespace, { rollout: REQUIRED }, { confirm: true });
  await as('editor', paths.namespace(namespace));
  await choose('More actions', /^Import/);
  await fill(the('textbox', /^Document/), Array.from({ length: 1001 }, (_, at) => `K${at}=1`).join('\n'));
  await expectText(dialog, `A policy requires a rollout in ${namespace}`);
  await press(/^Roll out gradually/);
  await expectPhase(api, { namespace, number: 1 }, 'running');
  await expectPhase(api, { namespace, number: 2 }, 'scheduled');
  for (const number of [2, 1]) await api.client.changeRequests.close({ namespace, number });
});

test('under review and required rollouts, the approval of a proposal is the last step', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await serve(api, prod);
  await api.client.policies.put(prod, { review: { approvals: 1 }, rollout: REQUIRED }, { confirm: true });
  const ana = await clientAs(api, ANA);
  const first = await rollOut({ client: await clientAs(api, BEN) }, prod, 'first', {});
  await ana.changeRequests.review(first, { iteration: 1, verdict: 'approve' });
  await as(BEN, paths.service(namespace));
  await editCell('pool in prod', '2');
  await press(/^Review/);
  await expectText(dialog, 'The rollout is queued');
  await submitDialog();
  const request = { namespace: prod, number: 2 };
  await as(ANA, paths.request(request));
  await press('Approve and roll out');
  await expectText(main, 'Waiting for the rollout of #1.');
  await api.client.changeRequests.close(first);
  await press('Roll back and close');
  await find(the('button', 'Reopen'));
  const { steps } = (await api.client.changeRequests.get(request)).data;
  expect(steps.slice(-2)).toMatchObject([{ kind: 'rollout-rollback', cause: 'manual' }, { kind: 'close' }]);
});

test('a rollback that could not be closed says so, and concerns only those who had a part in it', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await serve(api, prod);
  const request = await rollOut(api, prod, 'pool');
  const listed = new RegExp(`${prod} #1`);
  const ben = await as(BEN, paths.request(request));
  const heal = respond(/^POST .*\/close/, () => refusal('iteration-changed'));
  await press('Roll back and close');
  await expectText(the('alert'), 'It is rolled back. Closing it: This request was edited');
  heal();
  await ben.visit(paths.home);
  await find(the('link', listed, the('list', 'Needs attention')));

  const other = await rollOut(api, prod, 'other');
  const tab = await as('editor', paths.home);
  await press(/^Show \d+ more$/);
  await find(the('link', new RegExp(`${prod} #2`), the('list', 'Needs attention')));
  expect(all('link', listed, the('list', 'Needs attention'))).toEqual([]);
  await tab.visit(paths.service(namespace));
  await editCell('pool in prod', '3');
  await press(/^Review/);
  await expectText(dialog, 'The rollout is queued');
  expect(dialog()).not.toHaveTextContent('has to be merged');
  await api.client.changeRequests.close(other);
});

test('a pause says whether it ends by itself, and Pause makes it stay', async ({ as, api, namespace }) => {
  await serve(api, namespace);
  const subscribe = async () => program('web-2').subscribe(namespace, { apply: () => undefined, service: 'web' });
  await api.client.policies.put(namespace, { rollout: { ...MANUAL, stages: [50, 100] } });
  const request = await rollOut(api, namespace, 'pool', {});
  await as(BEN, paths.request(request));
  await expectText(main, '1 of 1 accepted');
  // The next stage has to pass the schema that applies by then.
  await api.client.policies.put(namespace, { schemas: [{ keys: 'pool', schema: { const: '1' } }] }, { confirm: true });
  const view = await subscribe();
  try {
    await press('Advance');
    await expectText(main, 'It resumes by itself once the cause has ended');
    await press('Pause');
    await expectText(main, 'It stays paused until a user continues it');
    await expectNo('button', 'Pause');
    await press('Resume');
    await expectText(main, 'It resumes by itself once the cause has ended');
    await api.client.policies.put(namespace, {}, { confirm: true });
    await expectText(activity, /ben resumed the rollout.*Resumed automatically/);
  } finally {
    view.close();
    await api.client.changeRequests.close(request);
  }
});

test('a published rollout names the consumers that it has not tested', async ({ as, api, namespace }) => {
  const [source, consumer] = await linked(api, namespace);
  const idle = `${namespace}/idle`;
  await api.fill(idle, { idle: '1' });
  await api.client.policies.put(source, { sharedWith: [consumer, idle] }, { confirm: true });
  await api.client.policies.put(idle, { inherits: [source] });
  await as('editor', paths.request(await rollOut(api, source, 'pool', { ...MANUAL, stages: [100] })));
  await expectText(main, '1 of 1 accepted');
  await click(the('button', 'Advance'));
  await expectText(main, new RegExp(`Published, partly untested.*untested in ${idle}`));
});

test('giving up a request of apply says that its commit has to be reverted', async ({ as, api, namespace }) => {
  const advice = /Revert its commit too.*skips this namespace/;
  const { changeRequests } = api.client;
  await serve(api, namespace);
  for (const key of ['pool', 'ttl']) {
    const { data } = await changeRequests.create(namespace, { title: key, origin: 'apply', operations: put(key) });
    await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: MANUAL });
    await expectPhase(api, data, key === 'pool' ? 'running' : 'waiting');
  }
  const tab = await as('editor', paths.request({ namespace, number: 1 }));
  await press('Roll back and close');
  await expectText(dialog, advice);
  await changeRequests.close({ namespace, number: 2 });
  await submitDialog();
  await find(the('button', 'Reopen'));
  await expectText(main, advice);

  await expectPhase(api, await rollOut(api, namespace, 'other'), 'running');
  const { data } = await changeRequests.create(namespace, { title: 'Typo', origin: 'apply', operations: put('ttl') });
  await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: MANUAL });
  await expectPhase(api, data, 'waiting');
  await tab.visit(paths.changes(namespace));
  await press('Cancel rollout “Typo”');
  await expectText(() => document.body, /#4 was cancelled and closed.*Revert its commit too/);
});
