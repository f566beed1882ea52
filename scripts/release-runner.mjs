// Runs release checks one after the other, and records each attempt under the commit, so that a later run continues.

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs, stripVTControlCharacters } from 'node:util';

import { withLock } from './lock.mjs';
import { signalGroup } from './process-group.mjs';

/**
 * @typedef {object} Check
 * @property {string} name for the command line and its files
 * @property {string} command a line for the shell
 * @property {readonly Prerequisite[]} [needs]
 * @property {number} [minutesMax] a check that takes longer hangs: it is ended and has failed
 */

/** @typedef {{ title: string, isMet: () => boolean | Promise<boolean> }} Prerequisite */
/** @typedef {{ result: 'passed' | 'failed' | 'could not run' | 'interrupted' | 'not started', note: string, minutes?: number }} Attempt */
/** @typedef {{ root: string, commit: string, folder: string, retry: boolean, stop: AbortController }} Run */

/** Stands for the commit while the tree has uncommitted changes. */
const DIRTY = 'dirty';
const MINUTES_MAX = 180;
/** Time that processes get to stop their servers and remove their data. */
const GRACE_MS = 10_000;

/** @param {string} cwd */
function commitOf(cwd) {
  const git = (/** @type {string[]} */ ...args) => execFileSync('git', args, { cwd, encoding: 'utf8' }).trim();
  return git('status', '--porcelain', '--untracked-files=normal') === '' ? git('rev-parse', 'HEAD') : DIRTY;
}

/**
 * Judges the output of a command that has succeeded, which may contain several runs of Vitest.
 * @param {string} output
 * @returns {Attempt}
 */
function judgeOutput(output) {
  const skipped = [...output.matchAll(/^ +Tests .*?(\d+) skipped/gm)].reduce((sum, [, count]) => sum + Number(count), 0);
  if (skipped === 0) return { result: 'passed', note: '' };
  // `ensureTool` prints this.
  const missing = [...new Set(output.match(/(?<=the tests with ).+(?= are left out)/g))];
  return { result: 'could not run', note: `${skipped} skipped${missing.length > 0 ? `, needs ${missing.join(', ')}` : ''}` };
}

/**
 * @param {Check} check
 * @param {string} log
 * @param {Run} run
 * @returns {Promise<Attempt>}
 */
async function execute({ command, minutesMax = MINUTES_MAX }, log, { root, stop }) {
  const output = openSync(log, 'w');
  // This variable would run tests on an old build.
  const env = { ...process.env, CONFMAN_BUILD: undefined };
  const child = spawn(command, { shell: true, cwd: root, env, stdio: ['ignore', output, output], detached: true });
  closeSync(output);
  const timeout = AbortSignal.timeout(minutesMax * 60_000);
  try {
    await once(child, 'exit', { signal: AbortSignal.any([stop.signal, timeout]) });
  } catch (error) {
    if (stop.signal.aborted) return { result: 'interrupted', note: '' };
    return { result: 'failed', note: timeout.aborted ? `exceeded ${minutesMax} minutes` : String(error) };
  } finally {
    if (child.pid !== undefined && signalGroup(child.pid, 'SIGTERM')) {
      const killAtMs = performance.now() + GRACE_MS;
      while (signalGroup(child.pid, 0) && performance.now() < killAtMs) await sleep(20);
      signalGroup(child.pid, 'SIGKILL');
    }
  }
  if (child.exitCode !== 0) return { result: 'failed', note: `ended with ${child.exitCode ?? child.signalCode}` };
  return judgeOutput(stripVTControlCharacters(readFileSync(log, 'utf8')));
}

/**
 * Returns the attempt that counts. Only a pass replaces a failure.
 * @param {readonly Attempt[]} attempts
 * @returns {Attempt}
 */
const verdictOf = (attempts) =>
  attempts.findLast(({ result }) => result === 'passed' || result === 'failed') ?? attempts.at(-1) ?? { result: 'not started', note: '' };

/**
 * Runs a check unless it has a verdict at this commit.
 * @param {Check} check
 * @param {Run} run
 * @returns {Promise<readonly Attempt[]>} all its attempts
 */
