/** Calls etcd's API with gRPC over the HTTP/2 of Node.js. Each call is one request and one response. */
import { type ClientHttp2Session, connect, constants, type IncomingHttpHeaders } from 'node:http2';
import type { Socket } from 'node:net';
import { connectSocket } from '../../../lib/client/node/open-socket.ts';
import { encodeMessage, type Fields, Message } from './protobuf.ts';
import { tlsOptions } from './tls-files.ts';

/** The server responded with an error. `status` is the number that gRPC gives it. */
export class RefusedCallError extends Error {
  override readonly name = 'RefusedCallError';
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** No response came, so the call may have taken effect. */
export class UnansweredCallError extends Error {
  override readonly name = 'UnansweredCallError';
  /** Whether the call was sent, and the member has stayed silent for the whole timeout. */
  readonly isTimeout: boolean;

  constructor(message: string, options: ErrorOptions & { readonly isTimeout?: boolean } = {}) {
    super(message, options);
    this.isTimeout = options.isTimeout ?? false;
  }
}

/** A response was cancelled, because it announced more bytes than the caller accepts. */
export class ResponseTooLargeError extends Error {
  override readonly name = 'ResponseTooLargeError';
  readonly bytes: number;

  constructor(bytes: number) {
    super(`a response has ${bytes} bytes`);
    this.bytes = bytes;
  }
}

export interface CallLimits {
  /** Time without progress after which the call fails. */
  readonly timeoutMs: number;
  readonly bytesMax?: number | undefined;
}

export const STATUS = {
  invalidArgument: 3,
  permissionDenied: 7,
  resourceExhausted: 8,
  unavailable: 14,
  unauthenticated: 16,
} as const;

const FRAME_HEAD_BYTES = 5;
/** Flow control window of HTTP/2, large enough for whole records. */
const WINDOW_BYTES = 8 * 1024 * 1024;
/** Data for other calls that counts as progress within one timeout, because a response may have to wait behind it. */
const TRANSFER_BYTES = 64 * 1024;

/** One member of an etcd cluster. */
export class GrpcEndpoint {
  readonly #url: URL;
  #session: ClientHttp2Session | null = null;
  /** The connection that is being opened, for which all calls wait. */
  #opening: { readonly session: Promise<ClientHttp2Session>; readonly stop: AbortController } | null = null;
  /** All open connections, including those that only finish their calls. */
  readonly #sockets = new Map<ClientHttp2Session, Socket>();
  /** Time at which the member last sent data. */
  lastDataMs = 0;

  /** @param url `etcd://host:port`, or `etcds://host:port?ca=FILE&cert=FILE&key=FILE` with TLS */
  constructor(url: string) {
    this.#url = new URL(url);
  }

