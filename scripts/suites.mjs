// Assigns test files to suites. CI runs `npm test` (quick) and `npm run test:long`, which has every file that is neither quick nor nightly.
// A single browser test can have the tag `@quick`, or `@nightly` if it checks only layout or accessibility.

import { readdirSync } from 'node:fs';

/** @typedef {'quick' | 'long' | 'all'} Suite */

/** The files and folders of the quick suite, by project. @type {Readonly<Record<string, readonly string[]>>} */
export const QUICK = {
  unit: [
    ...['changes', 'client', 'contract'].map((folder) => `lib/${folder}`),
    ...['auth', 'clock', 'consistency', 'features', 'http', 'log', 'raft', 'replica', 'services', 'shards', 'state'].map(
      (folder) => `server/${folder}`,
    ),
    'components',
    'scripts/suites.test.ts',
    'server/libraries/config/settings-doc.test.ts',
  ],
  cli: ['server/cli/commands/applications/applications.test.ts', 'server/cli/help/reference.test.ts'],
  sim: ['testing/sim/quick-seeds.sim.test.ts'],
  faults: ['e2e/faults/tokens.test.ts'],
  packages: ['e2e/packages/manual.test.ts'],
};

/** The slowest files in those folders, which run in the long suite. Each feature keeps other tests in the quick one. */
export const SLOW = [
  'server/features/audit/timeline/list.test.ts',
  'server/features/audit/timeline/work.test.ts',
  'server/features/inheritance/links.test.ts',
  'server/features/inheritance/many-readers.test.ts',
  'server/features/inheritance/moves.test.ts',
  'server/features/restricted/guess-search.test.ts',
  'server/features/rollouts/metrics/metrics.test.ts',
  'server/features/rollouts/permits/api.test.ts',
  'server/features/rollouts/permits/simulation.test.ts',
  'server/features/rollouts/undo-shortcuts.test.ts',
  'server/features/shards/retire.test.ts',
  'server/features/shards/shards.test.ts',
  'server/features/shards/stale-registry.test.ts',
  'server/features/undo/undo-search.test.ts',
  'server/features/watch/dispatch.property.test.ts',
  'server/http/unfinished-bodies.test.ts',
  'server/state/replicas.test.ts',
  'server/state/search-index/search-index.test.ts',
];

/** The files that CI leaves to the nightly run of `--suite all`, and why. @type {Readonly<Record<string, string>>} */
export const NIGHTLY = {
  'testing/sim/mutations.sim.test.ts': 'it tests the checkers, not the product',
  'testing/sim/rollouts/mutants.sim.test.ts': 'it tests the checkers, not the product',
  'e2e/encryption/stores.test.ts': 'it repeats e2e/simulated/encryption.test.ts on PostgreSQL and etcd',
  'e2e/encryption/crashes-of-leader.test.ts': 'CI kills a simulated leader, and a single real node at each step',
  'e2e/rollouts/failures.test.ts': 'the simulation shows its cases for a cluster that has no leader for a while',
  'e2e/rollouts/upgrade.test.ts': 'it upgrades a cluster for one hold; the API tests of permits cover its case',
  'e2e/faults/external-log-inheritance.test.ts': 'it repeats e2e/simulated/inheritance.test.ts on PostgreSQL',
  'e2e/faults/external-log-agent-routes.test.ts': 'the same, for the routes of the agent',
  'e2e/faults/status-advice.test.ts': 'it starts five clusters to follow the advice of the status',
  'e2e/faults/status-advice-changes.test.ts': 'the same, for changes of members and versions',
  'e2e/faults/status-warnings.test.ts': 'the same, for warnings',
  'e2e/failover/lagging-journey.spec.ts':
    'the tutorial on a lagging node; held-follower and components/shell/lagging-node test that promise',
  'e2e/failover/shared-values.spec.ts': 'it combines sharing with a second group and lag, on its own cluster',
  'e2e/failover/demo.spec.ts': 'the demo data; other files test its reviews and rollouts',
  'e2e/console/activity-accessibility.spec.ts': 'layout and axe on the pages of history and audit',
  'e2e/console/rollout-checks.spec.ts': 'it downloads Prometheus, and waits for six rounds of checks; components/rollouts tests the page',
  'e2e/console/navigation.spec.ts': 'click counts, hints and the order of the palette',
  'e2e/console/small-screens.spec.ts': 'layout',
  'e2e/console/service-layout.spec.ts': 'layout',
  'e2e/console/dialogs.spec.ts': 'layout',
  'e2e/console/reference.spec.ts': 'layout',
  'e2e/console/access.spec.ts': 'layout and axe on the pages of keys and rules',
  'e2e/console/webhooks.spec.ts': 'layout and axe on the page of webhooks',
  'e2e/console/namespace-history.spec.ts': 'layout and axe on past states and timelines',
  'e2e/console/many-entries.spec.ts': 'scale; component tests import, search and edit',
  'e2e/console/many-services.spec.ts': 'scale',
  'e2e/packages/installed.test.ts': 'it packs the product, which rewrites the build that other tests run',
};

/** Suite that the test runner has chosen. Vitest and Playwright run any test when they are started directly. */
export const chosenSuite = () => /** @type {Suite} */ (process.env['CONFMAN_SUITE'] ?? 'all');

/**
 * Returns the cases of a slow test: the first ones in CI, and the others too at night or when the test is run directly.
 * @template T
 * @param {readonly T[]} always
 * @param {readonly T[]} nightly
 * @returns {readonly T[]}
 */
export const casesOf = (always, nightly) => (chosenSuite() === 'all' ? [...always, ...nightly] : always);

/**
 * Lists the quick tests at a path of `QUICK`. If the long suite excluded whole folders, it could not include their slow files.
 * @param {string} path
 */
function quickFilesAt(path) {
  if (path.endsWith('.test.ts')) return [path];
  return readdirSync(new URL(`../${path}`, import.meta.url), { recursive: true, encoding: 'utf8' })
    .map((file) => `${path}/${file}`)
    .filter((file) => file.endsWith('.test.ts') && !SLOW.includes(file));
}

/**
 * Narrows the files of a project to those of a suite.
 * @param {{ name: string, include: string[], exclude: string[] }} project
 * @param {Suite} suite
 * @returns {{ include: string[], exclude: string[] }}
 */
export function filesOf({ name, include, exclude }, suite) {
  if (suite === 'all') return { include, exclude };
  const quick = QUICK[name]?.flatMap(quickFilesAt);
  const outside = [...exclude, ...Object.keys(NIGHTLY)];
  return suite === 'quick' ? { include: [...(quick ?? include)], exclude: outside } : { include, exclude: [...outside, ...(quick ?? [])] };
}
