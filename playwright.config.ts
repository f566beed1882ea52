import { defineConfig, devices } from '@playwright/test';

import { systemChromium } from './scripts/browser.mjs';
import { V8_FLAGS } from './scripts/v8-flags.ts';

const executablePath = systemChromium();

/** Keeps the browser from making background requests, which fail on a closed network. */
const QUIET = [
  '--no-sandbox',
  '--disable-quic',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
];

/** Saves CPU time. A page lives for seconds, which does not repay an optimizer, and no processor is idle to help with its garbage or its messages. */
const THRIFTY = [
  '--js-flags=--no-turbofan --no-maglev --no-flush-bytecode --single-threaded-gc --min-semi-space-size=32 --max-semi-space-size=64 --initial-old-space-size=256',
  '--disable-gpu',
  '--in-process-gpu',
  '--num-raster-threads=1',
  // This replaces Playwright's list, which is the last two.
  '--enable-features=NetworkServiceInProcess2,CDPScreenshotNewSurface,SkipListAccountsWithoutGaiaCookies',
];

// Playwright has no option for the flags of its workers, which inherit these.
process.execArgv.push(...V8_FLAGS.filter((flag) => !process.execArgv.includes(flag)));

/** The files of `npm test`, which get a smaller cluster. */
const SMALL = '**/*.quick.spec.ts';

/** The release check `firefox` names the program, and runs only this project. */
const firefox = process.env['CONFMAN_FIREFOX'];
const FIREFOX_PROJECTS =
  firefox === undefined
    ? undefined
    : [
        {
          name: 'firefox',
          testDir: 'e2e/firefox',
          workers: 1,
          use: {
            ...devices['Desktop Firefox'],
            channel: 'moz-firefox',
            launchOptions: { executablePath: 'e2e/firefox/launch.mjs' },
            setup: { nodes: 2 },
          },
        },
      ];

export default defineConfig<object, { readonly setup: object }>({
  testDir: 'e2e',
  testMatch: '**/*.spec.ts',
  outputDir: 'test-results',
  forbidOnly: true,
  // A test that passes at the second try has failed once.
  retries: 0,
  workers: 2,
  // No promise of the product: only what hangs is to reach them, also on a machine that is busy with other things.
  timeout: 180_000,
  expect: { timeout: 30_000 },
  globalSetup: './scripts/build-for-tests.ts',
  use: {
    ...devices['Desktop Chrome'],
    // Below the test's timeout, so that a failure names the action that hangs.
    actionTimeout: 90_000,
    launchOptions: { args: [...QUIET, ...THRIFTY], ...(executablePath === null ? {} : { executablePath }) },
    // Recording every test to keep that of a failed one takes a good part of two cores.
    trace: process.env['CONFMAN_TRACE'] === '1' ? 'retain-on-failure' : 'off',
    screenshot: 'only-on-failure',
  },
  projects: FIREFOX_PROJECTS ?? [
    // A save on a lagging node, which needs a leader and one follower.
    { name: 'quick', testMatch: SMALL, workers: 1, use: { setup: { nodes: 2 } } },
    // Holds, cuts and kills. A second worker would start a second cluster.
    { name: 'failover', testDir: 'e2e/failover', testIgnore: SMALL, workers: 1, use: { setup: { nodes: 5, joining: 2, sso: true } } },
    // The pages, on one node per worker. It comes last, so that both workers share what is left of it.
    { name: 'console', testDir: 'e2e/console', testIgnore: SMALL },
  ],
});
