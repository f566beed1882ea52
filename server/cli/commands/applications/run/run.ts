import { constants } from 'node:os';
import { flagOption, listOption, textOption } from '../../../arguments.ts';
import { CommandError, explain, NOT_STARTED, UsageError } from '../../../exit.ts';
import { modeOption } from '../../../output-file.ts';
import { type LivenessEndpoint, listenAddress, serveLiveness } from '../probes/liveness.ts';
import { childEnvironment, commandTimeoutMs } from '../render/run-command.ts';
import { STDOUT, type Target, changedFiles, parseTargets, writeOutputFiles } from '../render/target.ts';
import { type OpenSettings, openSettings } from '../subscription/open-settings.ts';
import { serviceOfProgram } from '../subscription/service-name.ts';
import { Driver } from '../supervision/driver.ts';
import { Follower, type FollowerOptions } from '../supervision/follower.ts';
import { type Supervision, UNVERIFIED_RELOAD, parsedOption, supervisionOf } from '../supervision/options.ts';
import { firstDesired, lastKnownGood } from '../supervision/start.ts';
import { planOf } from './plan.ts';
import { handleSignals, interruptibleBy, signalNamed, stopSignalOf } from './signals.ts';
import { programWorkload } from './workload.ts';
import type { Run } from '../../../declaration.ts';
import type { DesiredState } from '../supervision/desired.ts';

/** Runs a program with entries as its environment, and restarts it when they change. The exit code is that of the program. */
export async function runProgram(baseRun: Run, command: readonly string[]): Promise<number> {
  const { io } = baseRun;
  let run = baseRun;
  const onNotice = (text: string): void => void io.stderr.write(`confman: ${text}\n`).catch(() => undefined);
  let source: OpenSettings | null = null;
  let liveness: LivenessEndpoint | null = null;
  let driver: Driver | null = null;
  const ended = new AbortController();
  try {
    const stopSignal = stopSignalOf(run);
    run = interruptibleBy(run, stopSignal, ended.signal);
    const targets = await parseTargets(run, listOption(run, 'template'));
    const supervision = supervisionOf(run, true);
    const { reloads, checked, fallback, reloadUrl } = supervision;
    const plan = planOf(run, { command, targets, reloads, ended: ended.signal, onNotice });
    const terminal = io.stdin.isTerminal;
    const fileOptions = { mode: modeOption(textOption(run, 'mode')), inPlace: flagOption(run, 'inPlace') };
    const program = { command, env: childEnvironment(run), cwd: io.cwd, terminal };
    const signal = reloadSignal(run, targets);
    const workload = programWorkload({ program, fileOptions, signal, stopSignal, reloadUrl, reloadMs: commandTimeoutMs(run), onNotice });
    liveness = await openLiveness(run, supervision, () => driver, onNotice);
    const once = flagOption(run, 'once');
    // The program and its script identify it. Further arguments often differ from run to run.
    const consumer = command.filter((word) => !word.startsWith('-')).slice(0, 2);
    source = await openSettings(run, { consumer, service: serviceOfProgram(command, io.cwd), once, live: false, checked, onNotice });
    const knownGood = fallback || !once ? await lastKnownGood(source, plan, fallback) : null;
    const first = await firstDesired(source, plan, fallback ? knownGood : null, onNotice);
    if (process.pid === 1)
      onNotice('this is process 1, and it does not reap zombie processes: start the container with --init, or with tini');
    if (reloads && !checked && !once) onNotice(UNVERIFIED_RELOAD);
    driver = new Driver(first, knownGood, { ...supervision, source, workload, canDelayShutdown: !terminal, onNotice });
    writeOutputFiles(changedFiles(driver.withoutCandidate.rendered.files), fileOptions);
    const onUnusable = (text: string): void => onNotice(`the program keeps its current values: ${text}`);
    return await supervise(run, driver, first, stopSignal, { source, plan, fallback, onUnusable, onNotice });
  } catch (error) {
    const reason: unknown = run.io.interrupted.reason;
    if (run.io.interrupted.aborted && typeof reason === 'string') return 128 + constants.signals[reason as NodeJS.Signals];
    throw new CommandError(explain(error), NOT_STARTED, { cause: error });
  } finally {
    ended.abort();
    liveness?.close();
    await source?.close();
  }
}

function reloadSignal(run: Run, targets: readonly Target[]): NodeJS.Signals {
  if (targets.some(({ file, command }) => command !== null || file === STDOUT))
    throw new UsageError(
      '--template is given as TEMPLATE:FILE, and --document as FILE: the program itself is restarted, or notified by --signal',
    );
  const name = textOption(run, 'signal');
  const hasUrl = textOption(run, 'reloadUrl') !== undefined;
  const signal = signalNamed(name ?? 'HUP');
  if (constants.signals[signal] === undefined) throw new UsageError('--signal is the name of a signal, such as HUP');
  if (name !== undefined && hasUrl) throw new UsageError('a program is reloaded either by --signal or by --reload-url');
  if ((name !== undefined || hasUrl) && targets.length === 0)
    throw new UsageError(
      `${hasUrl ? '--reload-url' : '--signal'} works only with --template or --document: the environment of a running program cannot be changed`,
    );
  return signal;
}

/** The endpoint is there from the start, so that waiting for the cluster counts as a slow start. */
async function openLiveness(
  run: Run,
  { startupMs, drainMs }: Supervision,
  driver: () => Driver | null,
  onNotice: (text: string) => void,
): Promise<LivenessEndpoint | null> {
  const address = parsedOption(run, 'liveness', '--liveness', listenAddress);
  if (address === null) return null;
  const endMs = performance.now() + startupMs;
  const passes = (path: string): boolean =>
    drainMs !== null && path === '/ready' ? driver()?.isReady === true : (driver()?.isLive ?? performance.now() < endMs);
  const endpoint = await serveLiveness(address, passes).catch((cause: unknown) => {
    throw new Error(`--liveness: ${explain(cause)}`, { cause });
  });
  onNotice(`liveness endpoint: ${endpoint.url}`);
  return endpoint;
}

async function supervise(
  { io }: Run,
  driver: Driver,
  first: DesiredState,
  stopSignal: NodeJS.Signals,
  options: Omit<FollowerOptions, 'onDesired'>,
): Promise<number> {
  const onShutdown = (): void => driver.dispatch({ type: 'shutdown' });
  const release = handleSignals({ terminal: io.stdin.isTerminal, stopSignal, forward: (signal) => driver.signal(signal), onShutdown });
  driver.dispatch({ type: 'begin' });
  // The interruption may have come while the program was being started.
  if (io.interrupted.aborted) {
    onShutdown();
    driver.signal(io.interrupted.reason as NodeJS.Signals);
  }
  const follower = new Follower(first, {
    ...options,
    onDesired: (values, urgent) => driver.dispatch({ type: 'offered', values, random: Math.random(), urgent }),
  });
  try {
    return await driver.exited;
  } finally {
    follower.stop();
    release();
  }
}
