// The stages of `npm test` and `npm run test:long`, in order.

/**
 * @typedef {object} Stage
 * @property {string} name for `--only`
 * @property {string} title
 * @property {'check' | 'audit' | 'vitest' | 'playwright'} kind how its outcome is counted; a check counts as one test, an audit that got no
 * response as one skipped
 * @property {readonly string[]} command a program of node_modules/.bin, or node, and its arguments; reporters are added by kind
 * @property {'packages' | 'installation' | 'build'} needs what must be there before: packages as they come, SQLite compiled as well, or
 * what `npm run build` makes too
 * @property {'waits' | 'computes'} [beside] it runs concurrently with later stages: `waits` if it often leaves a processor idle, `computes`
 * if it is CPU-bound and independent of time, so it gets the lowest priority
 * @property {3 | 6 | 9} [ports] `TEST_PORTS` for its nodes, if it runs beside other stages that start some
 * @property {number} minutesMax a stage that takes longer hangs: it is ended and has failed
 */

/**
 * @param {string} name a project of vitest.config.ts
 * @param {string} title
 * @param {Stage['needs']} needs
 * @param {number} minutesMax
 * @returns {Stage}
 */
const vitest = (name, title, needs, minutesMax) => ({
  name,
  title,
  kind: 'vitest',
  command: ['vitest', 'run', '--project', name],
  needs,
  minutesMax,
});

/**
 * The build, needed by the stages that start nodes. The stages between it and the first of those run while it is made.
 * @type {Stage}
 */
export const BUILD = {
  name: 'build',
  title: 'build',
  kind: 'check',
  command: ['node', 'scripts/build.mjs'],
  needs: 'packages',
  minutesMax: 15,
};

/** Static analysis, which takes minutes. @type {readonly Stage[]} */
export const ANALYSIS = [
  { name: 'lint', title: 'lint and types', kind: 'check', command: ['oxlint'], needs: 'packages', minutesMax: 15 },
  { name: 'dead', title: 'dead code', kind: 'check', command: ['knip'], needs: 'packages', minutesMax: 5 },
  {
    name: 'unshipped',
    title: 'code that only tests call',
    kind: 'check',
    command: ['knip', '--production'],
    needs: 'packages',
    minutesMax: 5,
  },
];

/** The build, and the fast checks that run beside it. @type {readonly Stage[]} */
const CHECKS = [
  BUILD,
  { name: 'format', title: 'formatting', kind: 'check', command: ['oxfmt', '--check'], needs: 'packages', minutesMax: 3 },
  {
    name: 'audit',
    title: 'vulnerabilities of packages',
    kind: 'audit',
    command: ['node', 'scripts/audit.mjs'],
    needs: 'packages',
    minutesMax: 2,
  },
  vitest('architecture', 'architecture rules', 'packages', 5),
];

/** @type {Stage} */
const SIM = { ...vitest('sim', 'simulation', 'installation', 70), beside: 'computes' };
const UNIT = vitest('unit', 'unit tests', 'installation', 40);
const CLI = vitest('cli', 'command line', 'build', 30);
const API = vitest('api', 'API, on real processes', 'build', 15);
const FAULTS = vitest('faults', 'faults, on real processes', 'build', 90);
/** It mostly waits, so it runs while the simulation can use the processors. */
const ROLLOUTS = vitest('rollouts', 'rollouts to real programs', 'build', 30);
const PACKAGES = vitest('packages', 'packages and manual', 'build', 20);
/** @type {Stage} */
const BROWSER = {
  name: 'browser',
  title: 'browser',
  kind: 'playwright',
  command: ['playwright', 'test'],
  needs: 'build',
  minutesMax: 60,
};

/** No stage with nodes runs beside these, because packing writes to dist/. The quick suite does not pack. @type {readonly Stage[]} */
const LONG = [SIM, vitest('encryption', 'encryption, on every log', 'build', 60), ROLLOUTS, FAULTS, UNIT, CLI, API, PACKAGES, BROWSER];

/** @type {Readonly<Record<import('./suites.mjs').Suite, readonly Stage[]>>} */
export const STAGES = {
  quick: [...CHECKS, SIM, UNIT, { ...BROWSER, beside: 'waits', ports: 3 }, { ...FAULTS, beside: 'waits', ports: 6 }, API, PACKAGES, CLI],
  long: [...ANALYSIS, BUILD, ...LONG],
  all: [...ANALYSIS, ...CHECKS, ...LONG],
};
