/**
 * Sends the cluster status to all open consoles. It is collected once per interval, however many consoles there are, and not at all if
 * there is none.
 */
import type { ClusterStatus, Warning } from '../../../lib/contract/cluster.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine } from '../../engine/types.ts';

const POLL_MS = 500;
/** Interval at which an unchanged status is sent again, so that the ages on the screen stay true. */
const REPEAT_MS = 1_000;

type Listener = (status: ClusterStatus) => void;

export class StatusFeed {
  readonly #engine: Engine;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #warnings: () => readonly Warning[];
  readonly #listeners = new Set<Listener>();
  #timer: NodeJS.Timeout | null = null;
  #isPolling = false;
  #lastSent: { readonly text: string; readonly atMs: number } | null = null;

  /** @param warnings returns the reasons that only the API can find, which leave the verdict as it is */
  constructor(engine: Engine, monotonicMs: () => MonotonicMs, warnings: () => readonly Warning[]) {
    this.#warnings = warnings;
    this.#engine = engine;
    this.#monotonicMs = monotonicMs;
  }

  /** The status as users see it. */
  async current(): Promise<ClusterStatus> {
    const status = await this.#engine.status();
    return { ...status, cluster: { ...status.cluster, reasons: [...status.cluster.reasons, ...this.#warnings()] } };
  }

  subscribe(listener: Listener): () => void {
    this.#listeners.add(listener);
    // A new listener needs a status at once. The others get the same one.
    this.#lastSent = null;
    void this.#poll();
    this.#timer ??= setInterval(() => void this.#poll(), POLL_MS);
    return () => {
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0 || this.#timer === null) return;
      clearInterval(this.#timer);
      this.#timer = null;
    };
  }

  async #poll(): Promise<void> {
    if (this.#isPolling) return;
    this.#isPolling = true;
    try {
      const status = await this.current();
      const text = JSON.stringify(status);
      const nowMs = this.#monotonicMs();
      if (this.#lastSent !== null && this.#lastSent.text === text && nowMs - this.#lastSent.atMs < REPEAT_MS) return;
      this.#lastSent = { text, atMs: nowMs };
      for (const listener of this.#listeners) listener(status);
    } catch {
      // A stopping node no longer reports its status, and its streams end with it.
    } finally {
      this.#isPolling = false;
    }
  }
}
