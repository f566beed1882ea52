import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { setTimeout } from 'node:timers/promises';
import { type BrowserContext, type Page, expect, test as base } from '@playwright/test';
import type axe from 'axe-core';
import type { Role } from '../../lib/contract/model.ts';
import { ProviderProcess } from '../../server/auth/testing/provider-process.ts';
import { freePorts } from '../../testing/harness/ports.ts';
import { RealCluster, type RealClusterOptions } from '../cluster/cluster.ts';
import { Api } from './api.ts';
import { type ConsoleCluster, untilPagesServed } from './cluster.ts';
import { expectDialogFits, MODAL } from './dialog-fit.ts';
import { awaitingHydration } from './hydration.ts';
import { PagePool } from './page-pool.ts';
import { uniqueName } from './names.ts';
import { expectNoZoom } from './zoom.ts';

export interface SignedInOptions {
  /** Node whose pages are opened; the first by default. */
  readonly node?: string | undefined;
  /** A browser of its own, or one that is signed in already and goes to another node. */
  readonly context?: BrowserContext | undefined;
  /** Path that is opened; none by default. Paths that the test opens itself are those of the same node. */
  readonly at?: string | undefined;
  /** Whether the browser is closed afterwards. It has to be if the test changes it for good, by `addInitScript` or `clock`. */
  readonly closed?: boolean | undefined;
}

export interface WorkerOptions {
  /**
   * The cluster of a project. A file that sets this gets a cluster of its own, which costs as much as several tests. Joining nodes do not run
   * until a test starts them.
   */
  readonly setup: Pick<RealClusterOptions, 'nodes' | 'joining' | 'env'> & {
    /** Whether the nodes offer single sign-on. The tests that use it start the provider, at `issuer`. */
    readonly sso?: boolean;
  };
}

interface WorkerFixtures extends WorkerOptions {
  /** Address of the identity provider. It is chosen before that listens, because the nodes need it when they start. */
  readonly issuer: string;
  /** One cluster for all tests of a worker. Tests use namespaces of their own. A test that kills nodes starts them again. */
  readonly processes: RealCluster;
  /** The founding members of `processes`. */
  readonly cluster: ConsoleCluster;
  readonly api: Api;
  /** Browsers that no test uses at the moment. */
  readonly pagePool: PagePool;
}

interface TestFixtures {
  readonly closesBrowsers: undefined;
  /** Console messages that are allowed, besides those about expected error responses. */
  readonly tolerated: RegExp | null;
  /** A page of somebody who is signed in with that role; empty until a path is named, here or by the test. */
  readonly as: (role: Role, options?: SignedInOptions) => Promise<Page>;
  /** An empty page of somebody who is not signed in. Unlike `page`, it has no animations, and its browser has loaded the scripts before. */
  readonly guest: () => Promise<Page>;
  /** A namespace that no other test uses. */
  readonly namespace: string;
}

/** A `setup` for the files that need a node without the data of the other tests. They share it, because it is one object. */
export const ONE_NODE = { nodes: 1 };

