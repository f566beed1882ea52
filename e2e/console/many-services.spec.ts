import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { expect, test } from '../support/fixtures.ts';

test('the tree scrolls to a service beyond its first page, and loads the others on demand', async ({ as, api, namespace }) => {
  const services = Array.from({ length: 45 }, (_, at) => `${namespace}/svc${at * 5}`);
  for (const name of ['dev', 'prod']) await Promise.all(services.map(async (service) => api.client.namespaces.put(`${service}/${name}`)));
  const page = await as('viewer', { at: paths.service(`${namespace}/svc220`) });
  const config = new ConfigPages(page);
  await expect(config.inTree(`${namespace}/svc220/prod`)).toBeInViewport();
  const neighbour = config.tree.getByRole('button', { name: 'Open svc215' });
  await expect(neighbour).toHaveCount(0);
  await config.tree.getByRole('button', { name: 'More namespaces' }).first().click();
  await neighbour.click();
  await expect(config.inTree(`${namespace}/svc215/dev`)).toBeVisible();
});
