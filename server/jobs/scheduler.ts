/**
 * Runs the driver of moves for as long as a node's API runs: at the leader of `default` when its state has changed, and again while anything
 * is left to do.
 */
import type { Engine } from '../engine/types.ts';
import type { ShardJob } from '../features/shards/job.ts';

/** Shortest interval between two checks for moves: the state of `default` changes with every write to it. */
const PAUSE_MS = 50;
/** Interval between two rounds while a step of a move waits to be retried. */
const AGAIN_MS = 250;
/** Interval between two rounds when nothing is left to do. A new leader finds unfinished moves this way, even if nothing changes. */
const IDLE_MS = 1_000;

export class JobScheduler {
  readonly #engine: Pick<Engine, 'onApplied'>;
  readonly #driver: Pick<ShardJob, 'leads' | 'step'>;
  readonly #onFailure: (error: unknown) => void;
  #timer: NodeJS.Timeout | null = null;
  #unsubscribe: (() => void) | null = null;
  #isRunning = false;
  #isWanted = false;
  #isStopped = false;
  /** Failure of the last round; empty if it had none. A failure that repeats, as on a full disk, is reported once. */
  #failure = '';

  constructor(engine: Pick<Engine, 'onApplied'>, driver: Pick<ShardJob, 'leads' | 'step'>, onFailure: (error: unknown) => void) {
    this.#engine = engine;
    this.#driver = driver;
    this.#onFailure = onFailure;
  }

  start(): void {
    this.#in(PAUSE_MS);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe?.();
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  /** Listens for one change. The next round listens anew, so a change that follows at once neither wakes this thread nor delays the round. */
  #listen(): void {
    this.#unsubscribe ??= this.#engine.onApplied('default', () => {
      this.#unsubscribe?.();
      this.#unsubscribe = null;
      this.#isWanted = true;
      if (!this.#isRunning) this.#in(PAUSE_MS);
    });
  }

  #in(ms: number): void {
    if (this.#isStopped) return;
    if (this.#timer !== null) clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#run(), ms);
    this.#timer.unref();
  }

  async #run(): Promise<void> {
    if (this.#isRunning || this.#isStopped) return;
    this.#isRunning = true;
    this.#isWanted = false;
    if (this.#driver.leads()) this.#listen();
    let isLeft = true;
    try {
      isLeft = await this.#driver.step();
      this.#failure = '';
    } catch (error) {
      if (!this.#isStopped && this.#failure !== String(error)) this.#onFailure(error);
      this.#failure = String(error);
    }
    this.#isRunning = false;
    this.#in(this.#isWanted ? PAUSE_MS : isLeft ? AGAIN_MS : IDLE_MS);
  }
}
