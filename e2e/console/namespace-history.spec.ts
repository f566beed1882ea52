import { paths } from '../../components/shell/paths.ts';
import { createClient } from '../../lib/client/create-client.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { ServicePage } from '../pages/service-page.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';
import { uniqueName } from '../support/names.ts';

test('shows what a namespace was, and goes back to it in one change', async ({ as, api, namespace }) => {
  test.slow();
  const { config } = api.client;
  const { data: first } = await config.batch(namespace, {
    operations: ['kept', 'changed', 'deleted'].map((key) => ({ op: 'put', key, value: 'first' })),
    message: 'First settings',
  });
  await config.batch(namespace, {
    operations: [
      { op: 'put', key: 'changed', value: 'second' },
      { op: 'delete', key: 'deleted' },
      { op: 'put', key: 'added', value: 'second' },
    ],
  });
  // What lies below is another namespace.
  await config.put(`${namespace}/below`, 'other', { value: 'x' });

  const page = await as('editor');
  const pages = new ConfigPages(page);
  await pages.open(namespace);
  await page.getByRole('navigation', { name: 'Namespace', exact: true }).getByRole('link', { name: 'History' }).click();
  const changes = page.getByRole('region', { name: 'Changes' });
  await expect(changes.getByRole('link')).toHaveText([/^3 keys changed/, /^First settings/]);
  await changes.getByRole('link').last().click();
  await page.getByRole('link', { name: 'Restore to this point' }).click();
  const table = page.getByRole('table', { name: 'Comparison' });
  for (const row of ['added: Added since', 'changed: Changed since', 'deleted: Deleted since'])
    await expect(table.getByRole('button', { name: row })).toBeVisible();
  await expect(table.getByRole('row')).toHaveCount(4);
  await expectUsableEverywhere(page);
  await page.setViewportSize({ width: 1280, height: 800 });

  // The point in time is part of the URL.
  await page.reload();
  await page.getByRole('button', { name: 'Restore all 3 keys' }).click();
  await expect(pages.dialog).toContainText('Saved together, or not at all');
  await expect(pages.dialog.getByRole('textbox')).toHaveValue(/^Restore added, changed, deleted to 20/);
  await config.put(namespace, 'changed', { value: 'theirs' });
  await pages.dialog.getByRole('button', { name: 'Save 3 changes' }).click();
  await expect(pages.dialog.getByRole('alert')).toContainText('Somebody else has just changed changed');
  expect((await api.entry(namespace, 'changed')).value).toBe('theirs');
  await pages.dialog.getByRole('button', { name: 'Save 3 changes' }).click();
  await expect(page.getByRole('heading', { name: 'The values set here are the same' })).toBeVisible();
  const { items } = (await config.list(namespace, { consistency: 'linearizable' }).page()).data;
  expect(items.map(({ key, value }) => [key, value])).toEqual([
    ['changed', 'first'],
    ['deleted', 'first'],
    ['kept', 'first'],
  ]);
  const [changed, deleted, unchanged] = items;
  expect([changed?.version === deleted?.version, unchanged?.version]).toEqual([true, first.version]);
});

test('shows the past of a deleted namespace, and says when history ends', async ({ as, api, namespace }) => {
  const { data } = await api.client.config.put(namespace, 'only', { value: 'x' });
  await api.client.namespaces.delete(namespace);
  const page = await as('editor');
  await page.goto(paths.changes(namespace, data.version));
  await expect(page.getByRole('button', { name: 'only: Deleted since' })).toBeVisible();
  await page.getByRole('button', { name: 'Restore all 1 key' }).click();
  await new ConfigPages(page).dialog.getByRole('button', { name: 'Save 1 change' }).click();
  await expect(page.getByRole('heading', { name: 'The values set here are the same' })).toBeVisible();
  expect((await api.entry(namespace, 'only')).value).toBe('x');

  const viewer = await as('viewer');
  await viewer.goto(paths.changes(namespace, '2000-01-01T00:00:00.000Z'));
  await expect(viewer.getByRole('button', { name: 'only: Added since' })).toBeVisible();
  await expect(viewer.getByText('you need the Editor role')).toBeVisible();
});

test('the timeline of a service has its environments, links and inherited changes', async ({ as, api, namespace }) => {
  const { config, policies, keys } = api.client;
  const service = `${namespace}/shop`;
  const prod = `${service}/prod`;
  const source = `${namespace}/shared`;
  await api.fill(source, { broker: 'amqp://one' });
  await config.put(`${service}/dev`, 'pool', { value: '1', message: 'Small pool' });
  const { data: first } = await config.put(prod, 'pool', { value: '9', message: 'Large pool' });
  await policies.put(source, { sharedWith: [prod] });
  await policies.put(prod, { inherits: [source] });
  const page = await as('editor', { at: paths.changes(service) });
  const main = page.getByRole('main');
  const rows = page.getByRole('region', { name: 'Changes' }).getByRole('link');
  const change = page.getByRole('region', { name: 'Change', exact: true });
  await expect(change).toContainText(`Sources of ${prod}: none → ${source}`);
  await config.put(source, 'broker', { value: 'amqp://two', message: 'New broker' });
  await expect(rows).toHaveText([/^New brokerinherited/, /^Links changed/, /^Large poolpool \(none\) → 9prod/, /^Small pool.*dev/]);
  await expect(change).toContainText('amqp://one → amqp://two');
  await expectUsableEverywhere(page);
  await page.getByRole('navigation', { name: 'Environment' }).getByRole('link', { name: 'prod' }).click();
  await expect(rows).toHaveCount(3);

  await page.goto(paths.changes(prod, first.version));
  await expect(main).toContainText('Inherited values or links have changed since');
  await page.goto(paths.changes(prod, '2:61'));
  await expect(page.getByLabel('As it was on')).not.toHaveValue(/^1961/);

  const move = api.client.withChange().config;
  await move.put(source, 'pool', { value: '9', message: 'Share the pool' });
  await move.batch(prod, { operations: [{ op: 'delete', key: 'pool' }], message: 'Share the pool' });
  await page.goto(paths.changes(prod));
  await expect(change).toContainText(`Same valuepool9Moved to ${source}`);
  await page.goto(paths.changes(source, first.version));
  await page.getByRole('button', { name: 'Restore all 2 keys' }).click();
  await expect(page.getByRole('dialog').getByRole('list', { name: `Changes in ${prod}` })).toContainText('Same valuepool');

  const { data: key } = await keys.create({ name: uniqueName(), role: 'viewer', scope: [service] });
  const { origin } = new URL(page.url());
  await page.goto('about:blank');
  await page.request.post('/api/v1/session', { data: { key: key.secret }, headers: { origin }, failOnStatusCode: true });
  await page.goto(paths.changes(service));
  await expect(main).toContainText(`Changes of ${source} are left out`);
  await expect(main).toContainText('last changed');
  await expect(main).not.toContainText('New broker');
  await expect(page.getByRole('button', { name: /^Revert/ })).toHaveCount(0);
});

