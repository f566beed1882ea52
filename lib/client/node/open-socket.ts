/** Opens every outgoing TCP connection: of the client, the command line and nodes. */
import dns, { type LookupAddress } from 'node:dns';
import net, { type Socket } from 'node:net';
import tls, { type ConnectionOptions } from 'node:tls';
import { latencyText } from '../../kernel/duration-text.ts';
import { onAbort } from '../../kernel/on-abort.ts';
import { connectionErrorText, markAfterHandshake, socketErrorOf } from '../connection-errors.ts';
import { type Environment, afterRunning, systemEnvironment } from '../environment.ts';
import { identityOptions } from './server-identity.ts';

/** Head start of an address over the next one (RFC 8305). */
const HEAD_START_MS = 250;

export interface SocketOptions {
  readonly host: string;
  readonly port: number;
  /** The addresses of `host`, if the caller has resolved it. No other address is then dialled. */
  readonly addresses?: readonly LookupAddress[] | undefined;
  /** Null for plain TCP. The certificate has to name `host`, or the `servername` of these options. */
  readonly tls: ConnectionOptions | null;
  /** Time for the lookup, TCP and TLS together. Without it, the caller has to give up. */
  readonly limitMs?: number | undefined;
  readonly timers: Pick<Environment, 'after'>;
  /** Gets the TLS sessions that a later connection may resume. */
  readonly onSession?: ((session: Buffer) => void) | undefined;
}

/** A connection was not established, so nothing was sent. */
export class ConnectError extends Error {
  override readonly name = 'ConnectError';
  readonly syscall = 'connect';
  readonly code: unknown;
  /** Whether this side has refused the server's certificate. */
  readonly isUntrusted: boolean;

  constructor(cause: Error, isUntrusted: boolean) {
    super(connectionErrorText(cause), { cause });
    this.code = socketErrorOf(cause).code;
    this.isUntrusted = isUntrusted;
  }
}

/**
 * Connects, and makes the TLS handshake. `done` is called once, and never before this returns.
 *
 * @returns a function that gives up without calling `done`
 */
export function openSocket(options: SocketOptions, done: (result: Socket | ConnectError) => void): () => void {
  const { host, limitMs, timers, onSession } = options;
  let isOver = false;
  let secured: Socket | null = null;
  const giveUp = (): void => {
    if (isOver) return;
    isOver = true;
    cancelTimer();
    stopConnecting();
    secured?.destroy();
  };
  const fail = (error: Error, isUntrusted = false): void => {
    if (isOver) return;
    giveUp();
    done(new ConnectError(error, isUntrusted));
  };
  const succeed = (socket: Socket): void => {
    isOver = true;
    cancelTimer();
    done(socket);
  };
  const errors: Error[] = [];
  const stopConnecting = connectToAny(options, errors, (result) => {
    if (result instanceof Error) return fail(result);
    if (options.tls === null) return succeed(result);
    try {
      const socket = tls.connect({ ...identityOptions(host), ...options.tls, socket: result });
      secured = socket;
      if (onSession !== undefined) socket.on('session', onSession);
      socket.on('error', (error: Error) => fail(error, typeof (socket.authorizationError as unknown) === 'string'));
      socket.once('secureConnect', () => succeed(socket.on('error', markAfterHandshake)));
    } catch (error) {
      result.destroy();
      fail(error as Error);
    }
  });
  const expire = (ms: number): void => {
    const timeout = Object.assign(new Error(`no connection within ${latencyText(ms)}`), { code: 'ETIMEDOUT' });
    fail(secured === null && errors.length > 0 ? new AggregateError([timeout, ...errors]) : timeout);
  };
  const cancelTimer = limitMs === undefined ? () => undefined : afterRunning(timers, limitMs, () => expire(limitMs));
  return giveUp;
}

/** `openSocket` as a promise. @throws ConnectError, or an `AbortError` */
export async function connectSocket(options: Omit<SocketOptions, 'timers'>, signal: AbortSignal): Promise<Socket> {
  signal.throwIfAborted();
  return new Promise((resolve, reject) => {
    const giveUp = openSocket({ ...options, timers: systemEnvironment }, (result) => {
      stopListening();
      return result instanceof ConnectError ? reject(result) : resolve(result);
    });
    const stopListening = onAbort(signal, () => {
      giveUp();
      reject(new DOMException('the connection was aborted', 'AbortError'));
    });
  });
}

/**
 * Connects to the first address of the host that responds. Node.js by itself cancels an address when it tries the next one, so it never
 * connects to a distant host whose last address is unusable.
 *
 * @param errors gets the error of each address that fails
 * @returns a function that gives up without calling `done`
 */
function connectToAny(
  { host, addresses, port, timers }: SocketOptions,
  errors: Error[],
  done: (result: Socket | Error) => void,
): () => void {
  const pending = new Set<Socket>();
  let isOver = false;
  let cancelHeadStart: (() => void) | null = null;
  const stop = (): void => {
    isOver = true;
    cancelHeadStart?.();
    for (const socket of pending) socket.destroy();
  };
  const tryNext = (untried: string[]): void => {
    cancelHeadStart?.();
    const address = untried.shift();
    if (address === undefined) return pending.size === 0 ? done(new AggregateError(errors)) : undefined;
    const socket = net.connect({ host: address, port, noDelay: true });
    pending.add(socket);
    if (untried.length > 0) cancelHeadStart = timers.after(HEAD_START_MS, () => tryNext(untried));
    socket.on('error', (error) => {
      if (isOver) return;
      pending.delete(socket);
      errors.push(error);
      tryNext(untried);
    });
    socket.once('connect', () => {
      if (isOver) return;
      pending.delete(socket);
      stop();
      done(socket);
    });
  };
  const onResolved = (error: Error | null, found: readonly LookupAddress[]): void => {
    if (isOver) return;
    if (error === null) tryNext(alternatingFamilies(found));
    else done(error);
  };
  if (addresses !== undefined) queueMicrotask(() => onResolved(null, addresses));
  else if (net.isIP(host) === 0) dns.lookup(host, { all: true, hints: process.platform === 'win32' ? 0 : dns.ADDRCONFIG }, onResolved);
  else tryNext([host]);
  return stop;
}

/** IPv4 and IPv6 take turns, so that a family which is unusable costs only one head start. */
function alternatingFamilies(addresses: readonly LookupAddress[]): string[] {
  const rankOf = (one: LookupAddress): number => addresses.filter(({ family }) => family === one.family).indexOf(one);
  return [...new Set(addresses.toSorted((a, b) => rankOf(a) - rankOf(b)).map(({ address }) => address))];
}
