/** Groups and moves from the page, in the order of a working day. The last file on its cluster, because groups stay. */
import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { AuditPage } from '../pages/audit-page.ts';
import { ClusterPage } from '../pages/cluster-page.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ShardsPage } from '../pages/shards-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, NODE_DOWN_ERRORS, test } from '../support/fixtures.ts';
import { expectNoSidewaysScroll, expectUsableEverywhere, PHONE } from '../support/appearance.ts';
import { expectDialogFits, fitsAndCloses } from '../support/dialog-fit.ts';

test.use({ tolerated: NODE_DOWN_ERRORS });

/** Time limit for a move on a busy machine. */
const LONG = { timeout: 60_000 };
const [NAMESPACE, OTHER] = ['teams/payments/prod', 'web/prod'];

test.describe.configure({ mode: 'serial' });

test('says what groups are for while there is one, and creates one after showing the plan', async ({ as, api }) => {
  await api.client.config.put(NAMESPACE, 'limit', { value: 'old' });
  await api.client.config.put(OTHER, 'banner', { value: 'hello' });
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open();
  await expect(page.getByRole('heading', { name: 'One group stores everything' })).toBeVisible();
  await expectNoSidewaysScroll(page);
  await shards.button('Create the first group').click();
  await shards.dialog.getByRole('textbox', { name: 'Name' }).fill('Payments');
  await shards.confirm('Show the plan');
  await expect(shards.dialog.getByRole('alert')).toContainText('Start with a lower-case letter');
  await shards.dialog.getByRole('textbox', { name: 'Name' }).fill('payments');
  await page.keyboard.press('Enter');
  await expect(shards.plan).toContainText('No data needs to move');
  await expectDialogFits(page);
  await shards.confirm('Create group');
  await expect(shards.group('payments')).toContainText('active', LONG);
  await expect(shards.group('payments')).toContainText(/n[123]/, LONG);
  await expect(shards.group('default')).toContainText('256 of 256');
});

test('moves a prefix with its plan first, and shows it done with its fence', async ({ as, api }) => {
  const page = await as('admin');
  const editing = await as('editor', { node: 'n2' });
  const shards = new ShardsPage(page);
  const entry = new EntryPage(editing);
  await entry.open(NAMESPACE, 'limit');
  await entry.replaceValue('typed before the move');
  await shards.open(NAMESPACE);
  await expect(page.getByText(/so partition \d+/)).toBeVisible();
  await shards.button('Add route').click();
  await shards.dialog.getByRole('textbox', { name: 'Prefix' }).fill('/teams/payments/*');
  await shards.dialog.getByRole('combobox', { name: 'To group' }).selectOption('payments');
  await shards.confirm('Show the plan');
  await expect(shards.plan).toContainText('teams/payments and below');
  await expect(shards.plan).toContainText('1 namespace, 1 key, 1 revision');
  await expectDialogFits(page);
  await shards.confirm('Add route');
  await expect(shards.done.getByRole('row', { name: /default.*payments.*\d m?s$/ })).toBeVisible(LONG);
  await expect(shards.moves).toHaveCount(0);
  await expect(shards.route('teams/payments')).toContainText('payments');
  await expect(page.getByText('It matches the route teams/payments.')).toBeVisible();

  // What was typed meanwhile is saved where the entry lives now.
  await entry.reviewAndSave();
  await expect(entry.committed).toContainText('on 3 of 3 nodes', LONG);
  expect(await entry.committedVersion()).toMatch(/^payments=/);
  expect(await api.entry(NAMESPACE, 'limit')).toMatchObject({ value: 'typed before the move', revision: 2 });
});

test('has all groups on the pages of cluster and audit', async ({ as }) => {
  const page = await as('viewer');
  const cluster = new ClusterPage(page);
  await cluster.open();
  await expect(cluster.table('Raft groups').getByRole('row', { name: /^Show the group payments/ })).toContainText(/up to date/);
  await page.getByRole('button', { name: 'Show the group payments' }).click();
  await expect(cluster.picture).toHaveAccessibleName(/^Picture of group payments: n[123] leads/);
  await expectNoSidewaysScroll(page);

  await new AuditPage(page).open();
  await expect(page.getByText('across all 2 groups')).toBeVisible();
  await expect(page.getByRole('row', { name: /Range taken over.*payments/ }).first()).toBeVisible();
});

test('says which group did not answer instead of an audit with holes, and which cannot be saved in', async ({ as, api }) => {
  // A group with one replica is unavailable while its node is cut off. The other groups keep working.
  const { leader, follower } = await api.roles();
  await api.client.shards.createGroup({ id: 'lonely', members: [follower] });
  const page = await as('viewer', { node: leader });
  const [shell, cluster] = [new Shell(page), new ClusterPage(page)];
  const admin = await as('admin', { node: leader });
  const shards = new ShardsPage(admin);
  await cluster.open();
  await expect(cluster.table('Raft groups').getByRole('row', { name: `Show the group lonely ${follower}` })).toBeVisible(LONG);
  await api.cut(follower, true);
  try {
    await expect(cluster.verdict('Unavailable')).toContainText('Cannot save in group lonely', LONG);
    await expect(shell.strip).toContainText('Unavailable');
    await page.goto(paths.audit);
    await expect(page.getByText('no replica of the group lonely')).toBeVisible(LONG);
    await expect(shell.replication).toContainText('Cannot save in group lonely');
    await expect(page.getByRole('table', { name: 'Audit events' })).toHaveCount(0);
    await expect(page.getByRole('switch', { name: 'Live' })).toHaveAttribute('title', /^A group cannot be reached/);

    // A move to that group waits, so its dialog stays open for as long as the check takes.
    const { url } = api.cluster.node(leader);
    await createClient({ endpoints: [url], key: api.cluster.adminKey }).shards.putRoute({ prefix: NAMESPACE, group: 'lonely' });
    await shards.open();
    await shards.moves.getByRole('button', { name: /^Cancel move/ }).click();
    await expectDialogFits(admin);
    await shards.confirm('Cancel move');
    await expect(shards.dialog).toHaveCount(0);
  } finally {
    await api.cut(follower, false);
  }
  await expect(page.getByRole('table', { name: 'Audit events' })).toBeVisible(LONG);
  await expect(shell.strip).toContainText('Healthy', LONG);
  await expect(shards.moves).toHaveCount(0, LONG);
});

test('has an accessible shards page whose dialogs fit, on a desktop and on a phone', async ({ as }) => {
  test.slow();
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open(NAMESPACE);
  await expect(page.getByText('It matches the route teams/payments.')).toBeVisible();
  await expect(shards.map).toBeVisible();
  await expectUsableEverywhere(page);
  const retire = (await shards.button('Retire lonely').boundingBox())!;
  expect(retire.x + retire.width).toBeLessThanOrEqual(PHONE.width);
  for (const action of ['Move partitions', 'Rebalance', 'Remove the route of teams/payments', 'Retire lonely']) {
    await shards.button(action).click();
    await fitsAndCloses(page);
  }
});
