import type { Page } from '@playwright/test';
import { paths } from '../../components/shell/paths.ts';
import { casesOf } from '../../scripts/suites.mjs';
import { ServicePage } from '../pages/service-page.ts';
import { Shell } from '../pages/shell.ts';
import { expect, test } from '../support/fixtures.ts';
import { expectUsableEverywhere } from '../support/appearance.ts';

const dialogOf = (page: Page) => page.getByRole('dialog').and(page.locator(':not([aria-modal=false])'));

test('promotes five values from staging to production in one change, unless somebody was faster', async ({ as, api, namespace }) => {
  test.slow();
  const [staging, production] = [`${namespace}/staging`, `${namespace}/prod`];
  const { config, policies } = api.client;
  const put = (key: string, value: string) => ({ op: 'put' as const, key, value });
  const five = ['db/pool', 'feature/a', 'feature/b', 'feature/c', 'timeout'];
  await config.batch(staging, { operations: [...five.map((key) => put(key, 'new')), put('db/url', 'staging'), put('same', 'x')] });
  await config.batch(production, {
    operations: [put('db/pool', 'old'), put('db/url', 'production'), put('same', 'x'), put('left/over', 'y')],
  });
  await policies.put(production, { label: 'production', colour: 'red', own: ['db/url'] });

  const page = await as('editor');
  await page.goto(paths.compare(staging, production));
  const table = page.getByRole('table', { name: 'Comparison' });
  await expect(table.getByRole('button', { name: 'db/url: Environment-specific' })).toBeVisible();
  await expect(table.getByRole('button', { name: 'left/over: Only in prod' })).toBeVisible();
  await expectUsableEverywhere(page);
  await page.setViewportSize({ width: 1280, height: 800 });

  // Three clicks: all that production lacks, the review, and the save.
  await page.getByRole('checkbox', { name: 'Select all differences shown' }).click();
  await page.getByRole('button', { name: 'Promote 5 changes to prod' }).click();
  await expect(dialogOf(page)).toContainText('production');
  await config.put(production, 'db/pool', { value: 'theirs' });
  await dialogOf(page).getByRole('button', { name: 'Save 5 changes' }).click();
  await expect(dialogOf(page).getByRole('alert')).toContainText('Somebody else has just changed db/pool');
  await expect(dialogOf(page)).toContainText('theirs');
  expect((await api.entry(production, 'db/pool')).value).toBe('theirs');
  await dialogOf(page).getByRole('button', { name: 'Save 5 changes' }).click();
  await expect(dialogOf(page)).toHaveCount(0);
  const saved = await Promise.all(five.map(async (key) => api.entry(production, key)));
  expect(new Set(saved.map(({ value, version }) => `${value} ${version}`)).size).toBe(1);
  expect((await api.entry(production, 'db/url')).value).toBe('production');

  const viewer = await as('viewer');
  await viewer.goto(paths.compare(staging, production));
  await expect(viewer.getByText('you need the Editor role')).toBeVisible();
  await expect(viewer.getByRole('checkbox')).toHaveCount(0);
});

test('compares and edits thousands of keys in three environments by keyboard', async ({ as, api, namespace }) => {
  test.slow();
  const count = Math.max(...casesOf([2000], [10_000]));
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
