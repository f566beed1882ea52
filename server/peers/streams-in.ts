import { crc32c } from '@node-rs/crc32';
import {
  decodeId,
  decodeStreamChunk,
  decodeStreamEnd,
  decodeStreamOpen,
  encodeStreamCredit,
  encodeStreamResult,
  type Status,
  type StreamSum,
} from './bulk-frames.ts';
import { WireError } from './bytes.ts';
import type { Connection, ConnectionContext } from './connection.ts';
import type { Frame } from './frame.ts';
import { LazyContext } from './incoming-context.ts';
import { errorResponse } from './requests-in.ts';
import { PeerError, type PeerHandlers } from './types.ts';

/** Chunks of one stream between the network and its consumer. The sender gets credit only for consumed bytes, which bounds the queue. */
class ChunkQueue implements AsyncIterableIterator<Uint8Array> {
  readonly #onTaken: (bytes: number) => void;
  readonly #chunks: Uint8Array[] = [];
  #hasEnded = false;
  #error: PeerError | null = null;
  #wake: (() => void) | null = null;

  constructor(onTaken: (bytes: number) => void) {
    this.#onTaken = onTaken;
  }

  push(chunk: Uint8Array): void {
    if (this.#hasEnded) return;
    this.#chunks.push(chunk);
    this.#wakeUp();
  }

  end(): void {
    this.#hasEnded = true;
    this.#wakeUp();
  }

  fail(error: PeerError): void {
    this.#error ??= error;
    this.#wakeUp();
  }

  async next(): Promise<IteratorResult<Uint8Array>> {
    for (;;) {
      if (this.#error !== null) throw this.#error;
      const chunk = this.#chunks.shift();
      if (chunk !== undefined) {
        this.#onTaken(chunk.length);
        return { done: false, value: chunk };
      }
      if (this.#hasEnded) return { done: true, value: undefined };
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  /** Called when the consumer wants no more chunks. Its response then ends the stream. */
  return(): Promise<IteratorResult<Uint8Array>> {
    this.#chunks.length = 0;
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #wakeUp(): void {
    this.#wake?.();
    this.#wake = null;
  }
}

/** One incoming stream. */
interface StreamState {
  readonly queue: ChunkQueue;
  readonly context: LazyContext;
  /** Bytes that the sender may still send. */
  window: number;
  sum: StreamSum;
  ended: boolean;
}

/** Streams that arrive over one connection: checks them, hands them to the owner as fast as it takes them, and sends the response. */
export class IncomingStreams {
  readonly #context: ConnectionContext;
  readonly #connection: Connection;
  readonly #onStream: PeerHandlers['onStream'];
  readonly #streams = new Map<number, StreamState>();
  /** Number of running handlers, including those of cancelled streams. */
  #runningCount = 0;

  constructor(context: ConnectionContext, connection: Connection, onStream: PeerHandlers['onStream']) {
    this.#context = context;
    this.#connection = connection;
    this.#onStream = onStream;
  }

  /** @throws WireError */
  onOpen(frame: Frame): void {
    const { id, meta } = decodeStreamOpen(frame);
    const { limits, timers, clock } = this.#context;
    if (this.#streams.has(id)) throw new WireError('a stream begins twice');
    if (this.#runningCount >= limits.streamsMax) {
      this.#connection.write(encodeStreamResult(clock(), id, 'not-taken', Buffer.alloc(0)));
      return;
    }
    const queue = new ChunkQueue((bytes) => {
      if (this.#streams.get(id) !== incoming || incoming.ended) return;
      incoming.window += bytes;
      this.#connection.write(encodeStreamCredit(clock(), id, bytes));
    });
    const incoming: StreamState = {
      queue,
      context: new LazyContext(timers, null),
      window: limits.streamWindowBytes,
      sum: { chunks: 0, bytes: 0, crc: 0 },
      ended: false,
    };
    this.#streams.set(id, incoming);
    this.#runningCount += 1;
    void this.#handle(id, new Uint8Array(meta), incoming);
  }

  /** @throws WireError */
  onChunk(frame: Frame): void {
    const { id, number, part } = decodeStreamChunk(frame);
    const incoming = this.#streams.get(id);
    // The chunk was on its way when the response was sent.
    if (incoming === undefined) return;
    if (incoming.ended || number !== incoming.sum.chunks || part.length === 0)
      throw new WireError(`chunk ${number} of a stream where ${incoming.sum.chunks} belongs`);
    if (part.length > incoming.window) throw new WireError('a stream beyond its window');
    incoming.window -= part.length;
    incoming.sum = { chunks: number + 1, bytes: incoming.sum.bytes + part.length, crc: crc32c(part, incoming.sum.crc) };
    incoming.queue.push(new Uint8Array(part));
  }

  /** @throws WireError */
  onEnd(frame: Frame): void {
    const { id, sum } = decodeStreamEnd(frame);
    const incoming = this.#streams.get(id);
    if (incoming === undefined) return;
    const received = incoming.sum;
    if (sum.chunks !== received.chunks || sum.bytes !== received.bytes || sum.crc !== received.crc)
      throw new WireError(`a stream of ${sum.bytes} bytes arrived as ${received.bytes}, or damaged`);
    incoming.ended = true;
    incoming.queue.end();
  }

  /**
   * Ends a stream that the sender has given up.
   *
   * @throws WireError
   */
  onAbort(frame: Frame): void {
    const id = decodeId(frame);
    const incoming = this.#streams.get(id);
    if (incoming !== undefined) this.#break(id, incoming, 'aborted', 'given up by the sender');
  }

  /** Ends all streams, because the connection is gone. */
  close(reason: string): void {
    for (const [id, incoming] of this.#streams) this.#break(id, incoming, 'cut', `connection lost: ${reason}`);
  }

  #break(id: number, incoming: StreamState, code: string, text: string): void {
    this.#streams.delete(id);
    incoming.queue.fail(new PeerError('unreachable', code, `stream from ${this.#connection.remote.name}: ${text}`));
    incoming.context.abort(code);
  }

  async #handle(id: number, meta: Uint8Array, incoming: StreamState): Promise<void> {
    const { limits, log, clock } = this.#context;
    const { remote } = this.#connection;
    let status: Status = 'ok';
    let response: Uint8Array;
    try {
      response = await this.#onStream(remote, { meta, chunks: incoming.queue }, incoming.context);
    } catch (error) {
      status = 'error';
      // The stream broke, which is why its handler failed. Nobody needs to know.
      if (this.#streams.get(id) !== incoming) response = Buffer.alloc(0);
      else response = errorResponse(error, (text) => log('error', 'peer-stream-failed', { peer: remote.name, error: text }));
    }
    this.#runningCount -= 1;
    if (this.#streams.get(id) !== incoming) return;
    this.#streams.delete(id);
    if (response.length > limits.bulkChunkBytesMax) {
      log('error', 'peer-answer-too-large', { peer: remote.name, bytes: response.length });
      status = 'answer-lost';
      response = Buffer.alloc(0);
    }
    this.#connection.write(encodeStreamResult(clock(), id, status, response));
  }
}
