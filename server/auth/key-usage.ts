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
  readonly #pendingUses = new Map<string, number>();
  readonly #writtenAtMs = new Map<string, number>();

  constructor(wallMs: () => WallMs) {
    this.#wallMs = wallMs;
  }

  record(id: string): void {
    if (this.#pendingUses.size < USES_MAX || this.#pendingUses.has(id)) this.#pendingUses.set(id, this.#wallMs());
  }

  /** Uses that should be written now. Each is returned once. */
  takeDue(): readonly KeyUse[] {
    const wallMs = this.#wallMs();
    const due: KeyUse[] = [];
    for (const [id, atMs] of this.#pendingUses) {
      if (wallMs - (this.#writtenAtMs.get(id) ?? -Infinity) < WRITTEN_AGAIN_AFTER_MS) continue;
      due.push({ id, atMs });
      this.#pendingUses.delete(id);
      this.#writtenAtMs.set(id, wallMs);
    }
    return due;
  }
}
