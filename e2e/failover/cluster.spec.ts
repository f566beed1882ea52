import { ClusterPage } from '../pages/cluster-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { Shell } from '../pages/shell.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('hands leadership over from the page, by keyboard', async ({ as, api }) => {
  const { follower } = await api.roles();
  const page = await as('admin');
  const cluster = new ClusterPage(page);
  await cluster.open();
  await expect(new Shell(page).strip).toContainText('live');
  await cluster.actions(follower).press('Enter');
  await expect(page.locator('[role=menu]:focus-within')).toBeVisible();
  await page.getByRole('menuitem', { name: 'Make leader' }).focus();
  await page.keyboard.press('Enter');
  await expect(cluster.dialog).toContainText('Nothing is lost');
  // Cancel has the focus; the confirm button is one Tab further.
  await expect(cluster.dialog.getByRole('button', { name: 'Cancel' })).toBeFocused();
  await expectDialogFits(page);
  await page.keyboard.press('Tab');
  await page.keyboard.press('Enter');
  await expect(cluster.dialog).toHaveCount(0);
  await expect(cluster.picture).toHaveAccessibleName(new RegExp(`${follower} leads`));
  await expect(cluster.timeline).toContainText(`${follower} became leader`);
});

test('keeps the last known row of a node that stopped, with its age, and never as fresh', async ({ as, api, cluster: processes }) => {
  test.slow();
  const { follower, leader } = await api.roles();
  const page = await as('viewer', { node: leader });
  const cluster = new ClusterPage(page);
  await cluster.open();
  await expect(cluster.replica(follower)).toContainText('follower');
  process.kill(processes.node(follower).pid, 'SIGSTOP');
  try {
    await expect(cluster.replica(follower)).toContainText(/(silent|unreachable), as of/);
    await expect(cluster.verdict('Degraded')).toContainText('Tolerates no node failures');
    await expect(cluster.picture).toHaveAccessibleName(new RegExp(`${follower} is (silent|unreachable), last contact .*, lag unknown`));
  } finally {
    process.kill(processes.node(follower).pid, 'SIGCONT');
  }
  await expect(cluster.replica(follower)).toContainText('follower');
  await expect(cluster.verdict('Healthy')).toBeVisible();
});
