// The stages of a test run, in the order in which they begin.

/**
 * @typedef {object} Stage
 * @property {string} name for the command line
 * @property {string} title
 * @property {'check' | 'audit' | 'vitest' | 'playwright'} kind how its outcome is counted; a check counts as one test, an audit that got no
 * response as one skipped
 * @property {readonly string[]} command a program of node_modules/.bin, or node, and its arguments; reporters are added by kind
 * @property {'packages' | 'installation' | 'build'} needs what must be there before: packages as they come, SQLite compiled as well, or
 * what `npm run build` makes too
 * @property {readonly string[]} [projects] projects of `suites.mjs` whose files share one queue
 * @property {readonly string[]} [files] those of its projects that this run has selected
 * @property {number} [workers] files that run at once, if not one per processor
 * @property {'waits' | 'computes'} [beside] it runs concurrently with later stages: `waits` if it often leaves a processor idle, `computes`
 * if it is CPU-bound and independent of time, so it gets a low priority
 * @property {Record<string, string>} [env] variables for the command of a check
 * @property {3 | 7} [ports] `TEST_PORTS` for its nodes, if it runs beside other stages that start some
 */

/** @type {(name: string, title: string, needs: Stage['needs']) => Stage} */
const vitest = (name, title, needs) => ({ name, title, kind: 'vitest', command: ['vitest', 'run'], needs, projects: [name] });
/** @type {(name: string, title: string, ...command: string[]) => Stage} */
const check = (name, title, ...command) => ({ name, title, kind: 'check', command, needs: 'packages' });

/** The build, needed by the stages that start nodes. It begins first, and the stages before the first of those run meanwhile. */
export const BUILD = check('build', 'build', 'node', 'scripts/build.mjs');

/** Takes its place where only the CLI's tests need a build. */
export const SERVER_BUILD = { ...BUILD, command: [...BUILD.command, '--only', 'server'] };

/** The checks that run no test files. @type {readonly Stage[]} */
export const CHECKS = [
  check('format', 'formatting', 'oxfmt', '--check'),
  // The type checker keeps most of what it allocates, so Go's garbage collector finds little.
  { ...check('lint', 'lint and types', 'oxlint'), env: { GOGC: '400' } },
  check('dead', 'dead code', 'knip'),
  check('unshipped', 'code that only tests call', 'knip', '--production'),
];

/** @type {Stage} */
export const AUDIT = { ...check('audit', 'vulnerabilities of packages', 'node', 'scripts/audit.mjs'), kind: 'audit', beside: 'waits' };

/** @type {Stage} */
const BROWSER = {
  name: 'browser',
  title: 'browser',
  kind: 'playwright',
  command: ['playwright', 'test'],
  needs: 'build',
  projects: ['browser'],
  beside: 'waits',
  ports: 7,
};

/** Many of these files mostly wait, so they run beside those that compute. @type {Stage} */
const PROCESSES = { ...vitest('processes', 'real processes', 'build'), projects: ['api', 'faults', 'rollouts', 'encryption', 'stored'] };

/** The stages that every suite begins with. @type {readonly Stage[]} */
const OPENING = [
  AUDIT,
  ...CHECKS,
  vitest('architecture', 'architecture rules', 'packages'),
  { ...vitest('simulation', 'simulation', 'installation'), projects: ['sim', 'simulated'], beside: 'computes' },
];

/** Three workers let waits overlap. A fourth would use the ports of the real processes. @type {Stage} */
const UNIT = { ...vitest('unit', 'unit tests', 'installation'), workers: 3 };
const COMPONENTS = vitest('components', 'components', 'installation');
/** @type {Stage} */
const CLI = { ...vitest('cli', 'command line', 'build'), workers: 3 };
const PACKAGES = vitest('packages', 'packages and manual', 'build');

/** @type {(stage: Stage, ports: 3 | 7) => Stage} */
const beside = (stage, ports) => ({ ...stage, beside: 'waits', ports });

/**
 * Returns all stages of a suite. A run leaves out those for which it has no files.
 * @param {string} suite
 * @returns {readonly Stage[]}
 */
export function stagesOf(suite) {
  // A few files leave a processor idle, which the static checks then use.
  if (suite === 'check') return [beside(COMPONENTS, 7), beside(CLI, 3), ...OPENING, UNIT];
  // No other stage with nodes may run beside the long suite's `packages`, which packs the product and so writes to dist/.
  if (suite === 'long') return [...OPENING, PACKAGES, BROWSER, UNIT, COMPONENTS, CLI, { ...PROCESSES, workers: 5 }];
  const projects = [...(PROCESSES.projects ?? []), 'packages'];
  return [...OPENING, BROWSER, beside({ ...PROCESSES, projects, workers: 3 }, 3), UNIT, COMPONENTS, CLI];
}
