import { paths } from '../../components/shell/paths.ts';
import { ClusterPage } from '../pages/cluster-page.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, NODE_DOWN_ERRORS, test } from '../support/fixtures.ts';

test.use({ tolerated: NODE_DOWN_ERRORS });

test('the cluster page keeps its events while a member is silent, and names only that member', async ({ as, api, processes }) => {
  const page = await as('admin', { at: paths.cluster });
  const { timeline } = new ClusterPage(page);
  await expect(timeline).toContainText('became leader');
  // The page asks all nodes again when the members change. None of these responses arrives.
  const journals = /\/journal$/;
  await page.route(journals, async (route) => route.abort());
  const lost = page.waitForEvent('requestfailed', (request) => journals.test(request.url()));
  const { url, spec } = processes.node('n5');
  await api.client.cluster.addMember({ id: 'eu1', url, peer: spec.peer, readReplica: true });
  try {
    await lost;
    await expect(timeline).toContainText('eu1');
    await expect(timeline).toContainText('became leader');
    await expect(page.getByText(/ from .*n[123]\.$/)).toHaveCount(0);
    await page.unrouteAll();
    await expect(page.getByText('No response from eu1.')).toBeVisible();
  } finally {
    await api.client.cluster.removeMember('eu1');
  }
});

test('an open page says that its node is stale, whatever the cause, and recovers', async ({ as, api, processes, namespace }) => {
  test.slow();
  const { follower } = await api.roles();
  const node = processes.node(follower);
  const prod = `${namespace}/prod`;
  await api.fill(prod, { limit: 'old' });
  const page = await as('editor', { node: follower, at: paths.service(namespace) });
  const [{ freshness, fromLeader }, service, shell] = [new EntryPage(page), new ServicePage(page), new Shell(page)];
  const tick = freshness.locator('.text-ok');
  await service.edit('limit in prod', 'mine');
  await service.review.click();
  await service.save.click();
  await expect(tick).toBeVisible();
  const expectStale = async (cause: string): Promise<void> => {
    await expect(freshness).toHaveText(new RegExp(`^${follower} ${cause}; values may be \\d+ s old`));
    await expect(tick).toHaveCount(0);
    await expect(shell.strip).not.toContainText('Healthy');
  };

  await api.cut(follower, true);
  try {
    await expectStale('(?:is cut off|has no leader)');
    await page.reload();
    await expectStale('(?:is cut off|has no leader)');
  } finally {
    await api.cut(follower, false);
  }
  await expect(tick).toBeVisible();

  node.pause();
  try {
    await expectStale('does not respond');
  } finally {
    node.resume();
  }
  await expect(tick).toBeVisible();

  // This browser has not seen the write, so none of its reads waits.
  await api.pauseApply(follower, true);
  try {
    await api.fill(prod, { limit: 'theirs' });
    await expect(fromLeader).toBeVisible();
    await expect(service.cell('limit in prod')).toHaveText('theirs');
  } finally {
    await api.pauseApply(follower, false);
  }
  await expect(fromLeader).toBeHidden();
  await expect(tick).toBeVisible();
});
