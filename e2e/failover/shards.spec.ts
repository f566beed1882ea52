/** Groups and moves from the page, in the order of a working day. The last file on its cluster, because groups stay. */
import { paths } from '../../components/shell/paths.ts';
import { AuditPage } from '../pages/audit-page.ts';
import { ClusterPage } from '../pages/cluster-page.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ShardsPage } from '../pages/shards-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, NODE_DOWN_ERRORS, test } from '../support/fixtures.ts';
import { expectNoSidewaysScroll, expectUsableEverywhere, PHONE } from '../support/appearance.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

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
  await expectAccessible(page);
  await expectNoSidewaysScroll(page);
  await shards.button('Create the first group').click();
  await shards.dialog.getByRole('textbox', { name: 'Name' }).fill('Payments');
  await shards.confirm('Show the plan');
  await expect(shards.dialog.getByRole('alert')).toContainText('Start with a lower-case letter');
  await shards.dialog.getByRole('textbox', { name: 'Name' }).fill('payments');
  await page.keyboard.press('Enter');
  await expect(shards.plan).toContainText('No data needs to move');
  await expectAccessible(page, 'dialog');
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

test('picks partitions by keyboard, moves them, and spreads all of them evenly', async ({ as }) => {
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open();
  await shards.partition(0).focus();
  await page.keyboard.press('Space');
  for (let step = 0; step < 3; step += 1) await page.keyboard.press('Shift+ArrowRight');
  await expect(page.getByText('4 partitions selected')).toBeVisible();
  await shards.button('Move partitions').click();
  await expect(shards.dialog.getByRole('textbox', { name: 'Partitions' })).toHaveValue('0–3');
  await shards.dialog.getByRole('combobox', { name: 'To group' }).selectOption('payments');
  await shards.confirm('Show the plan');
  await expect(shards.plan).toContainText('4 partitions: 0–3');
  await shards.confirm('Move');
  await expect(shards.partitionsOf('payments')).toHaveCount(4, LONG);
  await expect(shards.moves).toHaveCount(0, LONG);
  await shards.button('Rebalance').click();
  await expect(shards.plan).toContainText('124 partitions');
  await shards.confirm('Rebalance');
  await expect(shards.partitionsOf('payments')).toHaveCount(128, LONG);
  await expect(shards.moves).toHaveCount(0, LONG);
  await shards.button('Rebalance').click();
  await expect(shards.dialog).toContainText('already evenly distributed');
  await expect(shards.dialog.getByRole('button', { name: 'Rebalance' })).toHaveAttribute('aria-disabled', 'true');
  await expectDialogFits(page);
});

test('lets a viewer look and nothing else, and has all groups on the pages of cluster and audit', async ({ as, api }) => {
  const page = await as('viewer');
  const shards = new ShardsPage(page);
  await shards.open();
  await expect(page.getByText('Changing groups and routes requires an admin key')).toBeVisible();
  await expect(shards.group('payments')).toContainText('128 of 256');
  for (const name of ['Create a group', 'Rebalance', 'Move partitions', 'Add route', 'Retire payments'])
    await expect(shards.button(name)).toHaveCount(0);
  await shards.lookUp(OTHER);
  const { data: place } = await api.client.shards.placement(OTHER, { consistency: 'linearizable' });
  await expect(page.getByText(`so partition ${place.partition}`)).toBeVisible();
  await expect(shards.partition(place.partition)).toHaveAccessibleName(new RegExp(`: ${place.group}$`));

  const cluster = new ClusterPage(page);
  await cluster.open();
  await expect(cluster.table('Raft groups').getByRole('row', { name: /^Show the group payments/ })).toContainText(/up to date/);
  await page.getByRole('button', { name: 'Show the group payments' }).click();
  await expect(cluster.picture).toHaveAccessibleName(/^Picture of group payments: n[123] leads/);
  await expectAccessible(page);
  await expectNoSidewaysScroll(page);

  const audit = new AuditPage(page);
  await audit.open();
  await expect(page.getByText('across all 2 groups')).toBeVisible();
  await expect(page.getByRole('row', { name: /Range taken over.*payments/ }).first()).toBeVisible();
});

