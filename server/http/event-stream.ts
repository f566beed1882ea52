/**
 * Writes event streams and long exports. Nothing is produced faster than the client takes it, so a slow client needs one bounded
 * buffer. A client that stalls is cut off, and can resume from the last event id that it saw.
 */
import type { ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { onAbort } from '../../lib/kernel/on-abort.ts';
import type { EventSink, EventStream, Frames } from '../services/streams/stream-event.ts';
import { STREAM_STALL_MS_MAX } from './limits.ts';

/** Time after which a client reconnects. */
const RECONNECT_MS = 1_000;
const OPENING_FRAMES: Frames = { bytes: Buffer.from(`retry: ${RECONNECT_MS}\n\n`), id: undefined };

/** Waits until the response accepts more data. False if it is closed or stalls for too long. */
async function waitForDrain(response: ServerResponse, stallMs: number): Promise<boolean> {
  if (response.destroyed) return false;
  return new Promise<boolean>((resolve) => {
    const timer = setTimeout(() => done(false), stallMs);
    const onDrain = (): void => done(true);
    const onClose = (): void => done(false);
    function done(isWritable: boolean): void {
      clearTimeout(timer);
      response.off('drain', onDrain);
      response.off('close', onClose);
      resolve(isWritable);
    }
    response.once('drain', onDrain);
    response.once('close', onClose);
  });
}

/** Size of the pieces in which large chunks are written. A client that takes one piece within the stall limit is slow, not stalled. */
const PIECE_BYTES = 16 * 1024;

function* piecesOf(chunk: string | Uint8Array): Generator<string | Uint8Array> {
  if (chunk.length <= PIECE_BYTES) {
    yield chunk;
    return;
  }
  const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : chunk;
  for (let start = 0; start < bytes.byteLength; start += PIECE_BYTES) yield bytes.subarray(start, start + PIECE_BYTES);
}

/** Writes all of `chunks` and ends the response. Ends early if the client disconnects or stalls. */
export async function pumpStream(
  response: ServerResponse,
  chunks: AsyncIterable<string | Uint8Array> | Iterable<string | Uint8Array>,
  stallMs = STREAM_STALL_MS_MAX,
): Promise<'ended' | 'cut'> {
  for await (const chunk of chunks) {
    for (const piece of piecesOf(chunk)) {
      if (response.destroyed) return 'cut';
      if (!response.write(piece) && !(await waitForDrain(response, stallMs))) {
        response.destroy();
        return 'cut';
      }
    }
  }
  response.end();
  return 'ended';
}

/** Frames as chunks of HTTP/1.1. */
const chunkCache = new WeakMap<Frames, Buffer>();

function chunkOf(frames: Frames): Buffer {
  let chunk = chunkCache.get(frames);
  if (chunk === undefined) {
    chunk = Buffer.concat([Buffer.from(`${frames.bytes.length.toString(16)}\r\n`), frames.bytes, Buffer.from('\r\n')]);
    chunkCache.set(frames, chunk);
  }
  return chunk;
}

class ResponseSink implements EventSink {
  isClosed = false;
  readonly #response: ServerResponse;
  readonly #stallMs: number;
  #listeners: readonly (() => void)[] = [];
  /** Resolves when everything that waits has been written; null if nothing does. */
  #flushing: Promise<void> | null = null;

  constructor(response: ServerResponse, stallMs: number) {
    this.#response = response;
    this.#stallMs = stallMs;
    if (response.destroyed) this.isClosed = true;
    else response.on('close', () => this.close());
  }

  get isBusy(): boolean {
    return this.#flushing !== null;
  }

  write(frames: Frames): void {
    if (this.isClosed || (this.#flushing === null && this.#writeAtOnce(frames))) return;
    const flushing = this.#flush(this.#flushing, frames).finally(() => {
      if (this.#flushing === flushing) this.#flushing = null;
    });
    this.#flushing = flushing;
  }

  /** Writes to an idle socket directly. The response would frame the same bytes again for every stream, in four buffers. */
  #writeAtOnce(frames: Frames): boolean {
    const { socket, chunkedEncoding, writableLength } = this.#response;
    if (!(socket instanceof Socket) || !chunkedEncoding || socket.writableLength + frames.bytes.length >= PIECE_BYTES) return false;
    // Node.js 26 buffers writes in the response, which these frames must not overtake.
    if (writableLength > socket.writableLength) return false;
    if (socket.writable) socket.write(chunkOf(frames));
    return true;
  }

  async #flush(previousFlush: Promise<void> | null, { bytes }: Frames): Promise<void> {
    if (previousFlush !== null) await previousFlush;
    for (const piece of piecesOf(bytes)) {
      if (this.isClosed) return;
      if (this.#response.write(piece) || (await waitForDrain(this.#response, this.#stallMs))) continue;
      this.#response.destroy();
      this.close();
    }
  }

  async flushed(): Promise<void> {
    while (this.#flushing !== null) await this.#flushing;
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    for (const listener of this.#listeners) listener();
  }

  onClose(listener: () => void): void {
    if (this.isClosed) listener();
    else this.#listeners = this.#listeners.concat(listener);
  }
}

/** Runs an event stream and ends the response. It ends early if the client disconnects or stalls, or when `stopSignal` aborts. */
export async function sendEvents(
  response: ServerResponse,
  events: EventStream,
  stopSignal: AbortSignal,
  stallMs = STREAM_STALL_MS_MAX,
): Promise<void> {
  const sink = new ResponseSink(response, stallMs);
  sink.onClose(onAbort(stopSignal, () => sink.close()));
  try {
    sink.write(OPENING_FRAMES);
    await events(sink);
  } finally {
    sink.close();
  }
  if (!response.destroyed) response.end();
}

/** Encodes values as lines of JSON (`application/x-ndjson`), several to a chunk. */
export async function* encodeLines(lines: AsyncIterable<unknown>): AsyncGenerator<string> {
  let chunk = '';
  for await (const line of lines) {
    chunk += `${JSON.stringify(line)}\n`;
    if (chunk.length < 16_384) continue;
    yield chunk;
    chunk = '';
  }
  if (chunk !== '') yield chunk;
}
