/**
 * Limits DNS lookups. A process runs only two at once, and cannot cancel one. Hosts whose DNS hangs must leave one of the two to the
 * connections to peers and stores.
 */
import type { LookupAddress } from 'node:dns';
import { isIP } from 'node:net';

export type Addresses = readonly LookupAddress[];

export class Lookups {
  readonly #lookup: (host: string) => Promise<Addresses>;
  /** Unfinished lookups by host, which its requests share. */
  readonly #unfinished = new Map<string, Promise<Addresses>>();
  /** Settles when the queue is empty. */
  #queue: Promise<unknown> = Promise.resolve();
  /** Queued lookups by host, with the signals of the requests that wait for them. */
  readonly #queued = new Map<string, { readonly signals: AbortSignal[]; readonly result: Promise<Addresses> }>();

  constructor(lookup: (host: string) => Promise<Addresses>) {
    this.#lookup = lookup;
  }

  /** Resolves a host without waiting for other hosts. */
  resolveNow(host: string): Promise<Addresses> {
    const family = isIP(host);
    if (family !== 0) return Promise.resolve([{ address: host, family }]);
    const result = this.#unfinished.get(host) ?? this.#lookup(host).finally(() => this.#unfinished.delete(host));
    this.#unfinished.set(host, result);
    return result;
  }

  /** Resolves one host at a time. A host is skipped if all its requests have ended before its turn. */
  resolveQueued(host: string, signal: AbortSignal): Promise<Addresses> {
    if (isIP(host) !== 0 || this.#unfinished.has(host)) return this.resolveNow(host);
    const waiting = this.#queued.get(host);
    waiting?.signals.push(signal);
    if (waiting !== undefined) return waiting.result;
    const signals = [signal];
    const result = this.#queue.then(async () => {
      this.#queued.delete(host);
      if (signals.every(({ aborted }) => aborted)) signal.throwIfAborted();
      return this.resolveNow(host);
    });
    this.#queued.set(host, { signals, result });
    this.#queue = result.catch(() => null);
    return result;
  }
}
