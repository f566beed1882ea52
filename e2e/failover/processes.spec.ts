/** Nodes that crash or join while somebody works in the console. */
import type { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { ClusterPage } from '../pages/cluster-page.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, NODE_DOWN_ERRORS, test } from '../support/fixtures.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test.use({ tolerated: NODE_DOWN_ERRORS });

/** Longer than an election and than starting a node on a busy machine. */
const LONG = { timeout: 60_000 };

/** Starts a node that was killed, and waits until all are well. */
async function restart(processes: RealCluster, id: string): Promise<void> {
  const node = processes.node(id);
  if (!node.isRunning) node.start();
  await processes.ready([node]);
}

test('reports the outcome of a save correctly when the leader dies in the middle of it, and saves once', async ({
  as,
  api,
  processes,
  namespace,
}) => {
  test.slow();
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: follower });
  const entry = new EntryPage(page);
  await entry.open(namespace, 'limit');
  await entry.replaceValue('new');
  try {
    // The leader dies while the save is in flight. Before the save, the review validates the value.
    let killed = false;
    await page.route('**/config/**', async (route) => {
      const request = route.request();
      if (killed || request.method() !== 'PUT' || request.url().includes('dryRun=')) return route.fallback();
      killed = true;
      const sent = route.continue();
      await processes.node(leader).kill();
      return sent;
    });
    await entry.reviewAndSave('Through the death of the leader');
    await entry.settle(async () => {
      await expect(entry.review.getByRole('alert')).toContainText(
        /Not saved: the cluster has no leader right now|Check whether it was saved/,
      );
      await expect(entry.diff).toContainText('new');
    });
    await expect(new Shell(page).strip).toContainText('Degraded');
    await expect(entry.committed).toContainText('on 2 of 3 nodes');
  } finally {
    await restart(processes, leader);
  }
  await expect(entry.committed).toContainText('on 3 of 3 nodes', LONG);
  await expect(new Shell(page).strip).toContainText('Healthy', LONG);
  expect(await api.entry(namespace, 'limit')).toMatchObject({ value: 'new', revision: 2 });
});

test('loses nothing that is typed when the node of its page is killed, and goes on when that is back', async ({
  as,
  api,
  processes,
  namespace,
}) => {
  test.slow();
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { leader } = await api.roles();
  const page = await as('editor', { node: leader });
  const entry = new EntryPage(page);
  const shell = new Shell(page);
  await entry.open(namespace, 'limit');
  await entry.replaceValue('typed before');
  await expect(shell.strip).toContainText('live');
  try {
    await processes.node(leader).kill();
    await expect(shell.strip).toContainText('Connection lost', LONG);
    await expect(shell.strip).not.toContainText('Healthy');
    await expect(entry.freshness).toContainText(`${leader} does not respond; values may be`);
    await entry.editor.click();
    await page.keyboard.press('ControlOrMeta+End');
    await page.keyboard.insertText(' and while it was gone');
    await entry.reviewAndSave();
    // Without a response, the page cannot know whether the request was received, and says so.
    await expect(entry.review.getByRole('alert')).toContainText('Check whether it was saved', LONG);
    await expect(entry.diff).toContainText('typed before and while it was gone');
  } finally {
    await restart(processes, leader);
  }
  await expect(shell.strip).toContainText('live', LONG);
  await entry.settle();
  expect(await api.entry(namespace, 'limit')).toMatchObject({
    value: 'typed before and while it was gone',
    revision: 2,
  });
});

test('adds a node, replaces its disk, and removes it permanently', async ({ as, processes }) => {
  test.slow();
  const { id, url, spec } = processes.node('n4');
  const page = await as('admin');
  const cluster = new ClusterPage(page);
  await cluster.open();

  await cluster.addNode.click();
  await cluster.dialog.getByRole('button', { name: 'Add node' }).click();
  await expect(cluster.dialog.getByRole('alert')).toHaveCount(3);
  await cluster.dialog.getByRole('textbox', { name: 'Name', exact: true }).fill('n1');
  await cluster.dialog.getByRole('textbox', { name: 'Peer address' }).fill(spec.peer);
  await cluster.dialog.getByRole('textbox', { name: 'Public address' }).fill(`${url}/`);
  await page.keyboard.press('Enter');
  await expect(cluster.dialog.getByRole('alert')).toHaveText('n1 is already a member.');
  await cluster.dialog.getByRole('textbox', { name: 'Name', exact: true }).fill(id);
  await expectDialogFits(page);
  await page.keyboard.press('Enter');
  await expect(cluster.dialog).toContainText(`--id ${id} `);
  await expect(cluster.dialog).toContainText(`--join ${processes.node('n1').url}`);
  await expectDialogFits(page);
  await cluster.dialog.getByRole('button', { name: 'Close' }).last().click();

  // The page shows the node's progress until it becomes a voter.
  await expect(cluster.progress(id)).toContainText('Start the node with an empty data directory');
  processes.node(id).start();
  await expect(cluster.progress(id)).toHaveCount(0, LONG);
  await expect(cluster.replica(id)).toContainText('follower', LONG);
  await expect(cluster.verdict('Healthy')).toBeVisible(LONG);

  for (const [verb, role] of [
    ['Demote', 'read replica'],
    ['Promote', 'follower'],
  ] as const) {
    await new Shell(page).act(id, verb);
    await expectDialogFits(page);
    await cluster.dialog.getByRole('button', { name: verb }).click();
    await expect(cluster.replica(id)).toContainText(role, LONG);
  }

  // Its disk is lost: it is awaited under its own name, and comes back.
  await processes.node(id).kill();
  await processes.node(id).wipe();
  await expect(cluster.verdict('Degraded')).toContainText(`Node ${id} does not respond`, LONG);
  await new Shell(page).act(id, 'Replace');
  await expect(cluster.dialog.getByRole('radio', { name: /^The same node with an empty disk/ })).toBeChecked();
  await expect(cluster.dialog).toContainText('Never start the node with its old disk again');
  await expectDialogFits(page);
  await cluster.dialog.getByRole('button', { name: 'Replace node' }).click();
  await expect(cluster.dialog).toContainText(`--id ${id} `);
  processes.node(id).start();
  // The dialog follows it to the end as well.
  await expect(cluster.dialog.getByRole('listitem').last()).toContainText('done', LONG);
  await cluster.dialog.getByRole('button', { name: 'Close' }).last().click();
  await expect(cluster.verdict('Healthy')).toBeVisible(LONG);

  await new Shell(page).act(id, 'Remove');
  await expect(cluster.dialog).toContainText('3 voting nodes remain. That tolerates 1 node failure');
  await expect(cluster.dialog.getByRole('button', { name: 'Remove' })).toHaveAttribute('aria-disabled', 'true');
  await cluster.dialog.getByRole('textbox', { name: `Type ${id} to confirm` }).fill(id);
  await expectDialogFits(page);
  await cluster.dialog.getByRole('button', { name: 'Remove' }).click();
  await expect(cluster.dialog).toHaveCount(0, LONG);
  await expect(cluster.replica(id)).toHaveCount(0, LONG);
  expect((await processes.node(id).ended()).code).toBe(6);
  await until('three vote', async () => (await processes.voters(processes.node('n1'))).join() === 'n1,n2,n3');
});
