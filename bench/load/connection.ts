/** A keep-alive connection with one open request at a time, directly on a socket, so that nothing else is measured. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';

export interface HttpResponse {
  readonly status: number;
  /** Status line and headers, exactly as received. */
  readonly head: string;
  readonly body: string;
  /** Time from writing the request until the last byte of the response. */
  readonly ms: number;
}

interface PendingRequest {
  readonly startedMs: number;
  readonly resolve: (response: HttpResponse) => void;
  readonly reject: (error: Error) => void;
}

export class Connection {
  readonly #socket: Socket;
  #received = '';
  #waiting: PendingRequest | null = null;

  private constructor(socket: Socket) {
    this.#socket = socket;
    // Latin-1 decodes each byte to one character, so lengths match `Content-Length`. The load is ASCII.
    socket.setEncoding('latin1').on('data', (chunk: string) => this.#onData(chunk));
    for (const event of ['error', 'close'] as const) socket.on(event, () => this.#onClose());
  }

  /** @param ca certificate authority, if the port has TLS */
  static async open(port: number, ca?: string): Promise<Connection> {
    const address = { host: '127.0.0.1', port };
    const socket = ca === undefined ? connect(address) : connectTls({ ...address, ca });
    await once(socket.setNoDelay(), ca === undefined ? 'connect' : 'secureConnect');
    return new Connection(socket);
  }

  /** @param request a whole HTTP/1.1 request. A chunked response must be JSON, and keeps its framing */
  async send(request: string): Promise<HttpResponse> {
    return new Promise((resolve, reject) => {
      this.#waiting = { startedMs: performance.now(), resolve, reject };
      this.#socket.write(request, 'latin1');
    });
  }

  #onData(chunk: string): void {
    this.#received += chunk;
    const headEnd = this.#received.indexOf('\r\n\r\n');
    if (headEnd === -1) return;
    const head = this.#received.slice(0, headEnd);
    const length = Number(headerOf(head, 'content-length') ?? '0');
    const isChunked = length === 0 && headerOf(head, 'transfer-encoding') === 'chunked';
    if (isChunked && !this.#received.endsWith('\r\n0\r\n\r\n')) return;
    const end = isChunked ? this.#received.length : headEnd + 4 + length;
    if (this.#received.length < end) return;
    const body = this.#received.slice(headEnd + 4, end);
    this.#received = this.#received.slice(end);
    const waiting = this.#waiting;
    this.#waiting = null;
    waiting?.resolve({ status: Number(head.slice(9, 12)), head, body, ms: performance.now() - waiting.startedMs });
  }

  #onClose(): void {
    this.#waiting?.reject(new Error('the connection was lost'));
    this.#waiting = null;
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Returns the value of a header. @param name in lower case */
export function headerOf(head: string, name: string): string | null {
  const at = head.toLowerCase().indexOf(`\r\n${name}:`);
  if (at === -1) return null;
  const start = at + name.length + 3;
  const end = head.indexOf('\r\n', start);
  return head.slice(start, end === -1 ? undefined : end).trim();
}
