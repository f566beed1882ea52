import { flagOption, textOption } from '../../../arguments.ts';
import { EXIT, explain, UsageError } from '../../../exit.ts';
import { modeOption } from '../../../output-file.ts';
import { type Variables, variablesIn } from '../probes/network.ts';
import { variablesOf } from '../run/environment.ts';
import { type OpenOptions, openSettings } from '../subscription/open-settings.ts';
import { serviceOfFiles } from '../subscription/service-name.ts';
import { awaitVerdict } from '../supervision/checks.ts';
import { type DesiredState, EMPTY_STATE, type Plan, withFailureSource, filesText } from '../supervision/desired.ts';
import { type Supervision, UNVERIFIED_RELOAD, supervisionOf } from '../supervision/options.ts';
import { firstDesired, lastKnownGood } from '../supervision/start.ts';
import { type RenderContext, follow, load } from './follow.ts';
import { RELOAD_URL, Reloader } from './reloader.ts';
import { childEnvironment, commandRunner, commandTimeoutMs } from './run-command.ts';
import { STDOUT, type Target, changedFiles, checksumVariable, parseTargets, renderTargets } from './target.ts';
import { type Validate, validatorOf } from './validate.ts';
import type { Run } from '../../../declaration.ts';

export interface Consumer extends Pick<OpenOptions, 'consumer' | 'service' | 'once'> {
  readonly targets: readonly Target[];
  readonly supervision: Supervision;
  /** Whether the caller sends the POST of `--reload-url`, which otherwise follows a change of a file. */
  readonly reloadsItself?: boolean;
}

/** Writes files from templates or as documents, now and whenever their entries change. */
export async function render(run: Run, texts: readonly string[]): Promise<number> {
  const { io } = run;
  const targets = await parseTargets(run, texts);
  if (targets.length === 0) throw new UsageError('name a template as TEMPLATE:FILE, or a file with --document');
  const usesStdout = targets.some(({ file }) => file === STDOUT);
  const isCheck = flagOption(run, 'check');
  if (isCheck && flagOption(run, 'once')) throw new UsageError('--check reads once by itself, and writes nothing');
  if (!isCheck && flagOption(run, 'exitCode')) throw new UsageError('--exit-code works only with --check');
  if (!isCheck && flagOption(run, 'reveal')) throw new UsageError('--reveal works only with --check');
  if (isCheck && usesStdout) throw new UsageError('--check compares files, so it cannot be used with the file "-"');
  const once = isCheck || usesStdout || flagOption(run, 'once');
  const supervision = supervisionOf(run, false);
  const { reloadUrl, checked } = supervision;
  const files = targets.map(({ file }) => file);
  return withRenderContext(
    run,
    { targets, supervision, consumer: files, service: serviceOfFiles(files), once },
    async (context, validate) => {
      if (isCheck) return (await import('./check.ts')).printChanges(run, targets, context.source.first, validate);
      if (once) return renderOnce(context, !usesStdout, io.interrupted);
      if (!checked && (reloadUrl !== null || targets.some(({ command }) => command !== null))) context.notice(UNVERIFIED_RELOAD);
      return follow(context, io.interrupted);
    },
  );
}

/** Subscribes to the namespaces for the time of `work`. */
export async function withRenderContext(
  run: Run,
  options: Consumer,
  work: (context: RenderContext, validate: Validate) => Promise<number>,
): Promise<number> {
  const { io } = run;
  const { targets, supervision, consumer, service, once } = options;
  const notice = (text: string): void => void io.stderr.write(`confman: ${text}\n`).catch(() => undefined);
  const { reloadUrl, checked } = supervision;
  const fileOptions = { mode: modeOption(textOption(run, 'mode')), inPlace: flagOption(run, 'inPlace') };
  let commandsAbort = new AbortController();
  const interruptCommands = (): void => {
    commandsAbort.abort();
    commandsAbort = new AbortController();
  };
  const signal = (): AbortSignal => (once ? io.interrupted : commandsAbort.signal);
  const runCommand = commandRunner(run, signal, targets.some(({ file }) => file === STDOUT) ? 'stderr' : 'stdout');
  const validate = validatorOf(run, targets, runCommand);
  const source = await openSettings(run, { consumer, service, once, live: flagOption(run, 'check'), checked, onNotice: notice });
  try {
    const variables = probeVariables(run);
    const reloader = new Reloader({
      targets,
      hasReloadUrl: reloadUrl !== null && options.reloadsItself !== true,
      fileOptions,
      saved: source.saved,
      runCommand: async (command, desired) =>
        command === RELOAD_URL && reloadUrl !== null
          ? reloadUrl({ variables: variables(desired), timeoutMs: commandTimeoutMs(run), signal: signal() })
          : runCommand(command, 'reload'),
      print: async (text) => io.stdout.writeExact(text),
      onNotice: notice,
    });
    return await work({ source, plan: planOf(targets, validate), supervision, reloader, variables, notice, interruptCommands }, validate);
  } finally {
    await source.close();
  }
}

function planOf(targets: readonly Target[], validate: Validate): Plan {
  return {
    prepare: async (settings, shouldValidate = true) => {
      const rendered = withFailureSource('template', () => renderTargets(targets, settings));
      if (shouldValidate) await validate(changedFiles(rendered.files));
      return { ...EMPTY_STATE, files: filesText(rendered), rendered, settings, keys: rendered.keys };
    },
    output: (settings) => filesText(renderTargets(targets, settings)),
    needsStart: () => false,
  };
}

/** Probes get only the entries that the options name, because a namespace for templates may be too large for an environment. */
function probeVariables(run: Run): (desired: DesiredState) => Variables {
  const base = childEnvironment(run);
  const names = ['healthCommand', 'healthHttp', 'healthTcp', 'reloadUrl'].flatMap((name) => variablesIn(textOption(run, name) ?? ''));
  const cache = new WeakMap<DesiredState, Variables>();
  return (desired) => {
    if (!cache.has(desired)) {
      const { variables } = variablesOf(desired.settings, { prefix: '', only: [], map: new Map(), keep: true }, base);
      const named = Object.entries(variables).filter(([name]) => names.includes(name));
      cache.set(desired, { ...base, ...Object.fromEntries(named), ...checksumVariable(desired.rendered) });
    }
    return cache.get(desired) ?? base;
  };
}

/** @param canRepeat whether the output can be written a second time */
async function renderOnce(context: RenderContext, canRepeat: boolean, interrupted: AbortSignal): Promise<number> {
  const { source, plan, supervision, variables, notice } = context;
  const knownGood = supervision.fallback ? await lastKnownGood(source, plan, true) : null;
  const desired = await firstDesired(source, plan, knownGood, notice).catch((error: unknown) =>
    notice(`nothing was written: ${explain(error)}`),
  );
  if (desired === undefined) return EXIT.other;
  const works = async (state: DesiredState): Promise<boolean> => {
    if (!(await load(state, context))) return false;
    const failure = await awaitVerdict({ ...supervision, variables: () => variables(state), onNotice: notice }, interrupted);
    if (failure !== null) notice(`the health check has not passed with the values that were written: ${failure}`);
    return failure === null;
  };
  if (await works(desired)) {
    if (desired.replaces === undefined) source.accept(desired);
    return EXIT.ok;
  }
  if (knownGood === null || knownGood.files === desired.files || !canRepeat || interrupted.aborted) return EXIT.other;
  notice('returning to the last known good values');
  return (await works(knownGood)) ? EXIT.ok : EXIT.other;
}
