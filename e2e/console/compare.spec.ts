import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';

const dialogOf = (page: Page) => page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));

test('a comparison is accessible, on a desktop and on a phone', async ({ as, api, namespace }) => {
  const [staging, production] = [`${namespace}/staging`, `${namespace}/prod`];
  await api.fill(staging, { 'db/pool': 'new', 'db/url': 'staging', timeout: 'new', same: 'x' });
  await api.fill(production, { 'db/pool': 'old', 'db/url': 'production', same: 'x', 'left/over': 'y' });
  await api.client.policies.put(production, { label: 'production', colour: 'red', own: ['db/url'] });
  const page = await as('editor', { at: paths.compare(staging, production) });
  await expect(page.getByRole('button', { name: 'db/url: Environment-specific' })).toBeVisible();
  await expectUsableEverywhere(page);
});

test('compares and edits thousands of keys in three environments by keyboard', async ({ as, api, namespace }) => {
  test.slow();
  const count = 10_000;
  const keyAt = (at: number): string => `key-${String(at).padStart(5, '0')}`;
  const [first, middle, beforeLast, last] = [keyAt(0), keyAt(count / 2), keyAt(count - 2), keyAt(count - 1)];
  const [staging, production] = [`${namespace}/staging`, `${namespace}/prod`];
  for (let from = 0; from < count; from += 125) {
    const operations = Array.from({ length: 125 }, (_, at) => ({ op: 'put' as const, key: keyAt(from + at), value: `v${from + at}` }));
    await Promise.all([`${namespace}/dev`, staging, production].map((target) => api.client.config.batch(target, { operations })));
  }
  await api.client.config.put(staging, middle, { value: 'changed' });
  const page = await as('editor');
  await page.goto(paths.compare(staging, production));
  const row = page.getByRole('button', { name: `${middle}: Different` });
  await expect(row).toBeVisible({ timeout: 60_000 });
  await expect(new Shell(page).strip).toContainText('live');
  await row.focus();
  await page.keyboard.press('x');
  await expect(page.getByRole('button', { name: 'Promote 1 change to prod' })).toBeEnabled();
  await page.getByRole('button', { name: 'Promote 1 change to prod' }).press('Enter');
  await expect(dialogOf(page).getByRole('textbox')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(dialogOf(page)).toHaveCount(0);
  expect((await api.entry(production, middle)).value).toBe('changed');

  // The service page loads a window of rows, never a namespace.
  const requests: string[] = [];
  await page.goto('about:blank');
  page.on('request', (request) => requests.push(request.url()));
  await page.goto(paths.service(namespace));
  const service = new ServicePage(page);
  await expect(page.getByText(`${count.toLocaleString('en')} keys · 1 different`)).toBeVisible();
  await service.cell(`${first} in dev`).press('End');
  await expect(service.cell(`${last} in dev`)).toBeFocused();
  for (const key of ['ArrowRight', 'ArrowRight', 'Enter', 'x', 'Enter', 'ArrowUp', 'Enter', 'y', 'ControlOrMeta+s'])
    await page.keyboard.press(key);
  await expect(service.dialog.getByRole('textbox')).toBeFocused();
  await page.keyboard.press('Enter');
  await expect(service.dialog).toHaveCount(0);
  expect([(await api.entry(production, last)).value, (await api.entry(production, beforeLast)).value]).toEqual(['x', 'y']);
  expect(await page.getByRole('row').count()).toBeLessThan(60);
  expect(requests.filter((url) => url.includes('/config?'))).toEqual([]);
  await page.getByRole('checkbox', { name: 'Only differences' }).press('Space');
  await expect(page.getByRole('rowheader')).toHaveText([middle, beforeLast, last].map((key) => new RegExp(key)));
  expect(requests.filter((url) => url.includes('only=differences') && /offset=[1-9]/.test(url))).toEqual([]);
});
