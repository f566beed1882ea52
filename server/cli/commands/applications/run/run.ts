import { constants } from 'node:os';
import { flagOption, listOption, textOption } from '../../../arguments.ts';
import { CommandError, explain, NOT_STARTED, UsageError } from '../../../exit.ts';
import { durationOption, openSettings } from '../subscription/open-settings.ts';
import { modeOption } from '../../../output-file.ts';
import { childEnvironment, commandRunner, healthCheck } from '../render/run-command.ts';
import { changedFiles, parseTargets, renderTargets, STDOUT } from '../render/target.ts';
import { validatorOf } from '../render/validate.ts';
import { Driver } from './driver.ts';
import { variablesOf } from './environment.ts';
import { checkSize } from './program.ts';
import { handleSignals } from './signals.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import type { Target } from '../render/target.ts';
import type { Desired } from './driver.ts';
import type { EnvironmentOptions } from './environment.ts';
import type { Run } from '../../../declaration.ts';
import { hasCandidate, published, unusedCandidate } from '../subscription/candidates.ts';

/** Runs a program with entries as its environment, and restarts it when they change. The exit code is that of the program. */
export async function runProgram(run: Run, command: readonly string[]): Promise<number> {
  const { io } = run;
  const notice = (text: string): void => void io.stderr.write(`confman: ${text}\n`).catch(() => undefined);
  let source: OpenSettings | null = null;
  const ended = new AbortController();
  try {
    const plan = planOf(run, command, ended.signal, notice);
    const supervision = supervisionOf(run, plan.targets);
    // The program and its script identify it. Further arguments often differ from run to run.
    const consumer = command.filter((word) => !word.startsWith('-')).slice(0, 2);
    source = await openSettings(run, {
      consumer,
      once: flagOption(run, 'once'),
      live: false,
      healthy: healthCheck(run, ended.signal, notice),
      onNotice: notice,
    });
    const desired = await plan.desire(source.first);
    if (process.pid === 1)
      notice('this is process 1, and it does not reap zombie processes: start the container with --init, or with tini');
    return await supervise(run, command, { source, desired, plan, supervision, notice });
  } catch (error) {
    const reason: unknown = io.interrupted.reason;
    if (io.interrupted.aborted && typeof reason === 'string') return 128 + constants.signals[reason as NodeJS.Signals];
    throw new CommandError(explain(error), NOT_STARTED, { cause: error });
  } finally {
    ended.abort();
    await source?.close();
  }
}

interface Plan {
  readonly targets: readonly Target[];
  readonly base: Readonly<Record<string, string | undefined>>;
  /** Returns what the program should have. @throws Error if these settings cannot be given to a program */
  readonly desire: (settings: Desired['settings']) => Promise<Desired>;
  /** Returns the variables and the texts of the files, without validating them. */
  readonly output: (settings: Desired['settings']) => { readonly environment: unknown; readonly files: readonly string[] };
}

function planOf(run: Run, command: readonly string[], ended: AbortSignal, notice: (text: string) => void): Plan {
  const base = childEnvironment(run);
  const options = environmentOptions(run);
  const targets = parseTargets(listOption(run, 'template'), run.io.cwd);
  const validate = validatorOf(run, targets, commandRunner(run, ended, 'stderr'));
  let warned: readonly string[] = [];
  const desire: Plan['desire'] = async (settings) => {
    const { variables, sources, leftOut, unmatched, faults } = variablesOf(settings, options, base);
    if (faults.length > 0) throw new Error(faults.join('\n'));
    checkSize({ command, env: { ...base, ...variables } });
    const warnings = unmatched.map((pattern) => `--only '${pattern}' matches no key; it selects keys such as db/url, not variable names`);
    if (leftOut.length > 0)
      warnings.push(`left out, because they change how programs are loaded (override with --allow NAME): ${leftOut.join(', ')}`);
    for (const warning of warnings) if (!warned.includes(warning)) notice(warning);
    warned = warnings;
    const rendered = renderTargets(targets, settings);
    await validate(changedFiles(rendered.files));
    const files = JSON.stringify(rendered.files.map(({ file, text }) => [file, text]));
    const keys = options.only.length === 0 ? ['*'] : [...options.only, ...options.map.values(), ...rendered.keys];
    return { environment: JSON.stringify(variables), files, variables, sources, rendered, settings, keys };
  };
  const output: Plan['output'] = (settings) => {
    const { variables, faults } = variablesOf(settings, options, base);
    return { environment: [variables, faults], files: renderTargets(targets, settings).files.map(({ text }) => text) };
  };
  return { targets, base, desire, output };
}

