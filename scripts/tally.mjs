// Counts the results in the report of a test stage. Anything that is not clearly a success counts as a failure.

import { basename } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

/**
 * @typedef {object} Tally
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string[]} notes which tests failed and why, why a failure was counted that no test reported, and which tests were left out
 */

/** @typedef {{ status: string, title?: string, ancestorTitles?: string[], failureMessages?: string[] }} AssertionResult */

/** @typedef {{ numPassedTests: number, numFailedTests: number, numPendingTests: number, numTodoTests: number,
 *   testResults: { name: string, status: string, message?: string, assertionResults: AssertionResult[] }[] }} VitestReport */

/** @typedef {{ title: string, ok: boolean, tests: { status: string, results: { errors?: { message?: string }[] }[] }[] }} PlaywrightSpec */

/** @typedef {{ title: string, specs?: PlaywrightSpec[], suites?: PlaywrightSuite[] }} PlaywrightSuite */

/** @typedef {{ stats: { expected: number, unexpected: number, flaky: number, skipped: number }, suites?: PlaywrightSuite[], errors?: { message?: string }[] }} PlaywrightReport */

/** Most failed tests that are named at the end of a stage. Its output has all of them. */
const NAMED_MAX = 20;

/** Lines of a failure message that are shown. They usually include the expected and the actual value. */
const LINES_MAX = 8;

/** @typedef {{ path: readonly string[], message: string }} Failure */

/**
 * Names failed tests, so that whoever has only the end of the output knows what to look for.
 *
 * @param {readonly Failure[]} failures
 */
function failureNotes(failures) {
  const notes = failures.slice(0, NAMED_MAX).map(({ path, message }) => {
    const lines = stripVTControlCharacters(message).split('\n').slice(0, LINES_MAX);
    return [path.join(' › '), ...lines.map((line) => `  ${line}`)].join('\n').trimEnd();
  });
  return failures.length > NAMED_MAX ? [...notes, `${failures.length - NAMED_MAX} more failed`] : notes;
}

/**
 * @param {VitestReport} report
 * @returns {Tally}
 */
export function tallyVitest(report) {
  const broken = report.testResults.filter(
    (file) => file.status === 'failed' && !file.assertionResults.some((test) => test.status === 'failed'),
  );
  return {
    passed: report.numPassedTests,
    failed: report.numFailedTests + broken.length,
    skipped: report.numPendingTests + report.numTodoTests,
    notes: [
      ...failureNotes(
        report.testResults.flatMap(({ name, assertionResults }) =>
          assertionResults
            .filter(({ status }) => status === 'failed')
            .map(({ title = '', ancestorTitles = [], failureMessages = [] }) => ({
              path: [basename(name), ...ancestorTitles, title],
              message: failureMessages[0] ?? '',
            })),
        ),
      ),
      ...broken.map((file) => `${file.name} did not load: ${file.message?.split('\n')[0] ?? 'no reason given'}`),
      ...skippedNotes(report.testResults.flatMap((file) => file.assertionResults)),
    ],
  };
}

/**
 * Returns the tests that cannot run on this machine, by their outermost title, which says what they need.
 *
 * @param {readonly AssertionResult[]} tests
 */
function skippedNotes(tests) {
  /** @type {Map<string, number>} */
  const counts = new Map();
  for (const { status, title = '', ancestorTitles = [] } of tests) {
    if (status !== 'skipped' && status !== 'pending') continue;
    const needs = ancestorTitles[0] ?? title;
    counts.set(needs, (counts.get(needs) ?? 0) + 1);
  }
  return [...counts].map(([needs, count]) => `${count} not run: ${needs}`);
}

/**
 * @param {readonly PlaywrightSuite[]} suites
 * @param {readonly string[]} above
 * @returns {Failure[]}
 */
function failuresOf(suites, above = []) {
  return suites.flatMap(({ title, specs = [], suites: inner = [] }) => {
    const path = [...above, title];
    const failed = specs.filter(({ ok, tests }) => !ok || tests.some(({ status }) => status === 'flaky'));
    return [
      ...failed.map((spec) => ({
        path: [...path, spec.title],
        message: spec.tests.flatMap(({ results }) => results).find(({ errors = [] }) => errors.length > 0)?.errors?.[0]?.message ?? '',
      })),
      ...failuresOf(inner, path),
    ];
  });
}

/**
 * Counts the results of Playwright. A test that passed only at the second attempt counts as failed.
 *
 * @param {PlaywrightReport} report
 * @returns {Tally}
 */
export function tallyPlaywright({ stats, suites = [], errors = [] }) {
  return {
    passed: stats.expected,
    failed: stats.unexpected + stats.flaky + errors.length,
    skipped: stats.skipped,
    notes: [...failureNotes(failuresOf(suites)), ...errors.map((error) => error.message?.split('\n')[0] ?? 'an error without a message')],
  };
}

/**
 * Compares a tally with the way in which the program ended. It counts a failure if the program failed although all tests passed, or if no
 * test ran.
 *
 * @param {Tally | null} tally null if there is no report
 * @param {number | string | null} exitStatus exit status, or the signal that ended the program
 * @returns {Tally}
 */
export function reconcile(tally, exitStatus) {
  if (tally === null) return { passed: 0, failed: 1, skipped: 0, notes: [`no report was left (ended with ${exitStatus})`] };
  const withFailure = (/** @type {string} */ note) => ({ ...tally, failed: tally.failed + 1, notes: [...tally.notes, note] });
  if (tally.passed + tally.failed === 0) return withFailure(`it ran no test (ended with ${exitStatus})`);
  if (exitStatus !== 0 && tally.failed === 0) return withFailure(`it ended with ${exitStatus} although no test failed`);
  return tally;
}

/**
 * Counts skipped tests as failed.
 * @param {Tally} tally
 * @returns {Tally}
 */
export function failSkipped(tally) {
  if (tally.skipped === 0) return tally;
  const notes = [...tally.notes, `${tally.skipped} skipped, which counts as a failure in this suite`];
  return { passed: tally.passed, failed: tally.failed + tally.skipped, skipped: 0, notes };
}

/**
 * Returns the last line of a test run, in the form that readers of test reports expect.
 * @param {readonly Tally[]} tallies
 */
export function closingLine(tallies) {
  const sum = (/** @type {'passed' | 'failed' | 'skipped'} */ key) => tallies.reduce((total, tally) => total + tally[key], 0);
  const skipped = sum('skipped');
  return `${sum('passed')} passed, ${sum('failed')} failed${skipped > 0 ? `, ${skipped} skipped` : ''}`;
}
