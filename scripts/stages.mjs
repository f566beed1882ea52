// The stages of each suite, in the order in which they begin.

/**
 * @typedef {object} Stage
 * @property {string} name for `--only`
 * @property {string} title
 * @property {'check' | 'audit' | 'vitest' | 'playwright'} kind how its outcome is counted; a check counts as one test, an audit that got no
 * response as one skipped
 * @property {readonly string[]} command a program of node_modules/.bin, or node, and its arguments; reporters are added by kind
 * @property {'packages' | 'installation' | 'build'} needs what must be there before: packages as they come, SQLite compiled as well, or
 * what `npm run build` makes too
 * @property {readonly string[]} [projects] projects of vitest.config.ts whose files share one queue; by default the one of its name
 * @property {number} [workers] files that run at once, if not one per processor
 * @property {'waits' | 'computes'} [beside] it runs concurrently with later stages: `waits` if it often leaves a processor idle, `computes`
 * if it is CPU-bound and independent of time, so it gets a low priority
 * @property {Record<string, string>} [env] variables for the command of a check
 * @property {3 | 6} [ports] `TEST_PORTS` for its nodes, if it runs beside other stages that start some
 */

/** @type {(name: string, title: string, needs: Stage['needs']) => Stage} */
const vitest = (name, title, needs) => ({ name, title, kind: 'vitest', command: ['vitest', 'run'], needs });
/** @type {(name: string, title: string, ...command: string[]) => Stage} */
const check = (name, title, ...command) => ({ name, title, kind: 'check', command, needs: 'packages' });

/** The build, needed by the stages that start nodes. It begins first, and the stages before the first of those run meanwhile. */
export const BUILD = check('build', 'build', 'node', 'scripts/build.mjs');

/** Static analysis, which takes minutes. */
export const ANALYSIS = [
  // The type checker keeps most of what it allocates, so Go's garbage collector finds little.
  { ...check('lint', 'lint and types', 'oxlint'), env: { GOGC: '400' } },
  check('dead', 'dead code', 'knip'),
  check('unshipped', 'code that only tests call', 'knip', '--production'),
];

/** The build, and the fast checks that run beside it. @type {readonly Stage[]} */
const CHECKS = [
  BUILD,
  check('format', 'formatting', 'oxfmt', '--check'),
  { ...check('audit', 'vulnerabilities of packages', 'node', 'scripts/audit.mjs'), kind: 'audit' },
  vitest('architecture', 'architecture rules', 'packages'),
];

/** @type {Stage} */
const SIM = { ...vitest('sim', 'simulation', 'installation'), beside: 'computes' };
/** With the whole nodes on the simulated host. @type {Stage} */
const LONG_SIM = { ...SIM, projects: ['sim', 'simulated'] };
const UNIT = vitest('unit', 'unit tests', 'installation');
const COMPONENTS = vitest('components', 'components', 'installation');
const CLI = vitest('cli', 'command line', 'build');
/** No other stage with nodes runs beside it at night, when it packs the product and so writes to dist/. */
const PACKAGES = vitest('packages', 'packages and manual', 'build');
/** Many of these files mostly wait, so they run beside those that compute. @type {Stage} */
const PROCESSES = {
  ...vitest('processes', 'real processes', 'build'),
  projects: ['api', 'faults', 'rollouts', 'encryption', 'stored'],
  workers: 5,
};
/** @type {Stage} */
const BROWSER = {
  name: 'browser',
  title: 'browser',
  kind: 'playwright',
  command: ['playwright', 'test'],
  needs: 'build',
  beside: 'waits',
  ports: 6,
};

/** Three nodes, and the commands of README and tutorial. @type {Stage} */
const QUICK_PROCESSES = { ...PROCESSES, projects: ['faults', 'packages'], workers: 1, beside: 'waits', ports: 3 };

/** The browser begins early, so that most of it runs beside tests that a busy machine cannot disturb. */
const LONG = [PACKAGES, BROWSER, UNIT, COMPONENTS, CLI, PROCESSES];

/** Three workers let waits overlap. A fourth would use the ports of `QUICK_PROCESSES`. @type {Stage} */
const QUICK_UNIT = { ...UNIT, workers: 3 };

/** @type {Readonly<Record<import('./suites.mjs').Suite, readonly Stage[]>>} */
export const STAGES = {
  quick: [...CHECKS, SIM, BROWSER, QUICK_PROCESSES, QUICK_UNIT, CLI],
  long: [LONG_SIM, BUILD, ...ANALYSIS, ...LONG],
  all: [LONG_SIM, ...ANALYSIS, ...CHECKS, ...LONG],
};
