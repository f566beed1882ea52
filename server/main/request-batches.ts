/**
 * Serves the requests of one event loop iteration together, after all of them are parsed. Running each stage for many requests in a row
 * takes less CPU time than alternating between the kernel, the parser and the API.
 *
 * It also keeps a busy server from starving new connections. libuv accepts one connection per iteration, so a burst of them would wait for
 * one batch each. A batch is therefore postponed while connections keep arriving.
 */

/** Most connections that are accepted while a batch waits. */
export const ACCEPTS_MAX = 128;

export class RequestBatches {
  #batch: (() => void)[] = [];
  /** Number of connections since the last batch. */
  #accepted = 0;
  /** Connections whose first requests have been served. */
  readonly #established = new WeakSet();

  /** To be called for each new connection. */
  accepted(): void {
    this.#accepted += 1;
  }

  /**
   * Serves a request with the next batch, in the order of arrival. The first requests of a connection are served at once: a one-shot client
   * may half-close behind them, upon which Node.js ends the connection.
   */
  add(connection: object, serve: () => void): void {
    if (!this.#established.has(connection)) {
      setImmediate(() => this.#established.add(connection));
      return serve();
    }
    if (this.#batch.push(serve) === 1) this.#afterIteration(0);
  }

  #afterIteration(acceptedBefore: number): void {
    setImmediate(() => {
      if (this.#accepted > acceptedBefore && this.#accepted < ACCEPTS_MAX) return this.#afterIteration(this.#accepted);
      const batch = this.#batch;
      this.#batch = [];
      this.#accepted = 0;
      for (const serve of batch) serve();
    });
  }
}
