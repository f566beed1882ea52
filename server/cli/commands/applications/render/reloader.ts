/** Writes the files of `render`, and runs the commands that follow a change. One attempt runs at a time, so no file changes under a command. */
import { explain } from '../../../exit.ts';
import { STDOUT, type Target, changedFiles, writeOutputFiles } from './target.ts';
import type { OutputFileOptions } from '../../../output-file.ts';
import type { ActionFailure } from '../probes/network.ts';
import type { SavedState } from '../subscription/saved-state.ts';
import type { DesiredState } from '../supervision/desired.ts';

/** Stands for `--reload-url` among the commands. No command contains a NUL. */
export const RELOAD_URL = '\0reload-url';

export interface ReloaderOptions {
  readonly targets: readonly Target[];
  readonly hasReloadUrl: boolean;
  readonly fileOptions: OutputFileOptions;
  readonly saved: Pick<SavedState, 'isPending' | 'setPending'>;
  readonly runCommand: (command: string, desired: DesiredState) => Promise<ActionFailure | null>;
  readonly print: (text: string) => Promise<void>;
  readonly onNotice: (text: string) => void;
}

export class Reloader {
  readonly #options: ReloaderOptions;
  /** Commands that have not succeeded since their files changed. */
  readonly #pendingCommands: Set<string>;
  #lastAttempt: Promise<unknown> = Promise.resolve();
  #holdsCandidate = false;
  #attempts = 0;

  constructor(options: ReloaderOptions) {
    this.#options = options;
    const { targets, saved } = options;
    this.#pendingCommands = new Set(
      targets.flatMap((target) => this.#commandsOf(target).filter((command) => saved.isPending(target.file, command))),
    );
  }

  get isBusy(): boolean {
    return this.#attempts > 0;
  }

  async waitUntilIdle(): Promise<void> {
    while (this.isBusy) await this.#lastAttempt;
  }

  /** Resolves, once no attempt is running, with whether a file may contain the candidate of a rollout. */
  async holdsCandidate(): Promise<boolean> {
    await this.#lastAttempt;
    return this.#holdsCandidate;
  }

  /** Writes what has changed, and runs each pending command once. @returns the first failure */
  async attempt(desired: DesiredState, superseded?: AbortSignal): Promise<ActionFailure | null> {
    const attempt = this.#lastAttempt.then(async () =>
      superseded?.aborted === true ? null : ((await this.#write(desired)) ?? this.#run(desired, superseded)),
    );
    this.#lastAttempt = attempt;
    this.#attempts++;
    return attempt.finally(() => this.#attempts--);
  }

  async #write({ rendered, candidate }: DesiredState): Promise<ActionFailure | null> {
    const { fileOptions, saved, print, onNotice } = this.#options;
    this.#holdsCandidate ||= candidate !== undefined;
    try {
      for (const target of changedFiles(rendered.files)) {
        if (target.file === STDOUT) {
          await print(target.text);
          continue;
        }
        // The command is recorded as pending first, so that it runs at the next start if this process dies.
        for (const command of this.#commandsOf(target)) {
          saved.setPending(target.file, command, true);
          this.#pendingCommands.add(command);
        }
        writeOutputFiles([target], fileOptions);
        onNotice(`wrote ${target.file}`);
      }
    } catch (error) {
      return { failure: { source: 'template' }, text: explain(error) };
    }
    this.#holdsCandidate = candidate !== undefined;
    return null;
  }

  async #run(desired: DesiredState, superseded: AbortSignal | undefined): Promise<ActionFailure | null> {
    const { targets, saved, runCommand } = this.#options;
    const failures: ActionFailure[] = [];
    for (const command of new Set([...targets.flatMap((target) => target.command ?? []), RELOAD_URL])) {
      if (superseded?.aborted === true) return null;
      // A command may prepare what the reload loads.
      if (!this.#pendingCommands.has(command) || (command === RELOAD_URL && failures.length > 0)) continue;
      const failure = await runCommand(command, desired);
      if (failure === null) {
        this.#pendingCommands.delete(command);
        for (const target of targets) if (this.#commandsOf(target).includes(command)) saved.setPending(target.file, command, false);
      } else failures.push(failure);
    }
    return failures[0] === undefined ? null : { ...failures[0], text: failures.map(({ text }) => text).join('; ') };
  }

  #commandsOf({ command }: Target): readonly string[] {
    return [...(command === null ? [] : [command]), ...(this.#options.hasReloadUrl ? [RELOAD_URL] : [])];
  }
}
