import { paths } from '../../components/shell/paths.ts';
import { ConfigPages } from '../pages/config-pages.ts';
import { Shell } from '../pages/shell.ts';
import { expect, expectAccessible, test } from '../support/fixtures.ts';

test('among many services, the open one is in view, the recent ones lead, and all can be reached', async ({ as, api, namespace }) => {
  const services = Array.from({ length: 45 }, (_, at) => `${namespace}/svc${at * 5}`);
  for (const name of ['dev', 'prod']) await Promise.all(services.map(async (service) => api.client.namespaces.put(`${service}/${name}`)));
  const last = `${namespace}/svc220`;
  const page = await as('viewer', { at: paths.service(last) });
  const [config, shell] = [new ConfigPages(page), new Shell(page)];

  await test.step('the tree shows a service beyond its first page, and loads the others on demand', async () => {
    await expect(config.inTree(`${last}/prod`)).toBeInViewport();
    const neighbour = config.tree.getByRole('button', { name: 'Open svc215' });
    await expect(neighbour).toHaveCount(0);
    await expectAccessible(page);
    await config.tree.getByRole('button', { name: 'More namespaces' }).first().click();
    await neighbour.click();
    await expect(config.inTree(`${namespace}/svc215/dev`)).toBeVisible();
  });

  await test.step('a folder has pages in natural order, and a filter', async () => {
    await shell.open(paths.service(namespace));
    const cards = page.getByRole('list', { name: 'Services', exact: true }).getByRole('link', { name: namespace });
    for (const count of [12, 24]) {
      await expect(cards).toHaveText(services.slice(0, count));
      await page.getByRole('button', { name: 'Show more services' }).press('Enter');
    }
    await expect(cards).toHaveText(services);
    await expect(page.getByRole('button', { name: 'End of the list' })).toBeFocused();
    await page.getByLabel('Filter services').fill('SVC220');
    await expect(cards).toHaveText([last]);
  });

  await test.step('the home page reads the latest changes only on demand', async () => {
    await shell.open(paths.home);
    await expect(page.getByRole('list', { name: 'Recent services' }).getByRole('link').first()).toHaveText(last);
    await expect(shell.strip).toContainText('live');
    const urls: string[] = [];
    page.on('request', (request) => urls.push(request.url()));
    await api.fill(`${namespace}/svc200/dev`, { pool: 5 });
    const refresh = page.getByRole('button', { name: 'Show newer changes' });
    await expect(refresh).toBeVisible();
    await expectAccessible(page);
    expect(urls.filter((url) => url.includes('/api/v1/audit'))).toEqual([]);
    await refresh.click();
    await expect(page.getByRole('link', { name: new RegExp(`^${namespace}/svc200/dev .*pool`) })).toBeVisible();
  });

  await test.step('Enter in the palette waits for the service that was typed', async () => {
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    await page.route(/\/api\/v1\/namespaces\?.*svc215/, async (route) => {
      await released;
      await route.continue();
    });
    await page.keyboard.press('ControlOrMeta+k');
    await expect(page.getByRole('option').first()).toBeVisible();
    await page.getByRole('combobox', { name: 'Search, or type a command' }).fill(`${namespace}/svc215`);
    await page.keyboard.press('Enter');
    release();
    await expect(page).toHaveURL(/\/service\/.*svc215$/);
  });

  await test.step('a comparison finds a namespace of another service', async () => {
    await shell.open(paths.compare(`${last}/dev`));
    await page.getByLabel('Find other namespaces').fill(`${namespace}/svc95`);
    await page.getByRole('combobox', { name: /^To/ }).selectOption(`${namespace}/svc95/dev`);
    await expect(page).toHaveURL(/to=.*svc95\/dev/);
  });
});
