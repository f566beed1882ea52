import type { Snapshot } from '../../lib/client/view/state.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { RequestPage } from '../pages/request-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test(
  'rolls a value out, warns on its entry, rolls back by hand, and names the instance that fails',
  { tag: '@quick:rollouts' },
  async ({ as, api, namespace }) => {
    await api.fill(namespace, { region: 'eu' });
    let fails = false;
    const apply = ({ rollout }: Snapshot): void => {
      if (fails && rollout !== undefined) throw new Error('unknown region');
    };
    const views = await Promise.all([1, 2, 3].map(async () => api.client.subscribe(namespace, { apply })));
    try {
      await expect.poll(async () => (await api.client.changeRequests.previewRollout(namespace)).data.instances).toBe(3);
      const page = await as('editor');
      const [entry, request] = [new EntryPage(page), new RequestPage(page)];
      await entry.open(namespace, 'region');
      await entry.replaceValue('us');
      await entry.reviewButton.click();
      await expect(page.getByText('3 instances can take part')).toBeVisible();
      await request.button('Roll out gradually').click();
      await expect(request.main).toContainText('1 of 1 accepted');
      await expectAccessible(page);

      await entry.open(namespace, 'region');
      await page.getByRole('link', { name: 'A new value is being rolled out' }).click();
      await request.button('Roll back').click();
      await expect(request.main).toContainText('2 instances never saw it');

      fails = true;
      await request.button('Roll out gradually').click();
      await page.getByLabel('Stages').fill('20, 100');
      await page.keyboard.press('Enter');
      await expect(page.getByRole('list', { name: 'Instances' })).toContainText('Rejected: invalid value');
      await expect(request.main).not.toContainText('Approved');
      await request.button('Publish anyway').click();
      await expect(entry.review).toContainText('with no automatic rollback');
      expect(await api.values(namespace)).toEqual({ region: 'eu' });
    } finally {
      for (const view of views) view.close();
    }
  },
);