export const test = base.extend<TestFixtures, WorkerFixtures>({
  setup: [{ nodes: 1 }, { scope: 'worker', option: true }],

  // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
  issuer: [async ({}, provide) => provide(`http://127.0.0.1:${(await freePorts(1)).join()}`), { scope: 'worker' }],

  processes: [
    async ({ setup, issuer }, provide) => {
      const { clientId, clientSecret } = ProviderProcess;
      const sso = { CONFMAN_OIDC_ISSUER: issuer, CONFMAN_OIDC_CLIENT_ID: clientId, CONFMAN_OIDC_CLIENT_SECRET: clientSecret };
      const signIn = setup.sso === true ? { ...sso, CONFMAN_LOCAL_USERS: 'true' } : {};
      const env = { CONFMAN_WEB: 'true', CONFMAN_WEBHOOK_ALLOW: '127.0.0.1', ...signIn, ...setup.env };
      const cluster = await RealCluster.prepare({ ...setup, env });
      try {
        const founders = cluster.nodes.slice(0, cluster.nodes.length - (setup.joining ?? 0));
        for (const node of founders) node.start();
        await cluster.ready(founders);
        await Promise.all(founders.map(untilPagesServed));
        await provide(cluster);
      } finally {
        await cluster.stop();
      }
    },
    { scope: 'worker', timeout: 240_000 },
  ],

  cluster: [
    async ({ processes }, provide) =>
      provide({
        adminKey: processes.adminKey,
        nodes: processes.nodes.filter(({ isRunning }) => isRunning),
        node: (id) => processes.node(id),
      }),
    { scope: 'worker' },
  ],

  api: [
    async ({ cluster }, provide) => {
      await provide(new Api(cluster));
    },
    { scope: 'worker' },
  ],

  pagePool: [
    async ({ browser }, provide) => {
      await provide(new PagePool(browser, async (context) => (SLOW_MS > 0 ? slowDown(context) : undefined)));
    },
    { scope: 'worker' },
  ],

  page: async ({ page }, provide) => provide(awaitingHydration(page)),

  closesBrowsers: [
    async ({ pagePool }, provide) => {
      await provide(undefined);
      await pagePool.closeOthers();
    },
    { auto: true },
  ],

  tolerated: [null, { option: true }],

  as: async ({ api, cluster, pagePool, tolerated }, provide) => {
    const taken: { readonly page: Page; readonly url: string; readonly closed: boolean }[] = [];
    const consoleErrors: string[] = [];
    await provide(async (role, { node = 'n1', context: given, at, closed = false } = {}) => {
      const { url } = cluster.node(node);
      const page = given === undefined ? await pagePool.take(url) : awaitingHydration(await given.newPage());
      const context = page.context();
      if (given === undefined) {
        taken.push({ page, url, closed });
        const response = await context.request.post(`${url}/api/v1/session`, {
          data: { key: await api.keyAt(url, role) },
          headers: { origin: url },
        });
        expect(response.status(), await response.text()).toBe(200);
        // With the token the browser sees what the test has set up, even if its node lags.
        const cookie = api.tokenCookie();
        if (cookie !== null) await context.addCookies([{ ...cookie, url }]);
      }
      if (SLOW_MS > 0) await (await context.newCDPSession(page)).send('Emulation.setCPUThrottlingRate', { rate: CPU_SLOWDOWN });
      listen(page, consoleErrors, tolerated);
      if (at !== undefined) await page.goto(`${url}${at}`);
      return page;
    });
    const origins = cluster.nodes.map((node) => node.url);
    for (const { page, url, closed } of taken) await (closed ? page.context().close() : pagePool.release(page, url, origins));
    expect(consoleErrors, 'nothing is wrong on the console').toEqual([]);
  },

  guest: async ({ cluster, pagePool }, provide) => {
    const { url } = cluster.node('n1');
    const taken: Page[] = [];
    await provide(async () => {
      const page = await pagePool.take(url);
      taken.push(page);
      return page;
    });
    const origins = cluster.nodes.map((node) => node.url);
    for (const page of taken) await pagePool.release(page, url, origins);
  },

  // oxlint-disable-next-line no-empty-pattern -- Playwright reads the names of what a fixture needs from its first argument
  namespace: async ({}, provide) => {
    await provide(`e2e/${uniqueName()}`);
  },
});

/**
 * Delay of scripts and API responses, from `CONFMAN_SLOW_MS`. A test that clicks or asserts too early fails only on a slow machine. With
 * this delay it fails on any.
 */
const SLOW_MS = Number(process.env['CONFMAN_SLOW_MS'] ?? 0);
/** Factor by which the page's CPU is throttled when `SLOW_MS` is set. */
const CPU_SLOWDOWN = 8;

async function slowDown(context: BrowserContext): Promise<void> {
  await context.route(/\/_next\/static\/.*\.js|\/api\/v1\/(?!.*\b(?:watch|events)\b)/, async (route) => {
    await setTimeout(SLOW_MS);
    // The page may have gone meanwhile, and its request with it.
    await route.continue().catch(() => undefined);
  });
}

