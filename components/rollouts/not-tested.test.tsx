import { expect } from 'vitest';
import { paths } from '../shell/paths.ts';
import { BEN, clientAs } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { dialog, expectText, fill, main, press, the } from '../testing/page.ts';
import { expectOf, follow, submitDialog } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });
const rollout = { required: true };
const NOT_TESTED = 'not tested, because the namespace is new';

test('New service works where rollouts are required, and leads to Connect', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { rollout });
  await api.fill(`${namespace}-other`, { a: 1 });
  const tab = await as('admin', paths.home);
  await press('New service');
  await fill('Name', `${namespace}/pay`);
  await fill(the('textbox', /^Document/), 'POOL=5\n');
  await expectText(dialog, /published without a rollout/);
  await press(/^Create service/, dialog);
  await expect.poll(() => tab.address).toContain(paths.service(`${namespace}/pay`));
  expect(await api.values(`${namespace}/pay/dev`)).toEqual({ POOL: '5' });
});

test('the approval of first values promises no rollout, and History says that they were not tested', async ({ as, api, namespace }) => {
  await api.client.policies.put(namespace, { rollout, review: { approvals: 1 } }, { confirm: true });
  const { changeRequests } = await clientAs(api, BEN);
  const { data } = await changeRequests.create(namespace, { title: 'First', operations: [{ op: 'put', key: 'pool', value: '5' }] });
  await as({ username: 'ana', role: 'admin' }, paths.request(data));
  await expectOf(the('button', 'Approve and publish')).toBeEnabled();
  await press('Approve and publish');
  await expectText(dialog, 'published without a rollout');
  await submitDialog();
  await expectText(main, new RegExp(`Published, not tested.*${NOT_TESTED}`));
  follow(paths.change(namespace, (await changeRequests.get(data)).data.publishedVersion ?? ''));
  await expectText(the('region', 'Change'), `was ${NOT_TESTED}`);
});
