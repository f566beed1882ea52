import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Two cores is the size of machine that the whole suite is planned for. */
const workers = 2;

/** No promise of the product: only what hangs is to reach it, also on a machine that is busy with other things. */
const HANGS_MS = 300_000;

/**
 * Files that run in one process share its modules: to load them anew for each of hundreds of files takes as long as half of the tests.
 * No test may therefore replace a module, or leave anything behind in one. Clusters that one file hands on to the next are the exception
 * (`e2e/cluster/kept-clusters.ts`).
 */
const shared = { isolate: false };

/**
 * Files that come first, in this order. Some take a minute or so: a stage that begins with them does not end with one of them alone. The
 * others leave a healthy cluster, with which a later file begins: `snapshot` that of `network`, and the last ones that of any.
 */
const FIRST = ['snapshot', 'shared-log', 'network', 'seeded', 'held', 'forming', 'leader', 'tokens', 'mishaps'].map(
  (name) => `/e2e/faults/${name}.test.ts`,
);

function placeOf({ moduleId }: TestSpecification): number {
  const at = FIRST.findIndex((end) => moduleId.endsWith(end));
  return at < 0 ? FIRST.length : at;
}

class InOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    return sorted.toSorted((a, b) => placeOf(a) - placeOf(b));
  }
}

const sourceOnly = ['**/node_modules/**', '**/dist/**', '**/.next/**'];

export default defineConfig({
  resolve: { alias: { '@': import.meta.dirname } },
  test: {
    environment: 'node',
    // All stages import much the same modules: what one has compiled, the next ones take from there. Its names are hashes of the sources.
    experimental: { fsModuleCache: true, fsModuleCachePath: '.build/vitest' },
    pool: 'forks',
    maxWorkers: workers,
    // Nearly all objects of a test are dead when it ends. In the few megabytes that V8 gives new ones at first, they are copied before: that
    // takes a sixth of the simulation's time.
    execArgv: ['--min-semi-space-size=64', '--max-semi-space-size=64'],
    // A test that passes because it looked at nothing is not a test.
    expect: { requireAssertions: true, poll: { timeout: 60_000 } },
    setupFiles: ['scripts/setup-waits.ts'],
    allowOnly: false,
    restoreMocks: true,
    sequence: { sequencer: InOrder },
    unstubEnvs: true,
    unstubGlobals: true,
    projects: [
      { extends: true, test: { name: 'architecture', ...shared, include: ['server/architecture/**/*.test.ts'], exclude: sourceOnly } },
      {
        extends: true,
        test: {
          name: 'unit',
          ...shared,
          include: ['{lib,server,app,components}/**/*.test.{ts,tsx}', 'scripts/**/*.test.ts'],
          exclude: [...sourceOnly, 'server/architecture/**', 'server/cli/**', '**/*.api.test.ts', '**/*.sim.test.ts'],
          testTimeout: HANGS_MS,
          hookTimeout: HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          name: 'cli',
          ...shared,
          include: ['server/cli/**/*.test.ts'],
          exclude: sourceOnly,
          // Its tests run the bundle that is shipped, and need no pages.
          globalSetup: ['scripts/build-server-for-tests.ts'],
          testTimeout: HANGS_MS,
          hookTimeout: HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          name: 'sim',
          ...shared,
          include: ['server/sim/**/*.sim.test.ts'],
          exclude: sourceOnly,
          // It runs beside other stages, maybe on a machine that is busy with other things.
          testTimeout: 1_800_000,
        },
      },
      {
        extends: true,
        test: {
          name: 'api',
          ...shared,
          include: ['server/**/*.api.test.ts', 'lib/**/*.api.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-for-tests.ts'],
          testTimeout: HANGS_MS,
          hookTimeout: HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          name: 'faults',
          ...shared,
          include: ['e2e/faults/**/*.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-for-tests.ts'],
          // The longest take a minute where nothing else runs.
          testTimeout: 2 * HANGS_MS,
          hookTimeout: 2 * HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          // Longer trials of packages and deployments, each by a command of its own.
          name: 'trials',
          include: ['e2e/packages/trials/*.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-for-tests.ts'],
          testTimeout: 1_800_000,
          hookTimeout: 1_800_000,
        },
      },
      {
        extends: true,
        test: {
          // Rollouts to real programs, through outages of minutes: `npm run test:rollouts`.
          name: 'rollouts',
          include: ['e2e/rollouts/*.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-server-for-tests.ts'],
          testTimeout: 2 * HANGS_MS,
          hookTimeout: HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          // Encryption, rotation and purge through upgrades and crashes, on every kind of log: `npm run test:encryption`.
          name: 'encryption',
          include: ['e2e/encryption/*.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-server-for-tests.ts'],
          testTimeout: 2 * HANGS_MS,
          hookTimeout: HANGS_MS,
        },
      },
      {
        extends: true,
        test: {
          name: 'packages',
          include: ['e2e/packages/*.test.ts'],
          exclude: sourceOnly,
          globalSetup: ['scripts/build-for-tests.ts'],
          testTimeout: HANGS_MS,
          // Packages come from the registry when nothing was installed on this machine before.
          hookTimeout: 600_000,
        },
      },
    ],
  },
});
