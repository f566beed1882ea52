/** Carries out the effects of the supervisor, and reports the results to it. */
import { changedFiles, writeOutputFiles } from '../render/target.ts';
import { Program } from './program.ts';
import { begin, dueAtMs, step } from './supervisor.ts';
import type { OutputFileOptions } from '../../../output-file.ts';
import type { Rendered } from '../render/target.ts';
import type { Usage } from '../subscription/usage.ts';
import type { Variables } from './environment.ts';
import type { ProgramOptions } from './program.ts';
import type { Supervisor, SupervisorEffect, SupervisorEvent, SupervisorOptions, Wanted } from './supervisor.ts';

/** Settings that the program should have. */
export interface Desired extends Wanted, Usage, Pick<Variables, 'variables' | 'sources'> {
  readonly rendered: Rendered;
}

export interface DriverOptions extends SupervisorOptions {
  readonly program: Omit<ProgramOptions, 'onEnd'>;
  readonly place: OutputFileOptions;
  /** Signal that tells the program that its files have changed, if the supervisor has `signals` set. */
  readonly signal: NodeJS.Signals;
  readonly onNotice: (text: string) => void;
  /** Called when the program has proven to work with these values. */
  readonly onAccept: (usage: Usage) => void;
  /** Called when these values have failed. It concerns only the candidates among them. */
  readonly onReject: (settings: Usage['settings'], reason: 'exited' | 'invalid') => void;
}

/** Time before a failed write, for example on a full disk, is tried again. */
const writeAgainMs = 5000;

/** Returns the keys that have changed since the start and reach a signalled program only through its environment. */
function outdatedKeys(started: Desired, { sources, variables, rendered }: Desired): readonly string[] {
  const inFiles = new Set(rendered.keys);
  const changed = [...started.sources, ...sources].filter(([name]) => started.variables[name] !== variables[name]);
  return [...new Set(changed.map(([, key]) => key))].filter((key) => !inFiles.has('*') && !inFiles.has(key));
}

export class Driver {
  readonly #options: DriverOptions;
  readonly #exited: (status: number) => void;
  /** Resolves with the program's last exit code. */
  readonly exited: Promise<number>;
  #state: Supervisor<Desired>;
  /** What the running program was started with. */
  #started: Desired;
  #program: Program | null = null;
  #timer: NodeJS.Timeout | undefined;
  #writeTimer: NodeJS.Timeout | undefined;

  /** @throws Error if a file cannot be written; the program is not started then */
  constructor(desired: Desired, options: DriverOptions) {
    this.#options = options;
    let resolve = (_status: number): void => undefined;
    this.exited = new Promise((settle) => {
      resolve = settle;
    });
    this.#exited = resolve;
    writeOutputFiles(changedFiles(desired.rendered.files), options.place);
    const [state, effects] = begin(desired, performance.now(), options);
    this.#state = state;
    this.#started = desired;
    this.#carryOut(effects);
  }

  dispatch(event: SupervisorEvent<Desired>): void {
    const [state, effects] = step(this.#state, event, performance.now(), this.#options);
    this.#state = state;
    this.#carryOut(effects);
  }

  #carryOut(effects: readonly SupervisorEffect<Desired>[]): void {
    for (const effect of effects) this.#do(effect);
    clearTimeout(this.#timer);
    const due = dueAtMs(this.#state, this.#options);
    if (due === null) return;
    const look = (): void => {
      this.dispatch({ type: 'time' });
    };
    this.#timer = setTimeout(look, Math.max(0, due - performance.now()));
  }

  signal(signal: NodeJS.Signals): void {
    this.#program?.signal(signal);
  }

  #do(effect: SupervisorEffect<Desired>): void {
    switch (effect.type) {
      case 'start':
        this.#write(effect.wanted);
        this.#start(effect.wanted);
        return;
      case 'tell':
        if (this.#write(effect.wanted)) this.#program?.notify(this.#options.signal);
        return;
      case 'accept':
        this.#options.onAccept({
          ...effect.wanted,
          pinned: { settings: this.#started.settings, keys: outdatedKeys(this.#started, effect.wanted) },
        });
        return;
      case 'reject':
        this.#options.onReject(effect.wanted.settings, 'exited');
        return;
      case 'drain':
        void this.#waitUntilGone();
        return;
      case 'stop':
        this.#options.onNotice('values have changed: restarting the program');
        this.#program?.signal('SIGTERM');
        void this.#waitUntilGone();
        return;
      case 'kill':
        this.#options.onNotice('the program has not ended within the time that --grace allows, and is killed');
        this.#program?.signal('SIGKILL');
        return;
      case 'exit':
        clearTimeout(this.#writeTimer);
        this.#exited(effect.status);
    }
  }

  async #waitUntilGone(): Promise<void> {
    await this.#program?.gone();
    this.dispatch({ type: 'gone' });
  }

  #start(desired: Desired): void {
    const { program, onNotice } = this.#options;
    this.#started = desired;
    this.#program = new Program({
      ...program,
      env: { ...program.env, ...desired.variables },
      onEnd: (status, error) => {
        if (error !== null) onNotice(`${program.command[0] ?? ''} cannot be started: ${error.message}`);
        this.dispatch({ type: 'ended', status });
      },
    });
  }

  /**
   * Writes the changed files. @returns whether all are written; if not, the program continues with the old ones until a later attempt
   * succeeds
   */
  #write(desired: Desired): boolean {
    try {
      writeOutputFiles(changedFiles(desired.rendered.files), this.#options.place);
      return true;
    } catch (error) {
      this.#options.onNotice(error instanceof Error ? error.message : String(error));
      this.dispatch({ type: 'not-written' });
      this.#options.onReject(desired.settings, 'invalid');
      clearTimeout(this.#writeTimer);
      this.#writeTimer = setTimeout(() => {
        const { wants } = this.#state;
        if (this.#state.phase === 'running' && this.#write(wants)) this.dispatch({ type: 'wanted', wanted: wants, random: Math.random() });
      }, writeAgainMs);
      return false;
    }
  }
}
