import { flagOption, textOption } from '../../../arguments.ts';
import { EXIT, explain, UsageError } from '../../../exit.ts';
import { unifiedDiff } from '../../../line-diff.ts';
import { currentText, modeOption } from '../../../output-file.ts';
import { variablesIn } from '../probes/network.ts';
import { variablesOf } from '../run/environment.ts';
import { openSettings } from '../subscription/open-settings.ts';
import { serviceOfFiles } from '../subscription/service-name.ts';
import { probe } from '../supervision/checks.ts';
import { blaming, filesText, NOTHING } from '../supervision/desired.ts';
import { Driver } from '../supervision/driver.ts';
import { Follower } from '../supervision/follower.ts';
import { supervisionOf, UNVERIFIED_RELOAD } from '../supervision/options.ts';
import { firstDesired, lastKnownGood } from '../supervision/start.ts';
import { RELOAD_URL, Reloader } from './reloader.ts';
import { childEnvironment, commandRunner, commandTimeoutMs } from './run-command.ts';
import { changedFiles, checksumVariable, parseTargets, renderTargets, STDOUT } from './target.ts';
import { validatorOf } from './validate.ts';
import type { Run } from '../../../declaration.ts';
import type { Variables } from '../probes/network.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import type { Desired, Plan } from '../supervision/desired.ts';
import type { Supervision } from '../supervision/options.ts';
import type { Target } from './target.ts';
import type { Validate } from './validate.ts';

interface Parts {
  readonly source: OpenSettings;
  readonly plan: Plan;
  readonly supervision: Supervision;
  readonly reloader: Reloader;
  readonly variables: (desired: Desired) => Variables;
  readonly notice: (text: string) => void;
}

/** Writes files from templates, now and whenever their entries change. */
export async function render(run: Run, texts: readonly string[]): Promise<number> {
  const { io } = run;
  const notice = (text: string): void => void io.stderr.write(`confman: ${text}\n`).catch(() => undefined);
  const targets = parseTargets(texts, io.cwd);
  const prints = targets.some(({ file }) => file === STDOUT);
  const check = flagOption(run, 'check');
  if (check && flagOption(run, 'once')) throw new UsageError('--check reads once by itself, and writes nothing');
  if (check && prints) throw new UsageError('--check compares files, so it cannot be used with TEMPLATE:-');
  const once = check || prints || flagOption(run, 'once');
  const supervision = supervisionOf(run, false);
  const { reloadUrl, checked } = supervision;
  const place = { mode: modeOption(textOption(run, 'mode')), inPlace: flagOption(run, 'inPlace') };
  let commands = new AbortController();
  const signal = (): AbortSignal => (once ? io.interrupted : commands.signal);
  const runCommand = commandRunner(run, signal, prints ? 'stderr' : 'stdout');
  const validate = validatorOf(run, targets, runCommand);
  const files = targets.map(({ file }) => file);
  const source = await openSettings(run, { consumer: files, service: serviceOfFiles(files), once, live: check, checked, onNotice: notice });
  try {
    if (check) return await printChanges(run, renderTargets(targets, source.first), validate);
    const variables = probeVariables(run);
    const reloader = new Reloader({
      targets,
      hasReloadUrl: reloadUrl !== null,
      place,
      saved: source.saved,
      runCommand: async (command, desired) =>
        command === RELOAD_URL && reloadUrl !== null
          ? reloadUrl({ variables: variables(desired), timeoutMs: commandTimeoutMs(run), signal: signal() })
          : runCommand(command, 'reload'),
      print: async (text) => io.stdout.write(text),
      onNotice: notice,
    });
    const parts = { source, plan: planOf(targets, validate), supervision, reloader, variables, notice };
    if (once) return await renderOnce(parts, !prints, io.interrupted);
    if (!checked && (reloadUrl !== null || targets.some(({ command }) => command !== null))) notice(UNVERIFIED_RELOAD);
    return await follow(parts, io.interrupted, () => {
      commands.abort();
      commands = new AbortController();
    });
  } finally {
    await source.close();
  }
}

function planOf(targets: readonly Target[], validate: Validate): Plan {
  return {
    desire: async (settings, validates = true) => {
      const rendered = blaming('template', () => renderTargets(targets, settings));
      if (validates) await validate(changedFiles(rendered.files));
      return { ...NOTHING, files: filesText(rendered), rendered, settings, keys: rendered.keys };
    },
    output: (settings) => filesText(renderTargets(targets, settings)),
    needsStart: () => false,
  };
}

/** Probes get only the entries that the options name, because a namespace for templates may be too large for an environment. */
function probeVariables(run: Run): (desired: Desired) => Variables {
  const base = childEnvironment(run);
  const names = ['healthCommand', 'healthHttp', 'healthTcp', 'reloadUrl'].flatMap((name) => variablesIn(textOption(run, name) ?? ''));
  const known = new WeakMap<Desired, Variables>();
  return (desired) => {
    if (!known.has(desired)) {
      const { variables } = variablesOf(desired.settings, { prefix: '', only: [], map: new Map(), keep: true }, base);
      const named = Object.entries(variables).filter(([name]) => names.includes(name));
      known.set(desired, { ...base, ...Object.fromEntries(named), ...checksumVariable(desired.rendered) });
    }
    return known.get(desired) ?? base;
  };
}

