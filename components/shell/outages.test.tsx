import { expect, onTestFinished, vi } from 'vitest';
import { noteInstance } from '../../server/features/testing/note-instance.ts';
import { paths } from './paths.ts';
import { consoleTest } from '../testing/console-test.ts';
import { amendStatus, refusal, respond, THREE_NODES } from '../testing/faults.ts';
import { choose, click, dialog, editCell, expectText, fill, find, isDisabled, main, press, submitButton, the } from '../testing/page.ts';
import { diff, expectOf, first, freshness, replaceCode, strip, submitDialog, way } from '../testing/steps.ts';

const test = consoleTest(THREE_NODES);

test('keeps what is typed when the leader goes away during a save, and saves it once', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  await as('editor', paths.entry(namespace, 'limit'));
  await replaceCode('typed');
  await press(/^Review/);
  await expectText(diff, 'typed');
  const heal = respond(/^PUT (?!.*dryRun)/, async (send) => {
    api.cluster.fates.push('lose-answer');
    return send();
  });
  await click(submitButton);
  await expectText(the('alert', undefined, dialog), /^No response in time\. Check whether it was saved/);
  await expectText(diff, 'typed');
  heal();
  await press('Check again');
  await find(first('[data-testid=saved]'));
  expect(await api.entry(namespace, 'limit')).toMatchObject({ value: 'typed', revision: 2 });
});

test('keeps what is typed when the session ends, and saves it after signing in again', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  const key = (await api.client.keys.create({ name: 'returning', role: 'editor' })).data.secret!;
  await as({ key }, paths.entry(namespace, 'limit'));
  await replaceCode('typed');
  // The response clears the cookie of the session.
  await fetch('/api/v1/session', { method: 'DELETE' });
  await press(/^Review/, main);
  await fill('API key', key);
  await press('Sign in');
  await expectText(diff, 'typed');
  await submitDialog();
  expect((await api.entry(namespace, 'limit')).value).toBe('typed');
});

test('an ended session blames no node, and a new sign-in ends the warnings', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  const create = async (name: string) => (await api.client.keys.create({ name, role: 'editor' })).data;
  const [leaving, next] = [await create('leaving'), await create('next')];
  await as({ key: leaving.secret! }, paths.namespace(namespace));
  await expectText(strip, 'live');
  await api.client.keys.revoke(leaving.id);
  await expectText(dialog, 'Signed out');
  await expectText(strip, 'Signed out');
  await expectText(freshness, 'Signed out');
  expect(document.body.textContent).not.toMatch(/does not respond|Connection lost|interrupted/);
  await fill('API key', next.secret!);
  await press('Sign in', dialog);
  await expectText(strip, 'live');
  await expectOf(() => document.body).not.toHaveTextContent('Signed out');
});

/** Loses the response to a write, refuses its retry, and lets the third attempt through. */
async function loseThenRetry(path: RegExp, button: string): Promise<void> {
  const unknown = 'may have been made, or may yet be';
  let heal = respond(path, async (send) => {
    await send();
    throw new TypeError('Failed to fetch');
  });
  await press(button);
  await expectText(dialog, unknown);
  heal();
  // A refusal of the retry says nothing about the first attempt.
  const refuse = vi.fn<() => Response>(() => refusal());
  heal = respond(path, refuse);
  await press(button);
  await expect.poll(() => refuse).toHaveBeenCalled();
  await expectOf(the('button', button)).not.toSatisfy(isDisabled);
  await expectText(dialog, unknown);
  heal();
  await press(button);
}

test('after a lost response, a retry invites nobody twice and says that the link is gone', async ({ as }) => {
  await as('admin', paths.people);
  await press('Invite user');
  await fill('Username', 'zoe');
  await loseThenRetry(/^POST .*\/users$/, 'Create invitation');
  await expectText(dialog, /The link for .+ was lost.*Reset password/);
});

test('after a lost response, a retry creates no second key and says that the secret is gone', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 20 });
  await as('admin', `${paths.service(namespace)}?connect=1`);
  await loseThenRetry(/^POST .*\/keys$/, 'Create read-only key');
  await expectText(dialog, /The API key .+ was created, but its secret was lost.*Revoke/);
  const keys = await api.client.keys.list().all();
  expect(keys.filter(({ scope }) => scope?.includes(`${namespace}/prod`))).toHaveLength(1);
});

test('a page on a read replica says that it is cut off', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  await as('viewer', paths.namespace(namespace));
  await expectText(strip, 'Healthy');
  const reasons = [{ code: 'read-replica-cut-off', node: 'n1', text: 'The read replica n1 is cut off.', help: '' }];
  amendStatus(api, (status) => ({ ...status, cluster: { ...status.cluster, verdict: 'degraded', reasons } }));
  await expectText(freshness, /^n1 is cut off; values may be/);
  expect(strip()).not.toHaveTextContent('Healthy');
});

test('offers production a rollout while the nodes of its instances are unreachable', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  await api.fill(prod, { pool: 5 });
  noteInstance(api.cluster, prod);
  const { data } = await api.client.changeRequests.create(prod, { title: 'Idle', operations: [{ op: 'put', key: 'idle', value: '1' }] });
  const { partitioned } = api.cluster;
  partitioned.add('n2');
  onTestFinished(() => partitioned.clear());
  const tab = await as('admin', paths.request(data));
  await find(the('button', 'Roll out gradually'));
  await tab.visit(paths.service(namespace));
  await editCell('pool in prod', '6');
  await press(/^Review/);
  await expectOf(way('Gradually')).toBeChecked();
  partitioned.clear();
  await expectText(dialog, '0 instances can take part');
  expect(way('Gradually')()).toBeChecked();
});

test('the error of a form ends with the outage that has caused it', async ({ as, api, namespace }) => {
  await api.fill(namespace, { limit: 'old' });
  let isDown = true;
  amendStatus(api, (status) => (isDown ? { ...status, cluster: { ...status.cluster, verdict: 'unavailable' } } : status));
  await as('admin', paths.namespace(namespace));
  await choose('More actions', /^Edit description and owner/);
  await fill(/^Who is responsible/, 'ops');
  await expectText(dialog, 'Cannot save');
  const heal = respond(/^PUT /, () => refusal());
  await press('Save');
  await expectText(dialog, 'The request failed');
  heal();
  isDown = false;
  await expectOf(dialog).not.toHaveTextContent('The request failed');
  await submitDialog();
  expect((await api.client.namespaces.get(namespace, { consistency: 'linearizable' })).data.owner).toBe('ops');
});
