import { defineConfig, devices } from '@playwright/test';

import { systemChromium } from './scripts/browser.mjs';
import { chosenSuite, filesOf } from './scripts/suites.mjs';

const executablePath = systemChromium();

/** What keeps a browser on a closed network from knocking at doors that are not there. */
const QUIET = [
  '--no-sandbox',
  '--disable-quic',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
  '--no-first-run',
];

const QUICK = /@quick/;
const { include, exclude } = filesOf({ name: 'browser', include: ['**/*.spec.ts'], exclude: [] }, chosenSuite());

export default defineConfig({
  ...{ quick: { grep: QUICK }, long: { grepInvert: QUICK }, all: {} }[chosenSuite()],
  testDir: 'e2e',
  testMatch: include,
  testIgnore: exclude,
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
    launchOptions: { args: QUIET, ...(executablePath === null ? {} : { executablePath }) },
    // Recording every test to keep that of a failed one takes a good part of two cores.
    trace: process.env['CONFMAN_TRACE'] === '1' ? 'retain-on-failure' : 'off',
    screenshot: 'only-on-failure',
  },
  projects: [
    // The pages, all on one cluster: each test has a namespace of its own, and signs in by the API.
    { name: 'console', testDir: 'e2e/console', workers: 1 },
    // Holds, cuts and kills, on clusters that no other test uses meanwhile. Both projects take the same time, so that neither waits long.
    { name: 'failover', testDir: 'e2e/failover', workers: 1 },
  ],
});