  /** @throws RefusedCallError, UnansweredCallError, ResponseTooLargeError */
  async call(method: string, request: Fields, token: string | null, limits: CallLimits): Promise<Message> {
    try {
      const session = this.#openSession ?? (await this.#connect(limits.timeoutMs));
      return new Message((await this.#exchange(session, method, request, token, limits)).subarray(FRAME_HEAD_BYTES));
    } catch (error) {
      if (error instanceof RefusedCallError || error instanceof ResponseTooLargeError) throw error;
      // Other errors count as no response: a session that is just ending, an unreadable certificate, an incomplete response.
      const hint = /self.signed|unable to (?:verify|get)/i.test(String(error)) ? '; name the CA with ca=FILE in the URL' : '';
      throw new UnansweredCallError(`${this.#url.host}: ${error instanceof Error ? error.message : String(error)}${hint}`, {
        cause: error,
        isTimeout: error instanceof UnansweredCallError && error.isTimeout,
      });
    }
  }

  #exchange(
    session: ClientHttp2Session,
    method: string,
    request: Fields,
    token: string | null,
    { timeoutMs, bytesMax = Infinity }: CallLimits,
  ): Promise<Buffer> {
    const message = encodeMessage(request);
    const frame = Buffer.alloc(FRAME_HEAD_BYTES + message.byteLength);
    frame.writeUInt32BE(message.byteLength, 1);
    frame.set(message, FRAME_HEAD_BYTES);
    return new Promise((resolve, reject) => {
      const stream = session.request({
        ':method': 'POST',
        ':path': `/etcdserverpb.${method}`,
        'content-type': 'application/grpc',
        te: 'trailers',
        ...(token === null ? {} : { token }),
      });
      const chunks: Buffer[] = [];
      let [status, detail] = [-1, ''];
      const readStatus = (headers: IncomingHttpHeaders): void => {
        if (headers['grpc-status'] === undefined) return;
        status = Number(headers['grpc-status']);
        detail = String(headers['grpc-message'] ?? '');
      };
      const socket = this.#sockets.get(session);
      let bytesRead = socket?.bytesRead ?? 0;
      const restartTimer = (): void => {
        bytesRead = socket?.bytesRead ?? 0;
        timer.refresh();
      };
      const timer = setTimeout(() => {
        if ((socket?.bytesRead ?? 0) - bytesRead >= TRANSFER_BYTES) return restartTimer();
        // The connection may be dead, so it is dropped as well.
        stream.close(constants.NGHTTP2_CANCEL);
        this.#drop(session);
        reject(new UnansweredCallError(`no response within ${timeoutMs} ms`, { isTimeout: true }));
      }, timeoutMs);
      stream.on('response', readStatus);
      stream.on('trailers', readStatus);
      stream.on('data', (chunk: Buffer) => {
        this.lastDataMs = performance.now();
        restartTimer();
        chunks.push(chunk);
        // The head of the frame may itself be split.
        const head = chunks.length <= FRAME_HEAD_BYTES ? Buffer.concat(chunks, FRAME_HEAD_BYTES) : null;
        if (head === null || head.readUInt32BE(1) <= bytesMax) return;
        reject(new ResponseTooLargeError(head.readUInt32BE(1)));
        stream.close(constants.NGHTTP2_CANCEL);
        // On Node.js 24 and 26, later calls on this connection can hang or fail. Running calls finish, and the next opens a new one.
        session.close();
      });
      stream.on('error', (error: Error) => reject(error.cause instanceof Error && error.cause.message !== '' ? error.cause : error));
      stream.on('close', () => {
        clearTimeout(timer);
        if (status === 0) resolve(Buffer.concat(chunks));
        else if (status > 0) reject(new RefusedCallError(status, detail));
        else reject(new UnansweredCallError('the connection was closed'));
      });
      stream.end(frame);
    });
  }

  get #openSession(): ClientHttp2Session | null {
    return this.#session === null || this.#session.closed || this.#session.destroyed ? null : this.#session;
  }

  async #connect(limitMs: number): Promise<ClientHttp2Session> {
    const stop = new AbortController();
    const opening = (this.#opening ??= { session: this.#createSession(limitMs, stop.signal), stop });
    try {
      return await opening.session;
    } finally {
      if (this.#opening === opening) this.#opening = null;
    }
  }

  async #createSession(limitMs: number, signal: AbortSignal): Promise<ClientHttp2Session> {
    const { protocol, host } = this.#url;
    const isSecure = protocol === 'etcds:';
    const origin = new URL(`${isSecure ? 'https' : 'http'}://${host}`);
    const defaultPort = isSecure ? 443 : 80;
    const address = { host: origin.hostname.replaceAll(/[[\]]/g, ''), port: origin.port === '' ? defaultPort : Number(origin.port) };
    const tls = isSecure ? { ALPNProtocols: ['h2'], ...tlsOptions(this.#url) } : null;
    const socket = await connectSocket({ ...address, tls, limitMs }, signal);
    const session = connect(origin, { createConnection: () => socket, settings: { initialWindowSize: WINDOW_BYTES } });
    this.#sockets.set(session, socket);
    // Running calls get the error themselves. The next call opens a new connection.
    session.on('error', () => this.#drop(session));
    session.on('close', () => this.#drop(session));
    session.on('connect', () => {
      if (!session.destroyed) session.setLocalWindowSize(WINDOW_BYTES);
    });
    this.#session = session;
    return session;
  }

  #drop(session: ClientHttp2Session): void {
    if (this.#session === session) this.#session = null;
    session.destroy();
    // The session closes its socket gracefully, which never ends if the member is frozen.
    this.#sockets.get(session)?.destroy();
    this.#sockets.delete(session);
  }

  close(): void {
    this.#opening?.stop.abort();
    this.#opening = null;
    for (const session of this.#sockets.keys()) this.#drop(session);
  }
}
