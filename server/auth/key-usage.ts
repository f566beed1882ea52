/** Collects when API keys were last used. The times are written together now and then, so that no use needs its own write. */
import type { WallMs } from '../clock/clock.ts';

/** Minimum time between two written uses of a key. */
const WRITTEN_AGAIN_AFTER_MS = 10 * 60_000;
const USES_MAX = 1_000;

export interface KeyUse {
  readonly id: string;
  readonly atMs: number;
}

export class KeyUsage {
  readonly #wallMs: () => WallMs;
  readonly #pending = new Map<string, number>();
  readonly #written = new Map<string, number>();

  constructor(wallMs: () => WallMs) {
    this.#wallMs = wallMs;
  }

  record(id: string): void {
    if (this.#pending.size < USES_MAX || this.#pending.has(id)) this.#pending.set(id, this.#wallMs());
  }

  /** Uses that should be written now. Each is returned once. */
  due(): readonly KeyUse[] {
    const wallMs = this.#wallMs();
    const due: KeyUse[] = [];
    for (const [id, atMs] of this.#pending) {
      if (wallMs - (this.#written.get(id) ?? -Infinity) < WRITTEN_AGAIN_AFTER_MS) continue;
      due.push({ id, atMs });
      this.#pending.delete(id);
      this.#written.set(id, wallMs);
    }
    return due;
  }
}
