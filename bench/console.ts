/**
 * `npm run bench -- console` checks the console's budgets on a production build and a real cluster: the JavaScript that the first load of
 * an entry list needs, a table of 50 000 entries, the cost of a satisfied token for a page, and pages among thousands of services.
 */
import { parseArgs } from 'node:util';
import { gzipSync } from 'node:zlib';
import { type Browser, type Page, chromium } from '@playwright/test';
import { paths } from '../components/shell/paths.ts';
import { Cluster } from '../e2e/support/cluster.ts';
import { type ConfmanClient, createClient } from '../lib/client/create-client.ts';
import { systemChromium } from '../scripts/browser.mjs';
import { spreadOf } from './stats.ts';
import { measureScale } from './parts/console-scale.ts';
import { type Finding, signedIn } from './parts/console-session.ts';

const ENTRIES = 50_000;
const BATCH = 128;
const NAMESPACE = 'bench/many';
const SMALL = 'bench/few';
const SERVER_ROUNDS = 40;
const SCROLL_STEPS = 120;

async function fill(client: ConfmanClient): Promise<void> {
  for (let from = 0; from < ENTRIES; from += BATCH) {
    const operations = Array.from({ length: Math.min(BATCH, ENTRIES - from) }, (_, at) => {
      const number = from + at;
      return { op: 'put' as const, key: `service-${number % 500}/setting-${number}`, value: String(number), type: 'number' as const };
    });
    await client.config.batch(NAMESPACE, { operations });
  }
  for (let at = 0; at < 20; at += 1) await client.config.put(SMALL, `key-${at}`, { value: 'x' });
}

/** Measures what the browser loads before anybody uses the page. */
async function firstLoad(page: Page, url: string): Promise<Finding> {
  const sizes: Promise<number>[] = [];
  page.on('response', (response) => {
    if (response.request().resourceType() === 'script') sizes.push(response.body().then((body) => gzipSync(body).length));
  });
  await page.goto(`${url}${paths.namespace(SMALL)}`, { waitUntil: 'networkidle' }).catch(() => undefined);
  const kilobytes = (await Promise.all(sizes)).reduce((sum, size) => sum + size, 0) / 1000;
  return {
    what: 'first-load JavaScript of an entry list, gzip',
    value: `${kilobytes.toFixed(1)} kB`,
    budget: '255 kB',
    met: kilobytes <= 255,
  };
}

/** Scrolls through the whole table and returns the duration of the longest task that the browser reports as long; 0 if there is none. */
async function longestTask(page: Page): Promise<number> {
  return page.evaluate(async (steps) => {
    const tasks: number[] = [];
    const observer = new PerformanceObserver((list) => tasks.push(...list.getEntries().map(({ duration }) => duration)));
    observer.observe({ entryTypes: ['longtask'] });
    const scroller = document.querySelector('table')?.parentElement;
    if (scroller === null || scroller === undefined) throw new Error('there is no table');
    scroller.scrollTop = 0;
    for (let step = 0; step < steps; step += 1) {
      scroller.scrollTop += scroller.scrollHeight / steps;
      await new Promise((resolve) => requestAnimationFrame(resolve));
    }
    // The observer gets its last entries in a later task.
    await new Promise((resolve) => setTimeout(resolve, 200));
    observer.disconnect();
    return Math.max(0, ...tasks);
  }, SCROLL_STEPS);
}

