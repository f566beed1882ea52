import { backoffMs } from '../../lib/kernel/backoff.ts';
import type { PeerLimits, Timers } from './types.ts';

/** Outcome of one attempt to connect. */
export type DialOutcome = 'connected' | 'failed' | 'refused';

/** Pauses before the hurried attempts. The port of a dying process may accept for a moment after its connections have closed. */
const HURRIED_PAUSES_MS: readonly number[] = [0, 10, 30];

export interface DiallerOptions {
  readonly timers: Timers;
  readonly random: () => number;
  readonly limits: PeerLimits;
  /** Extra pause before each attempt. The peer with the higher name has one, so that both seldom dial at the same time. */
  readonly headStartMs: number;
  /** Whether the first attempts after a lost connection skip backoff and head start. */
  readonly hurries?: boolean;
  /** Makes one attempt and calls `done` once. The returned function gives the attempt up, and `done` is not called then. */
  readonly dial: (done: (outcome: DialOutcome) => void) => () => void;
}

/** Keeps trying to connect for as long as a connection is wanted, with growing pauses. */
export class Dialler {
  readonly #options: DiallerOptions;
  #isActive = false;
  /** Number of attempts since the last success. */
  #attempts = 0;
  #hurriedPausesMs: number[] = [];
  #timer: unknown = null;
  #cancel: (() => void) | null = null;

  constructor(options: DiallerOptions) {
    this.#options = options;
  }

  /** Starts trying, because a connection is missing. */
  start(): void {
    this.#isActive = true;
    if (this.#timer === null && this.#cancel === null) this.#schedule();
  }

  /**
   * Stops trying, because there is a connection or none is wanted. An attempt under way continues, because the other side may have chosen
   * that connection.
   */
  pause(): void {
    this.#isActive = false;
    this.#hurriedPausesMs = [];
    this.#options.timers.clearTimeout(this.#timer);
    this.#timer = null;
  }

  /** Resets the backoff if the lost connection had lasted for a while. One that ended at once is never hurried, so there is no busy loop. */
  onConnectionLost(lastedMs: number): void {
    const { limits, hurries = false } = this.#options;
    if (lastedMs >= limits.reconnectMsMax) this.#attempts = 1;
    if (hurries && lastedMs >= limits.reconnectMsMin) this.#hurriedPausesMs = [...HURRIED_PAUSES_MS];
  }

  /** Tries again now, because the reason for earlier failures is gone. */
  retryNow(): void {
    this.#attempts = 0;
    if (!this.#isActive || this.#cancel !== null) return;
    this.pause();
    this.start();
  }

  stop(): void {
    this.pause();
    this.#cancel?.();
    this.#cancel = null;
  }

  #schedule(): void {
    const { timers, limits, random, headStartMs } = this.#options;
    const pauseMsMax = backoffMs(this.#attempts - 1, limits.reconnectMsMin, limits.reconnectMsMax);
    const pauseMs = this.#attempts === 0 ? 0 : pauseMsMax * (0.5 + random() / 2);
    const hurriedPauseMs = this.#hurriedPausesMs.shift();
    const attempt = (): void => {
      this.#timer = null;
      if (hurriedPauseMs === undefined) this.#attempts = Math.min(this.#attempts + 1, 30);
      this.#dial();
    };
    this.#timer = timers.setTimeout(attempt, hurriedPauseMs ?? headStartMs + pauseMs);
  }

  #dial(): void {
    let isDone = false;
    const cancel = this.#options.dial((outcome) => {
      isDone = true;
      this.#cancel = null;
      // A refusal lasts until somebody changes a setting or the cluster, so the next attempt can wait.
      if (outcome === 'refused') [this.#attempts, this.#hurriedPausesMs] = [30, []];
      if (this.#isActive && outcome !== 'connected') this.#schedule();
    });
    if (!isDone) this.#cancel = cancel;
  }
}
