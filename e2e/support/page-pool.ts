import type { Browser, BrowserContext, Page } from '@playwright/test';
import { awaitingHydration } from './hydration.ts';

/**
 * Media settings of a fresh page, which tests may change. Animations are off, because painting and awaiting them takes an eighth of a
 * test's time. Tests that open their own browsers have animations.
 */
const DEFAULT_MEDIA = { colorScheme: 'light', reducedMotion: 'reduce' } as const;

/** Events of a page that tests listen to. */
const PAGE_EVENTS = ['console', 'pageerror', 'request'] as const;

/**
 * Browsers that tests use one after the other, each with one page. A new one costs as much as what the page does: Chromium starts a process
 * for it, fetches all scripts again, and compiles them. Tests get each with an empty page, without cookies and anything stored.
 */
export class PagePool {
  readonly #browser: Browser;
  readonly #prepare: (context: BrowserContext) => Promise<void>;
  /** Size of a new page's window. */
  #size: ReturnType<Page['viewportSize']> = null;
  /** Pages that no test uses, by the node that their paths belong to. */
  readonly #free = new Map<string, Page[]>();

  /** @param prepare is called for every new browser before it has a page */
  constructor(browser: Browser, prepare: (context: BrowserContext) => Promise<void>) {
    this.#browser = browser;
    this.#prepare = prepare;
  }

  /** @param baseURL of the node that paths belong to */
  async take(baseURL: string): Promise<Page> {
    const pooled = this.#free.get(baseURL)?.pop();
    if (pooled !== undefined) return pooled;
    const context = await this.#browser.newContext({ baseURL, reducedMotion: DEFAULT_MEDIA.reducedMotion });
    await this.#prepare(context);
    const page = awaitingHydration(await context.newPage());
    this.#size = page.viewportSize();
    return page;
  }

  /** Closes the browsers that a test has opened by itself, whose pages would go on polling. */
  async closeOthers(): Promise<void> {
    const pooled = new Set([...this.#free.values()].flat().map((page) => page.context()));
    for (const context of this.#browser.contexts()) if (!pooled.has(context)) await context.close();
  }

  /**
   * Takes back a page, and closes all others of its browser.
   *
   * @param origins whose pages may have stored something in the browser
   */
  async release(page: Page, baseURL: string, origins: readonly string[]): Promise<void> {
    const context = page.context();
    if (page.isClosed()) return context.close();
    for (const other of context.pages()) if (other !== page) await other.close();
    for (const event of PAGE_EVENTS) await page.removeAllListeners(event, { behavior: 'ignoreErrors' });
    await page.unrouteAll({ behavior: 'ignoreErrors' });
    // Drafts belong to the tab, so clearing an origin keeps them. An error page has no storage.
    await page.evaluate(() => sessionStorage.clear()).catch(() => undefined);
    await page.goto('about:blank');
    await page.emulateMedia(DEFAULT_MEDIA);
    if (this.#size !== null) await page.setViewportSize(this.#size);
    await context.clearCookies();
    const session = await context.newCDPSession(page);
    for (const origin of origins) await session.send('Storage.clearDataForOrigin', { origin, storageTypes: 'all' });
    await session.detach();
    this.#free.set(baseURL, [...(this.#free.get(baseURL) ?? []), page]);
  }
}
