import type { Socket } from 'node:net';
import { ByteReader, ByteWriter, WireError } from './bytes.ts';
import { encodeFrame, type Frame, FrameReader } from './frame.ts';
import type { Channel } from './handshake.ts';
import { BULK_FRAME_BYTES_MAX } from './limits.ts';
import type { ClockValue, Log, PeerLimits, RemotePeer, Timers } from './types.ts';

/** Functions and limits that all connections of a transport share. */
export interface ConnectionContext {
  readonly timers: Timers;
  readonly limits: PeerLimits;
  readonly log: Log;
  readonly clock: () => ClockValue;
  onClock(from: RemotePeer, clock: ClockValue): void;
  /** Called when bytes arrive that cannot be decoded. */
  onInvalid(): void;
}

/** Facts about a socket that its handshake has established. */
export interface EstablishedSocket {
  readonly socket: Socket;
  readonly channel: Channel;
  readonly remote: RemotePeer;
  /** Session of the peer. A new one means that the peer was restarted. */
  readonly session: string;
  readonly dialledBy: 'us' | 'peer';
  /** Bytes that arrived after the handshake. */
  readonly rest: Buffer;
}

/**
 * One authenticated socket that sends and receives frames, and notices when the peer falls silent. Set `onFrame` and `onClosed`, then call
 * `open`.
 */
export class Connection {
  readonly channel: Channel;
  readonly remote: RemotePeer;
  readonly session: string;
  readonly dialledBy: 'us' | 'peer';
  readonly openedMs: number;
  /** Called for every frame except pings. A `WireError` that it throws closes the connection. */
  onFrame: (frame: Frame) => void = () => undefined;
  /** Called when there is room again after `queuedBytes` was high. */
  onDrain: () => void = () => undefined;
  onClosed: (reason: string) => void = () => undefined;

  readonly #context: ConnectionContext;
  readonly #socket: Socket;
  readonly #reader: FrameReader;
  #rest: Buffer;
  #isClosed = false;
  #lastHeardMs: number;
  #rttMs: number | null = null;
  #timer: unknown = null;
  /** Time at which this process last woke after having been stopped. Silence before that proves nothing. */
  #wokeMs: number;
  #checkedMs: number;
  #pingedMs = Number.NEGATIVE_INFINITY;

  constructor(context: ConnectionContext, established: EstablishedSocket) {
    this.#context = context;
    this.#socket = established.socket;
    this.channel = established.channel;
    this.remote = established.remote;
    this.session = established.session;
    this.dialledBy = established.dialledBy;
    this.#rest = established.rest;
    this.#reader = new FrameReader(this.channel === 'raft' ? context.limits.raftFrameBytesMax : BULK_FRAME_BYTES_MAX);
    this.openedMs = context.timers.now();
    this.#lastHeardMs = this.openedMs;
    this.#wokeMs = this.openedMs;
    this.#checkedMs = this.openedMs;
  }

  get closed(): boolean {
    return this.#isClosed;
  }

  get lastHeardMs(): number {
    return this.#lastHeardMs;
  }

  get rttMs(): number | null {
    return this.#rttMs;
  }

  /** Bytes that were written and are still waiting in this process. */
  get queuedBytes(): number {
    return this.#socket.writableLength;
  }

  open(): void {
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    this.#socket.on('drain', () => this.onDrain());
    this.#socket.on('error', (error) => this.close(`socket: ${error.message}`));
    this.#socket.on('end', () => this.close('ended by the peer'));
    this.#socket.on('close', () => this.close('socket closed'));
    this.#checkLiveness();
    const rest = this.#rest;
    this.#rest = Buffer.alloc(0);
    if (rest.length > 0) this.#receive(rest);
  }

  /** Writes bytes. All frames of one turn of the event loop are sent together. */
  write(bytes: Buffer): void {
    if (this.#isClosed) return;
    if (this.#socket.writableCorked === 0) {
      this.#socket.cork();
      process.nextTick(() => this.#socket.uncork());
    }
    this.#socket.write(bytes);
  }

  /** Sends bytes at once, together with what was written before in this turn. For callers that may keep the thread busy afterwards. */
  writeNow(bytes: Buffer): void {
    if (this.#isClosed) return;
    while (this.#socket.writableCorked > 0) this.#socket.uncork();
    this.#socket.write(bytes);
  }

  /** Closes the connection at once in both directions. */
  close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#context.timers.clearTimeout(this.#timer);
    this.#socket.destroy();
    this.onClosed(reason);
  }

  #receive(chunk: Buffer): void {
    if (this.#isClosed) return;
    this.#lastHeardMs = this.#context.timers.now();
    try {
      for (const frame of this.#reader.push(chunk)) {
        this.#dispatch(frame);
        if (this.#isClosed) return;
      }
    } catch (error) {
      if (!(error instanceof WireError)) throw error;
      this.#context.onInvalid();
      this.#context.log('error', 'peer-frame-invalid', { peer: this.remote.name, channel: this.channel, error: error.message });
      this.close(`invalid frame: ${error.message}`);
    }
  }

  #dispatch(frame: Frame): void {
    this.#context.onClock(this.remote, frame.clock);
    if (frame.kind === 'ping') {
      // The ping is returned unchanged, because only its sender knows what the bytes mean.
      if (frame.body.length !== 8) throw new WireError('a ping has eight bytes');
      this.write(encodeFrame('pong', 0, this.#context.clock(), frame.body));
    } else if (frame.kind === 'pong') {
      const reader = new ByteReader(frame.body);
      const sentMs = reader.u64() / 1000;
      reader.end();
      this.#rttMs = Math.max(0, this.#context.timers.now() - sentMs);
    } else {
      this.onFrame(frame);
    }
  }

  /** Closes the connection if the peer has been silent too long, pings it if it has sent nothing lately, and schedules the next check. */
  #checkLiveness(): void {
    const { timers, limits } = this.#context;
    const now = timers.now();
    // After a stop of this process, timers are due before the sockets are read. So silence counts only from now.
    if (now - this.#checkedMs > 2 * limits.pingMs) this.#wokeMs = now;
    this.#checkedMs = now;
    if (now - Math.max(this.#lastHeardMs, this.#wokeMs) >= limits.silenceMsMax) {
      this.close('silent');
      return;
    }
    if (now - this.#lastHeardMs >= limits.pingMs || now - this.#pingedMs >= limits.roundTripMs) this.#ping(now);
    this.#timer = timers.setTimeout(() => this.#checkLiveness(), untilNextCheck(now, limits.pingMs));
  }

  #ping(now: number): void {
    this.#pingedMs = now;
    const writer = new ByteWriter(Buffer.alloc(8));
    writer.u64(Math.round(now * 1000));
    this.write(encodeFrame('ping', 0, this.#context.clock(), writer.buffer));
  }
}

/** Time until the next multiple of `everyMs`, or the one after it. So the thread wakes once for all its connections. */
function untilNextCheck(now: number, everyMs: number): number {
  const next = everyMs - (now % everyMs);
  return next < everyMs / 2 ? next + everyMs : next;
}
