import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { ANA, BEN, clientAs, runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import {
  all,
  choose,
  click,
  dialog,
  editCell,
  expectNo,
  expectNoDialog,
  expectText,
  field,
  fill,
  find,
  main,
  press,
  the,
  user,
} from '../testing/page.ts';
import { chooseAction, first, replaceCode, submitDialog, way } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const REVIEW = { review: { approvals: 1 } };
const put = (key: string, value: string) => [{ op: 'put', key, value } as const];

test('a save across environments keeps the part that needs approval as a draft', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const each of [dev, prod]) await api.fill(each, { region: 'eu' });
  await api.client.policies.put(prod, REVIEW, { confirm: true });
  await as(BEN, paths.service(namespace));
  for (const environment of ['dev', 'prod']) await editCell(`region in ${environment}`, 'us');
  await press(/^Review/);
  await click(field(/^Keep it as a draft/));
  await press('Save and propose');
  await press('Ready for review');
  await expectText(main, 'Needs 1 approval');
  expect([await api.values(dev), await api.values(prod)]).toEqual([{ region: 'us' }, { region: 'eu' }]);
});

test('an emergency outdates a request, and has to be acknowledged', async ({ as, api, namespace }) => {
  await api.fill(namespace, { region: 'eu' });
  await api.client.policies.put(namespace, REVIEW, { confirm: true });
  const { data } = await (await clientAs(api, BEN)).changeRequests.create(namespace, { title: 'Move', operations: put('region', 'us') });
  await as(ANA, paths.entry(namespace, 'region'));
  await replaceCode('asia');
  await press(/^Review/);
  await press('Propose');
  await chooseAction('Emergency publish');
  await expectText(dialog, '→ asia');
  await fill(/^Reason/, 'Outage');
  await submitDialog();
  await expectText(main, 'an approver has to acknowledge it');

  const tab = await as(BEN, paths.request(data));
  await press('Resolve region');
  await click(the('radio', 'Mine'));
  await press(/^Save result/);
  await expectNoDialog();
  await expectText(main, 'asia → us');
  await tab.visit(paths.request({ namespace, number: 2 }));
  await press('Acknowledge');
  await expectText(main, 'acknowledged the emergency');
});

test('a reviewer requests changes, and an approval counts only for the iteration that they have read', async ({ as, api, namespace }) => {
  await api.fill(namespace, { region: 'eu' });
  await api.client.policies.put(namespace, REVIEW, { confirm: true });
  const { changeRequests } = await clientAs(api, BEN);
  const { data } = await changeRequests.create(namespace, { title: 'Move', operations: put('region', 'asia') });
  await as(ANA, paths.request(data));
  await press('Request changes');
  await press('Request changes', dialog);
  await expectNoDialog();
  await expectText(main, 'requested changes');
  await find(the('button', /^Dismiss the review/));

  await changeRequests.edit(data, { iteration: 1, operations: put('region', 'us') });
  await expectText(main, 'eu → us');
  await press('Approve');
  await expectText(main, 'This request was edited. Read its changes');
  await press('I have read them');
  await press('Approve');
  await press('Publish');
  await expect.poll(async () => api.values(namespace)).toEqual({ region: 'us' });
});

test('an approval is marked once its user may no longer approve', async ({ as, api, namespace }) => {
  const [ana, ben] = [await clientAs(api, ANA), await clientAs(api, BEN)];
  const allow = async (approver: string) =>
    api.client.policies.put(namespace, { review: { approvals: 1, approvers: [approver] } }, { confirm: true });
  await api.fill(namespace, { region: 'eu' });
  await allow('user-ana');
  const { data } = await ben.changeRequests.create(namespace, { title: 'Move', operations: put('region', 'us') });
  await ana.changeRequests.review(data, { iteration: 1, verdict: 'approve' });
  await as(BEN, paths.request(data));
  await expectText(main, '1 of 1 approval');
  expect(main()).not.toHaveTextContent('does not count');
  await allow('user-ben');
  await expectText(main, '0 of 1 approval');
  expect(main()).toHaveTextContent('approved, but does not count');
});

