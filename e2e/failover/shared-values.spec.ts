/** Shared values with their sources in a second group, under review and on a lagging node. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { until } from '../../testing/harness/until.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import type { Api } from '../support/api.ts';
import { expect, expectAccessible, REFUSED_DRY_RUN, test } from '../support/fixtures.ts';
import { awaitingHydration } from '../support/hydration.ts';
import { acceptInvitation } from '../support/invitation.ts';

test.use({ setup: { nodes: 3 }, tolerated: REFUSED_DRY_RUN });

const SOURCE = 'shared/prod';
const SERVICES = ['cart', 'search', 'web'];
const VALUES = { BROKER: 'amqp://one', CACHE: 'redis://one' };
const click = async (page: Page, name: string | RegExp): Promise<void> => page.getByRole('button', { name, exact: true }).click();

test.beforeAll(async ({ api }) => {
  await api.client.shards.createGroup({ id: 'second' });
  await api.client.shards.putRoute({ prefix: 'shared', group: 'second' });
  await until('the sources are placed in the second group', async () => {
    const { data } = await api.client.shards.placement(SOURCE, { consistency: 'linearizable' });
    return data.group === 'second';
  });
  // After a minute, a node that leads both groups would transfer one, perhaps to the node that a test pauses.
  await until('the groups have different leaders', async () => {
    const main = (await api.status()).groups.find(({ id }) => id === 'default')?.leader;
    return api.client.cluster.transferLeader('second', main === 'n1' ? 'n2' : 'n1');
  });
});

/** Runs a program under `confman run`, which reports its values at each start. */
function run(
  { cluster }: Api,
  namespace: string,
  state: string,
): { readonly starts: readonly string[]; readonly stop: () => Promise<unknown> } {
  const env = { ...process.env, XDG_STATE_HOME: state, CONFMAN_ENDPOINT: cluster.node('n2').url, CONFMAN_KEY: cluster.adminKey };
  const program = ['sh', '-c', 'echo "$BROKER $CACHE"; exec sleep 3600'];
  const child = spawn(join(import.meta.dirname, '..', '..', 'confman'), ['run', '-n', namespace, '--', ...program], {
    env,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const [starts, exited] = [[] as string[], once(child, 'exit')];
  createInterface({ input: child.stdout }).on('line', (line) => starts.push(line));
  return { starts, stop: async () => (child.kill() ? exited : undefined) };
}

test('values of three services move into a source, also under review, and no program restarts', async ({ as, api, browser }, info) => {
  test.slow();
  const consumers = SERVICES.map((name) => `shop/${name}/prod`);
  for (const one of consumers) await api.fill(one, { ...VALUES, PORT: 80 });
  await api.client.policies.put('shop', { protected: true });
  const programs = consumers.map((one) => run(api, one, info.outputPath('state')));
  const starts = (): unknown => programs.map((one) => one.starts);
  const page = await as('admin');
  const [settings, { dialog, save }] = [new SettingsPage(page), new ServicePage(page)];
  const choose = async (key: string, action: string): Promise<void> => {
    await page.getByRole('button', { name: `Menu of ${key} in prod` }).click();
    await page.getByRole('menuitem', { name: action }).click();
  };
  const reviewer = new RequestPage(awaitingHydration(await (await browser.newContext({ baseURL: api.cluster.node('n1').url })).newPage()));
  try {
    await expect.poll(starts).toEqual(consumers.map(() => ['amqp://one redis://one']));
    await test.step('link the services', async () => {
      for (const name of SERVICES) {
        await page.goto(paths.settings(`shop/${name}`));
        await settings.fill('Inherits from in prod', 'Inherits from', SOURCE);
        await click(page, `Share ${SOURCE} with shop/${name}/prod`);
        await expect(settings.unsaved).not.toContainText('is not shared');
        await click(page, name === 'cart' ? 'Confirm and save' : 'Save');
        await expect(settings.unsaved).toBeHidden();
      }
    });
    await test.step('move a value', async () => {
      await page.goto(paths.service('shop/web'));
      await choose('BROKER', `Move to ${SOURCE}`);
      await expect(dialog.getByText('Same value')).toHaveCount(3);
      await expect(dialog).toContainText('Reaches 3 inheriting namespaces with 3 running instances.');
      await expectAccessible(page, 'dialog');
      await save.click();
      await expect(page.getByRole('row', { name: /BROKER/ })).toContainText('amqp://onefrom shared');
      // The source comes first by its name, and has to be written last.
      await click(page, 'Undo');
      await dialog.getByLabel('Type its name to confirm').fill(SOURCE);
      await save.click();
      await expect(dialog).toBeHidden();
      await choose('BROKER', `Move to ${SOURCE}`);
      await save.click();
      await expect(dialog).toBeHidden();
    });
    await test.step('move one where the source and two services need approval', async () => {
      await acceptInvitation(api, reviewer.page.request, { username: 'ana', role: 'editor' });
      await page.goto('about:blank');
      await acceptInvitation(api, page.request, { username: 'ben', role: 'editor' });
      for (const path of [SOURCE, ...consumers.slice(1)]) {
        const { own } = (await api.client.policies.get(path, { consistency: 'linearizable' })).data;
        await api.client.policies.put(path, { ...own?.policy, review: { approvals: 1 } });
      }
      await page.goto(paths.service('shop/web'));
      await choose('CACHE', `Move to ${SOURCE}`);
      await expect(dialog).toContainText(`wait for those to ${SOURCE}`);
      await click(page, 'Propose');
      await expect(page).toHaveURL(/requests\?show=open/);
      for (const namespace of consumers.slice(1)) {
        await reviewer.page.goto(paths.request({ namespace, number: 1 }));
        await expect(reviewer.main).toContainText(`Same valueCACHEredis://one`);
        await reviewer.button('Approve').click();
        await expect(reviewer.main).toContainText(`Approved. It can be published only after ${SOURCE} #1`);
        await reviewer.button('Publish when approved').click();
        await expect(reviewer.main).toContainText('set by ana');
      }
      for (const one of consumers) expect(await api.values(one)).toHaveProperty('CACHE');
      await reviewer.main.getByRole('link', { name: `${SOURCE} #1` }).click();
      await expect(reviewer.main).toContainText('3 requests wait for it');
      await expect(reviewer.main).toContainText('Reaches 3 inheriting namespaces with 3 running instances.');
      await reviewer.button('Approve').click();
      await reviewer.button('Publish').click();
      for (const one of consumers) await expect.poll(async () => api.values(one)).toEqual({ PORT: '80' });
    });
    // A restart by one of the moves would come before this one.
    const { data } = await api.client.changeRequests.create(SOURCE, {
      title: 'Next broker',
      operations: [{ op: 'put', key: 'BROKER', value: 'amqp://two' }],
    });
    await api.client.changeRequests.publish(data, { iteration: 1, emergency: 'trial' });
    await expect.poll(starts).toEqual(consumers.map(() => ['amqp://one redis://one', 'amqp://two redis://one']));
  } finally {
    await Promise.all(programs.map(async ({ stop }) => stop()));
    await reviewer.page.context().close();
  }
});

for (const [where, source] of [
  ['the same group', 'common/prod'],
  ['another group', 'shared/lagging'],
] as const)
  test(`a lagging node never shows a consumer the value from before a save to a source in ${where}`, async ({ as, api, namespace }) => {
    const consumer = `${namespace}/prod`;
    await api.fill(source, { broker: 'amqp://old', cache: 'redis://old' });
    await api.fill(consumer, { port: 80 });
    await api.client.policies.put(source, { sharedWith: [consumer] });
    await api.client.policies.put(consumer, { inherits: [source] });
    const { groups } = await api.status();
    const node = api.cluster.nodes.find(({ id }) => groups.every(({ leader }) => leader !== id))?.id ?? '';
    const page = await as('admin', { node, at: paths.service(namespace) });
    const [table, entry, main] = [new ServicePage(page), new EntryPage(page), page.getByRole('main')];
    const save = async (): Promise<void> => {
      await table.save.click();
      await expect(table.dialog).toBeHidden();
    };
    await expect(main).toContainText('amqp://old');
    await table.edit('port in prod', '81');
    await table.review.click();
    await save();
    await expect(entry.freshness).toContainText('Includes your change');
    const config = new ConfigPages(page);
    await config.treeFilter.fill(source);
    await config.inTree(source).click();
    await expect(table.cell('broker')).toBeVisible();
    await api.pauseApply(node, true);
    try {
      await table.edit('broker', 'amqp://new');
      await table.review.click();
      await save();
      await page.goBack();
      await expect(page.getByRole('row', { name: /broker/ })).toContainText('amqp://new');
      expect(await entry.freshness.textContent()).not.toContain('Does not include');

      await table.edit('broker in prod', 'amqp://own');
      await table.review.click();
      await expect(entry.diff).toContainText('amqp://new → amqp://own');
      await save();

      await page.goForward();
      await page.getByRole('button', { name: /^Actions.*cache/ }).click();
      await page.getByRole('menuitem', { name: 'Delete' }).click();
      await table.dialog.getByRole('button', { name: /^Delete/ }).click();
      await expect(table.dialog).toBeHidden();
      await page.goBack();
      await expect(main).toContainText('amqp://own');
      await expect(page.getByRole('row', { name: /cache/ })).toHaveCount(0);

      await page.getByRole('button', { name: 'Menu of port in prod' }).click();
      await page.getByRole('menuitem', { name: `Move to ${source}` }).click();
      await expect(table.dialog).toContainText('Same value');
      await save();
      await page.getByRole('link', { name: 'port', exact: true }).click();
      await expect(main).toContainText(`Inherited from ${source}`);
      await expect(entry.editor).toHaveText('81');
      await page.goto(paths.compare(source, consumer));
      await expect(page.getByRole('row', { name: /broker/ })).toContainText('amqp://newamqp://own');
    } finally {
      await api.pauseApply(node, false);
    }
  });
