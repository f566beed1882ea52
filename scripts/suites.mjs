// Says where a test file runs. Its folder or suffix gives it a project and a suite. `.quick.`, `.ci.` or `.long.` in its name chooses
// another suite, as in `e2e/faults/kill.ci.test.ts`.

import { readdirSync } from 'node:fs';
import { join, relative } from 'node:path';

import { ROOT } from './install.mjs';

/** @typedef {'static' | 'quick' | 'ci' | 'long'} Suite */

/**
 * @typedef {object} Project tests that share a setup
 * @property {string} name
 * @property {readonly string[]} folders
 * @property {string} suffix
 * @property {Suite | 'release'} suite that of its files, unless their names say otherwise
 */

/** The suites that `.ci/run` runs. @type {readonly string[]} */
const CI_SUITES = ['static', 'quick', 'ci'];

const SOURCES = ['app', 'components', 'lib', 'scripts', 'server', 'testing'];
const suffix = '.test.ts';

/** A file belongs to the first project that matches it. @type {readonly Project[]} */
const PROJECTS = [
  { name: 'architecture', folders: ['testing/architecture'], suffix, suite: 'static' },
  { name: 'sim', folders: ['testing/sim'], suffix: '.sim.test.ts', suite: 'long' },
  { name: 'api', folders: ['lib', 'server'], suffix: '.api.test.ts', suite: 'long' },
  { name: 'cli', folders: ['server/cli'], suffix, suite: 'ci' },
  { name: 'components', folders: ['components'], suffix: '.test.tsx', suite: 'ci' },
  { name: 'unit', folders: SOURCES, suffix, suite: 'quick' },
  { name: 'trials', folders: ['e2e/packages/trials'], suffix, suite: 'release' },
  { name: 'firefox', folders: ['e2e/firefox'], suffix: '.spec.ts', suite: 'release' },
  { name: 'browser', folders: ['e2e/console', 'e2e/failover'], suffix: '.spec.ts', suite: 'long' },
  ...['simulated', 'faults', 'rollouts', 'encryption', 'stored', 'packages'].map(
    (name) => /** @type {const} */ ({ name, folders: [`e2e/${name}`], suffix, suite: 'long' }),
  ),
];

/** @param {string} path relative to the root */
export const projectOf = (path) =>
  PROJECTS.find((project) => path.endsWith(project.suffix) && project.folders.some((folder) => path.startsWith(`${folder}/`)));

/** @param {string} path relative to the root */
export const suiteOf = (path) => /\.(quick|ci|long)\.[^/]+$/.exec(path)?.[1] ?? projectOf(path)?.suite;

/** @param {string} path relative to the root */
export const isInCi = (path) => CI_SUITES.includes(suiteOf(path) ?? '');

/**
 * Returns the patterns with which Vitest finds the files of a project.
 * @param {string} name
 */
export function globsOf(name) {
  const globs = PROJECTS.map((project) => project.folders.map((folder) => `${folder}/**/*${project.suffix}`));
  const at = PROJECTS.findIndex((project) => project.name === name);
  return { include: globs[at] ?? [], exclude: globs.slice(0, at).flat() };
}

/** Returns the paths of all test files, relative to the root. */
export const testFiles = () =>
  [...SOURCES, 'bench', 'e2e']
    .flatMap((folder) => readdirSync(join(ROOT, folder), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && /\.(?:test|spec)\.tsx?$/.test(entry.name))
    .map((entry) => relative(ROOT, join(entry.parentPath, entry.name)))
    .toSorted();
