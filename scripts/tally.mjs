// Counts the results in the events of a test stage. Anything that is not clearly a success counts as a failure.

import { stripVTControlCharacters } from 'node:util';

/**
 * @typedef {object} Tally
 * @property {number} passed
 * @property {number} failed
 * @property {number} skipped
 * @property {string[]} notes which tests failed and why, why a failure was counted that no test reported, and which tests were left out
 */

/**
 * @typedef {object} TestEvent a line that `reporter.mjs` has written
 * @property {readonly string[]} path a file, and the titles of a test in it
 * @property {'running' | 'passed' | 'failed' | 'skipped' | 'ended'} status `ended` is a file without errors outside its tests
 * @property {string} [message]
 * @property {number} [ms]
 */

/**
 * @param {string} text what `reporter.mjs` has written. Its last line is empty, or was cut off by a kill
 * @returns {TestEvent[]}
 */
export function parseEvents(text) {
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line) => /** @type {TestEvent} */ (JSON.parse(line)));
}

/** Most failed tests that are named at the end of a stage. Its output has all of them. */
const NAMED_MAX = 20;

/** Lines of a failure message that are shown. They usually include the expected and the actual value. */
const LINES_MAX = 8;

/**
 * Names failed tests, so that whoever has only the end of the output knows what to look for.
 *
 * @param {readonly TestEvent[]} failures
 */
function failureNotes(failures) {
  const notes = failures.slice(0, NAMED_MAX).map(({ path, message = '' }) => {
    const lines = stripVTControlCharacters(message).split('\n').slice(0, LINES_MAX);
    return [path.join(' › '), ...lines.map((line) => `  ${line}`)].join('\n').trimEnd();
  });
  return failures.length > NAMED_MAX ? [...notes, `${failures.length - NAMED_MAX} more failed`] : notes;
}

/**
 * Names the tests that cannot run on this machine by their outermost title, which says what they need.
 *
 * @param {readonly TestEvent[]} skipped
 */
function skippedNotes(skipped) {
  /** @type {Map<string | undefined, number>} */
  const counts = new Map();
  for (const { path } of skipped) counts.set(path[1], (counts.get(path[1]) ?? 0) + 1);
  return [...counts].map(([needs, count]) => `${count} not run: ${needs}`);
}

/**
 * Returns the tests that have not ended, and the files that have not ended although none of their tests runs.
 *
 * @param {readonly TestEvent[]} events
 * @returns {TestEvent[]}
 */
function unfinished(events) {
  // On a busy machine, Vitest can report the start of a test after its result.
  const ended = new Set(events.filter(({ status }) => status !== 'running').map(({ path }) => path.join('\n')));
  const running = events.filter(({ path }) => !ended.has(path.join('\n')));
  return running
    .filter(({ path }) => path.length > 1 || !running.some((other) => other.path.length > 1 && other.path[0] === path[0]))
    .map((event) => ({ ...event, message: 'was still running' }));
}

/**
 * Returns a failure for each file that has reported nothing.
 *
 * @param {readonly string[]} files
 * @param {readonly TestEvent[]} events
 * @returns {TestEvent[]}
 */
function notBegun(files, events) {
  const begun = new Set(events.map(({ path }) => path[0]));
  return files.filter((file) => !begun.has(file)).map((file) => ({ path: [file], status: 'failed', message: 'did not run' }));
}

/**
 * @param {readonly TestEvent[]} events
 * @param {readonly string[]} [files] those that had to run
 * @returns {Tally}
 */
export function tallyEvents(events, files = []) {
  const withStatus = (/** @type {TestEvent['status']} */ wanted) => events.filter(({ status }) => status === wanted);
  const failures = [...unfinished(events), ...withStatus('failed'), ...notBegun(files, events)];
  const skipped = withStatus('skipped');
  return {
    passed: withStatus('passed').length,
    failed: failures.length,
    skipped: skipped.length,
    notes: [...failureNotes(failures), ...skippedNotes(skipped)],
  };
}

/**
 * Returns the files that a second run has to repeat: all but those that began, and in which everything ended well.
 *
 * @param {readonly string[]} files
 * @param {readonly TestEvent[]} events
 * @param {boolean} isStrict whether a skipped test fails
 */
export function unpassedFiles(files, events, isStrict) {
  const ended = events.filter(({ status }) => status === 'failed' || (isStrict && status === 'skipped'));
  const failures = [...ended, ...unfinished(events), ...notBegun(files, events)];
  return files.filter((file) => failures.some(({ path }) => path[0] === file));
}

/**
 * Compares a tally with the way in which the program ended. It counts a failure if the program failed although all tests passed, or if no
 * test ran.
 *
 * @param {Tally} tally
 * @param {number | string | null} exitStatus exit status, or the signal that ended the program
 * @returns {Tally}
 */
export function reconcile(tally, exitStatus) {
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