test('says which group did not answer instead of an audit with holes, and which cannot be saved in', async ({ as, api, processes }) => {
  test.slow();
  // A group with one replica is unavailable while its node is down. The other groups keep working.
  await api.client.shards.createGroup({ id: 'lonely', members: ['n3'] });
  const page = await as('viewer');
  const shell = new Shell(page);
  const cluster = new ClusterPage(page);
  await cluster.open();
  await expect(cluster.table('Raft groups').getByRole('row', { name: /^Show the group lonely n3/ })).toBeVisible(LONG);
  await processes.node('n3').kill();
  try {
    await expect(cluster.verdict('Unavailable')).toContainText('Cannot save in group lonely', LONG);
    await expect(shell.strip).toContainText('Unavailable');
    await page.goto(paths.audit);
    await expect(page.getByText('no replica of the group lonely')).toBeVisible(LONG);
    await expect(shell.replication).toContainText('Cannot save in group lonely');
    await expect(page.getByRole('table', { name: 'Audit events' })).toHaveCount(0);
    await expect(page.getByRole('switch', { name: 'Live' })).toHaveAttribute('title', /^A group cannot be reached/);
  } finally {
    processes.node('n3').start();
  }
  await expect(page.getByRole('table', { name: 'Audit events' })).toBeVisible(LONG);
  await expect(shell.strip).toContainText('Healthy', LONG);
});

test('shows a move that waits for its target, and cancels it', async ({ as, api, processes }) => {
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open();
  await expect(shards.group('lonely')).toContainText(/n3\s*n3/);
  await processes.node('n3').kill();
  await api.client.shards.putRoute({ prefix: NAMESPACE, group: 'lonely' });
  await expect(shards.moves).toContainText(`${NAMESPACE} and below`);
  await expectAccessible(page);
  await shards.moves.getByRole('button', { name: /^Cancel/ }).click();
  await expectDialogFits(page);
  await shards.confirm('Cancel move');
  await expect(shards.dialog).toHaveCount(0);
  processes.node('n3').start();
  await expect(shards.moves).toHaveCount(0, LONG);
  expect((await api.client.shards.placement(NAMESPACE, { consistency: 'linearizable' })).data.group).toBe('payments');

  await shards.button('Remove the route of teams/payments').click();
  await expectDialogFits(page);
});

test('retires a group by its typed name once nothing is routed to it', async ({ as }) => {
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open();
  await expect(shards.group('payments')).toContainText('in use: 128 partitions, 1 route');
  await page.setViewportSize(PHONE);
  await expect(shards.button('Retire lonely')).toBeInViewport({ ratio: 1 });
  await shards.button('Retire lonely').click();
  await shards.dialog.getByRole('textbox', { name: 'Type lonely to confirm' }).fill('lonely');
  await expectDialogFits(page);
  await shards.confirm('Retire group');
  // The row may say "retiring" for no longer than a moment, so only what stays is waited for.
  await expect(page.getByText(/^Retired: lonely\./)).toBeVisible(LONG);
  await expect(shards.group('lonely')).toHaveCount(0);
});

test('has an accessible shards page, on a desktop and on a phone', async ({ as }) => {
  test.slow();
  const page = await as('admin');
  const shards = new ShardsPage(page);
  await shards.open(NAMESPACE);
  await expect(page.getByText('It matches the route teams/payments.')).toBeVisible();
  await expect(shards.map).toBeVisible();
  await expectUsableEverywhere(page);
  await shards.button('Move partitions').click();
  await expect(shards.dialog).toBeVisible();
  await expectUsableEverywhere(page, 'dialog');
});
