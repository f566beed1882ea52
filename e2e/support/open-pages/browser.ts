/**
 * One user's open pages, and their comparison with fresh loads.
 *
 * Loading every page after every write would take too long. So the test records which requests a fresh load makes, repeats them itself after
 * each round, and loads a page if a response or the page's text has changed. What the console declares about its queries plays no part.
 *
 * Starting the scripts is most of a load. So the fresh tab loads a document only if the session or the frame has changed, and otherwise
 * navigates with an empty cache.
 */
import { type Page, type Request, expect } from '@playwright/test';
import { paths } from '../../../components/shell/paths.ts';
import { until } from '../../../testing/harness/until.ts';
import { untilHydrated } from '../hydration.ts';
import { holdPolls, read, readAgain, receiveStatuses, runPolls, skipPainting, type Shown } from './in-page.ts';
import { FRAME, type PageRow } from './pages.ts';

/** A page that reads nothing. */
const EMPTY = paths.compare();
const EVENTS = '/api/v1/events';
/** The server's render reads it for every page. */
const SESSION = '/api/v1/session';
/** Fields of responses that change with any write or with time, and alone are no reason for a load. */
const VOLATILE = new Set(['instance', 'lastUsedAt', 'ageMs', 'changedAt', 'nextCursor', 'revision']);
/** Durations that grow while a page is open, and ids of failed reads. Other times are in `time` elements. */
const VARYING = /^Request [\da-f-]{36}$|just now|\b\d+(?:\.\d+)? (?:ms|s|min|h)\b(?: \d+ s\b)?(?: ago)?/g;
/** Time without requests after which a load counts as complete. If more follows, the comparison goes on. */
const LOADED_MS = 150;
const COMPARED_MS_MAX = 120_000;

/** A tab, and what it requests. */
class Tab {
  readonly page: Page;
  /** Path and query of each request for data since the last load. */
  readonly requests: string[] = [];
  readonly #running = new Set<Request>();
  #activeAtMs = 0;

