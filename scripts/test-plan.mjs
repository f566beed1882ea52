// Turns the arguments of a test run into its stages and their files.

import { posix } from 'node:path';
import { parseArgs } from 'node:util';

import { changedFiles, testsFor } from './changed-tests.mjs';
import { ROOT, SetupError } from './install.mjs';
import { PARSERS } from './parsers.mjs';
import { AUDIT, BUILD, CHECKS, SERVER_BUILD, stagesOf } from './stages.mjs';
import { ETCD, POSTGRES } from './stores.mjs';
import { projectOf, suiteOf, testFiles } from './suites.mjs';

/** @typedef {import('./stages.mjs').Stage} Stage */
/** @typedef {import('./tools.mjs').Tool} Tool */

/**
 * @typedef {object} Plan
 * @property {string} suite
 * @property {readonly Stage[]} stages
 * @property {boolean} isStrict whether a skipped test fails
 * @property {readonly Tool[]} programs the outside programs that its tests may need
 */

/** The suites that the command line takes, with their stages that run no test files. @type {Readonly<Record<string, readonly Stage[]>>} */
const CHECKS_OF = { check: CHECKS, static: [BUILD, AUDIT, ...CHECKS], quick: [], ci: [], long: [] };

/**
 * Returns the outside programs that a test file may need. Only long unit tests compare with the parsers of all languages.
 * @param {string} file
 * @returns {readonly Tool[]}
 */
function programsFor(file) {
  const [project, suite] = [projectOf(file)?.name, suiteOf(file)];
  if (project === 'components' || (suite !== 'ci' && suite !== 'long')) return [];
  return [POSTGRES, ETCD, ...(project === 'unit' && suite === 'long' ? Object.values(PARSERS) : [PARSERS.python, PARSERS.git])];
}

const USAGE = `usage: npm test -- [--suite ${Object.keys(CHECKS_OF).join('|')}] [--strict] [STAGE | FOLDER | FILE]…
       npm run check -- [--since COMMIT]`;

/** @param {string[]} args */
function optionsOf(args) {
  try {
    return parseArgs({
      args,
      allowPositionals: true,
      options: { suite: { type: 'string', default: 'quick' }, since: { type: 'string' }, strict: { type: 'boolean' } },
    });
  } catch (error) {
    throw new SetupError(`${/** @type {Error} */ (error).message}\n${USAGE}`);
  }
}

/**
 * Returns the files of `npm run check`: the architecture rules, and the tests in memory for the changed files, without long unit tests.
 * @param {readonly string[]} files
 * @param {readonly string[]} changed
 */
function filesToCheck(files, changed) {
  const inMemory = files.filter((file) => {
    const project = projectOf(file)?.name;
    return project === 'cli' || project === 'components' || (project === 'unit' && suiteOf(file) !== 'long');
  });
  return [...files.filter((file) => suiteOf(file) === 'static'), ...testsFor(changed, inMemory)];
}

/**
 * @param {string[]} args
 * @param {{ files?: readonly string[], changedSince?: (commit: string) => readonly string[] }} [tree] the checkout by default
 * @returns {Plan}
 */
export function planOf(args, { files = testFiles(), changedSince = (commit) => changedFiles(ROOT, commit) } = {}) {
  const { values, positionals: names } = optionsOf(args);
  const { suite, since, strict = suite !== 'quick' } = values;
  if (!Object.hasOwn(CHECKS_OF, suite)) throw new SetupError(`There is no suite ${suite}.\n${USAGE}`);
  if (since !== undefined && suite !== 'check') throw new SetupError(`Only npm run check takes --since.\n${USAGE}`);
  const all = stagesOf(suite);
  const stageOf = (/** @type {string} */ file) => all.find(({ projects = [] }) => projects.includes(projectOf(file)?.name ?? ''));
  const ofSuite = suite === 'check' ? filesToCheck(files, changedSince(since ?? 'HEAD')) : files.filter((file) => suiteOf(file) === suite);

  // A file or a check runs whatever its suite is. Other names select among the files of the suite.
  const checks = [BUILD, AUDIT, ...CHECKS].filter((stage) =>
    names.length > 0 ? names.includes(stage.name) : CHECKS_OF[suite]?.includes(stage),
  );
  const named = names.flatMap((name) => {
    const path = posix.normalize(name);
    if (files.includes(path) && stageOf(path) !== undefined) return path;
    const found = ofSuite.filter(
      (file) => [stageOf(file)?.name, projectOf(file)?.name].includes(name) || file.startsWith(posix.join(path, '/')),
    );
    if (found.length > 0 || checks.some((stage) => stage.name === name)) return found;
    throw new SetupError(`The suite ${suite} has no tests in ${name}.\n${USAGE}`);
  });
  const chosen = names.length > 0 ? [...new Set(named)] : ofSuite;

  const stages = all.flatMap((stage) => {
    const own = chosen.filter((file) => stageOf(file) === stage);
    return own.length > 0 ? { ...stage, files: own } : checks.filter((check) => check === stage);
  });
  const built = stages.filter(({ needs }) => needs === 'build');
  const needsConsole = checks.includes(BUILD) || built.some(({ name }) => name !== 'cli');
  const build = needsConsole ? [BUILD] : built.map(() => SERVER_BUILD);
  const programs = [...new Set(chosen.flatMap(programsFor))];
  return { suite, stages: [...build, ...stages], isStrict: strict, programs };
}

/**
 * Returns the command that runs only some stages and files of a suite.
 * @param {Plan} plan
 * @param {readonly string[]} names
 */
export function commandFor({ suite, isStrict }, names) {
  const options = suite === 'quick' ? (isStrict ? ['--strict'] : []) : ['--suite', suite];
  return ['npm test --', ...options, ...names].join(' ');
}
