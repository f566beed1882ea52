// Runs a suite of tests: installs and builds what is missing, goes on after a stage that fails, and ends with one line of numbers.
// It may use nothing but what Node ships, because on a fresh clone there is nothing else.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';

import { NOT_RUN } from './audit.mjs';
import { ensureChromium } from './browser.mjs';
import { checkNode, ensureInstalled, ensurePackages, isInstalled as isCompiled, ROOT, SetupError } from './install.mjs';
import { watchNodeStarts } from './node-starts.mjs';
import { signalGroup } from './process-group.mjs';
import { closingLine, failSkipped, parseEvents, reconcile, tallyEvents, unpassedFiles } from './tally.mjs';
import { commandFor, planOf } from './test-plan.mjs';
import { REPORTS } from './timings.mjs';
import { ensureTool } from './tools.mjs';

/** @typedef {import('./stages.mjs').Stage} Stage */
/** @typedef {import('./tally.mjs').Tally} Tally */
/** @typedef {{ title: string, seconds: number, tally: Tally, stage?: Stage }} Outcome */

const REPORTER = join(ROOT, 'scripts', 'reporter.mjs');

/** Time after which a run hangs. `.ci/run` gives its suites one deadline, in CONFMAN_TEST_DEADLINE. */
const MINUTES_MAX = { long: 240, others: 45 };
/** Aborted at the deadline. */
const deadline = new AbortController();

/** @type {Tally} */
const PASSED = { passed: 1, failed: 0, skipped: 0, notes: [] };
/** @param {string} note @returns {Tally} */
const failed = (note) => ({ passed: 0, failed: 1, skipped: 0, notes: [note] });

/** What this run does. It is set before the first stage. @type {import('./test-plan.mjs').Plan} */
let plan;

/** @type {(stage: Stage, extension: 'jsonl' | 'log' | 'nodes') => string} */
const reportOf = ({ name }, extension) => join(REPORTS, `${plan.suite}-${name}.${extension}`);

/** @param {Stage} stage */
const eventsOf = (stage) => parseEvents(readFileSync(reportOf(stage, 'jsonl'), 'utf8'));

/** Process groups of running stages: each is ended with the runner. @type {Set<number>} */
const groups = new Set();

/**
 * Gives a process group another priority.
 * @param {number} group
 * @param {number} priority
 */
function prioritize(group, priority) {
  setPriority(group, priority);
  // Where Linux shares the processors among sessions first, a priority counts only within one, and each has its own.
  const share = `/proc/${group}/autogroup`;
  if (existsSync(share)) writeFileSync(share, String(priority));
}

/** Whether SQLite is being compiled. All tests wait for that, so checks of the sources run at a lower priority. */
let isCompiling = false;

/**
 * @param {readonly string[]} command
 * @param {Record<string, string>} env
 * @param {Stage} stage
 * @param {number | 'inherit'} output
 * @returns {Promise<number | string>} exit status, or what ended it
 */
async function run([program = '', ...args], env, stage, output) {
  const path = program === 'node' ? process.execPath : join(ROOT, 'node_modules', '.bin', program);
  // A group of its own, so that a stage that hangs is ended with all the nodes it has started.
  const child = spawn(path, args, { cwd: ROOT, stdio: ['ignore', output, output], detached: true, env: { ...process.env, ...env } });
  const { pid: group } = child;
  if (group === undefined) {
    const [error] = /** @type {[Error]} */ (await once(child, 'error'));
    throw error;
  }
  groups.add(group);
  // At the lowest priority, a stage would get a hundredth of a processor, and Vitest gives up on a worker that takes a minute to start.
  if (output === 'inherit' ? isCompiling : stage.beside === 'computes') prioritize(group, constants.priority.PRIORITY_BELOW_NORMAL);
  writeFileSync(reportOf(stage, 'nodes'), '');
  const endWatch = watchNodeStarts(group, (pid) => appendFileSync(reportOf(stage, 'nodes'), `${pid}\n`));
  try {
    const [status, signal] = /** @type {[number | null, string | null]} */ (await once(child, 'exit'));
    return deadline.signal.aborted ? 'the deadline' : (status ?? signal ?? 'no status');
  } finally {
    endWatch();
    signalGroup(group, 'SIGKILL');
    groups.delete(group);
  }
}

/**
 * @param {Stage} stage
 * @param {number | string} exitStatus
 */
