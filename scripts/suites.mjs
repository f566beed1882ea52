// Which test files belong to `npm test` (quick), and which to `npm run test:long`. The long suite has all files that are not
// listed as quick, unless `LONG_SELECTION` narrows them.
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

/** The files of the quick suite, by project. @type {Readonly<Record<string, readonly string[]>>} */
export const QUICK = {
  // Consensus, tokens and authentication, and the checks of generated references and of these lists.
  unit: [
    ...['changes', 'contract', 'kernel'].map((folder) => `lib/${folder}/**/*.test.ts`),
    ...['auth', 'clock', 'consistency', 'raft', 'replica', 'shards'].map((folder) => `server/${folder}/**/*.test.ts`),
    'scripts/suites.test.ts',
    'server/features/api-reference/*.test.ts',
    'server/libraries/config/settings-doc.test.ts',
  ],
  cli: ['server/cli/commands/applications/applications.test.ts', 'server/cli/help/reference.test.ts'],
  sim: ['testing/sim/determinism.sim.test.ts'],
  api: [API],
  faults: onProcesses.filter((file) => file !== API),
  packages: ['e2e/packages/manual.test.ts'],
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
    'webhooks-stores',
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
  const quick = QUICK[name];
  if (quick === undefined || suite === 'all') return { include, exclude };
  return suite === 'quick' ? { include: [...quick], exclude } : { include, exclude: [...exclude, ...quick] };
}