test('a request that all approvers have edited can be proposed again', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 20 });
  const [ana] = [await clientAs(api, ANA), await clientAs(api, BEN)];
  await api.client.policies.put(namespace, { review: { approvals: 1, approvers: ['user-ana', 'user-ben'] } }, { confirm: true });
  await ana.changeRequests.create(prod, { title: 'Larger pool', operations: put('pool', '40') });
  const ben = await as(BEN, paths.service(namespace));
  await editCell('pool in prod', '50');
  await press(/^Review/);
  await expectText(dialog, 'Open change requests change the same keys');
  await ben.visit(paths.request({ namespace: prod, number: 1 }));
  await press('Edit title and description');
  await expectText(dialog, 'Too few approvers would remain');
  await fill('Title', 'A larger pool');
  await submitDialog();
  await press('Propose again');
  await press('Close and propose a copy');
  await expect.poll(() => ben.address).toMatch(/number=2/);

  const tab = await as(ANA, ben.address);
  await press('Approve');
  await press('Publish');
  await click(the('link', /^Version/));
  await expectText(main, 'Request #2 · proposed by ben · approved by ana');
  await click(the('link', 'Request #2', the('region', 'Change')));
  await expect.poll(() => tab.address).toMatch(/number=2/);
  await press('Revert');
  await expect.poll(() => tab.address).toMatch(/number=3/);
  await tab.visit(paths.request({ namespace: prod, number: 2 }));
  await find(the('link', 'Revert proposed in #3'));
  expect(all('button', 'Revert')).toEqual([]);
});

/** Two instances that refuse an empty pool, in a namespace whose changes need approval. */
async function guarded(api: Backend, prod: string): Promise<void> {
  await api.fill(prod, { pool: 20 });
  await api.client.policies.put(prod, { ...REVIEW, rollout: { bake: 'manual' } }, { confirm: true });
  await runInstances(api, prod, ['web-1', 'web-2'], {
    apply: ({ entries }) => {
      if (String(entries.get('pool')?.value) === '0') throw new Error('empty pool');
    },
  });
}

test('a reviewer rolls out from the home page, and later sees the failed value and what was edited', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await guarded(api, prod);
  const request = { namespace: prod, number: 1 };
  const instances = the('list', 'Instances');
  await as(ANA, paths.service(namespace));
  await editCell('pool in prod', '0');
  await press(/^Review/);
  await fill(the('textbox', undefined, dialog), 'Smaller pool');
  await user.keyboard('{Escape}');
  await press('Keep editing');
  await click(way('All at once'));
  await press('Propose');
  await expectText(main, 'Needs 1 approval');

  const ben = await as(BEN, paths.home);
  const listed = the('link', /Smaller pool/, the('list', 'Needs attention'));
  await click(listed);
  await find(the('button', 'Approve and publish'));
  await chooseAction('Approve and roll out');
  await expectText(dialog, 'Reaches 1, then all 2 instances');
  await submitDialog();
  await expectText(main, 'was rolled back');
  await ben.visit(paths.home);
  await click(listed);
  await expectText(instances, 'apply failed');
  await fill(the('textbox', 'Comment'), 'See https://example.com/pool.');
  await ben.visit(ben.address);
  await press('Comment');
  await find(the('link', 'https://example.com/pool'));

  const { changeRequests } = await clientAs(api, ANA);
  await changeRequests.edit(request, { iteration: 1, title: 'Empty pool' });
  await expectText(main, 'The proposed values are the same');
  await expectText(instances, 'apply failed');
  await changeRequests.edit(request, { iteration: 2, operations: put('pool', '10') });
  await expectText(main, /Edited since your review of iteration 1.*0 → 10.*20 → 10/);
  await expectNo('list', 'Instances');
  await click(first('details > summary', main));
  await expectText(first('details', main), /The rollout of iteration 1 was rolled back.*20 → 0/);
  await api.client.changeRequests.close(request, {});
});

test('an author edits a value and plans its rollout, which starts with the approval', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await guarded(api, prod);
  const { data } = await (await clientAs(api, ANA)).changeRequests.create(prod, { title: 'Resize', operations: put('pool', '0') });
  await as(ANA, paths.request(data));
  await choose('Actions for pool', /^Edit value/);
  await replaceCode('10', dialog);
  await press('Close');
  await press('Keep editing');
  await submitDialog();
  await press('Roll out gradually');
  await press('Change the plan');
  await fill(/^Stages/, '50%, 100%');
  await submitDialog();
  await find(the('button', 'Cancel the rollout'));

  const tab = await as(BEN, paths.request(data));
  await expectText(main, /Rolls out after approval.*1 of 2 instances2 of 2 instances/);
  await fill(the('textbox', 'Comment'), 'Better');
  await expectText(main, 'Approving also sends your comment');
  await press('Approve and roll out');
  await expectText(the('list', 'Activity'), 'Better');
  await press('Edit title and description');
  await expectText(dialog, 'Saving rolls back the rollout in progress');
  await tab.visit(paths.service(namespace));
  await find(the('link', /→ 10 #1, 1 of 2 instances/, the('table')));
  await tab.visit(paths.clients(prod));
  await expect.poll(() => main().textContent.match(/running the candidate of #1/g)).toHaveLength(1);
  await api.client.changeRequests.close(data, {});
});