function tallyOf(stage, exitStatus) {
  const tally = reconcile(tallyEvents(eventsOf(stage), stage.files), exitStatus);
  return plan.isStrict ? failSkipped(tally) : tally;
}

/**
 * @param {Stage} stage
 * @param {number | 'inherit'} output
 * @returns {Promise<Tally>}
 */
async function runStage(stage, output) {
  if (deadline.signal.aborted) return failed('not run before the deadline');
  const { projects = [], files = [] } = stage;
  const file = reportOf(stage, 'jsonl');
  const ports = output === 'inherit' || stage.ports === undefined ? {} : { TEST_PORTS: String(stage.ports) };
  const env = { CONFMAN_BUILD: 'none', CONFMAN_TEST_EVENTS: file, ...ports };
  switch (stage.kind) {
    case 'check': {
      const exitStatus = await run(stage.command, stage.env ?? {}, stage, output);
      return exitStatus === 0 ? PASSED : failed(`it ended with ${exitStatus}`);
    }
    case 'audit': {
      const exitStatus = await run(stage.command, {}, stage, output);
      if (exitStatus === NOT_RUN) return { passed: 0, failed: 0, skipped: 1, notes: ['not run: the registry gave no answer'] };
      return exitStatus === 0 ? PASSED : failed(`it ended with ${exitStatus}`);
    }
    case 'vitest': {
      const workers = stage.workers === undefined ? {} : { VITEST_MAX_WORKERS: String(stage.workers) };
      const command = [
        ...stage.command,
        ...files,
        ...projects.map((name) => `--project=${name}`),
        '--reporter=default',
        `--reporter=${REPORTER}`,
      ];
      return tallyOf(stage, await run(command, { ...env, ...workers }, stage, output));
    }
    case 'playwright':
      ensureChromium();
      return tallyOf(stage, await run([...stage.command, ...files, `--reporter=list,${REPORTER}`], env, stage, output));
    default:
      throw new Error(`a stage of unknown kind: ${stage.name}`);
  }
}

/**
 * @param {string} title
 * @param {() => Promise<Tally>} work
 * @returns {Promise<Outcome>}
 */
async function timed(title, work) {
  const startedAtMs = performance.now();
  const tally = await work().catch((/** @type {unknown} */ error) => {
    if (!(error instanceof SetupError)) console.error(error);
    return failed(error instanceof Error ? error.message : String(error));
  });
  return { title, seconds: (performance.now() - startedAtMs) / 1000, tally };
}

/**
 * @param {string} title
 * @param {() => Promise<Tally>} work
 * @returns {Promise<Outcome>}
 */
async function runAndPrint(title, work) {
  console.log(`\n── ${title}`);
  const outcome = await timed(title, work);
  console.log(describe(outcome));
  return outcome;
}

/**
 * Runs a stage beside those after it, and buffers its output until it is awaited.
 * @param {Stage} stage
 * @param {Promise<string | null>} obstacle the stage begins when this resolves to null; otherwise it says why the stage cannot run
 * @returns {{ ended: Promise<Outcome>, print: () => Promise<Outcome> }}
 */
function startInBackground(stage, obstacle) {
  const file = reportOf(stage, 'log');
  const output = openSync(file, 'w');
  const ended = obstacle
    .then(async (reason) => timed(stage.title, async () => (reason === null ? runStage(stage, output) : failed(reason))))
    .finally(() => closeSync(output));
  const print = async () => {
    console.log(`\n── ${stage.title}, begun beside the stages above`);
    const outcome = await ended;
    console.log(`${readFileSync(file, 'utf8')}${describe(outcome)}`);
    return { ...outcome, stage };
  };
  return { ended, print };
}

/** @param {Outcome} outcome */
function describe({ title, seconds, tally }) {
  const counts = `${tally.passed} passed, ${tally.failed} failed${tally.skipped > 0 ? `, ${tally.skipped} skipped` : ''}`;
  const notes = tally.notes.map((note) => `\n     ${note.replaceAll('\n', '\n     ')}`).join('');
  return `${tally.failed > 0 ? '✗' : '✓'} ${title.padEnd(28)} ${counts.padEnd(32)} ${seconds.toFixed(1).padStart(7)} s${notes}`;
}

/**
 * Returns the command that repeats what has failed. A stage that has failed outside its files is repeated whole.
 * @param {readonly Outcome[]} outcomes
 */
