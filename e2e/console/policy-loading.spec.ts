import { paths } from '../../components/shell/paths.ts';
import { problemOf } from '../../server/http/problem-body.ts';
import { expect, test } from '../support/fixtures.ts';

test.use({ tolerated: /status of [45]00/ });

const POLICIES = /\/api\/v1\/policies/;

test('shows no value while its policies fail, and recovers with a node that has no filters', async ({ as, api, namespace }) => {
  await api.fill(namespace, { door: 'sesame', colour: 'crimson' });
  await api.client.policies.put(namespace, { secret: ['door'] });
  const page = await as('editor');
  let isDown = true;
  await page.route(POLICIES, async (route) => {
    if (isDown) return route.fulfill({ status: 500, body: '' });
    if (!/paths=|namespaces=/.test(route.request().url())) return route.continue();
    const json = problemOf('invalid-parameter', 'this query parameter is not known here', 'request');
    return route.fulfill({ status: 400, contentType: 'application/problem+json', json });
  });
  await page.goto(paths.text(namespace));
  const main = page.getByRole('main');
  await expect(main).toContainText('Settings could not be loaded');
  await expect(main).not.toContainText(/sesame|crimson/);
  isDown = false;
  await expect(main).toContainText('crimson');
  await expect(main).not.toContainText(/sesame|could not be loaded/);
});

test('the page of a source loads its consumers only on demand, and reaches each of them', async ({ as, api, namespace }) => {
  const shared = `${namespace}/shared`;
  await api.fill(shared, { broker: 'amqp://broker' });
  await api.client.policies.put(shared, { sharedWith: [namespace] });
  for (let at = 1; at <= 22; at += 1) {
    await api.client.namespaces.put(`${namespace}/svc${at}`);
    await api.client.policies.put(`${namespace}/svc${at}`, { inherits: [shared], own: ['consumer-marker'] });
  }
  const page = await as('viewer');
  const reads: string[] = [];
  page.on('request', (request) => void (POLICIES.test(request.url()) && reads.push(request.url())));
  const counted = page.waitForResponse(/\/reach/);
  expect(await (await page.goto(paths.namespace(shared)))?.text()).not.toContain('consumer-marker');
  expect(await (await counted).json()).toMatchObject({ consumers: [] });
  await page.getByText('Inherited by 22 namespaces').click();
  const rows = page.getByRole('list', { name: 'Consumers' }).getByRole('listitem');
  await expect(rows).toHaveCount(20);
  await page.getByRole('button', { name: 'Show 2 more of 22' }).click();
  await expect(rows.last()).toContainText('/svc22');
  await page.getByRole('searchbox', { name: 'Filter consumers' }).fill('/svc21');
  await expect(rows).toHaveText([/svc21/]);
  expect(reads.filter((url) => url.includes('consumersOf') || !/paths=|namespaces=/.test(url))).toEqual([]);
});
