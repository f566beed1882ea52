/**
 * Serves the requests of one event loop iteration together, after all of them are parsed. Running each stage for many requests in a row
 * takes less CPU time than alternating between the kernel, the parser and the API.
 *
 * It also keeps a busy server from starving new connections. libuv accepts one connection per iteration, so a burst of them would wait for
 * one batch each. A batch is therefore postponed while connections keep arriving.
 *
 * A client may half-close behind its request, upon which Node.js ends the connection. The response has to be written before that is read.
 */
import type { Readable } from 'node:stream';
import { TLSSocket } from 'node:tls';

/** Most connections that are accepted while a batch waits. */
export const ACCEPTS_MAX = 256;

export class RequestBatches {
  #batch: (() => void)[] = [];
  /** Number of connections since the last batch. */
  #accepted = 0;
  /** Connections of the requests that were added in this iteration. */
  #added: Readable[] = [];
  /** Connections that are not read while their batch is postponed. */
  readonly #paused: Readable[] = [];
  /** TLS connections whose first requests have been served. */
  readonly #established = new WeakSet();

  /** To be called for each new connection. */
  accepted(): void {
    this.#accepted += 1;
  }

  /**
   * Serves a request with the next batch, in the order of arrival. The first requests of a TLS connection are served at once, because
   * its end can arrive in the same read.
   */
  add(connection: Readable, serve: () => void): void {
    if (connection instanceof TLSSocket && !this.#established.has(connection)) {
      setImmediate(() => this.#established.add(connection));
      return serve();
    }
    this.#added.push(connection);
    if (this.#batch.push(serve) === 1) this.#afterIteration(0);
  }

  #afterIteration(acceptedBefore: number): void {
    setImmediate(() => {
      const added = this.#added;
      this.#added = [];
      if (this.#accepted > acceptedBefore && this.#accepted < ACCEPTS_MAX) {
        for (const connection of added) if (!connection.isPaused()) this.#paused.push(connection.pause());
        return this.#afterIteration(this.#accepted);
      }
      for (const connection of this.#paused.splice(0)) connection.resume();
      const batch = this.#batch;
      this.#batch = [];
      this.#accepted = 0;
      for (const serve of batch) serve();
    });
  }
}
