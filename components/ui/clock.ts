/**
 * Clocks of a page, one for each interval. All listeners of a clock are called together, so that no two parts of a page show different
 * times.
 */

type Listener = (nowMs: number) => void;

class Clock {
  readonly #everyMs: number;
  readonly #listeners = new Set<Listener>();
  #timers: { readonly first: ReturnType<typeof setTimeout>; readonly others: ReturnType<typeof setInterval> } | null = null;

  constructor(everyMs: number) {
    this.#everyMs = everyMs;
  }

  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    if (this.#timers !== null) clearTimeout(this.#timers.first);
    // A new listener is called soon, and together with the others.
    this.#timers = { first: setTimeout(this.#tick), others: this.#timers?.others ?? setInterval(this.#tick, this.#everyMs) };
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0 || this.#timers === null) return;
      clearTimeout(this.#timers.first);
      clearInterval(this.#timers.others);
      this.#timers = null;
    };
  }

  readonly #tick = (): void => {
    const nowMs = Date.now();
    for (const listener of this.#listeners) listener(nowMs);
  };
}

const clocks = new Map<number, Clock>();

/** Calls `listener` soon, and then every `everyMs`, until the returned function is called. */
export function listenToClock(everyMs: number, listener: Listener): () => void {
  const clock = clocks.get(everyMs) ?? new Clock(everyMs);
  clocks.set(everyMs, clock);
  return clock.listen(listener);
}
