/** A stream on the simulated network. One chunk is in flight at a time: the next is sent once the receiver has taken it. */
import { PeerError, type RemotePeer } from '../../server/peers/types.ts';
import type { Link, SimNetwork } from './network.ts';
import type { SimTransport } from './transport.ts';

type Part = { readonly kind: 'chunk'; readonly bytes: Uint8Array } | { readonly kind: 'end' } | { readonly kind: 'broken' };

const streamCutError = (): PeerError => new PeerError('outcome-unknown', 'cut', 'the stream was cut');

/** A queue of parts that the receiver awaits in order. */
class Inbox implements AsyncIterable<Uint8Array> {
  readonly #parts: Part[] = [];
  readonly #onTaken: () => void;
  #waiting: ((part: Part) => void) | null = null;

  constructor(onTaken: () => void) {
    this.#onTaken = onTaken;
  }

  put(part: Part): void {
    const waiting = this.#waiting;
    this.#waiting = null;
    if (waiting === null) this.#parts.push(part);
    else waiting(part);
  }

  #take(): Promise<Part> {
    const part = this.#parts.shift();
    if (part !== undefined) return Promise.resolve(part);
    return new Promise((resolve) => {
      this.#waiting = resolve;
    });
  }

  async *[Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    for (;;) {
      const part = await this.#take();
      if (part.kind === 'end') return;
      if (part.kind === 'broken') throw streamCutError();
      yield part.bytes;
      this.#onTaken();
    }
  }
}

/** Both ends of one stream. */
export class SimStream {
  readonly #network: SimNetwork;
  readonly #link: Link;
  readonly #sender: SimTransport;
  readonly #meta: Uint8Array;
  readonly #aborter = new AbortController();
  readonly #inbox: Inbox;
  readonly #receiver: SimTransport;
  #opened = false;
  #failure: Error | null = null;
  #response: Uint8Array | null = null;
  /** Wakes the sender, which waits to send the next chunk or for the response. */
  #wake: (() => void) | null = null;
  #canSend = true;

  constructor(network: SimNetwork, link: Link, sender: SimTransport, meta: Uint8Array) {
    this.#network = network;
    this.#link = link;
    this.#sender = sender;
    this.#meta = meta.slice();
    this.#receiver = link.sides[0] === sender ? link.sides[1] : link.sides[0];
    this.#inbox = new Inbox(() => this.#sendBack(() => (this.#canSend = true)));
  }

  /** Resolves when the receiver has taken the chunk. @throws PeerError */
  async send(chunk: Uint8Array): Promise<void> {
    this.#canSend = false;
    this.#forward({ kind: 'chunk', bytes: chunk });
    await this.#until(() => this.#canSend || this.#response !== null);
  }

  /** @returns the receiver's response @throws PeerError */
  async finish(): Promise<Uint8Array> {
    this.#forward({ kind: 'end' });
    await this.#until(() => this.#response !== null);
    return this.#response ?? new Uint8Array(0);
  }

  /** Ends both sides. */
  fail(error: Error): void {
    this.#failure ??= error;
    this.#aborter.abort();
    this.#wake?.();
    this.#network.scheduler.after(0, this.#receiver.lifeline, () => this.#inbox.put({ kind: 'broken' }));
  }

  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      if (this.#failure !== null) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.#failure !== null) throw this.#failure;
  }

  #forward(part: Part): void {
    this.#network.sendReliable(this.#link, this.#sender, (receiver) => {
      this.#open(receiver);
      this.#inbox.put(part);
    });
  }

  #open(receiver: SimTransport): void {
    if (this.#opened) return;
    this.#opened = true;
    const from = this.#link.remote.get(receiver);
    if (from === undefined) return;
    void this.#serve(receiver, from);
  }

  async #serve(receiver: SimTransport, from: RemotePeer): Promise<void> {
    const unwatch = receiver.whileUp(this.#link, () => this.fail(streamCutError()));
    try {
      const response = await receiver.handlers.onStream(
        from,
        { meta: this.#meta, chunks: this.#inbox },
        { timeoutMs: null, signal: this.#aborter.signal },
      );
      this.#sendBack(() => (this.#response = response));
    } catch (error) {
      this.#sendBack(() => (this.#failure ??= new PeerError('remote', 'internal', String(error))));
    } finally {
      unwatch();
    }
  }

  /** From the receiver to the sender. */
  #sendBack(change: () => void): void {
    this.#network.sendReliable(this.#link, this.#receiver, () => {
      change();
      this.#wake?.();
    });
  }
}
