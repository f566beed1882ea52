/** Counts what a page requests because of writes elsewhere. */
import type { Page } from '@playwright/test';
import type { ConfmanClient } from '../../lib/client/create-client.ts';

/** Stops the polls of a page, which run whether anybody writes or not. Call it before the page is opened. */
export async function stopPolls(page: Page): Promise<void> {
  await page.addInitScript(`{
    const start = window.setInterval;
    window.setInterval = (run, ms, ...rest) => start(run, ms >= 2000 ? 2 ** 30 : ms, ...rest);
  }`);
}

/** Returns the growing list of the data that a page requests from now on. */
export function requestsOf(page: Page): string[] {
  const requests: string[] = [];
  page.on('request', (request) => {
    const { pathname, search } = new URL(request.url());
    if (request.resourceType() === 'fetch') requests.push(decodeURIComponent(pathname + search));
  });
  return requests;
}

/** One write of each kind in an existing namespace. `round` makes them differ from earlier ones. */
export function writesIn(client: ConfmanClient, namespace: string, round: number): readonly (() => Promise<unknown>)[] {
  const value = String(round);
  let request = { namespace, number: 0 };
  return [
    async () => client.readers.report(namespace, (await client.config.put(namespace, 'pool', { value })).data.version),
    async () => client.config.put(namespace, `new-${round}`, { value }),
    async () => client.policies.put(namespace, { required: round % 2 === 0 ? ['pool'] : [] }, { confirm: true }),
    async () => {
      request = (await client.changeRequests.create(namespace, { title: 'Resize', operations: [{ op: 'put', key: 'size', value }] })).data;
    },
    async () => client.changeRequests.publish(request, { iteration: 1 }),
    async () => client.keys.create({ name: `${namespace.replaceAll('/', '-')}-${round}`, role: 'viewer', scope: [namespace] }),
  ];
}
