import { EntryPage } from '../pages/entry-page.ts';
import { expect, test } from '../support/fixtures.ts';

test('shows what was saved, never the old value, on a node that is behind', async ({ as, api, cluster, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: leader });
  const entry = new EntryPage(page);
  await entry.open(namespace, 'limit');
  await expect(entry.editor).toHaveText('old');

  await api.pauseApply(follower, true);
  try {
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toContainText('on 1 of 2 nodes');

    // The same browser, at the node that is behind: it needs no click.
    const { url } = cluster.node(follower);
    await entry.open(namespace, 'limit', url);
    expect(await entry.editor.textContent()).toBe('new');
    await expect(entry.fromLeader).toBeVisible();
    await expect(entry.freshness).toHaveText(new RegExp(`^Includes your change \\S+ · served by ${leader} \\(leader\\) · commit lag`));
  } finally {
    await api.pauseApply(follower, false);
  }
});
