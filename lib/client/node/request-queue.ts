/**
 * Limits the pending requests or handshakes to one origin. undici's own queue keeps aborted requests, and closes a connection for each of
 * them. After an outage, those handshakes would make further requests expire, so that a busy client never recovers.
 */
import { onAbort } from '../../kernel/on-abort.ts';

export class RequestQueue {
  readonly #waiting = new Set<() => void>();
  readonly #order: 'fifo' | 'lifo';
  #freeSlots: number;

  constructor(slots: number, order: 'fifo' | 'lifo' = 'fifo') {
    this.#order = order;
    this.#freeSlots = slots;
  }

  /** Calls `send` once a slot is free. A request whose signal aborts before that leaves the queue, and rejects. */
  async run<T>(signal: AbortSignal, send: () => Promise<T>): Promise<T> {
    if (this.#freeSlots > 0) this.#freeSlots--;
    else await this.#waitForSlot(signal);
    try {
      signal.throwIfAborted();
      return await send();
    } finally {
      const [next] = this.#order === 'fifo' ? this.#waiting : [...this.#waiting].slice(-1);
      if (next === undefined) this.#freeSlots++;
      else next();
    }
  }

  async #waitForSlot(signal: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      const grant = (): void => {
        this.#waiting.delete(grant);
        stopListening();
        resolve();
      };
      this.#waiting.add(grant);
      const stopListening = onAbort(signal, () => {
        this.#waiting.delete(grant);
        reject(signal.reason as Error);
      });
    });
  }
}