async function printChanges({ io }: Run, { files }: Desired['rendered'], validate: Validate): Promise<number> {
  const changed = changedFiles(files);
  for (const { file, text } of changed) await io.stdout.write(`--- ${file}\n+++ ${file}\n${unifiedDiff(currentText(file) ?? '', text)}`);
  await validate(changed);
  return changed.length === 0 ? EXIT.ok : EXIT.other;
}

/** @param canRepeat whether the output can be written a second time */
async function renderOnce(parts: Parts, canRepeat: boolean, interrupted: AbortSignal): Promise<number> {
  const { source, plan, supervision, reloader, variables, notice } = parts;
  const good = supervision.fallback ? await lastKnownGood(source, plan, true) : null;
  const desired = await firstDesired(source, plan, good, notice).catch((error: unknown) =>
    notice(`nothing was written: ${explain(error)}`),
  );
  if (desired === undefined) return EXIT.other;
  if (await load(desired, parts)) {
    if (desired.replaces !== undefined) return EXIT.ok;
    const fault = await probe(supervision.probes, variables(desired), interrupted);
    if (fault === null) source.accept(desired);
    else notice(`the values do not become last known good: ${fault.text}`);
    return EXIT.ok;
  }
  if (good === null || good.files === desired.files || !canRepeat || interrupted.aborted) return EXIT.other;
  notice('returning to the last known good values');
  return (await load(good, { reloader, notice })) ? EXIT.ok : EXIT.other;
}

async function load(desired: Desired, { reloader, notice }: Pick<Parts, 'reloader' | 'notice'>): Promise<boolean> {
  const fault = await reloader.attempt(desired);
  if (fault !== null) notice(fault.text);
  return fault === null;
}

/** @param interruptCommands ends the commands that are running */
async function follow(parts: Parts, interrupted: AbortSignal, interruptCommands: () => void): Promise<number> {
  const { source, plan, supervision, reloader, variables, notice } = parts;
  const { fallback } = supervision;
  const unusable = (text: string): void => notice(`nothing was written: ${text}`);
  let [driver, follower]: [Driver | null, Follower | null] = [null, null];
  const stopping = new AbortController();
  const release = handleSignals(interrupted, {
    refresh: () => follower?.refresh(true),
    stop: () => {
      stopping.abort();
      follower?.stop();
      driver?.dispatch({ type: 'told-to-end' });
      interruptCommands();
    },
  });
  try {
    const good = await lastKnownGood(source, plan, fallback);
    const first = fallback && good !== null ? await firstDesired(source, plan, good, notice) : NOTHING;
    if (stopping.signal.aborted) return EXIT.ok;
    const workload = {
      reload: async (desired: Desired, superseded: AbortSignal) => reloader.attempt(desired, superseded),
      variables,
      usage: (desired: Desired) => desired,
      uses: ({ keys }: Desired, key: string) => keys.includes('*') || keys.includes(key),
    };
    const running = (driver = new Driver(first, good, { ...supervision, source, workload, checksLast: true, onNotice: notice }));
    running.dispatch({ type: 'begin' });
    const onWanted = (wanted: Desired, urgent: boolean): void => {
      running.dispatch({ type: 'wanted', wanted, random: Math.random(), urgent });
      // Somebody may have changed or removed a file.
      if (running.has === wanted && isOutdated(wanted, reloader)) running.dispatch({ type: 'outdated' });
    };
    follower = new Follower({ ...first, keys: ['*'] }, { source, plan, fallback, onUnusable: unusable, onNotice: notice, onWanted });
    if (first === NOTHING || first.replaces !== undefined) follower.refresh(true);
    await running.left;
    await source.leave();
    // Once this process has exited, nothing would roll a candidate back.
    if (!(await reloader.holdsCandidate())) return EXIT.ok;
    // If the candidate has been published or replaced already, later values may be held back.
    const { has } = running;
    const isPublished = has.candidate === undefined && has.files !== '';
    const published = isPublished ? has : await plan.desire(follower.published).catch((error: unknown) => unusable(explain(error)));
    const restored = running.resolve(published ?? undefined);
    return restored.files !== '' && (await load(restored, parts)) ? EXIT.ok : EXIT.other;
  } finally {
    release();
  }
}

function isOutdated({ rendered }: Desired, reloader: Reloader): boolean {
  try {
    return !reloader.isBusy && changedFiles(rendered.files).length > 0;
  } catch {
    return true;
  }
}

/** SIGHUP renders again. It also aborts `interrupted`, which fires only once, so the other signals need listeners of their own. */
function handleSignals(interrupted: AbortSignal, { refresh, stop }: Readonly<Record<'refresh' | 'stop', () => void>>): () => void {
  const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;
  let isStopped = false;
  const handle = (signal: unknown): void => {
    if (signal === 'SIGHUP') refresh();
    else if (!isStopped) {
      isStopped = true;
      stop();
    }
  };
  for (const signal of signals) process.on(signal, handle);
  interrupted.addEventListener('abort', () => handle(interrupted.reason));
  if (interrupted.aborted) handle(interrupted.reason);
  return () => {
    for (const signal of signals) process.off(signal, handle);
  };
}
