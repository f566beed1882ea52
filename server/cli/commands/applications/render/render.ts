import { flagOption, textOption } from '../../../arguments.ts';
import { EXIT, UsageError } from '../../../exit.ts';
import { durationOption, openSettings } from '../subscription/open-settings.ts';
import { unifiedDiff } from '../../../line-diff.ts';
import { currentText, modeOption } from '../../../output-file.ts';
import { Renderer } from './renderer.ts';
import { commandRunner, healthCheck } from './run-command.ts';
import { changedFiles, parseTargets, renderTargets, STDOUT } from './target.ts';
import { validatorOf } from './validate.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import type { Run } from '../../../declaration.ts';
import type { RendererOptions } from './renderer.ts';
import type { Target } from './target.ts';

/** Writes files from templates, now and whenever their entries change. */
export async function render(run: Run, texts: readonly string[]): Promise<number> {
  const { io } = run;
  const targets = parseTargets(texts, io.cwd);
  const prints = targets.some(({ file }) => file === STDOUT);
  const check = flagOption(run, 'check');
  if (check && flagOption(run, 'once')) throw new UsageError('--check reads once by itself, and writes nothing');
  if (check && prints) throw new UsageError('--check compares files, so it cannot be used with TEMPLATE:-');
  const once = check || prints || flagOption(run, 'once');
  const stopping = new AbortController();
  const options = rendererOptions(run, targets, once ? io.interrupted : stopping.signal, prints);
  const source = await openSettings(run, {
    consumer: targets.map(({ file }) => file),
    once,
    live: check,
    healthy: healthCheck(run, options.signal, options.onNotice),
    onNotice: options.onNotice,
  });
  try {
    if (check) return await printChanges(source, options);
    const renderer = new Renderer(source, options);
    if (once) return (await renderer.once()) ? EXIT.ok : EXIT.other;
    await untilStopped(renderer, io.interrupted, stopping);
    await source.leave();
    // Once this process has exited, nothing would roll a candidate back.
    const first = renderer.fallback;
    if (first === null) return EXIT.ok;
    const restorer = new Renderer({ ...source, first }, rendererOptions(run, targets, new AbortController().signal, false));
    return (await restorer.once()) ? EXIT.ok : EXIT.other;
  } finally {
    await source.close();
  }
}

function rendererOptions(run: Run, targets: readonly Target[], signal: AbortSignal, prints: boolean): RendererOptions {
  const { io } = run;
  const runCommand = commandRunner(run, signal, prints ? 'stderr' : 'stdout');
  return {
    targets,
    settleMs: durationOption(run, 'settle', 250),
    splayMs: durationOption(run, 'splay', 0),
    place: { mode: modeOption(textOption(run, 'mode')), inPlace: flagOption(run, 'inPlace') },
    runCommand,
    validate: validatorOf(run, targets, runCommand),
    print: async (text) => io.stdout.write(text),
    onNotice: (text) => void io.stderr.write(`confman: ${text}\n`).catch(() => undefined),
    signal,
  };
}

async function printChanges({ first }: OpenSettings, { targets, print, validate }: RendererOptions): Promise<number> {
  const changed = changedFiles(renderTargets(targets, first).files);
  for (const { file, text } of changed) await print(`--- ${file}\n+++ ${file}\n${unifiedDiff(currentText(file) ?? '', text)}`);
  await validate(changed);
  return changed.length === 0 ? EXIT.ok : EXIT.other;
}

/** SIGHUP renders again. It also aborts `interrupted`, which fires only once, so the other signals need listeners of their own. */
async function untilStopped(renderer: Renderer, interrupted: AbortSignal, stopping: AbortController): Promise<void> {
  const signals = ['SIGHUP', 'SIGINT', 'SIGTERM'] as const;
  const handle = (signal: unknown): void => (signal === 'SIGHUP' ? renderer.reload() : stopping.abort());
  for (const signal of signals) process.on(signal, handle);
  interrupted.addEventListener('abort', () => handle(interrupted.reason));
  if (interrupted.aborted) handle(interrupted.reason);
  try {
    await renderer.follow();
  } finally {
    for (const signal of signals) process.off(signal, handle);
  }
}
