import type { Locator, Page } from '@playwright/test';
import { expect, expectAccessible } from './fixtures.ts';

/** Size of a phone's window. */
export const PHONE = { width: 390, height: 844 };

/** Viewports in which every page has to be usable. */
export const SCREENS = [
  { where: 'at a desk', viewport: { width: 1280, height: 800 }, columns: 2 },
  { where: 'on a phone', viewport: PHONE, columns: 1 },
] as const;

/** Nothing is wider than the screen. */
export async function expectNoSidewaysScroll(page: Page): Promise<void> {
  // Components that measure their width need a moment to redraw after a resize.
  await expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth)).toBe(0);
}

/** Checks a page, or a part of it, in both themes. */
export async function expectUsable(page: Page, within?: 'dialog'): Promise<void> {
  await expectNoSidewaysScroll(page);
  await expectAccessible(page, within);
  await inTheme(page, 'dark');
  await expectAccessible(page, within, 'colours');
  await inTheme(page, 'light');
}

/**
 * Checks a page, or a part of it, in all of `SCREENS`. What a page shows follows the width of its window, so it is loaded only once.
 * Afterwards the window has the size of the phone.
 *
 * @param comparison of two texts, which is drawn again in other columns when the width changes
 */
export async function expectUsableEverywhere(page: Page, within?: 'dialog', comparison?: Locator): Promise<void> {
  for (const view of SCREENS) {
    await page.setViewportSize(view.viewport);
    if (comparison !== undefined) await expect(comparison.locator('.cm-content')).toHaveCount(view.columns);
    await expectUsable(page, within);
  }
}

/** More than this is seen as a jump. */
const SHIFT_MAX = 0.02;

interface LayoutShift extends PerformanceEntry {
  readonly value: number;
  readonly hadRecentInput: boolean;
  readonly sources: readonly { readonly node: Node | null }[];
}

/** Expects no layout shift since the page was loaded, except after user input. */
export async function expectNothingMoved(page: Page, max = SHIFT_MAX): Promise<void> {
  const shifts = await page.evaluate(async () => {
    await new Promise((resolve) => void requestAnimationFrame(() => requestAnimationFrame(resolve)));
    const observer = new PerformanceObserver(() => undefined);
    observer.observe({ type: 'layout-shift', buffered: true });
    return (observer.takeRecords() as LayoutShift[])
      .filter(({ hadRecentInput }) => !hadRecentInput)
      .map(({ value, sources }) => ({ value, moved: sources.map(({ node }) => node?.textContent?.slice(0, 40)) }));
  });
  const total = shifts.reduce((sum, { value }) => sum + value, 0);
  expect(total, `layout shifts: ${JSON.stringify(shifts)}`).toBeLessThan(max);
}

/** Changes the system's colour scheme, which the page follows unless the user has chosen a theme. */
export async function inTheme(page: Page, colorScheme: 'light' | 'dark'): Promise<void> {
  await page.emulateMedia({ colorScheme });
  await expect(page.locator('html')).toHaveClass(new RegExp(`\\b${colorScheme}\\b`));
}
