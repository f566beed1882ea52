// Which test files belong to `npm test` (quick), and which to `npm run test:long`. For each Vitest project one suite is listed, and the
// other one has all remaining files, unless `LONG_SELECTION` narrows them.
// Browser tests are quick if they have a tag `@quick:FEATURE`.

/** @typedef {'quick' | 'long' | 'all'} Suite */

const API = 'server/http/api-suite/node-listener.api.test.ts';
const PROTECTIONS = 'e2e/faults/protections.test.ts';

/**
 * The files with which `npm test` tests each feature on real processes.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const ON_PROCESSES = {
  entries: [API, 'e2e/faults/tokens.test.ts'],
  policies: [API, PROTECTIONS],
  inheritance: [PROTECTIONS],
  schemas: [PROTECTIONS],
  'change-requests': [API, PROTECTIONS],
  rollouts: ['e2e/faults/rollout.test.ts'],
  webhooks: ['e2e/faults/webhooks.test.ts'],
  restricted: [PROTECTIONS],
  encryption: ['e2e/faults/encryption.test.ts'],
  identity: [API],
  cluster: ['e2e/faults/leader.test.ts', 'e2e/faults/restore-policies.test.ts'],
  shards: ['e2e/faults/moves.test.ts'],
  audit: [API],
  watch: [API],
  'api-reference': [API],
  lab: ['e2e/faults/causal.test.ts'],
  consul: ['e2e/faults/consul.test.ts'],
};

const onProcesses = [...new Set(Object.values(ON_PROCESSES).flat())];

/** @type {Readonly<Record<string, { suite: Suite, files: readonly string[] }>>} */
export const LISTED = {
  // Features, which `ON_PROCESSES` covers; comparisons with other programs; the stores of the external log; the slowest files.
  unit: {
    suite: 'long',
    files: [
      'lib/values/ini/order.test.ts',
      'lib/values/own-parsers.test.ts',
      'scripts/confman.test.ts',
      'scripts/release-runner.test.ts',
      'server/external-log/etcd/etcd-log.test.ts',
      'server/external-log/postgres/pooler.test.ts',
      'server/external-log/postgres/postgres-log.test.ts',
      'server/external-log/postgres/psql.test.ts',
      'server/features/!(api-reference)/**/*.test.ts',
      'server/features/*.test.ts',
      'server/log/crash.test.ts',
      'server/main/offline/restore-backup.test.ts',
      'server/main/public-server.test.ts',
      'server/state/replicas.test.ts',
      'server/state/search-index/search-index.test.ts',
      'testing/history/linearizability.test.ts',
      'testing/history/search.property.test.ts',
      'testing/sim/external-log/operation.test.ts',
    ],
  },
  cli: {
    suite: 'long',
    files: [
      'server/cli/commands/!(applications)/**/*.test.ts',
      'server/cli/commands/applications/agent/agent.test.ts',
      'server/cli/commands/applications/agent/api-suite.test.ts',
      'server/cli/commands/applications/supervision/scenarios.test.ts',
      'server/cli/help/global-options.test.ts',
      'server/cli/real-api.test.ts',
    ],
  },
  sim: { suite: 'quick', files: ['testing/sim/seeds-1.sim.test.ts', 'testing/sim/rollouts/quick.sim.test.ts'] },
  api: { suite: 'quick', files: [API] },
  faults: { suite: 'quick', files: onProcesses.filter((file) => file !== API) },
  packages: { suite: 'quick', files: ['e2e/packages/manual.test.ts'] },
};

/** @type {(folder: string, suffix: string, names: readonly string[]) => string[]} */
const e2e = (folder, suffix, names) => names.map((name) => `e2e/${folder}/${name}.${suffix}.ts`);

/**
 * Stages of which the long suite runs only these files, so that CI fits into an hour on two slow cores. Lost writes, stale reads, access
 * and upgrades come first. `--suite all` and the release checks run every file.
 * @type {Readonly<Record<string, readonly string[]>>}
 */
export const LONG_SELECTION = {
  faults: e2e('faults', 'test', [
    'agent-routes',
    'backpressure',
    'certificates',
    'checker',
    'disk',
    'external-log',
    'forming',
    'git-recipe',
    'kill',
    'membership',
    'network',
    'node-recovery',
    'read-replicas',
    'restore',
    'seeded',
    'shards',
    'snapshot',
    'upgrade',
  ]),
  rollouts: e2e('rollouts', 'test', ['agent', 'availability', 'bad-values', 'delivery']),
  encryption: e2e('encryption', 'test', ['full-disk', 'lifecycle', 'purge', 'texts']),
  browser: [
    ...e2e('console', 'spec', ['access', 'conflict', 'editor', 'inheritance', 'namespace-history', 'restricted', 'secrets', 'sign-in']),
    ...e2e('failover', 'spec', ['held-follower', 'no-quorum', 'stale-page']),
  ],
};

/** Suite that the test runner has chosen. Vitest and Playwright run any test when they are started directly. */
export const chosenSuite = () => /** @type {Suite} */ (process.env['CONFMAN_SUITE'] ?? 'all');

/**
 * Narrows the files of a Vitest project to those of a suite.
 * @param {{ name: string, include: string[], exclude: string[] }} project
 * @param {Suite} suite
 * @returns {{ include: string[], exclude: string[] }}
 */
export function filesOf({ name, include, exclude }, suite) {
  const selection = suite === 'long' ? LONG_SELECTION[name] : undefined;
  if (selection !== undefined) return { include: [...selection], exclude };
  const listed = LISTED[name];
  if (listed === undefined || suite === 'all') return { include, exclude };
  return listed.suite === suite ? { include: [...listed.files], exclude } : { include, exclude: [...exclude, ...listed.files] };
}
