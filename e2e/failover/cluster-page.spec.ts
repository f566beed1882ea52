import { ClusterPage } from '../pages/cluster-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectNothingMoved, expectUsable, SCREENS } from '../support/appearance.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('shows on its first paint who leads and what every replica has', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'greeting', { value: 'hello' });
  const { leader } = await api.roles();
  const page = await as('viewer');
  const cluster = new ClusterPage(page);
  await cluster.openPainted();
  await expect(cluster.verdict('Healthy')).toHaveText(/^HealthyTolerates 1 node failure\.\s*$/);
  await expect(cluster.picture).toHaveAccessibleName(new RegExp(`${leader} leads`));
  await expect(cluster.replica(leader)).toContainText('leader');
  await expect(cluster.timeline).toContainText(`${leader} became leader`);
  await expect(cluster.timeline).toContainText('Cluster formed by');
});

test('downloads a backup after saying what is in it', async ({ as }) => {
  test.slow();
  const page = await as('admin');
  const cluster = new ClusterPage(page);
  await cluster.open();
  await page.getByRole('button', { name: 'Back up' }).click();
  await expect(cluster.dialog).toContainText('API keys (as hashes)');
  await expectDialogFits(page);
  const coming = page.waitForEvent('download');
  await cluster.dialog.getByRole('button', { name: 'Back up' }).click();
  expect((await coming).suggestedFilename()).toMatch(/\.confman-backup$/);
  await expect(cluster.dialog.getByRole('status')).toContainText('Downloaded, as of');
});

for (const view of SCREENS)
  test(`draws the lag, is accessible and has no layout shift, ${view.where}`, async ({ as }) => {
    const page = await as('admin');
    await page.setViewportSize(view.viewport);
    const cluster = new ClusterPage(page);
    await cluster.openPainted();
    await cluster.showCharts();
    await expect(cluster.chart('Log entries behind the leader').locator('canvas')).toBeVisible();
    await expectUsable(page);
    await expectNothingMoved(page);
  });
