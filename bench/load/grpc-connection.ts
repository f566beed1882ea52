/**
 * A gRPC connection with one open call at a time, directly on a socket. It writes the few frames of HTTP/2 (RFC 9113) itself, so that a
 * call costs the load generator about as much as a request on a `Connection`. Messages are Latin-1 strings, one character for each byte.
 */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import type { HttpResponse } from './connection.ts';
import type { RequestTemplate } from './plan.ts';

const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const FRAME = { data: 0, headers: 1, reset: 3, settings: 4, ping: 6, goAway: 7, windowUpdate: 8 } as const;
const FLAG = { endStream: 1, ack: 1, endHeaders: 4 } as const;
const FRAME_HEAD_BYTES = 9;
/** A flag for compression, and the length. */
const MESSAGE_HEAD_BYTES = 5;
const WINDOW_BYTES = 2 ** 30;
const INITIAL_WINDOW_SETTING = '\x00\x04';
/** `:method: POST` and `:scheme: http` in the static table of HPACK (RFC 7541). */
const POST_HTTP = '\x83\x86';
const FIRST_DYNAMIC_INDEX = 62;

type Call = Pick<RequestTemplate, 'path' | 'headers' | 'body'>;

const uint32 = (n: number): string => String.fromCharCode(n >>> 24, (n >>> 16) & 255, (n >>> 8) & 255, n & 255);
const frame = (type: number, flags: number, stream: number, payload: string): string =>
  uint32(payload.length * 256 + type) + String.fromCharCode(flags) + uint32(stream) + payload;
/** Name and value must each be shorter than 127 bytes. */
const literal = (name: string, value: string): string =>
  String.fromCharCode(name.length) + name + String.fromCharCode(value.length) + value;

export class GrpcConnection {
  readonly #socket: Socket;
  /** HPACK's dynamic table, newest first. */
  readonly #indexed: string[] = [];
  #stream = -1;
  #received = '';
  #data = '';
  #windowUsed = 0;
  #onMessage: ((message: string) => void) | null = null;
  #onEnd: ((isLost: boolean) => void) | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.setEncoding('latin1').on('data', (chunk: string) => this.#take(chunk));
    for (const event of ['error', 'close'] as const) socket.on(event, () => this.#end(true));
    const settings = frame(FRAME.settings, 0, 0, INITIAL_WINDOW_SETTING + uint32(WINDOW_BYTES));
    this.#write(PREFACE + settings + frame(FRAME.windowUpdate, 0, 0, uint32(WINDOW_BYTES)));
  }

  static async open(port: number): Promise<GrpcConnection> {
    const socket = connect({ host: '127.0.0.1', port, noDelay: true });
    await once(socket, 'connect');
    return new GrpcConnection(socket);
  }

  /** Makes a unary call with a message of up to 16 KB. A call that fails has no response message, and gets the status 500. */
  async send(call: Call): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      const startedMs = performance.now();
      let body: string | null = null;
      this.#onMessage = (message) => void (body = message);
      this.#onEnd = (isLost) => {
        if (isLost) reject(new Error('the connection was lost'));
        else resolve({ status: body === null ? 500 : 200, head: '', body: body ?? '', ms: performance.now() - startedMs });
      };
      this.#start(call, FLAG.endStream);
    });
  }

  /** Starts a streaming call with one request message. */
  stream(call: Call, onMessage: (message: string) => void, onEnd: () => void): void {
    [this.#onMessage, this.#onEnd] = [onMessage, onEnd];
    this.#start(call, 0);
  }

  #start({ path, headers, body = '' }: Call, flags: number): void {
    this.#stream += 2;
    let block = POST_HTTP + this.#field(':path', path) + this.#field(':authority', '127.0.0.1');
    block += this.#field('content-type', 'application/grpc') + this.#field('te', 'trailers');
    for (const [name, value] of Object.entries(headers)) block += `\x00${literal(name, value)}`;
    const message = `\x00${uint32(body.length)}${body}`;
    this.#write(frame(FRAME.headers, FLAG.endHeaders, this.#stream, block) + frame(FRAME.data, flags, this.#stream, message));
  }

  /** Encodes a recurring header: in full the first time, and then by its index. */
  #field(name: string, value: string): string {
    const at = this.#indexed.indexOf(value);
    if (at !== -1) return String.fromCharCode(0x80 + FIRST_DYNAMIC_INDEX + at);
    this.#indexed.unshift(value);
    return `\x40${literal(name, value)}`;
  }

  #take(chunk: string): void {
    const text = this.#received + chunk;
    let at = 0;
    while (text.length - at >= FRAME_HEAD_BYTES) {
      const end = at + FRAME_HEAD_BYTES + numberAt(text, at, 3);
      if (end > text.length) break;
      this.#handle(text.charCodeAt(at + 3), text.charCodeAt(at + 4), numberAt(text, at + 5, 4), text.slice(at + FRAME_HEAD_BYTES, end));
      at = end;
    }
    this.#received = text.slice(at);
  }

  #handle(type: number, flags: number, stream: number, payload: string): void {
    if (type === FRAME.data) this.#takeData(payload);
    else if (type === FRAME.goAway) this.close();
    else if ((type === FRAME.settings || type === FRAME.ping) && (flags & FLAG.ack) === 0)
      this.#write(frame(type, FLAG.ack, 0, type === FRAME.ping ? payload : ''));
    else if (stream === this.#stream && (type === FRAME.reset || (type === FRAME.headers && (flags & FLAG.endStream) !== 0)))
      this.#end(false);
  }

  #takeData(payload: string): void {
    this.#windowUsed += payload.length;
    if (this.#windowUsed > WINDOW_BYTES / 2) {
      this.#write(frame(FRAME.windowUpdate, 0, 0, uint32(this.#windowUsed)));
      this.#windowUsed = 0;
    }
    this.#data += payload;
    while (this.#data.length >= MESSAGE_HEAD_BYTES) {
      const end = MESSAGE_HEAD_BYTES + numberAt(this.#data, 1, 4);
      if (end > this.#data.length) return;
      this.#onMessage?.(this.#data.slice(MESSAGE_HEAD_BYTES, end));
      this.#data = this.#data.slice(end);
    }
  }

  #end(isLost: boolean): void {
    const onEnd = this.#onEnd;
    this.#onEnd = null;
    onEnd?.(isLost);
  }

  #write(bytes: string): void {
    this.#socket.write(bytes, 'latin1');
  }

  /** Leaves no port in `TIME_WAIT`, of which 10,000 connections in several rounds would use up all. */
  close(): void {
    if (!this.#socket.destroyed) this.#socket.resetAndDestroy();
  }
}

function numberAt(text: string, at: number, bytes: number): number {
  let number = 0;
  for (let next = at; next < at + bytes; next += 1) number = number * 256 + text.charCodeAt(next);
  return number;
}