  constructor(page: Page) {
    this.page = page;
    const end = (request: Request): void => void (this.#running.delete(request) && (this.#activeAtMs = Date.now()));
    page.on('requestfinished', end).on('requestfailed', end);
    // Requests of the previous document may never end.
    page.on('domcontentloaded', () => this.#running.clear());
    page.on('request', (request) => {
      const { pathname, search } = new URL(request.url());
      if (pathname === EVENTS) return;
      this.#running.add(request);
      if (request.resourceType() === 'fetch' && request.method() === 'GET') this.requests.push(pathname + search);
    });
  }

  async load(path: string): Promise<void> {
    this.requests.length = 0;
    await this.page.goto(path);
    await this.untilIdle(LOADED_MS);
  }

  /** Shows a page with an empty cache and new components. */
  async navigate(path: string): Promise<void> {
    const isAt = (url: URL, target: string): boolean => url.href === new URL(target, url).href;
    // The same page would keep components.
    if (new URL(this.page.url()).pathname === path.split('?')[0]) await this.navigate(path.startsWith(EMPTY) ? FRAME : EMPTY);
    await this.page.evaluate(readAgain, path);
    await this.page.waitForURL((url) => isAt(url, path), { waitUntil: 'commit' });
    this.requests.length = 0;
    await this.untilIdle(LOADED_MS);
  }

  async untilIdle(forMs: number): Promise<void> {
    this.#activeAtMs = Date.now();
    await until(`${this.page.url()} is idle`, () => this.#running.size === 0 && Date.now() - this.#activeAtMs > forMs);
  }

  async read(path: string, acceptsOffer = false): Promise<Shown> {
    const selector = path === FRAME ? 'header:not(#content *), #content' : 'main';
    const { lines, isOutOfDate } = await this.page.evaluate(read, { selector, acceptsOffer });
    return { lines: lines.map((line) => line.replaceAll(VARYING, '…')), isOutOfDate };
  }
}

interface OpenPage extends PageRow {
  readonly tab: Tab;
  /** The requests of its fresh loads. */
  readonly reads: Set<string>;
  /** Its text at the last comparison. */
  compared: string;
}

export class Browser {
  readonly pages: OpenPage[] = [];
  readonly #fresh: Tab;
  /** The last response to each read. */
  readonly #responses = new Map<string, string>();
  readonly #url: string;
  #cookie: string | null = null;
  /** Whether the fresh tab was loaded with an earlier session. */
  #needsDocument = false;

  /** @param fresh a signed-in page, which is used for the fresh loads */
  constructor(fresh: Page, url: string) {
    this.#fresh = new Tab(fresh);
    this.#url = url;
  }

  /** Opens the pages from one tab, so that they share its process and compiled scripts. */
  async open(rows: readonly PageRow[]): Promise<void> {
    const { page: opener } = this.#fresh;
    await opener.context().addInitScript(holdPolls);
    await opener.context().addInitScript(skipPainting);
    await opener.addInitScript(receiveStatuses);
    await opener.goto(EMPTY);
    for (const row of rows) {
      const [page] = await Promise.all([opener.waitForEvent('popup'), opener.evaluate((path) => void window.open(path), row.path)]);
      this.add(row, page);
      await untilHydrated(page);
      // The first page gets the event stream. If it changed hands at a later load, all pages would read everything again.
      if (this.pages.length === 1) await opener.reload();
    }
    this.#responses.set(SESSION, await this.#responseTo(SESSION));
  }

  add(row: PageRow, page: Page): void {
    this.pages.push({ ...row, tab: new Tab(page), reads: new Set([SESSION]), compared: '' });
  }

  /** Compares the pages that the last writes may have changed. */
  async expectCurrent(): Promise<void> {
    const changed = await this.#changedReads();
    const frameReads = this.pages.find(({ path }) => path === FRAME)?.reads;
    this.#needsDocument ||= changed.has(SESSION);
    for (const page of this.pages) {
      const isOwn = (path: string): boolean => page.path === FRAME || path === SESSION || frameReads?.has(path) !== true;
      const isAffected = [...page.reads].some((path) => changed.has(path) && isOwn(path));
      if (isAffected || JSON.stringify(await page.tab.read(page.path)) !== page.compared) await this.#compare(page);
    }
  }

  /** Waits until a page equals a fresh load, and does not say that it is out of date. */
  async #compare(page: OpenPage): Promise<void> {
    const { path, tab, user } = page;
    const fresh = this.#fresh;
    const needsDocument = path === FRAME || this.#needsDocument || fresh.page.url() === 'about:blank';
    await (needsDocument ? fresh.load(path) : fresh.navigate(path));
    this.#needsDocument = false;
    if (page.compared === '') await fresh.page.evaluate(readAgain, null);
    const acceptsOffer = page.offersNewer !== undefined;
    let attempts = 0;
    await expect(async () => {
      attempts += 1;
      if (attempts % 4 === 3) await tab.page.evaluate(runPolls);
      if (attempts % 8 === 0) await fresh.page.evaluate(runPolls);
      const [shown, loaded] = await Promise.all([tab.read(path, acceptsOffer), fresh.read(path, acceptsOffer)]);
      expect(loaded.lines).not.toEqual([]);
      expect(shown, `${user}'s open ${path} equals a fresh load`).toEqual({ lines: loaded.lines, isOutOfDate: false });
      page.compared = JSON.stringify(shown);
    }).toPass({ intervals: [100, 200, 400], timeout: COMPARED_MS_MAX });
    for (const request of fresh.requests) if (request.startsWith('/api/')) page.reads.add(request);
    for (const request of page.reads) if (!this.#responses.has(request)) this.#responses.set(request, await this.#responseTo(request));
  }

  async #changedReads(): Promise<ReadonlySet<string>> {
    const changed = new Set<string>();
    for (const [path, before] of this.#responses) {
      const response = await this.#responseTo(path);
      if (response !== before) changed.add(path);
      this.#responses.set(path, response);
    }
    return changed;
  }

  async #responseTo(path: string): Promise<string> {
    this.#cookie ??= (await this.#fresh.page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join('; ');
    const response = await fetch(this.#url + path, { headers: { cookie: this.#cookie } });
    return JSON.stringify([response.status, await response.json()], (name, value: unknown) => (VOLATILE.has(name) ? undefined : value));
  }
}
