import { defineConfig, type TestProjectInlineConfiguration, type UserWorkspaceConfig } from 'vitest/config';

import { plainExports } from './scripts/plain-exports.ts';
import { globsOf } from './scripts/suites.mjs';
import { V8_FLAGS } from './scripts/v8-flags.ts';

/** Two cores is the size of machine that the whole suite is planned for. */
const workers = 2;

/** No promise of the product: only what hangs is to reach it, also on a machine that is busy with other things. */
const HANGS_MS = 300_000;

/**
 * Files that run in one process share its modules: to load them anew for each of hundreds of files takes as long as half of the tests.
 * No test may therefore replace a module, or leave anything behind in one. Clusters that one file hands on to the next are the exception
 * (`e2e/cluster/cluster-pool.ts`).
 */
const shared = {
  isolate: false,
  // Where this is set, Node.js 20 parses all certificate authorities at the start of each program that a test runs.
  env: { NODE_EXTRA_CA_CERTS: '' },
};

const SOURCE_ONLY = ['**/node_modules/**', '**/dist/**', '**/.next/**'];
/** Setups that build what is stale: everything, or only the server, for tests that need no pages. */
const BUILT = { globalSetup: ['scripts/build-for-tests.ts'] };
const SERVER_BUILT = { globalSetup: ['scripts/build-server-for-tests.ts'] };

/** Pages in a DOM, with stand-ins for Next.js. React's production build is the one that ships, and renders several times as fast. */
const IN_DOM = {
  setupFiles: ['components/testing/dom.setup.ts'],
  env: { NODE_ENV: 'production' },
  alias: Object.fromEntries(
    ['headers.ts', 'link.tsx', 'navigation.ts', 'server.ts'].map((file) => [
      `next/${file.split('.')[0]}`,
      `${import.meta.dirname}/components/testing/next/${file}`,
    ]),
  ),
} satisfies Options;

type Options = NonNullable<UserWorkspaceConfig['test']>;

/** `scripts/suites.mjs` says which files a project has. */
function project(name: string, options: Options): TestProjectInlineConfiguration {
  const { include, exclude } = globsOf(name);
  const files = { include, exclude: [...SOURCE_ONLY, ...exclude] };
  return { extends: true, test: { name, testTimeout: HANGS_MS, hookTimeout: HANGS_MS, ...options, ...files } };
}

export default defineConfig({
  plugins: [plainExports],
  resolve: { alias: { '@': import.meta.dirname } },
  // React's production build has no `jsxDEV`.
  oxc: { jsx: { development: false } },
  test: {
    environment: 'node',
    // The bundles are ready for Node.js. To transform them again would double the time to load the CLI.
    server: { deps: { external: [/\/dist\/.*\.[cm]?js$/] } },
    // All stages import much the same modules: what one has compiled, the next ones take from there. Its names are hashes of the sources.
    experimental: { fsModuleCache: true, fsModuleCachePath: '.build/vitest' },
    // Otherwise every use of a CommonJS package, such as React, goes through a proxy.
    deps: { interopDefault: false },
    pool: 'forks',
    maxWorkers: workers,
    execArgv: V8_FLAGS,
    // A test that passes because it looked at nothing is not a test.
    expect: { requireAssertions: true, poll: { timeout: 60_000 } },
    setupFiles: ['scripts/setup-waits.ts', 'testing/harness/setup-seed.ts', 'testing/harness/setup-stubs.ts'],
    allowOnly: false,
    restoreMocks: true,
    unstubEnvs: true,
    unstubGlobals: true,
    projects: [
      project('architecture', shared),
      project('unit', { ...shared, setupFiles: ['testing/harness/setup-client-timers.ts'] }),
      project('components', { ...shared, ...IN_DOM }),
      // Its tests run the bundle that is shipped.
      project('cli', { ...shared, ...SERVER_BUILT }),
      // It runs at a low priority, beside other stages.
      project('sim', { ...shared, testTimeout: 3_600_000 }),
      // Each file has a simulated host of its own, which replaces globals and built-in modules until the file ends.
      project('simulated', {
        ...shared,
        globalSetup: ['testing/sim/host/bundle.ts'],
        setupFiles: ['testing/sim/host/setup.ts'],
        testTimeout: 3_600_000,
        hookTimeout: 3_600_000,
      }),
      project('api', { ...shared, ...BUILT }),
      // The longest take a minute where nothing else runs.
      project('faults', { ...shared, ...BUILT, testTimeout: 2 * HANGS_MS, hookTimeout: 2 * HANGS_MS }),
      // Rollouts to real programs, through outages of minutes.
      project('rollouts', { ...shared, ...SERVER_BUILT, testTimeout: 2 * HANGS_MS }),
      // Encryption, rotation and purge through upgrades and crashes, on every kind of log.
      project('encryption', { ...shared, ...SERVER_BUILT, testTimeout: 2 * HANGS_MS }),
      // The frozen data of every release.
      project('stored', { ...shared, ...SERVER_BUILT }),
      // Packages come from the registry when nothing was installed on this machine before.
      project('packages', { ...BUILT, hookTimeout: 600_000 }),
      // Trials with heavy outside programs, each by a command of its own.
      project('trials', { ...BUILT, testTimeout: 1_800_000, hookTimeout: 1_800_000 }),
    ],
  },
});