/** Error responses that pages expect and handle. Browsers log each to the console anyway. */
const expected = /Failed to load resource: the server responded with a status of (?:401|404|409|412|422|503)/;

/** Console errors that a browser may log when a node is down, or has been restored and refuses earlier versions. */
export const NODE_DOWN_ERRORS = /Failed to load resource: (?:net::ERR_|the server responded with a status of 409)/;

/** A review validates values with a dry run. Where approval is required, a valid one gets `review-required`. */
export const REFUSED_DRY_RUN = /status of 403 .*[?&]dryRun=/;

function listen(page: Page, consoleErrors: string[], tolerated: RegExp | null): void {
  page.on('console', (message) => {
    const isError = (message.type() === 'error' || message.type() === 'warning') && !expected.test(message.text());
    const text = `${message.text()} at ${message.location().url}`;
    if (isError && tolerated?.test(text) !== true) consoleErrors.push(text);
  });
  page.on('pageerror', (error) => consoleErrors.push(error.stack ?? error.message));
}

/** The source of axe. It is half a megabyte, so it is injected only once per page. */
const AXE = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8');

/** The rules of axe that depend on colours. */
const COLOUR_RULES = ['color-contrast', 'link-in-text-block'];

/** The tree fills up with the namespaces of other tests. Its first rows and the selected one stand for the others. */
const REPEATED_ROWS = 'nav[aria-label=Namespaces] li:nth-child(n+5):not(:has([aria-current]))';

const RULES = {
  all: {},
  colours: { runOnly: COLOUR_RULES },
};

/**
 * Checks accessibility once animations have ended, because an element that fades in lacks its final colours. An open dialog also has to fit
 * small screens, and no field may make a phone zoom.
 *
 * @param within checks only that part, if the page around it was checked before: a whole page takes seconds
 * @param rules other rules than all are for a screen that was checked before, in another theme or size
 */
export async function expectAccessible(page: Page, within?: 'dialog' | 'menu', rules: keyof typeof RULES = 'all'): Promise<void> {
  await expect.poll(() => page.evaluate(isAtRest), 'everything that fades or moves has come to rest').toBe(true);
  if (!(await page.evaluate(() => 'axe' in globalThis))) await page.evaluate(AXE);
  // Toasts have the role of a dialog too, and may fade out during the check.
  const part = within === 'dialog' && (await page.locator(MODAL).count()) > 0 ? MODAL : `[role=${within}]`;
  const violations = await page.evaluate(
    async ([context, options]) => {
      const { run } = (globalThis as unknown as { readonly axe: typeof axe }).axe;
      const results = await run(context, { resultTypes: ['violations'], elementRef: true, ...options });
      // axe reads a space between the two halves of a `LongName`, although the page shows none.
      const isLabelled = ({ element }: axe.NodeResult): boolean => element?.ariaLabel?.includes(element.textContent.trim()) === true;
      return results.violations.flatMap(({ id, help, nodes }) => {
        const found = nodes.filter((node) => id !== 'label-content-name-mismatch' || !isLabelled(node));
        return found.length === 0 ? [] : [{ id, help, nodes: found.map(({ html, failureSummary }) => ({ html, failureSummary })) }];
      });
    },
    [within === undefined ? { exclude: REPEATED_ROWS } : part, RULES[rules]] as const,
  );
  const messages = violations.map(
    ({ id, help, nodes }) =>
      `${id}: ${help}\n${nodes.map(({ html, failureSummary }) => `  ${html}\n  ${failureSummary ?? ''}`).join('\n')}`,
  );
  expect(messages).toEqual([]);
  await expectNoZoom(page);
  if (rules === 'all' && (await page.locator(MODAL).count()) > 0) await expectDialogFits(page);
}

/** Whether all transitions and animations have ended. Endless animations do not count. */
function isAtRest(): boolean {
  const starts = document.querySelector('[data-starting-style], [data-ending-style]') !== null;
  return (
    !starts &&
    document.getAnimations().every(({ playState, effect }) => playState !== 'running' || effect?.getComputedTiming().endTime === Infinity)
  );
}

export { expect };
