/** Chooses the endpoint to ask: always the same one, until it fails. */

/** Time after a failure in which an endpoint is asked only if all others have failed as well. */
const coolDownMs = 5000;

export class Endpoints {
  readonly #urls: readonly string[];
  readonly #failedAtMs = new Map<string, number>();
  readonly #now: () => number;
  #current = 0;

  /** @param urls base URLs, at least one, with or without a trailing slash */
  constructor(urls: readonly string[], now: () => number) {
    this.#urls = [...new Set(urls.map((url) => url.replace(/\/+$/, '')))];
    this.#now = now;
  }

  get count(): number {
    return this.#urls.length;
  }

  current(): string {
    return this.#urls[this.#current] ?? '';
  }

  /**
   * Records that an endpoint has failed, and chooses another one: one without a recent failure, or else the one with the oldest failure.
   *
   * @param pick from 0 to below 1, chooses among those without a recent failure; 0 is the next in the list. Streams pass a random number,
   *   so that the subscribers of a failed node spread over all others
   */
  failed(url: string, pick = 0): void {
    const now = this.#now();
    this.#failedAtMs.set(url, now);
    // Another call may have chosen the next endpoint already.
    if (url !== this.current()) return;
    const order = this.#urls.map((_, step) => (this.#current + 1 + step) % this.#urls.length);
    const healthy = order.filter((at) => this.#failedAt(at) <= now - coolDownMs);
    this.#current =
      healthy[Math.floor(pick * healthy.length)] ??
      order.reduce((best, at) => (this.#failedAt(at) < this.#failedAt(best) ? at : best), this.#current);
  }

  succeeded(url: string): void {
    this.#failedAtMs.delete(url);
  }

  #failedAt(at: number): number {
    return this.#failedAtMs.get(this.#urls[at] ?? '') ?? Number.NEGATIVE_INFINITY;
  }
}
