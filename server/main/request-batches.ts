/**
 * Serves the requests of one event loop iteration together, after all of them are parsed. Running each stage for many requests in a row
 * takes less CPU time than alternating between the kernel, the parser and the API.
 *
 * It also keeps a busy server from starving new connections. libuv accepts one connection per iteration, so a burst of them would wait for
 * one batch each. A batch is therefore postponed while connections keep arriving.
 *
 * Event streams start last, a few with each batch. When a node dies, all its subscribers arrive at once, and must not hold up other requests.
 *
 * A client may half-close behind its request, upon which Node.js ends the connection. The response has to be written before that is read.
 */
import type { Readable } from 'node:stream';
import { TLSSocket } from 'node:tls';

/** Maximum number of connections that are accepted while a batch waits. */
export const ACCEPTS_MAX = 256;
/** Maximum number of event streams that start with one batch. */
export const STREAM_STARTS_MAX = 16;

export class RequestBatches {
  #batch: (() => void)[] = [];
  /** Requests for event streams by their connections, oldest first. */
  readonly #streams = new Map<Readable, () => void>();
  #isScheduled = false;
  /** Number of connections since the last batch. */
  #acceptedCount = 0;
  /** Connections of the requests that were added in this iteration. */
  #addedConnections: Readable[] = [];
  /** Connections that are not read while their batch is postponed. */
  readonly #pausedConnections: Readable[] = [];
  /** TLS connections whose first requests have been served. */
  readonly #servedTlsConnections = new WeakSet();

  /** To be called for each new connection. */
  countConnection(): void {
    this.#acceptedCount += 1;
  }

  /**
   * Serves a request with the next batch, in the order of arrival. The first requests of a TLS connection are served at once, because
   * its end can arrive in the same read.
   */
  add(connection: Readable, serve: () => void): void {
    if (connection instanceof TLSSocket && !this.#servedTlsConnections.has(connection)) {
      setImmediate(() => this.#servedTlsConnections.add(connection));
      return serve();
    }
    this.#addedConnections.push(connection);
    this.#batch.push(serve);
    this.#schedule();
  }

  /**
   * Serves a request for an event stream when its turn comes, unless its client has left by then. Only one per connection waits: Node.js
   * stops reading a connection when its responses pile up, but not when its requests do.
   */
  addStream(connection: Readable, serve: () => void): void {
    if (this.#streams.has(connection)) return this.add(connection, serve);
    this.#streams.set(connection, serve);
    this.#schedule();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#afterIteration(0);
  }

  #startStreams(): void {
    let started = 0;
    for (const [connection, serve] of this.#streams) {
      if (started === STREAM_STARTS_MAX) return this.#schedule();
      this.#streams.delete(connection);
      if (connection.destroyed) continue;
      started += 1;
      serve();
    }
  }

  #afterIteration(acceptedBefore: number): void {
    setImmediate(() => {
      const added = this.#addedConnections;
      this.#addedConnections = [];
      if (this.#acceptedCount > acceptedBefore && this.#acceptedCount < ACCEPTS_MAX) {
        for (const connection of added) if (!connection.isPaused()) this.#pausedConnections.push(connection.pause());
        return this.#afterIteration(this.#acceptedCount);
      }
      for (const connection of this.#pausedConnections.splice(0)) connection.resume();
      const batch = this.#batch;
      this.#batch = [];
      this.#acceptedCount = 0;
      this.#isScheduled = false;
      for (const serve of batch) serve();
      this.#startStreams();
    });
  }
}
