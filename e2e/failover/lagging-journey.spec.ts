import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import { ClusterPage } from '../pages/cluster-page.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { HistoryPage } from '../pages/history-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { SettingsPage } from '../pages/settings-page.ts';
import { ShardsPage } from '../pages/shards-page.ts';
import { Shell } from '../pages/shell.ts';
import { SignInPage } from '../pages/sign-in-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { awaitingHydration } from '../support/hydration.ts';

// The tutorial needs a cluster without users.
test.use({ setup: { nodes: 4, joining: 1 } });

const [SERVICE, STAGING, PROD] = ['shop/mailer', 'shop/mailer/staging', 'shop/mailer/prod'];
const PASSWORD = 'a long test passphrase';

const click = async (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

async function setPassword(page: Page): Promise<void> {
  for (const label of ['Password', 'Repeat password']) await page.getByLabel(label, { exact: true }).fill(PASSWORD);
  await click(page, 'Set password and sign in');
}

test('the tutorial, and a review with rollout and rollback, succeed on a node that applies nothing', async ({ api, browser }) => {
  test.slow();
  const { follower } = await api.roles();
  const { url } = api.cluster.node(follower);
  await api.pauseApply(follower, true);
  const applied = async (): Promise<number | undefined> =>
    (await api.status()).groups[0]?.members.find(({ node }) => node === follower)?.appliedIndex;
  const appliedAtStart = await applied();
  const errors: Error[] = [];
  const open = async (path: string): Promise<Page> => {
    const opened = awaitingHydration(await (await browser.newContext({ baseURL: url })).newPage());
    opened.on('pageerror', (error) => errors.push(error));
    await opened.goto(path);
    return opened;
  };
  const page = await open(paths.signIn());
  const [{ dialog }, service, entry, main] = [new ConfigPages(page), new ServicePage(page), new EntryPage(page), page.getByRole('main')];
  const batchSize = async (): Promise<string | undefined> => (await api.entry(PROD, 'BATCH_SIZE')).value;

  await test.step('create the first account', async () => {
    await new SignInPage(page).signIn(api.cluster.adminKey);
    await expect(new Shell(page).strip).toContainText('live');
    await click(page, 'Create your account');
    await page.getByLabel('Username').fill('root');
    await click(page, 'Continue');
    await setPassword(page);
    await expect(page.getByRole('button', { name: 'Account: root' })).toBeVisible();
    await expect(entry.fromLeader).toBeVisible();
  });

  await test.step('import a service, and connect to it', async () => {
    await click(page, 'New service');
    await dialog.getByLabel('Name', { exact: true }).fill(SERVICE);
    await dialog.getByLabel('Environments').fill('staging, prod');
    await dialog.getByRole('textbox', { name: /^Document/ }).fill('# Mails per batch\nBATCH_SIZE=50\nTRACKING=false\n');
    await expect(dialog).toContainText('New 2');
    await dialog.getByRole('checkbox', { name: 'Same as staging in prod' }).check();
    await click(page, 'Create service');
    await click(page, 'Create read-only key');
    await expect(dialog).toContainText(/CONFMAN_KEY='?confman_/);
    await page.keyboard.press('Escape');
    await dialog.getByRole('button', { name: 'Close anyway' }).click();
    expect((await api.client.policies.get(PROD, { consistency: 'linearizable' })).data.own?.policy).toMatchObject({ protected: true });
  });

  await test.step('change a value, promote it, and restore the earlier one', async () => {
    await service.edit('BATCH_SIZE in staging', '200');
    await service.review.click();
    await service.save.click();
    await expect(dialog).toHaveCount(0);
    await expect(service.cell('BATCH_SIZE in staging')).toHaveText('200');
    await new Shell(page).open(paths.compare(STAGING, PROD));
    await page.getByRole('checkbox', { name: /BATCH_SIZE/ }).check();
    await page.getByRole('button', { name: /^Promote/ }).click();
    await dialog.getByRole('button', { name: /^(?:Promote|Save)/ }).click();
    await expect(dialog).toHaveCount(0);
    expect(await batchSize()).toBe('200');
    const history = new HistoryPage(page);
    await new Shell(page).open(paths.history(PROD, 'BATCH_SIZE', { to: 1 }));
    await expect(history.side('Revision 1')).toBeVisible();
    await history.restoreButton.click();
    await history.submit.click();
    await expect(history.revision(3)).toBeVisible();
    expect(await batchSize()).toBe('50');
  });

  const reviewer = await test.step('invite a reviewer, who signs in with a password', async () => {
    await new Shell(page).open('/access/people');
    await click(page, 'Invite user');
    await page.getByLabel('Username').fill('ana');
    await click(page, 'Create invitation');
    const { pathname, hash } = new URL(await page.getByRole('textbox', { name: 'Invitation link' }).inputValue());
    const invited = await open(pathname + hash);
    await setPassword(invited);
    await expect(invited.getByRole('button', { name: 'Account: ana' })).toBeVisible();
    await invited.context().close();
    const ana = await open(paths.signIn());
    await ana.getByLabel('Username').fill('ana');
    await ana.getByLabel('Password').fill(PASSWORD);
    await click(ana, 'Sign in with password');
    await expect(new EntryPage(ana).fromLeader).toBeVisible();
    return ana;
  });

  await test.step('create a personal access token', async () => {
    await new Shell(reviewer).open(paths.ownKeys);
    await click(reviewer, 'New token');
    await reviewer.getByRole('textbox', { name: 'Name', exact: true }).fill('laptop');
    await reviewer.keyboard.press('Enter');
    await expect(reviewer.getByRole('textbox', { name: 'Secret' })).toHaveValue(/^confman_/);
    await expect(reviewer.getByRole('main', { includeHidden: true })).toContainText('laptop');
  });

  await test.step('require approval', async () => {
    await new Shell(page).open(paths.settings(SERVICE));
    const settings = new SettingsPage(page);
    await settings.check('Approval in prod', 'Require approval');
    await settings.confirm('could approve');
    await expect(settings.cell('Approval in prod')).toContainText('1 approval');
  });

  const sizes: unknown[] = [];
  const views = await Promise.all(
    api.cluster.nodes
      .filter(({ id }) => id !== follower)
      .map(async (node, at) => {
        const apply = ({ entries }: Snapshot): void => {
          sizes[at] = entries.get('BATCH_SIZE')?.value;
          if (sizes[at] === '0') throw new Error('division by zero');
        };
        const options = { key: api.cluster.adminKey, headers: { 'x-confman-client': `mailer-${at}` }, onNotice: () => undefined };
        return createClient({ ...options, endpoints: [node.url] }).subscribe(PROD, { apply, service: 'mailer' });
      }),
  );
  const proposeAndRollOut = async (value: string, bake: string): Promise<void> => {
    await new Shell(page).open(paths.service(SERVICE));
    await service.edit('BATCH_SIZE in prod', value);
    await service.review.click();
    await dialog.getByRole('textbox').fill(`Batches of ${value}`);
    await service.way('All at once').check();
    await click(page, 'Propose');
    await expect(main).toContainText('Needs 1 approval.');
    await new Shell(reviewer).open(paths.home);
    await reviewer
      .getByRole('link', { name: `Batches of ${value}` })
      .first()
      .click();
    await expect(reviewer.getByRole('button', { name: 'Approve and publish' })).toBeVisible();
    await new RequestPage(reviewer).choose('Approve and roll out');
    await click(reviewer, 'Change the plan');
    await reviewer.getByLabel('Stages').fill('50%, 100%');
    await reviewer.getByLabel('Bake time').fill(bake);
    await reviewer.keyboard.press('Enter');
  };
  try {
    await test.step('roll back by hand', async () => {
      await new Shell(page).open(paths.clients(PROD));
      await expect(page.getByRole('table', { name: 'Clients' }).getByText(/^mailer-/)).toHaveCount(2);
      await proposeAndRollOut('75', '10m');
      await expect(main).toContainText('1 of 1 accepted');
      await click(page, 'Roll back');
      await expect(main).toContainText('1 instance never saw it');
      await expect.poll(() => sizes).toEqual(['50', '50']);
      await new RequestPage(page).choose('Close request');
      await expect(page.getByRole('button', { name: 'Reopen' })).toBeVisible();
    });
    await test.step('catch a bad value', async () => {
      await proposeAndRollOut('0', '10m');
      await expect(reviewer.getByRole('main')).toContainText('Rolled back automatically');
      expect(await batchSize()).toBe('50');
    });
    await test.step('publish a good one', async () => {
      await proposeAndRollOut('100', '1s');
      for (const each of [page, reviewer]) await expect(each.getByRole('button', { name: 'Revert' })).toBeVisible();
      expect([await batchSize(), ...sizes]).toEqual(['100', '100', '100']);
    });
  } finally {
    for (const view of views) view.close();
  }

  await new Shell(page).open(paths.cluster);
  await expect(page.getByRole('region', { name: 'Degraded' })).toContainText(`${follower} has applied nothing`);
  expect([await applied(), errors]).toEqual([appliedAtStart, []]);
  for (const each of [page, reviewer]) await each.context().close();
});

test('namespaces, shards and members show steps that their node has not applied', async ({ as, api, processes, namespace }) => {
  test.slow();
  for (const { id } of api.cluster.nodes) await api.pauseApply(id, false);
  const { follower } = await api.roles();
  await api.fill(namespace, { region: 'eu' });
  const page = await as('admin', { node: follower, at: paths.namespace(namespace) });
  const [config, shards, cluster] = [new ConfigPages(page), new ShardsPage(page), new ClusterPage(page)];
  await expect(config.inTree(namespace)).toBeVisible();
  await api.pauseApply(follower, true);

  await config.choose('Rename');
  await config.dialog.getByLabel('New path').fill(`${namespace}-new`);
  await config.dialog.getByRole('button', { name: /^Rename/ }).click();
  await expect(config.inTree(`${namespace}-new`)).toBeVisible();
  await expect(config.inTree(namespace)).toHaveCount(0);

  await shards.open();
  await shards.button('Create the first group').click();
  await shards.dialog.getByRole('textbox', { name: 'Name' }).fill('payments');
  await shards.confirm('Show the plan');
  await shards.confirm('Create group');
  await expect(shards.group('payments')).toBeVisible();

  const { id, url, spec } = processes.node('n4');
  await cluster.open();
  await cluster.addNode.click();
  await cluster.dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(id);
  await cluster.dialog.getByRole('textbox', { name: 'Peer address' }).fill(spec.peer);
  await cluster.dialog.getByRole('textbox', { name: 'Public address' }).fill(url);
  await page.keyboard.press('Enter');
  await expect(cluster.dialog).toContainText(`--id ${id} `);
  await cluster.dialog.getByRole('button', { name: 'Close' }).last().click();
  await expect(cluster.progress(id)).toBeVisible();
});