function environmentOptions(run: Run): EnvironmentOptions {
  const prefix = textOption(run, 'prefix') ?? '';
  if (!/^(?:[A-Za-z_]\w*)?$/.test(prefix))
    throw new UsageError('--prefix is the start of a variable: letters, digits and "_", no digit in front');
  const map = listOption(run, 'map').map((text) => {
    const match = /^([A-Za-z_]\w*)=(.+)$/s.exec(text);
    if (match === null) throw new UsageError('--map is given as NAME=KEY');
    return [match[1] ?? '', match[2] ?? ''] as const;
  });
  return {
    prefix,
    only: listOption(run, 'only'),
    map: new Map(map),
    keep: flagOption(run, 'keep'),
    keepCase: flagOption(run, 'keepCase'),
    allow: listOption(run, 'allow'),
  };
}

interface Supervision {
  readonly settleMs: number;
  readonly splayMs: number;
  readonly graceMs: number;
  readonly minUptimeMs: number;
  readonly signals: boolean;
  readonly signal: NodeJS.Signals;
  readonly place: { readonly mode: number; readonly inPlace: boolean };
}

function supervisionOf(run: Run, targets: readonly Target[]): Supervision {
  if (targets.some(({ file, command }) => command !== null || file === STDOUT))
    throw new UsageError('--template is given as TEMPLATE:FILE: the program itself is restarted, or notified by --signal');
  const name = textOption(run, 'signal');
  const signal = name === undefined ? undefined : (`SIG${name.toUpperCase().replace(/^SIG/, '')}` as NodeJS.Signals);
  if (signal !== undefined && constants.signals[signal] === undefined)
    throw new UsageError('--signal is the name of a signal, such as HUP');
  if (signal !== undefined && targets.length === 0)
    throw new UsageError('--signal works only with --template: the environment of a running program cannot be changed');
  return {
    settleMs: durationOption(run, 'settle', 250),
    splayMs: durationOption(run, 'splay', 0),
    graceMs: durationOption(run, 'grace', 10_000),
    minUptimeMs: durationOption(run, 'minUptime', 10_000),
    signals: signal !== undefined,
    signal: signal ?? 'SIGHUP',
    place: { mode: modeOption(textOption(run, 'mode')), inPlace: flagOption(run, 'inPlace') },
  };
}

interface Parts {
  readonly source: OpenSettings;
  readonly desired: Desired;
  readonly plan: Plan;
  readonly supervision: Supervision;
  readonly notice: (text: string) => void;
}

async function supervise(run: Run, command: readonly string[], parts: Parts): Promise<number> {
  const { source, desired, plan, supervision, notice } = parts;
  const { io } = run;
  const terminal = io.stdin.isTerminal;
  const driver = new Driver(desired, {
    ...supervision,
    program: { command, env: plan.base, cwd: io.cwd, terminal },
    onNotice: notice,
    onAccept: source.accept,
    onReject: source.decline,
  });
  const release = handleSignals(terminal, {
    forward: (signal) => {
      driver.signal(signal);
    },
    toldToEnd: () => {
      void source.leave();
      driver.dispatch({ type: 'told-to-end' });
    },
  });
  // The interruption may have come while the program was being started.
  if (io.interrupted.aborted) {
    driver.dispatch({ type: 'told-to-end' });
    driver.signal(io.interrupted.reason as NodeJS.Signals);
  }
  followSettings(driver, parts);
  try {
    return await driver.exited;
  } finally {
    release();
  }
}

/** Validation takes time, so states are prepared one after the other, and superseded ones are skipped. */
function followSettings(driver: Driver, { source, desired, plan, supervision, notice }: Parts): void {
  let latest = desired.settings;
  /** The latest published settings that a program can be given. */
  let fallback = desired;
  let urgent = false;
  const prepare = async (settings: Desired['settings'], previous: Promise<void>): Promise<void> => {
    await previous;
    if (settings !== latest) return;
    const unused = unusedCandidate(settings, (some) => (supervision.signals ? plan.output(some).files : plan.output(some)));
    if (unused !== undefined) return source.decline([unused], 'unaffected');
    try {
      fallback = await plan.desire(published(settings));
    } catch (error) {
      notice(`the program keeps its current values: ${explain(error)}`);
    }
    try {
      const wanted = hasCandidate(settings) ? { ...(await plan.desire(settings)), fallback } : fallback;
      // The candidate may have been withdrawn meanwhile.
      if (wanted !== fallback && settings !== latest) return;
      driver.dispatch({ type: 'wanted', wanted, random: Math.random(), urgent });
      urgent &&= settings !== latest;
    } catch (error) {
      notice(explain(error));
      source.decline(settings, 'invalid');
    }
  };
  let preparing = Promise.resolve();
  source.follow(desired.keys, (settings, isUrgent) => {
    [latest, urgent] = [settings, urgent || isUrgent];
    preparing = prepare(settings, preparing);
  });
}
