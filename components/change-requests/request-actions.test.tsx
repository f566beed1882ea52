import { fireEvent } from '@testing-library/dom';
import { expect } from 'vitest';
import { dependencyLine } from '../../lib/contract/text-v06.ts';
import { paths } from '../shell/paths.ts';
import type { Backend } from '../testing/backend.ts';
import { BEN, runInstances } from '../testing/actors.ts';
import { consoleTest } from '../testing/console-test.ts';
import { refusal, respond } from '../testing/faults.ts';
import { all, choose, dialog, expectNoDialog, expectText, fill, find, isDisabled, main, press, the, user } from '../testing/page.ts';
import { chooseAction, clickOnArrival, expectOf, submitDialog } from '../testing/steps.ts';

const test = consoleTest({ runsJobs: true });

const PREVIEW = /\/rollout(?:\?|$)/;

/** Proposes `pool: 5 → 6`, which needs one approval. Returns the address of the request. */
async function propose(api: Backend, namespace: string): Promise<string> {
  await api.fill(namespace, { pool: 5 });
  await api.client.policies.put(namespace, { review: { approvals: 1, trustedProposers: ['admin'] } }, { confirm: true });
  await api.client.changeRequests.create(namespace, { title: 'Larger pool', operations: [{ op: 'put', key: 'pool', value: '6' }] });
  return paths.request({ namespace, number: 1 });
}

test('a request has no buttons that would move, and no approval before its diff', async ({ as, api, namespace }) => {
  const address = await propose(api, namespace);
  const tab = await as(BEN);
  const [releasePreview, releasePolicies] = [tab.hold(PREVIEW), tab.hold(/\/api\/v1\/policies/)];
  await tab.visit(address);
  await expectText(main, 'Needs 1 approval');
  await find(the('button', 'Ways to stop'));
  expect(all('button', 'Approve')).toEqual([]);
  releasePreview();
  await expectOf(the('button', 'Approve')).toSatisfy(isDisabled);
  expect(all('list', /^Changes in/)).toEqual([]);
  await user.click(the('button', 'Approve')());
  releasePolicies();
  await expectText(main, '5 → 6');
  await expectOf(the('button', 'Approve')).not.toSatisfy(isDisabled);
  expect((await api.client.changeRequests.get({ namespace, number: 1 })).data.reviews).toEqual([]);
});

test('a request has Publish only in its menu if the instances cannot be listed', async ({ as, api, namespace }) => {
  const address = await propose(api, namespace);
  const tab = await as(BEN);
  respond(PREVIEW, () => refusal());
  await tab.visit(address);
  await press('Approve');
  await expectText(main, 'Ready to publish');
  expect(all('button', 'Publish')).toEqual([]);
  await chooseAction('Publish');
  await expect.poll(async () => api.values(namespace)).toEqual({ pool: '6' });
});

test('a request keeps its diff while a related request is loaded', async ({ as, api, namespace }) => {
  const tab = await as(BEN, await propose(api, namespace));
  await expectText(main, '5 → 6');
  const release = tab.hold(/\/change-requests\/2(?:\?|$)/);
  const description = dependencyLine({ namespace, number: 1, iteration: 1 });
  await api.client.changeRequests.create(namespace, { title: 'Next', description, operations: [{ op: 'put', key: 'idle', value: '1' }] });
  await expectText(main, '1 request waits for it');
  expect(main()).toHaveTextContent('5 → 6');
  release();
});

test('a request is not published by a second click on Approve', async ({ as, api, namespace }) => {
  await as(BEN, await propose(api, namespace));
  await expectOf(the('button', 'Approve')).not.toSatisfy(isDisabled);
  const wasDisabled = clickOnArrival('Publish');
  await press('Approve');
  expect(await wasDisabled).toBe(true);
  await expectOf(the('button', 'Publish')).not.toSatisfy(isDisabled);
  fireEvent.click(the('button', 'Publish')(), { detail: 2 });
  await chooseAction('Close request');
  await find(the('button', 'Reopen'));
  expect(await api.values(namespace)).toEqual({ pool: '5' });
});