test('a rollout has a row from its start, where it is rolled back or published', async ({ as, api, namespace }) => {
  const { config, changeRequests } = api.client;
  const { data: good } = await config.put(namespace, 'pool', { value: '40', message: 'Good pool' });
  const endpoints = api.cluster.nodes.map(({ url }) => url);
  let pool: unknown;
  const view = await createClient({ endpoints, key: api.cluster.adminKey, onNotice: () => undefined }).subscribe(namespace, {
    apply: ({ entries }) => void (pool = entries.get('pool')?.value),
  });
  const rollOut = async (title: string, value: string): Promise<void> => {
    const { data } = await changeRequests.create(namespace, { title, operations: [{ op: 'put', key: 'pool', value }] });
    await changeRequests.publish(data, { iteration: 1, rollout: {} });
    await expect.poll(() => pool).toBe(value);
  };
  try {
    await expect.poll(async () => (await changeRequests.previewRollout(namespace)).data.instances).toBe(1);
    const page = await as('editor', { at: paths.changes(namespace) });
    const rows = page.getByRole('region', { name: 'Changes' }).getByRole('link');
    const change = page.getByRole('region', { name: 'Change', exact: true });
    await rollOut('No pool', '0');
    await expect(rows).toHaveText([/^No poolrolling out #1pool 40 → 0/, /^Good pool/]);
    await expect(change.getByRole('button')).toHaveText(['Roll back', 'Publish now']);
    await expect(change).toContainText('40 → 0');
    await expectAccessible(page);

    await page.goto(paths.changes(namespace, good.version));
    await expect(page.getByRole('heading', { name: 'The published values are the same' })).toBeVisible();
    await expect(page.getByRole('main')).toContainText('Rollout #1 is running');
    await page.getByRole('button', { name: 'Roll back “No pool”' }).click();
    await expect.poll(() => pool).toBe('40');
    await expect(rows.first()).toContainText('rolled back #1');

    await rollOut('Larger pool', '50');
    await rows.filter({ hasText: 'Larger pool' }).click();
    await change.getByRole('button', { name: 'Publish now' }).click();
    await page.getByRole('dialog', { name: 'Publish now' }).getByRole('button', { name: 'Publish now' }).click();
    await change.getByRole('button', { name: 'Revert' }).click();
    await expect(page.getByRole('dialog', { name: 'Revert a change' })).toContainText('50 → 40');
  } finally {
    view.close();
  }
});

test('rolling back a save across environments offers to revert its published part', async ({ as, api, namespace }) => {
  const [dev, prod] = [`${namespace}/dev`, `${namespace}/prod`];
  for (const one of [dev, prod]) await api.fill(one, { pool: 40 });
  const endpoints = api.cluster.nodes.map(({ url }) => url);
  let pool: unknown;
  const view = await createClient({ endpoints, key: api.cluster.adminKey, onNotice: () => undefined }).subscribe(prod, {
    apply: ({ entries }) => void (pool = entries.get('pool')?.value),
  });
  try {
    await expect.poll(async () => (await api.client.changeRequests.previewRollout(prod)).data.instances).toBe(1);
    const page = await as('editor', { at: paths.service(namespace) });
    const service = new ServicePage(page);
    for (const name of ['dev', 'prod']) await service.edit(`pool in ${name}`, '0');
    await service.review.click();
    await service.way('Gradually').check();
    await service.dialog.getByRole('button', { name: /^Roll out/ }).click();
    await expect(page).toHaveURL(paths.request({ namespace: prod, number: 1 }));
    await expect.poll(() => pool).toBe('0');

    await page.goto(paths.changes(namespace));
    await page.getByRole('region', { name: 'Change', exact: true }).getByRole('button', { name: 'Roll back' }).click();
    const rest = page.getByRole('dialog', { name: 'Revert the rest of the change' });
    await expect(rest.getByRole('list', { name: `Changes in ${dev}` })).toContainText('0 → 40');
    await expect.poll(() => pool).toBe('40');
    expect(await api.values(dev)).toEqual({ pool: '0' });
    await rest.locator('[type=submit]').click();
    await expect(rest).toBeHidden();
    for (const one of [dev, prod]) expect(await api.values(one)).toEqual({ pool: '40' });
  } finally {
    view.close();
  }
});
