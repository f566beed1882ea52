/**
 * Keeps a busy server from starving new connections. libuv accepts one connection per iteration of the event loop, and an iteration serves
 * every ready request, so a burst of connections would wait for one full round each. While connections keep arriving, requests are
 * therefore held, which makes the iterations short.
 */

/** Most connections that are accepted before the held requests are served. */
export const ACCEPTS_MAX = 64;

export class AcceptFirst {
  /** Requests that wait for the end of a burst; null outside one. */
  #held: (() => void)[] | null = null;
  #accepted = 0;

  /** To be called for each new connection. */
  accepted(): void {
    this.#accepted += 1;
    if (this.#held !== null) return;
    this.#held = [];
    this.#afterIteration(0);
  }

  /** Serves a request now, or in the order of arrival when the burst has ended. */
  run(serve: () => void): void {
    if (this.#held === null) serve();
    else this.#held.push(serve);
  }

  #afterIteration(acceptedBefore: number): void {
    setImmediate(() => {
      if (this.#accepted > acceptedBefore && this.#accepted < ACCEPTS_MAX) return this.#afterIteration(this.#accepted);
      const held = this.#held ?? [];
      this.#held = null;
      this.#accepted = 0;
      for (const serve of held) serve();
    });
  }
}