test('a part cannot be published before the one that it follows', async ({ as, api, namespace }) => {
  const { changeRequests } = api.client;
  for (const part of [{ index: 1 }, { index: 2, follows: 1 }]) {
    const operations = [{ op: 'put' as const, key: `k${part.index}`, value: 'v' }];
    await changeRequests.create(namespace, { title: 'Rename', operations, part: { ...part, count: 2 } });
  }
  await as(BEN, paths.request({ namespace, number: 2 }));
  await expectText(main, 'only after #1');
  await find(the('button', 'Publish when approved'));
  expect(all('button', 'Publish')).toEqual([]);
  await changeRequests.publish({ namespace, number: 1 }, { iteration: 1 });
  await find(the('button', 'Publish'));
});

for (const [publishMode, choice, actions] of [
  ['all-at-once', 'chose to publish it all at once', ['Approve and publish']],
  ['gradual', 'chose to roll it out', ['Approve and roll out', 'Publish now']],
] as const)
  test(`the choice ${publishMode} of the author leads by ${actions.join(' and ')} to the new value`, async ({ as, api, namespace }) => {
    await api.fill(namespace, { region: 'eu' });
    await runInstances(api, namespace);
    await api.client.policies.put(namespace, { review: { approvals: 1, trustedProposers: ['admin'] } }, { confirm: true });
    const operations = [{ op: 'put' as const, key: 'region', value: 'us' }];
    const { data } = await api.client.changeRequests.create(namespace, { title: 'Move', operations, publishMode });
    await as(BEN, paths.request(data));
    await expectText(main, choice);
    for (const name of actions) {
      await press(name);
      await press(name, dialog);
      await expectNoDialog();
    }
    await expect.poll(async () => api.values(namespace)).toEqual({ region: 'us' });
  });

test('a dialog keeps its input across an edit by somebody else, and a removal asks first', async ({ as, api, namespace }) => {
  const operations = ['a', 'b'].map((key) => ({ op: 'put' as const, key, value: 'v' }));
  const { data: request } = await api.client.changeRequests.create(namespace, { title: 'Two keys', operations });
  await as(BEN, paths.request(request));
  await press('Edit title and description');
  await fill(/^Description/, 'Mine');
  await api.client.changeRequests.edit(request, { iteration: 1, operations: [{ op: 'put', key: 'a', value: 'theirs' }] });
  await expectText(dialog, 'theirs');
  await press('I have read them');
  await submitDialog();
  await choose('Actions for b', /^Remove from request/);
  await expectText(dialog, 'An edit voids all reviews');
  await press('Remove from request');
  await expect.poll(async () => (await api.client.changeRequests.get(request)).data).toMatchObject({ description: 'Mine', keys: ['a'] });
});

test('the filter of the inbox finds a request beyond the first page', async ({ as, api, namespace }) => {
  await api.fill(namespace, { pool: 5 });
  const requests = api.client.changeRequests;
  for (let number = 1; number <= 52; number++) {
    const operations = [{ op: 'put' as const, key: `k${number}`, value: '1' }];
    await requests.close((await requests.create(namespace, { title: number === 1 ? 'Oldest' : 'Later', operations })).data);
  }
  await as('admin', `${paths.requests}?show=closed`);
  await fill('Filter requests', `oldest ${namespace}`);
  await expect
    .poll(() => [...main().querySelectorAll('a[href*="number="]')].map((link) => link.textContent))
    .toEqual([expect.stringMatching(/^Oldest/)]);
  await fill('Filter requests', `absent ${namespace}`);
  await expectText(main, 'Nothing matches the filter.');
});

test('an edit of the description keeps the title that somebody else has set, and asks about their description', async ({
  as,
  api,
  namespace,
}) => {
  const requests = api.client.changeRequests;
  const { data: request } = await requests.create(namespace, { title: 'First', operations: [{ op: 'put', key: 'a', value: 'v' }] });
  await as(BEN, paths.request(request));
  await press('Edit title and description');
  await fill(/^Description/, 'Mine');
  await requests.edit(request, { iteration: 1, title: 'Second', description: 'Theirs' });
  await press('I have read them');
  await press('Save');
  await expectText(dialog, /Title is now: Second.*Description is now: Theirs/);
  await press('Keep mine: Description');
  await submitDialog();
  expect((await requests.get(request)).data).toMatchObject({ title: 'Second', description: 'Mine' });
});
