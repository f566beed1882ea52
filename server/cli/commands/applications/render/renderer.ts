/** Keeps files up to date, and runs the commands that follow a change. One step runs at a time, so no file changes under a command. */
import { backoffMs } from '../../../../../lib/kernel/backoff.ts';
import { explain } from '../../../exit.ts';
import { debounce, settledAtMs } from '../subscription/debounce.ts';
import { emptyQueue, ended, enqueue, next, nextDueMs, pendingCommands } from './command-queue.ts';
import { changedFiles, writeOutputFiles, renderTargets, STDOUT } from './target.ts';
import type { OpenSettings } from '../subscription/open-settings.ts';
import type { DebounceOptions, Debounce } from '../subscription/debounce.ts';
import type { Usage } from '../subscription/usage.ts';
import type { CommandQueue } from './command-queue.ts';
import type { OutputFileOptions } from '../../../output-file.ts';
import type { RunCommand } from './run-command.ts';
import type { Target } from './target.ts';
import type { Validate } from './validate.ts';
import { hasCandidate, published, unusedCandidate } from '../subscription/candidates.ts';

export interface RendererOptions extends DebounceOptions {
  readonly targets: readonly Target[];
  readonly place: OutputFileOptions;
  readonly runCommand: RunCommand;
  readonly validate: Validate;
  readonly print: (text: string) => Promise<void>;
  readonly onNotice: (text: string) => void;
  readonly signal: AbortSignal;
}

/** Pauses before files that could not be validated or written are retried. */
const retryMsMin = 5000;
const retryMsMax = 60_000;

export class Renderer {
  readonly #source: OpenSettings;
  readonly #options: RendererOptions;
  #settings: Usage['settings'];
  /** What the files contain, until it is accepted. */
  #written: Usage | null = null;
  /** The latest published settings that could be written. */
  #published: Usage['settings'];
  #holdsCandidate = false;
  #settling: Debounce | null = null;
  #queue: CommandQueue = emptyQueue;
  /** Commands that wait for all files to be in place. */
  #owed: readonly string[];
  /** Time of the next rendering that no change has asked for. */
  #renderAtMs = 0;
  #failures = 0;
  #wake: (() => void) | null = null;

  constructor(source: OpenSettings, options: RendererOptions) {
    this.#source = source;
    this.#options = options;
    this.#settings = source.first;
    this.#published = source.first;
    this.#owed = options.targets.flatMap(({ file, command }) => (command !== null && source.saved.isOwed(file, command) ? [command] : []));
  }

  /** The settings to return to if the files hold the candidate of a rollout; otherwise null. */
  get fallback(): Usage['settings'] | null {
    return this.#holdsCandidate ? published(this.#settings) : null;
  }

  /** Renders the files now, and runs each command once. @returns whether everything has succeeded */
  async once(): Promise<boolean> {
    if (!(await this.#render())) return false;
    const nowMs = performance.now();
    for (let found = next(this.#queue, nowMs); found !== null; found = next(this.#queue, nowMs)) await this.#run(found);
    return pendingCommands(this.#queue).length === 0;
  }

  /** Renders the files now and after every change, until the signal aborts. */
  async follow(): Promise<void> {
    const { signal } = this.#options;
    signal.addEventListener('abort', () => this.#wake?.());
    this.#source.follow(['*'], (settings, urgent) => {
      if (urgent) this.#renderAtMs = 0;
      this.#settings = settings;
      this.#settling = debounce(this.#settling, performance.now(), this.#options, Math.random());
      this.#wake?.();
    });
    while (!signal.aborted) {
      const nowMs = performance.now();
      const renderAtMs = Math.min(this.#renderAtMs, this.#settling === null ? Infinity : settledAtMs(this.#settling, this.#options));
      if (renderAtMs <= nowMs) await this.#render();
      const found = next(this.#queue, performance.now());
      if (found !== null) await this.#run(found);
      else if (renderAtMs > nowMs) await this.#sleep(Math.min(renderAtMs, nextDueMs(this.#queue) ?? Infinity) - nowMs);
    }
  }

  /** Rereads the templates and renders at once. */
  reload(): void {
    this.#renderAtMs = 0;
    this.#wake?.();
  }

  async #sleep(ms: number): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
      timer = setTimeout(resolve, Math.max(1, Math.min(ms, retryMsMax)));
    });
    clearTimeout(timer);
  }

  /** @returns whether all files are up to date */
  async #render(settings: Usage['settings'] = this.#settings): Promise<boolean> {
    const { targets, place, validate, print, onNotice } = this.#options;
    [this.#settling, this.#renderAtMs] = [null, Infinity];
    const unused = unusedCandidate(settings, (some) => renderTargets(targets, some).files.map(({ text }) => text));
    if (unused !== undefined) {
      this.#source.decline([unused], 'unaffected');
      return false;
    }
    let stage: 'render' | 'validate' | 'write' = 'render';
    try {
      const { files, keys } = renderTargets(targets, settings);
      stage = 'validate';
      const changed = changedFiles(files);
      await validate(changed);
      stage = 'write';
      this.#written = null;
      this.#holdsCandidate ||= hasCandidate(settings);
      for (const target of changed) {
        const { file, command, text } = target;
        if (file === STDOUT) {
          await print(text);
          continue;
        }
        // The debt is recorded first, so that the command runs at the next start if this process dies.
        if (command !== null) this.#source.saved.setOwed(file, command, true);
        if (command !== null) this.#owed = [...new Set([...this.#owed, command])];
        writeOutputFiles([target], place);
        onNotice(`wrote ${file}`);
      }
      this.#written = { settings, keys };
      this.#holdsCandidate = hasCandidate(settings);
      if (!this.#holdsCandidate) this.#published = settings;
    } catch (error) {
      onNotice(`${stage === 'write' ? '' : 'nothing was written: '}${explain(error)}`);
      if (hasCandidate(settings)) this.#reject(settings, 'invalid');
      // A withdrawn candidate must not stay in the files because the published values have become unusable.
      else if (this.#holdsCandidate && settings !== this.#published) await this.#render(this.#published);
      const pauseMs = stage === 'render' ? Infinity : backoffMs(this.#failures++, retryMsMin, retryMsMax);
      this.#renderAtMs = Math.min(this.#renderAtMs, performance.now() + pauseMs);
      return false;
    }
    this.#queue = enqueue(this.#queue, this.#owed, performance.now());
    [this.#owed, this.#failures] = [[], 0];
    this.#acceptWhenDone();
    return true;
  }

  async #run([queue, command]: readonly [CommandQueue, string]): Promise<void> {
    const { runCommand, targets, onNotice } = this.#options;
    const fault = await runCommand(command);
    this.#queue = ended(queue, fault === null, performance.now());
    if (fault !== null) {
      onNotice(`${command}: ${fault}`);
      this.#reject(this.#written?.settings ?? [], 'command-failed');
    } else if (!this.#owed.includes(command))
      for (const target of targets) if (target.command === command) this.#source.saved.setOwed(target.file, command, false);
    this.#acceptWhenDone();
  }

  #reject(settings: Usage['settings'], reason: 'invalid' | 'command-failed'): void {
    // A command that the shutdown has interrupted says nothing about the candidate.
    if (!this.#options.signal.aborted) this.#source.decline(settings, reason);
  }

  #acceptWhenDone(): void {
    if (this.#written === null || pendingCommands(this.#queue).length > 0) return;
    this.#source.accept(this.#written);
    this.#written = null;
  }
}
