import type { IncomingContext, Timers } from './types.ts';

/** Context for a handler. Its signal is made on first use, because most handlers answer before anybody could give up. */
export class LazyContext implements IncomingContext {
  readonly timeoutMs: number | null;
  readonly #timers: Timers;
  readonly #startedMs: number;
  #controller: AbortController | null = null;
  #timer: unknown = null;
  #abortError: Error | null = null;

  constructor(timers: Timers, timeoutMs: number | null) {
    this.#timers = timers;
    this.timeoutMs = timeoutMs;
    this.#startedMs = timers.now();
  }

  get signal(): AbortSignal {
    if (this.#controller === null) {
      this.#controller = new AbortController();
      if (this.#abortError !== null) this.#controller.abort(this.#abortError);
      else if (this.timeoutMs !== null)
        this.#timer = this.#timers.setTimeout(
          () => this.abort('timeout'),
          Math.max(0, this.#startedMs + this.timeoutMs - this.#timers.now()),
        );
    }
    return this.#controller.signal;
  }

  abort(reason: string): void {
    if (this.#abortError !== null) return;
    this.dispose();
    this.#abortError = new Error(`nobody waits for this answer any more: ${reason}`);
    this.#controller?.abort(this.#abortError);
  }

  /** Releases everything after the handler has finished. */
  dispose(): void {
    if (this.#timer !== null) this.#timers.clearTimeout(this.#timer);
    this.#timer = null;
  }
}
