import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('rolls a value out, warns on its entry, rolls back by hand and at once, and names the instances that fail', async ({
  as,
  api,
  namespace,
}) => {
  await api.fill(namespace, { region: 'eu' });
  let fails = false;
  let restart = Promise.resolve();
  const regions: unknown[] = [];
  const endpoints = api.cluster.nodes.map(({ url }) => url);
  const subscribe = async (at: number) => {
    const apply = async ({ rollout, entries }: Snapshot): Promise<void> => {
      regions[at] = entries.get('region')?.value;
      if ((fails && rollout !== undefined) || regions[at] === 'mars') throw new Error('unknown region');
      await restart;
    };
    const client = createClient({
      endpoints,
      key: api.cluster.adminKey,
      headers: { 'x-confman-client': `web-${at}` },
      onNotice: () => undefined,
    });
    return client.subscribe(namespace, { apply, service: 'web', fallback: true, applyTimeoutMs: 120_000 });
  };
  const views = await Promise.all([0, 1, 2].map(subscribe));
  try {
    await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(3);
    const page = await as('editor');
    const [entry, request] = [new EntryPage(page), new RequestPage(page)];
    await entry.open(namespace, 'region');
    await entry.replaceValue('us');
    await entry.reviewButton.click();
    await page.getByRole('radio', { name: 'Gradually' }).check();
    await expect(page.getByText('3 instances can take part')).toBeVisible();
    await expect(entry.review).toContainText('web: 3 instances, 3 without a health check');
    await request.button('Change the plan').click();
    await page.getByLabel('Stages').fill('10%, 50%');
    await expect(entry.review).toContainText('Enter up to 10 rising percentages that end in 100%');
    await page.getByLabel('Stages').fill('10%, 100%');
    await expect(entry.review).toContainText('Reaches 1, then all 3 instances');
    await page.keyboard.press('Enter');
    await expect(request.main).toContainText('1 of 3 instances1 of 1 accepted');
    await expect(page.getByRole('list', { name: 'Services' })).toHaveText('web: 1 of 3 selected, 1 accepted');
    await expectAccessible(page);

    await entry.open(namespace, 'region');
    await page.getByRole('link', { name: 'A new value is being rolled out' }).click();
    await request.button('Roll back').click();
    await expect(request.main).toContainText('2 instances never saw it');

    await request.button('Roll out gradually').click();
    await expect(request.button('Change the plan')).toBeVisible();
    await expectDialogFits(page, { needsDiff: true });
    await request.button('Change the plan').click();
    await page.getByLabel('Stages').fill('100');
    await expectDialogFits(page);
    await page.getByLabel('Maximum unavailable').fill('1');
    await page.keyboard.press('Enter');
    await expect(request.main).toContainText('3 of 3 accepted');
    // The first instance to return does not finish, so only force moves the others.
    let finishRestart = (): void => undefined;
    restart = new Promise((resolve) => (finishRestart = resolve));
    await request.button('Roll back').click();
    await expect(request.main).toContainText('Still on the candidate: 2 instances');
    await expect(page.getByRole('list', { name: 'Instances' }).getByText('Withdrawn')).toHaveCount(3);
    const overview = await page.context().newPage();
    await overview.goto(paths.clients(namespace));
    await expect(overview.getByRole('table', { name: 'Clients' }).getByText(/holding a restart permit for \d+ s/)).toHaveCount(1);
    await overview.goto(paths.namespace(namespace));
    await expect(overview.getByRole('region', { name: `Restarts in ${namespace}` })).toContainText(/1 instance unavailable: web-\d/);
    await overview.close();
    await request.button('Roll back at once').click();
    await expect.poll(() => regions).toEqual(['eu', 'eu', 'eu']);
    finishRestart();

    fails = true;
    await request.button('Roll out gradually').click();
    await request.button('Change the plan').click();
    await page.getByLabel('Stages').fill('20, 100');
    await page.keyboard.press('Enter');
    await expect(page.getByRole('list', { name: 'Instances' })).toContainText(/apply failed.*Rejected: invalid value/);
    await expect(request.main).not.toContainText('Approved');
    await expect(request.main.getByText('The rollout of iteration 1 was rolled back')).toHaveCount(2);
    await expect(request.main.getByText('Rolled back automatically')).toHaveCount(1);
    await request.choose('Publish anyway');
    await expectDialogFits(page, { needsDiff: true });
    await expect(entry.review).toContainText('with no automatic rollback');
    expect(await api.values(namespace)).toEqual({ region: 'eu' });

    await api.client.policies.put(namespace, { rollout: { paceWrites: true } });
    await api.client.config.put(namespace, 'region', { value: 'mars' });
    await page.goto(paths.home);
    await expect(await new Shell(page).attentionLink(new RegExp(`^${namespace} ?[1-3] failing instance`))).toBeVisible();
    await expectAccessible(page);
    await page.goto(paths.namespace(namespace));
    await expect(page.getByRole('region', { name: `Restarts in ${namespace}` })).toContainText('3 instances on last known good values');
    await page.getByRole('link', { name: 'Not all instances' }).click();
    const clients = page.getByRole('table', { name: 'Clients' });
    await expect(clients.getByText('on last known good values')).toHaveCount(3);
  } finally {
    for (const view of views) view.close();
  }
});

test.describe('where a policy requires rollouts', () => {
  // The dry run of a review is refused there.
  test.use({ tolerated: /403.*dryRun=true/ });

  test('the queue and the review of an emergency are accessible, on a desktop and on a phone', async ({ as, api, namespace }) => {
    const { changeRequests, policies } = api.client;
    const prod = `${namespace}/prod`;
    await api.fill(prod, { pool: 40 });
    const endpoints = api.cluster.nodes.map(({ url }) => url);
    const instance = createClient({ endpoints, key: api.cluster.adminKey, onNotice: () => undefined });
    const view = await instance.subscribe(prod, { apply: () => undefined });
    try {
      await expect.poll(async () => (await changeRequests.previewRollout(prod)).data.instances).toBe(1);
      await policies.put(prod, { rollout: { required: true, bake: 'manual' } }, { confirm: true });
      for (const key of ['pool', 'ttl', 'idle']) {
        const { data } = await changeRequests.create(prod, { title: `Set ${key}`, operations: [{ op: 'put', key, value: '0' }] });
        await changeRequests.publish(data, { iteration: 1, whenApproved: true, rollout: {} });
      }
      const page = await as('admin', { at: paths.request({ namespace: prod, number: 3 }) });
      const queue = page.getByRole('list', { name: 'Queue' }).getByRole('listitem');
      await expect(queue).toHaveText([/^1 prod #2/, /^2 prod #3/]);
      await expectUsableEverywhere(page);
      await page.goto(paths.service(namespace));
      await expect(queue).toHaveCount(2);
      await expectUsableEverywhere(page);
      const service = new ServicePage(page);
      await service.edit('pool in prod', '7');
      await service.review.click();
      await page.getByLabel('Publish as an emergency').check();
      await page.getByLabel('Reason for the emergency').fill('Outage');
      await expect(service.dialog).toContainText(`${prod} #1: Set pool`);
      await expectDialogFits(page, { needsDiff: true });
      await expectUsableEverywhere(page, 'dialog');
      await page.getByRole('button', { name: 'Emergency publish' }).click();
      await expect.poll(async () => api.values(prod)).toEqual({ pool: '7' });
    } finally {
      view.close();
    }
  });
});