function repeatCommand(outcomes) {
  const names = outcomes.flatMap(({ stage, tally }) => {
    if (stage === undefined || tally.failed === 0) return [];
    const { files = [], name } = stage;
    const unpassed = unpassedFiles(files, eventsOf(stage), plan.isStrict);
    return unpassed.length > 0 ? unpassed : files.length > 0 ? files : name;
  });
  return commandFor(plan, names);
}

/**
 * Waits for an installation until the deadline.
 * @param {Promise<unknown>} installation
 */
const installed = async (installation) =>
  Promise.race([installation.then(() => PASSED), once(deadline.signal, 'abort').then(() => failed('it ended with the deadline'))]);

/**
 * Says why a stage cannot run after the steps that it needs.
 * @param {(Promise<Outcome> | undefined)[]} steps
 */
async function obstacleAfter(...steps) {
  for (const step of steps) {
    const outcome = await step;
    if (outcome !== undefined && outcome.tally.failed > 0) return `not run, because of a failure in: ${outcome.title}`;
  }
  return null;
}

/** @returns {Promise<Outcome[]>} */
async function runAll() {
  const { stages, programs: tools } = plan;
  for (const stage of stages) writeFileSync(reportOf(stage, 'jsonl'), '');
  // Downloads mostly wait for the network, so only the stages that need the programs wait for them.
  const programs =
    tools.length > 0 ? timed('other programs', async () => installed(Promise.all(tools.map(async (tool) => ensureTool(tool))))) : undefined;
  const packages = await runAndPrint('installation', async () => installed(ensurePackages()));
  if (packages.tally.failed > 0) return [packages];

  // SQLite is compiled on one processor while the other does what can be done without it.
  isCompiling = !isCompiled();
  const compilation = timed('compiled packages', async () => installed(ensureInstalled())).finally(() => {
    isCompiling = false;
  });
  const buildStage = stages.find(({ name }) => name === 'build');
  const build = buildStage === undefined ? undefined : startInBackground(buildStage, obstacleAfter());
  const obstacles = {
    packages: obstacleAfter(),
    installation: obstacleAfter(compilation, programs),
    build: obstacleAfter(compilation, programs, build?.ended),
  };

  const outcomes = [];
  const background = build === undefined ? [] : [build];
  for (const stage of stages.filter((each) => each !== buildStage)) {
    if (stage.beside !== undefined && stage !== stages.at(-1)) {
      background.push(startInBackground(stage, obstacles[stage.needs]));
      continue;
    }
    const reason = await obstacles[stage.needs];
    outcomes.push({
      ...(await runAndPrint(stage.title, async () => (reason === null ? runStage(stage, 'inherit') : failed(reason)))),
      stage,
    });
  }
  for (const { print } of background) outcomes.push(await print());
  return [packages, await compilation, ...(programs === undefined ? [] : [await programs]), ...outcomes];
}

for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM', 'SIGHUP'])) {
  process.once(signal, () => {
    for (const group of groups) signalGroup(group, signal);
    process.exit(1);
  });
}

try {
  checkNode();
  plan = planOf(process.argv.slice(2));
  const minutesMax = plan.suite === 'long' ? MINUTES_MAX.long : MINUTES_MAX.others;
  const deadlineMs = 1000 * Number(process.env['CONFMAN_TEST_DEADLINE'] ?? Date.now() / 1000 + 60 * minutesMax);
  setTimeout(() => {
    deadline.abort();
    for (const group of groups) signalGroup(group, 'SIGKILL');
  }, deadlineMs - Date.now()).unref();
  mkdirSync(REPORTS, { recursive: true });
  const outcomes = await runAll();
  const tallies = outcomes.map(({ tally }) => tally);
  const hasFailed = tallies.some((tally) => tally.failed > 0);
  const repeat = hasFailed ? `To repeat what has failed:\n    ${repeatCommand(outcomes)}\n\n` : '';
  console.log(`\n── summary\n${outcomes.map(describe).join('\n')}\n\n${repeat}${closingLine(tallies)}`);
  process.exitCode = hasFailed ? 1 : 0;
  // An installation may still hang.
  if (deadline.signal.aborted) process.stdout.write('', () => process.exit());
} catch (error) {
  if (!(error instanceof SetupError)) throw error;
  console.error(error.message);
  process.exitCode = 2;
}
