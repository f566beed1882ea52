/** Opens the sockets of an HTTP adapter, and resumes their TLS sessions. */
import type { Socket } from 'node:net';
import type { SecureContext } from 'node:tls';
import { type LinkedSignal, linkedSignal } from '../../kernel/on-abort.ts';
import { ConnectError, connectSocket } from './open-socket.ts';

/** Time for opening a connection unless a request names another, because some addresses drop all packets. */
const CONNECT_MS = 5000;

export interface Destination {
  readonly host: string;
  readonly port: number;
  /** The name that the certificate has to have, if a Host header gives one. */
  readonly servername: string | null | undefined;
  /** Null for plain HTTP. */
  readonly trust: SecureContext | null;
  readonly connectMs: number | undefined;
}

export class Connector {
  /** A resumed session is not verified again, so it is kept by the authorities, the address and the name. */
  readonly #sessions = new WeakMap<SecureContext, Map<string, Buffer>>();
  readonly #pending = new Set<LinkedSignal>();
  readonly #keepAliveMs: number;

  /** @param keepAliveMs idle time before TCP probes a connection */
  constructor(keepAliveMs: number) {
    this.#keepAliveMs = keepAliveMs;
  }

  /** Adds up to 20 % of jitter to the time limit. */
  async open({ host, port, servername, trust, connectMs = CONNECT_MS }: Destination, signal?: AbortSignal): Promise<Socket> {
    signal?.throwIfAborted();
    const sessions = trust === null ? null : this.#sessionsOf(trust);
    const key = `${host} ${port} ${servername || host}`;
    const tls =
      trust === null
        ? null
        : { secureContext: trust, ALPNProtocols: ['http/1.1'], session: sessions?.get(key), ...(servername ? { servername } : {}) };
    const limitMs = Math.round(connectMs * (1 + Math.random() / 5));
    const onSession = (session: Buffer): void => void sessions?.set(key, session);
    const attempt = linkedSignal(...(signal === undefined ? [] : [signal]));
    this.#pending.add(attempt);
    try {
      return (await connectSocket({ host, port, tls, limitMs, onSession }, attempt.signal)).setKeepAlive(true, this.#keepAliveMs);
    } catch (error) {
      if (error instanceof ConnectError) sessions?.delete(key);
      throw error;
    } finally {
      this.#pending.delete(attempt);
      attempt.release();
    }
  }

  /** Gives up the connections that are being opened. */
  abortAll(): void {
    for (const attempt of this.#pending) attempt.abort();
  }

  #sessionsOf(trust: SecureContext): Map<string, Buffer> {
    const sessions = this.#sessions.get(trust) ?? new Map<string, Buffer>();
    this.#sessions.set(trust, sessions);
    return sessions;
  }
}