async function runCheck(check, run) {
  const { root, commit, folder, retry, stop } = run;
  const file = join(folder, `${check.name}.json`);
  const stored = /** @type {unknown} */ (commit !== DIRTY && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : []);
  const earlier = /** @type {Attempt[]} */ (stored);
  const { result } = verdictOf(earlier);
  if (stop.signal.aborted || result === 'passed' || (result === 'failed' && !retry)) return earlier;

  const missing = [];
  for (const { title, isMet } of check.needs ?? []) if (!(await isMet())) missing.push(title);
  if (missing.length > 0) return [...earlier, { result: 'could not run', note: `needs ${missing.join(', ')}` }];

  const record = (/** @type {Attempt} */ attempt) => {
    writeFileSync(`${file}.draft`, JSON.stringify([...earlier, attempt]), { flush: true });
    renameSync(`${file}.draft`, file);
    return [...earlier, attempt];
  };
  const log = join(folder, `${check.name}.${earlier.length + 1}.log`);
  console.log(`── ${check.command} > ${relative(root, log)}`);
  // This remains if the runner is killed.
  record({ result: 'interrupted', note: '' });
  const isUnchanged = () => commit === DIRTY || commitOf(root) === commit;
  const startedAtMs = performance.now();
  const attempt = isUnchanged() ? await execute(check, log, run) : null;
  if (attempt === null || !isUnchanged()) {
    stop.abort();
    return record({ result: 'interrupted', note: `the tree has changed${attempt?.result === 'failed' ? ', and the check failed' : ''}` });
  }
  console.log(`   ${attempt.result}`);
  return record({ ...attempt, minutes: (performance.now() - startedAtMs) / 60_000 });
}

/**
 * @param {string} name
 * @param {readonly Attempt[]} attempts
 */
function rowOf(name, attempts) {
  const { result, note, minutes } = verdictOf(attempts);
  const history = attempts.length > 1 ? `attempts: ${attempts.map((attempt) => attempt.result).join(', ')}` : '';
  return [name, result, minutes?.toFixed(1) ?? '', [note, history].filter((text) => text !== '').join('; ')];
}

/**
 * @param {readonly Check[]} checks
 * @param {string[]} args
 * @returns null if the arguments are invalid
 */
function choiceOf(checks, args) {
  try {
    const { values, positionals } = parseArgs({
      args,
      allowPositionals: true,
      options: { only: { type: 'string' }, retry: { type: 'boolean' } },
    });
    const named = [...positionals, ...(values.only?.split(',') ?? [])];
    const names = new Set(named.length > 0 ? named : checks.map(({ name }) => name));
    const chosen = checks.filter(({ name }) => names.has(name));
    return chosen.length === names.size ? { chosen, retry: values.retry === true } : null;
  } catch {
    return null;
  }
}

/**
 * @param {readonly Check[]} checks
 * @param {{ root: string, script: string, args: string[], prepare?: () => Promise<unknown> }} options
 * @returns {Promise<number>} exit code; 0 only if every chosen check has passed at the commit
 */
export async function runRelease(checks, { root, script, args, prepare }) {
  const choice = choiceOf(checks, args);
  if (choice === null) {
    console.error(`usage: npm run ${script} -- [CHECK…] [--retry]\nchecks: ${checks.map(({ name }) => name).join(', ')}`);
    return 2;
  }
  const commit = commitOf(root);
  const subject = commit === DIRTY ? 'uncommitted changes, which count for no commit' : `commit ${commit}`;
  console.log(`Checking ${subject}`);
  await prepare?.();
  const run = { root, commit, folder: join(root, '.build', 'release', commit), retry: choice.retry, stop: new AbortController() };
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => run.stop.abort());

  const rows = [];
  for (const check of choice.chosen) {
    const attempts = await withLock(
      join(run.folder, 'locks', check.name),
      ({ pid }) => console.log(`waiting for process ${pid}, which runs ${check.name}`),
      async () => runCheck(check, run),
    );
    rows.push(rowOf(check.name, attempts));
  }
  console.log();
  for (const [name = '', result = '', minutes = '', note = ''] of [['Check', 'Result', 'Minutes', 'Note'], ...rows])
    console.log(`${name.padEnd(24)} ${result.padEnd(14)} ${minutes.padStart(7)}  ${note}`.trimEnd());
  const passed = rows.filter(([, result]) => result === 'passed').length;
  console.log(`\n${passed} of ${rows.length} passed on ${subject}\nLogs: ${relative(root, run.folder)}`);
  return passed === rows.length && commit !== DIRTY ? 0 : 1;
}
