import { paths } from '../../components/shell/paths.ts';
import { LabPage } from '../pages/lab-page.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectUsableEverywhere, PHONE } from '../support/appearance.ts';
import { expectDialogFits } from '../support/dialog-fit.ts';

test('shows what each mode does on a follower whose applying is paused', async ({ as, api }) => {
  test.slow();
  const { follower, leader } = await api.roles();
  const page = await as('admin', { node: leader });
  const lab = new LabPage(page);
  await lab.open();
  await lab.plan(leader, follower, 'read-your-writes');
  await lab.run.click();
  await expect(lab.verdict('The read returned the new value')).toBeVisible();
  await expect(lab.diagram).toBeVisible();
  try {
    await lab.applySwitch(follower).click();
    await expect(lab.applySwitch(follower)).not.toBeChecked();

    await lab.plan(leader, follower, 'eventual');
    await lab.run.click();
    await expect(lab.verdict('The read returned the old value')).toContainText('answered at once with what it had');
    await lab.openSteps();
    await expect(lab.steps.filter({ hasText: 'not applied yet' })).toHaveCount(1);

    // The read waits, shows for what, and ends when applying is resumed.
    await lab.plan(leader, follower, 'read-your-writes');
    await lab.run.click();
    await expect(lab.waiting).toContainText(follower);
    await lab.resumeButton(follower).click();
    await expect(lab.verdict('The read returned the new value')).toContainText('until it had applied your write');

    // Paused again, with the read forwarded to the leader, which never returns the old value.
    await lab.applySwitch(follower).click();
    await expect(lab.applySwitch(follower)).not.toBeChecked();
    await lab.plan(leader, follower, 'linearizable');
    await expect(page.getByLabel(/^If the node has not caught up/).getByRole('option', { name: 'let the leader answer' })).toBeDisabled();
    const there = await as('admin', { node: follower, context: page.context(), at: paths.lab });
    const labThere = new LabPage(there);
    await labThere.plan(leader, follower, 'linearizable');
    await there.getByLabel(/^If the node has not caught up/).selectOption('forward');
    await labThere.run.click();
    await expect(labThere.verdict('The read returned the new value')).toContainText(`the leader, ${leader}, answered instead`);
  } finally {
    await api.pauseApply(follower, false);
  }
});

test('is accessible, on a desktop and on a phone', async ({ as }) => {
  test.slow();
  const page = await as('admin');
  await page.setViewportSize(PHONE);
  const lab = new LabPage(page);
  await lab.open();
  await lab.run.click();
  await expect(lab.diagram).toBeVisible();
  await lab.openSteps();
  await expectUsableEverywhere(page);
  await page.getByRole('button', { name: 'Delete that namespace' }).click();
  await expectDialogFits(page);
});
