import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { Shell } from '../pages/shell.ts';
import type { Api } from '../support/api.ts';
import { expect, test } from '../support/fixtures.ts';
import { uniqueName } from '../support/names.ts';
import { requestsOf, stopPolls, writesIn } from '../support/traffic.ts';

/** Longer than a page delays a refresh, or a node the news of a client. */
const QUIET_MS = 1500;

async function linkedService(api: Api, service: string): Promise<{ readonly prod: string; readonly source: string }> {
  const [prod, source] = [`${service}/prod`, uniqueName()];
  for (const one of [`${service}/dev`, prod]) await api.fill(one, { pool: 'first' });
  await api.fill(source, { region: 'north' });
  await api.client.policies.put(source, { sharedWith: [prod] }, { confirm: true });
  await api.client.policies.put(prod, { inherits: [source] }, { confirm: true });
  return { prod, source };
}

/** Returns a function that waits until no read is running or has ended lately. */
function watchReads(page: Page): () => Promise<void> {
  const running = new Set<unknown>();
  let lastMs = 0;
  const end = (request: unknown): void => void (running.delete(request) && (lastMs = Date.now()));
  page.on('request', (request) => void (request.url().includes('/api/v1/events') || running.add(request)));
  page.on('requestfinished', end).on('requestfailed', end);
  return async () => {
    lastMs = Date.now();
    await expect.poll(() => running.size === 0 && Date.now() - lastMs > QUIET_MS, { intervals: [100] }).toBe(true);
  };
}

test('no kind of write in another service makes a page request anything', async ({ as, api, namespace }) => {
  test.slow();
  const { prod } = await linkedService(api, namespace);
  const other = `${uniqueName()}/app/prod`;
  await api.fill(other, { pool: 'first' });
  const { data: request } = await api.client.changeRequests.create(prod, {
    title: 'Mine',
    operations: [{ op: 'put', key: 'a', value: '1' }],
  });
  const first = await as('admin', { closed: true });
  const tabs = [];
  for (const path of [
    paths.service(namespace),
    paths.namespace(prod),
    paths.entry(prod, 'pool'),
    paths.timeline(namespace),
    paths.settings(prod),
    paths.request(request),
    `${paths.requests}?show=open`,
  ]) {
    const page: Page = tabs.length === 0 ? first : await as('admin', { context: first.context() });
    await stopPolls(page);
    tabs.push({ page, path, untilQuiet: watchReads(page) });
    await page.goto(path);
    await expect(new Shell(page).strip).toContainText('live');
  }
  await Promise.all(tabs.map(async ({ untilQuiet }) => untilQuiet()));
  // The inbox shows the other service's requests, so they are not unrelated to it.
  const counted = tabs.slice(0, -1).map(({ page, path }) => ({ path, requests: requestsOf(page) }));

  for (const write of writesIn(api.client, other, 0)) await write();
  // Events arrive in order, so all have arrived once the inbox shows this one.
  const title = uniqueName();
  await api.client.changeRequests.create(other, { title, operations: [{ op: 'put', key: 'last', value: '1' }] });
  await expect(tabs.at(-1)!.page.getByRole('main')).toContainText(title);
  await Promise.all(tabs.map(async ({ untilQuiet }) => untilQuiet()));
  expect(counted.filter(({ requests }) => requests.length > 0)).toEqual([]);
});
