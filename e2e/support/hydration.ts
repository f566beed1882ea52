import type { Page, Response } from '@playwright/test';

/** Waits until a page of the console handles clicks and keys. Next.js adds this element in an effect of its first render. */
export async function untilHydrated(page: Page): Promise<void> {
  await page.locator('next-route-announcer').waitFor({ state: 'attached' });
}

/**
 * Makes `goto` and `reload` wait for hydration, which on a slow machine comes after the `load` event. Input in between would be lost. A call
 * with `waitUntil` waits only for that.
 */
export function awaitingHydration(page: Page): Page {
  const [goto, reload] = [page.goto.bind(page), page.reload.bind(page)];
  const hydrated = async (response: Response | null, waitUntil: string | undefined): Promise<Response | null> => {
    if (response?.ok() === true && waitUntil === undefined) await untilHydrated(page);
    return response;
  };
  page.goto = async (url, options) => hydrated(await goto(url, options), options?.waitUntil);
  page.reload = async (options) => hydrated(await reload(options), options?.waitUntil);
  return page;
}
