/** Collects when API keys were last used. The times are written together now and then, so that no use needs its own write. */
import type { MonotonicMs, WallMs } from '../clock/clock.ts';

/** Minimum time between two written uses of a key. */
const WRITTEN_AGAIN_AFTER_MS = 10 * 60_000;
const USES_MAX = 1_000;

export interface KeyUse {
  readonly id: string;
  readonly atMs: number;
}

export class KeyUsage {
  readonly #wallMs: () => WallMs;
  readonly #monotonicMs: () => MonotonicMs;
  readonly #pendingUses = new Map<string, number>();
  readonly #writtenAtMs = new Map<string, number>();

  constructor(wallMs: () => WallMs, monotonicMs: () => MonotonicMs) {
    this.#wallMs = wallMs;
    this.#monotonicMs = monotonicMs;
  }

  record(id: string): void {
    if (this.#pendingUses.size < USES_MAX || this.#pendingUses.has(id)) this.#pendingUses.set(id, this.#wallMs());
  }

  /** Uses that should be written now. Each is returned once. */
  takeDue(): readonly KeyUse[] {
    const nowMs = this.#monotonicMs();
    const due: KeyUse[] = [];
    for (const [id, atMs] of this.#pendingUses) {
      if (nowMs - (this.#writtenAtMs.get(id) ?? -Infinity) < WRITTEN_AGAIN_AFTER_MS) continue;
      due.push({ id, atMs });
      this.#pendingUses.delete(id);
      this.#writtenAtMs.set(id, nowMs);
    }
    return due;
  }
}
