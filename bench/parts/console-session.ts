/** What the console's benchmarks share. */
import type { Browser, Page } from '@playwright/test';

export interface Finding {
  readonly what: string;
  readonly value: string;
  readonly budget: string;
  readonly met: boolean;
}

export async function signedIn(browser: Browser, url: string, key: string): Promise<Page> {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 } });
  const response = await context.request.post(`${url}/api/v1/session`, { data: { key }, headers: { origin: url } });
  if (response.status() !== 200) throw new Error(`signing in answered ${response.status()}`);
  return context.newPage();
}
