import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout } from 'node:timers/promises';
import { type BrowserContext, type Page, expect, test as base } from '@playwright/test';
import type axe from 'axe-core';
import type { Role } from '../../lib/contract/model.ts';
import { Api } from './api.ts';
import { Cluster, type ConsoleCluster } from './cluster.ts';
import { expectDialogFits, MODAL } from './dialog-fit.ts';
import { PagePool } from './page-pool.ts';
import { uniqueName } from './names.ts';

export interface SignedInOptions {
  /** Node whose pages are opened; the first unless told otherwise. */
  readonly node?: string | undefined;
  /** A browser of its own, or one that is signed in already and goes to another node. */
  readonly context?: BrowserContext | undefined;
  /** Path that is opened; none unless told. Paths that the test opens itself are those of the same node. */
  readonly at?: string | undefined;
  /** Whether the browser is closed afterwards. It has to be if the test changes it for good, by `addInitScript` or `clock`. */
  readonly closed?: boolean | undefined;
}

interface WorkerFixtures {
  /** One cluster for all tests of a worker. Tests use namespaces of their own. */
  readonly cluster: ConsoleCluster;
  readonly api: Api;
  /** Browsers that no test uses at the moment. */
  readonly keptPages: PagePool;
}

interface TestFixtures {
  /** What a browser may write to the console beside answers that pages expect. */
  readonly tolerated: RegExp | null;
  /** A page of somebody who is signed in with that role; empty until a path is named, here or by the test. */
  readonly as: (role: Role, options?: SignedInOptions) => Promise<Page>;
  /** A namespace that no other test uses. */
  readonly namespace: string;
}

export const test = base.extend<TestFixtures, WorkerFixtures>({
  cluster: [
    // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
    async ({}, provide) => {
      const cluster = await Cluster.start();
      await provide(cluster);
      await cluster.stop();
    },
    { scope: 'worker', timeout: 240_000 },
  ],

  api: [
    async ({ cluster }, provide) => {
      await provide(new Api(cluster));
    },
    { scope: 'worker' },
  ],

  keptPages: [
    async ({ browser }, provide) => {
      await provide(new PagePool(browser, async (context) => (SLOW_MS > 0 ? slowDown(context) : undefined)));
    },
    { scope: 'worker' },
  ],

  tolerated: [null, { option: true }],

  as: async ({ api, cluster, keptPages, tolerated }, provide) => {
    const taken: { readonly page: Page; readonly url: string; readonly closed: boolean }[] = [];
    const complaints: string[] = [];
    await provide(async (role, { node = 'n1', context: given, at, closed = false } = {}) => {
      const { url } = cluster.node(node);
      const page = given === undefined ? await keptPages.take(url) : await given.newPage();
      const context = page.context();
      if (given === undefined) {
        taken.push({ page, url, closed });
        const answer = await context.request.post(`${url}/api/v1/session`, {
          data: { key: await api.keyAt(url, role) },
          headers: { origin: url },
        });
        expect(answer.status(), await answer.text()).toBe(200);
        // What the test has set up is what this browser finds, though its node may lag.
        const seen = api.seen();
        if (seen !== null) await context.addCookies([{ ...seen, url }]);
      }
      if (SLOW_MS > 0) await (await context.newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate: SLOW_COMPUTER });
      listen(page, complaints, tolerated);
      if (at !== undefined) await page.goto(`${url}${at}`);
      return page;
    });
    const origins = cluster.nodes.map((node) => node.url);
    for (const { page, url, closed } of taken) await (closed ? page.context().close() : keptPages.releaseCluster(page, url, origins));
    expect(complaints, 'nothing is wrong on the console').toEqual([]);
  },

  // oxlint-disable-next-line no-empty-pattern -- as above
  namespace: async ({}, provide) => {
    await provide(`e2e/${uniqueName()}`);
  },
});

/**
 * How much later scripts and answers of the API reach the page, from `CONFMAN_SLOW_MS`. A test that presses what does not answer
 * yet, or looks before something is over, passes on a fast machine and fails on a slow one: this shows it on any.
 */
const SLOW_MS = Number(process.env['CONFMAN_SLOW_MS'] ?? 0);
/** By which factor the page itself computes slower then. */
const SLOW_COMPUTER = 8;

async function slowDown(context: BrowserContext): Promise<void> {
  await context.route(/\/_next\/static\/.*\.js|\/api\/v1\/(?!.*\b(?:watch|events)\b)/, async (route) => {
    await setTimeout(SLOW_MS);
    // The page may have gone meanwhile, and its request with it.
    await route.continue().catch(() => undefined);
  });
}

/** Answers that a page expects and deals with are no complaints, though browsers write each to the console. */
const expected = /Failed to load resource: the server responded with a status of (?:401|404|409|412|422|503)/;

/** A review validates values with a dry run. Where approval is required, a valid one gets `review-required`. */
export const REFUSED_DRY_RUN = /status of 403 .*[?&]dryRun=/;

function listen(page: Page, complaints: string[], tolerated: RegExp | null): void {
  page.on('console', (message) => {
    const complains = (message.type() === 'error' || message.type() === 'warning') && !expected.test(message.text());
    const text = `${message.text()} at ${message.location().url}`;
    if (complains && tolerated?.test(text) !== true) complaints.push(text);
  });
  page.on('pageerror', (error) => complaints.push(error.stack ?? error.message));
}

/** The program of axe, half a megabyte, which a page is given once for all looks at it. */
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** What axe judges by colours. */
export const COLOUR_RULES: readonly string[] = ['color-contrast', 'link-in-text-block'];

/**
 * Looks for what people with disabilities would stumble over, once nothing moves: what fades in has no colours to judge by yet.
 * An open dialog also has to fit small screens.
 *
 * @param within looks at that part alone, where the page around it was looked at before: a whole page takes seconds
 * @param rules of axe to judge by; all that it has on unless told otherwise
 */
export async function expectAccessible(page: Page, within?: 'dialog' | 'menu', rules?: readonly string[]): Promise<void> {
  await expect.poll(() => page.evaluate(isAtRest), 'everything that fades or moves has come to rest').toBe(true);
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(AXE);
  const violations = await page.evaluate(
    async ([place, runOnly]) => {
      const { run } = (globalThis as unknown as { readonly axe: typeof axe }).axe;
      return (await run(place, { resultTypes: ['violations'], ...(runOnly === undefined ? {} : { runOnly }) })).violations;
    },
    [within === undefined ? ':root' : `[role=${within}]`, rules === undefined ? undefined : [...rules]] as const,
  );
  const said = violations.map(
    ({ id, help, nodes }) =>
      `${id}: ${help}\n${nodes.map(({ html, failureSummary }) => `  ${html}\n  ${failureSummary ?? ''}`).join('\n')}`,
  );
  expect(said).toEqual([]);
  if (rules === undefined && (await page.locator(MODAL).count()) > 0) await expectDialogFits(page);
}

/** Whether nothing in a page is on its way in, out or elsewhere. What moves for as long as it is there does not count. */
function isAtRest(): boolean {
  const starts = document.querySelector('[data-starting-style], [data-ending-style]') !== null;
  return (
    !starts &&
    document.getAnimations().every(({ playState, effect }) => playState !== 'running' || effect?.getComputedTiming().endTime === Infinity)
  );
}

export { expect };
