import { paths } from '../../components/paths.ts';
import { EntryPage } from '../pages/entry-page.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible } from '../support/fixtures.ts';
import { test } from '../support/processes.ts';

test('shows waiting, then what was saved, never the old value as new, on a node that is behind', async ({
  as,
  api,
  cluster,
  namespace,
}) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: leader });
  const entry = new EntryPage(page);
  await entry.open(namespace, 'limit');
  await expect(entry.editor).toHaveText('old');

  await api.holdApply(follower, true);
  try {
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toContainText('on 2 of 3 nodes');
    const version = await entry.committedVersion();

    // The same browser, at the node that is behind: its very first paint says so.
    const { url } = cluster.node(follower);
    const paint = async (): Promise<string> => (await page.context().request.get(`${url}${paths.entry(namespace, 'limit')}`)).text();
    await expect.poll(paint).toContain(`waiting for ${version}`);
    await entry.open(namespace, 'limit', url);
    await expect(entry.waiting).toContainText(`${follower} is at`);
    await expect(entry.waiting).toContainText(`waiting for ${version}`);
    await expect(entry.editor).toHaveCount(0);
    await page.reload();
    await expect(entry.waiting).toBeVisible();
    await expect(entry.editor).toHaveCount(0);

    await api.holdApply(follower, false);
    await expect(entry.editor).toHaveText('new');
    await expect(entry.waiting).toHaveCount(0);
    await expect(entry.freshness).toContainText(follower);
  } finally {
    await api.holdApply(follower, false);
  }
});

test('after a save on a lagging node, shows neither old client counts nor an old service page', async ({ as, api, namespace }) => {
  const prod = `${namespace}/prod`;
  const { data } = await api.client.config.put(prod, 'limit', { value: 'old' });
  await api.client.readers.report(prod, data.version);
  const { follower } = await api.roles();
  const page = await as('editor', { node: follower, at: paths.entry(prod, 'limit') });
  const [entry, service] = [new EntryPage(page), new ServicePage(page)];
  await expect(page.getByTestId('readers')).toHaveText('1 up to date');
  try {
    await api.holdApply(follower, true);
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(page.getByText('revision 2')).toBeVisible();
    await expect(page.getByText('Checking clients')).toBeVisible();
    await api.holdApply(follower, false);
    await page.getByRole('link', { name: 'View all: Clients' }).click();
    await expect(page.getByRole('table', { name: 'Clients' })).toContainText(/Revision 1/);
    await expectAccessible(page);

    await page.getByRole('heading', { level: 1 }).getByRole('link').click();
    await service.edit('limit in prod', 'newer');
    await api.holdApply(follower, true);
    await service.review.click();
    await service.save.click();
    await expect(entry.freshness).toContainText('Does not include your change');
    await page.reload();
    await expect(entry.waiting).toBeVisible();
    await expect(page.getByRole('table')).toHaveCount(0);
  } finally {
    await api.holdApply(follower, false);
  }
  await expect(service.cell('limit in prod')).toHaveText('newer');
  const { version } = await api.entry(prod, 'limit');
  await expect(entry.freshness).toContainText(`Includes your change ${version} · served by ${follower} (follower) · commit lag`);
});

test('reads from the leader on request while its own node is behind', async ({ as, api, cluster, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const page = await as('editor', { node: leader });
  const entry = new EntryPage(page);
  await entry.open(namespace, 'limit');
  await api.holdApply(follower, true);
  try {
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toBeVisible();
    await entry.open(namespace, 'limit', cluster.node(follower).url);
    await entry.readFromLeader.click();
    await expect(entry.editor).toHaveText('new');
    await expect(entry.freshness).toContainText(leader);
  } finally {
    await api.holdApply(follower, false);
  }
});

test('takes what one tab has saved as seen by all tabs', async ({ as, api, namespace }) => {
  await api.client.config.put(namespace, 'limit', { value: 'old' });
  const { follower, leader } = await api.roles();
  const writer = await as('editor', { node: leader });
  await new EntryPage(writer).open(namespace, 'limit');
  await api.holdApply(follower, true);
  try {
    const entry = new EntryPage(writer);
    await entry.replaceValue('new');
    await entry.reviewAndSave();
    await expect(entry.committed).toBeVisible();
    const other = await as('editor', { node: follower, context: writer.context(), at: paths.entry(namespace, 'limit') });
    const seen = new EntryPage(other);
    await expect(seen.waiting).toBeVisible();
    await api.holdApply(follower, false);
    await expect(seen.editor).toHaveText('new');
  } finally {
    await api.holdApply(follower, false);
  }
});

test('shows the commit lag as it grows and shrinks', async ({ as, api, namespace }) => {
  const { follower, leader } = await api.roles();
  const page = await as('viewer', { node: leader, at: paths.home });
  const shell = new Shell(page);
  await api.holdApply(follower, true);
  try {
    for (let count = 1; count <= 5; count += 1) await api.client.config.put(namespace, 'counter', { value: String(count), type: 'number' });
    // The cluster writes entries of its own meanwhile, such as the use of keys.
    await expect(shell.lag).toHaveText(/(?:[5-9]|\d\d+) entries/);
    await expect(shell.node(follower)).toHaveAccessibleName(/(?:[5-9]|\d\d+) entries behind/);
  } finally {
    await api.holdApply(follower, false);
  }
  // Quiet again: a word in the bar.
  await expect(shell.lag).toHaveCount(0);
  await expect(shell.strip).toContainText('Healthy');
});
