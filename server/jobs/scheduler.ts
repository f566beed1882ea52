/** Runs one job for as long as a node's API runs: at the leader of `default` when its state has changed, and again while work is left. */
import { SYSTEM_TIMERS, type Timers } from '../engine/timers.ts';
import type { Engine } from '../engine/types.ts';

export interface Job {
  /** Whether this node leads `default`. */
  leads(): boolean;
  /** Makes one round. It is called on every node, so that a former leader can drop its work. @returns whether work is left */
  step(): Promise<boolean>;
}

/** Shortest interval between two rounds: the state of `default` changes with every write to it. */
const PAUSE_MS = 50;
/** Interval between two rounds while work is left. */
const BUSY_MS = 250;
/** Interval between two rounds when nothing is left to do. A new leader finds unfinished work this way, even if nothing changes. */
const IDLE_MS = 1_000;

export class JobScheduler {
  readonly #engine: Pick<Engine, 'onApplied' | 'onCommonApplied'>;
  readonly #job: Job;
  readonly #onFailure: (error: unknown) => void;
  readonly #timers: Timers;
  #cancelTimer: (() => void) | null = null;
  #unsubscribeCommon: (() => void) | null = null;
  #unsubscribeWrites: (() => void) | null = null;
  #isRunning = false;
  #hasChanged = false;
  /** Whether the last round has left work. */
  #hasWork = false;
  #isStopped = false;
  /** Failure of the last round; empty if it had none. A failure that repeats, as on a full disk, is reported once. */
  #failure = '';

  constructor(
    engine: Pick<Engine, 'onApplied' | 'onCommonApplied'>,
    job: Job,
    onFailure: (error: unknown) => void,
    timers = SYSTEM_TIMERS,
  ) {
    this.#engine = engine;
    this.#job = job;
    this.#onFailure = onFailure;
    this.#timers = timers;
  }

  start(): void {
    this.#schedule(PAUSE_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#cancelTimer?.();
  }

  /**
   * Listens for one change. The next round listens anew, so a change that follows at once neither wakes this thread nor delays the round.
   * Plain writes count only while work is left, because they give an idle job none.
   */
  #listen(): void {
    const onChange = (): void => {
      this.#unsubscribe();
      this.#hasChanged = true;
      if (!this.#isRunning) this.#schedule(PAUSE_MS);
    };
    this.#unsubscribeCommon ??= this.#engine.onCommonApplied('default', onChange);
    if (this.#hasWork) this.#unsubscribeWrites ??= this.#engine.onApplied('default', onChange);
  }

  #unsubscribe(): void {
    this.#unsubscribeCommon?.();
    this.#unsubscribeWrites?.();
    this.#unsubscribeCommon = null;
    this.#unsubscribeWrites = null;
  }

  #schedule(ms: number): void {
    if (this.#isStopped) return;
    this.#cancelTimer?.();
    this.#cancelTimer = this.#timers.after(ms, () => void this.#run());
  }

  async #run(): Promise<void> {
    if (this.#isRunning || this.#isStopped) return;
    this.#isRunning = true;
    this.#hasChanged = false;
    if (this.#job.leads()) this.#listen();
    let hasMoreWork = true;
    try {
      hasMoreWork = await this.#job.step();
      this.#failure = '';
    } catch (error) {
      if (!this.#isStopped && this.#failure !== String(error)) this.#onFailure(error);
      this.#failure = String(error);
    }
    this.#isRunning = false;
    this.#hasWork = hasMoreWork;
    if (this.#unsubscribeCommon !== null) this.#listen();
    this.#schedule(this.#hasChanged ? PAUSE_MS : hasMoreWork ? BUSY_MS : IDLE_MS);
  }
}
