/** Measures how late the ticks of the loop were during the last minute. */
export class Lateness {
  readonly #samplesMs: number[] = [];
  readonly #samplesMax = 600;

  add(lateMs: number): void {
    this.#samplesMs.push(Math.max(0, lateMs));
    if (this.#samplesMs.length > this.#samplesMax) this.#samplesMs.shift();
  }

  quantiles(): { readonly p99: number; readonly max: number } {
    const sorted = this.#samplesMs.toSorted((a, b) => a - b);
    const quantile = (part: number): number => sorted[Math.min(sorted.length - 1, Math.floor(part * sorted.length))] ?? 0;
    return { p99: quantile(0.99), max: quantile(1) };
  }
}
