// The stages of `npm test`, in order: cheap ones first.

/**
 * @typedef {object} Stage
 * @property {string} name for `--only`
 * @property {string} title
 * @property {'check' | 'audit' | 'vitest' | 'playwright'} kind how its outcome is counted; a check counts as one test, an audit that got no answer as one skipped
 * @property {readonly string[]} command a program of node_modules/.bin, or node, and its arguments; reporters are added by kind
 * @property {'packages' | 'installation' | 'build'} needs what must be there before: packages as they come, SQLite compiled as well, or what `npm run build` makes too
 * @property {'waits' | 'computes'} [beside] it runs beside the stages after it: as one that waits much and leaves processors idle, or as one that only computes, in which nothing depends on time, and which takes what all others leave
 * @property {true} [apart] it begins when the stages that wait have ended
 * @property {number} minutesMax a stage that takes longer hangs: it is ended and has failed
 */

/** @param {string} project */
const vitest = (project) => ['vitest', 'run', '--project', project];

/**
 * What the stages that start nodes stand on. The stages between it and the first of those run while it is made.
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

/** @type {readonly Stage[]} */
export const STAGES = [
  { name: 'format', title: 'formatting', kind: 'check', command: ['oxfmt', '--check'], needs: 'packages', minutesMax: 3 },
  { name: 'lint', title: 'lint and types', kind: 'check', command: ['oxlint'], needs: 'packages', minutesMax: 15 },
  { name: 'dead', title: 'dead code', kind: 'check', command: ['knip'], needs: 'packages', minutesMax: 5 },
  BUILD,
  {
    name: 'audit',
    title: 'known weaknesses of packages',
    kind: 'audit',
    command: ['node', 'scripts/audit.mjs'],
    needs: 'packages',
    minutesMax: 2,
  },
  { name: 'architecture', title: 'architecture rules', kind: 'vitest', command: vitest('architecture'), needs: 'packages', minutesMax: 5 },
  { name: 'sim', title: 'simulation', kind: 'vitest', command: vitest('sim'), needs: 'installation', beside: 'computes', minutesMax: 70 },
  {
    name: 'faults',
    title: 'faults, on real processes',
    kind: 'vitest',
    command: vitest('faults'),
    needs: 'build',
    beside: 'waits',
    minutesMax: 60,
  },
  { name: 'unit', title: 'unit tests', kind: 'vitest', command: vitest('unit'), needs: 'installation', minutesMax: 40 },
  { name: 'cli', title: 'the command line, as it is shipped', kind: 'vitest', command: vitest('cli'), needs: 'build', minutesMax: 30 },
  { name: 'api', title: 'API, on both doors', kind: 'vitest', command: vitest('api'), needs: 'build', minutesMax: 15 },
  { name: 'packages', title: 'installed packages', kind: 'vitest', command: vitest('packages'), needs: 'build', minutesMax: 20 },
  { name: 'browser', title: 'browser', kind: 'playwright', command: ['playwright', 'test'], needs: 'build', apart: true, minutesMax: 30 },
];
