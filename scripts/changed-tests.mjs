// Selects the tests of `npm run check` from the files that have changed. It goes by folders, because imports say too little: the CLI's
// tests run its bundle, and every component test imports the whole API.

import { spawnSync } from 'node:child_process';
import { posix } from 'node:path';

import { SetupError } from './install.mjs';

/** The folders of features in the server, the CLI and the console. */
const FEATURE = /^(?:server\/features|server\/cli\/commands|components)\/([^/]+)\//;

/**
 * Whether a test is in a folder of a feature, or is named after it, as `commands/entries/undo-queue.long.test.ts` is after `undo`.
 * @param {string} test
 * @param {string} feature
 */
function isAbout(test, feature) {
  const folder = FEATURE.exec(test)?.[1];
  const [name = ''] = posix.basename(test).split('.');
  return folder === feature || (folder !== undefined && `-${name}-`.includes(`-${feature}-`));
}

/**
 * Returns the files that differ from a commit, including new and deleted ones.
 * @param {string} cwd
 * @param {string} commit
 */
export function changedFiles(cwd, commit) {
  const git = (/** @type {string[]} */ ...args) => {
    const { status, stdout, stderr, error } = spawnSync('git', args, { cwd, encoding: 'utf8' });
    if (status !== 0) throw new SetupError(`git cannot list the changes since ${commit}: ${error?.message ?? stderr.trim()}`);
    return stdout.split('\0').slice(0, -1);
  };
  return [...git('diff', '--name-only', '--no-renames', '-z', commit, '--'), ...git('ls-files', '--others', '--exclude-standard', '-z')];
}

/**
 * Returns the tests in the nearest folder, at or above that of a path, that has any.
 * @param {string} path
 * @param {readonly string[]} tests
 * @returns {string[]}
 */
function testsBeside(path, tests) {
  const folder = posix.dirname(path);
  const found = tests.filter((test) => posix.dirname(test) === folder);
  return found.length > 0 || folder === '.' ? found : testsBeside(folder, tests);
}

/**
 * Returns the tests for changed files: a changed test itself, all tests of a changed feature, and otherwise those beside the file.
 * @param {readonly string[]} changed
 * @param {readonly string[]} tests
 */
export function testsFor(changed, tests) {
  const chosen = new Set(
    changed.flatMap((path) => {
      if (/\.(?:test|spec)\.tsx?$|\.md$/.test(path)) return path;
      const feature = FEATURE.exec(path)?.[1];
      const ofFeature = feature === undefined ? [] : tests.filter((test) => isAbout(test, feature));
      return ofFeature.length > 0 ? ofFeature : testsBeside(path, tests);
    }),
  );
  return tests.filter((test) => chosen.has(test));
}
