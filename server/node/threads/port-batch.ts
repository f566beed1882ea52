import type { MessagePort } from 'node:worker_threads';

/**
 * Sends messages over a port, many in one post. A post costs about 80 µs, a further message in it almost nothing.
 *
 * Messages of one turn of the event loop share a post. If recent posts had several messages, the next one waits for one more turn. Callers
 * that were answered together ask again together, but not all in the same turn, and a request that went ahead would cost an append of its
 * own on every node.
 */
export class PortBatch<T> {
  readonly #port: Pick<MessagePort, 'postMessage'>;
  readonly #firstAtOnce: boolean;
  #queued: T[] = [];
  /** Number of messages in recent posts: that of the last one, or half of the value before if that is more. */
  #recentBatchSize = 0;
  /** Whether a message has left at once in this turn. */
  #isFirstSent = false;

  /**
   * @param firstAtOnce whether the first message of a turn is posted at once where posts have held one each. Nobody else waits then, and
   * its sender gets the response sooner.
   */
  constructor(port: Pick<MessagePort, 'postMessage'>, firstAtOnce = false) {
    this.#port = port;
    this.#firstAtOnce = firstAtOnce;
  }

  send(message: T): void {
    const queued = this.#queued;
    queued.push(message);
    if (queued.length > 1) return;
    if (this.#firstAtOnce && this.#recentBatchSize <= 1 && !this.#isFirstSent) {
      this.#isFirstSent = true;
      this.flush();
      setImmediate(() => {
        this.#isFirstSent = false;
      });
      return;
    }
    const flush = (): void => {
      // If the queue was flushed meanwhile, newer messages wait for a turn of their own.
      if (this.#queued === queued) this.flush();
    };
    setImmediate(this.#recentBatchSize > 1 ? () => setImmediate(flush) : flush);
  }

  /** Posts all queued messages once the pending promises have run, so that those which they send share the post. */
  flushSoon(): void {
    process.nextTick(() => this.flush());
  }

  /** Posts all queued messages at once. */
  flush(): void {
    if (this.#queued.length === 0) return;
    const queued = this.#queued;
    this.#queued = [];
    this.#recentBatchSize = Math.max(queued.length, this.#recentBatchSize / 2);
    this.#port.postMessage(queued);
  }
}