/** Measures the longest task while scrolling through the whole table, and the time that a filter takes. */
async function largeTable(page: Page, url: string): Promise<readonly Finding[]> {
  await page.goto(`${url}${paths.namespace(NAMESPACE)}`);
  // A filter makes the page load all keys. The table is scrolled while they arrive, and again when it is complete.
  await page.getByRole('searchbox', { name: 'Filter keys' }).fill('setting');
  const complete = page.locator(`table[aria-rowcount="${ENTRIES + 1}"]`);
  await page
    .getByText(/loaded so far/)
    .or(complete)
    .first()
    .waitFor();
  const whileLoading = await longestTask(page);
  await complete.waitFor({ timeout: 120_000 });
  const scrolled = Math.max(whileLoading, await longestTask(page));
  const filtered = await page.evaluate(async () => {
    const field = document.querySelector<HTMLInputElement>('main input[type=search]');
    if (field === null) throw new Error('there is no filter');
    // oxlint-disable-next-line typescript/unbound-method -- the function is called with the field as `this`
    const set = Object.getOwnPropertyDescriptor(HTMLInputElement.prototype, 'value')?.set;
    const startedMs = performance.now();
    set?.call(field, 'setting-4999');
    field.dispatchEvent(new Event('input', { bubbles: true }));
    while (!/^1?\d of /.test(document.querySelector('main output')?.textContent ?? ''))
      await new Promise((resolve) => requestAnimationFrame(resolve));
    return performance.now() - startedMs;
  });
  return [
    { what: 'longest task while scrolling 50 000 rows', value: `${scrolled.toFixed(0)} ms`, budget: '50 ms', met: scrolled <= 50 },
    { what: 'filtering 50 000 rows, until it shows', value: `${filtered.toFixed(0)} ms`, budget: '100 ms', met: filtered <= 100 },
  ];
}

/** Requests the same page alternately with the token of a write that the node has applied, and without a token. */
async function tokenCost(page: Page, url: string, client: ConfmanClient): Promise<Finding> {
  const { token } = (await client.config.put(SMALL, 'token', { value: 'x' })).meta;
  if (token === null) throw new Error('a write has a token');
  const cookies = await page.context().cookies(url);
  const session = cookies.filter(({ name }) => name.includes('session')).map(({ name, value }) => `${name}=${value}`);
  const clusterId = token.slice(0, token.indexOf('.'));
  const withToken = [...session, `confman_token_${clusterId}=${encodeURIComponent(token)}`];
  const times: Record<'with' | 'without', number[]> = { with: [], without: [] };
  for (let round = 0; round < SERVER_ROUNDS; round += 1) {
    for (const kind of ['with', 'without'] as const) {
      const startedMs = performance.now();
      const response = await fetch(`${url}${paths.namespace(SMALL)}`, {
        headers: { cookie: (kind === 'with' ? withToken : session).join('; ') },
      });
      await response.text();
      times[kind].push(performance.now() - startedMs);
    }
  }
  // The fastest request of each kind counts, because other work on the machine can only make requests slower.
  const without = spreadOf(times.without).min;
  const cost = spreadOf(times.with).min - without;
  return {
    what: `server time of a page with a satisfied token, beyond ${without.toFixed(1)} ms without`,
    value: `${cost.toFixed(1)} ms`,
    budget: '5 ms',
    met: cost <= 5,
  };
}

async function measureEntries(browser: Browser): Promise<readonly Finding[]> {
  const cluster = await Cluster.start();
  try {
    const { url } = cluster.node('n1');
    const client = createClient({ endpoints: [url], key: cluster.adminKey });
    await fill(client);
    const page = await signedIn(browser, url, cluster.adminKey);
    const findings = [await firstLoad(page, url), ...(await largeTable(page, url)), await tokenCost(page, url, client)];
    await page.context().close();
    return findings;
  } finally {
    await cluster.stop();
  }
}

function report(findings: readonly Finding[]): void {
  for (const { what, value, budget, met } of findings)
    process.stdout.write(`${met ? 'ok  ' : 'OVER'}  ${what}: ${value} (budget ${budget})\n`);
  if (findings.some(({ met }) => !met)) process.exitCode = 1;
}

const { only, services } = parseArgs({
  options: { only: { type: 'string' }, services: { type: 'string', default: '50,500,5000' } },
}).values;
const sizes = services
  .split(',')
  .map(Number)
  .toSorted((a, b) => a - b);
if (!sizes.every((size) => Number.isInteger(size) && size >= 50)) throw new Error('--services takes numbers from 50, such as 50,500');
if (only !== undefined && only !== 'entries' && only !== 'services') throw new Error('--only takes entries or services');

const executablePath = systemChromium();
const browser = await chromium.launch({ args: ['--no-sandbox'], ...(executablePath === null ? {} : { executablePath }) });
try {
  if (only !== 'services') report(await measureEntries(browser));
  if (only !== 'entries') report(await measureScale(browser, sizes));
} finally {
  await browser.close();
}
