import type { Socket } from 'node:net';
import { type ConnectionOptions, TLSSocket } from 'node:tls';
import { socketErrorOf } from '../../lib/client/connection-errors.ts';
import { ConnectError, openSocket } from '../../lib/client/node/open-socket.ts';
import { identityOptions } from '../../lib/client/node/server-identity.ts';
import type { HostPort } from './address.ts';
import { greet, GREETING_TIMEOUT, type GreetingOptions, type GreetingOutcome } from './greeting.ts';
import { TLS_VERSION_MIN } from './limits.ts';
import type { Hello, PeerTls } from './types.ts';

export interface DialOptions {
  readonly address: HostPort;
  readonly tls: PeerTls | null;
  /**
   * Returns the options of the handshake. Called when the socket is connected, so that the hello is current. The time limit counts for
   * connecting and for the handshake separately.
   */
  greeting(): GreetingOptions;
  readonly timers: GreetingOptions['timers'];
  readonly timeoutMs: number;
  /** Called before `done` if the machine at this address responds that nothing listens there. */
  readonly onPortClosed?: (address: HostPort) => void;
}

/** Options of TLS for the node that dials. The certificate of the other one has to name the host or address that is dialled. */
export function clientOptions(host: string, tls: PeerTls): ConnectionOptions {
  return { ...tls, ...identityOptions(host), allowPartialTrustChain: true, minVersion: TLS_VERSION_MIN };
}

/** A handshake that has ended, or a connection that was never established. */
type Dialled =
  | (GreetingOutcome & { readonly socket: Socket })
  | { readonly kind: 'failed'; readonly reason: string; readonly socket: null; readonly isUntrusted: boolean };

/** A name may also have addresses that cannot be reached at all. After a timeout, one that is silent could be the peer's. */
function isPortClosed({ code, cause }: ConnectError): boolean {
  const errors: readonly unknown[] = cause instanceof AggregateError ? cause.errors : [cause];
  return code !== 'ETIMEDOUT' && errors.some((error) => socketErrorOf(error).code === 'ECONNREFUSED');
}

/**
 * Connects to a peer and makes the handshake. `done` is called once. The socket is closed unless the outcome is `established`.
 *
 * @returns a function that gives up without calling `done`
 */
export function dial(options: DialOptions, done: (outcome: Dialled) => void): () => void {
  const { address, timers, timeoutMs: limitMs } = options;
  const tls = options.tls === null ? null : clientOptions(address.host, options.tls);
  const after = (ms: number, callback: () => void): (() => void) => {
    const timer = timers.setTimeout(callback, ms);
    return () => timers.clearTimeout(timer);
  };
  let cancel = openSocket({ ...address, tls, limitMs, timers: { after } }, (result) => {
    if (result instanceof ConnectError && isPortClosed(result)) options.onPortClosed?.(address);
    if (result instanceof ConnectError) done({ kind: 'failed', reason: result.message, socket: null, isUntrusted: result.isUntrusted });
    else cancel = greet(result, options.greeting(), (outcome) => done({ ...outcome, socket: result }));
  });
  return () => cancel();
}

/** Like `dial`, but tries `fallback` if the first address fails. If both fail, `done` gets the outcome of the first. */
export function dialEither(options: DialOptions, fallback: HostPort | null, done: (outcome: Dialled) => void): () => void {
  let cancel = dial(options, (first) => {
    if (first.kind === 'established' || fallback === null) return done(first);
    cancel = dial({ ...options, address: fallback }, (second) => done(second.kind === 'established' ? second : first));
  });
  return () => cancel();
}

export interface ProbeResult {
  readonly isAuthenticated: boolean;
  /** Why one side has refused the certificate of the other. */
  readonly tlsError: string | null;
  /** Hello of a node that knows the cluster secret, if the handshake ended in a refusal. */
  readonly refusedHello: Hello | null;
}

function tlsErrorOf(outcome: Dialled): string | null {
  if (outcome.socket === null) return outcome.isUntrusted ? outcome.reason : null;
  if (outcome.kind !== 'failed' || !(outcome.socket instanceof TLSSocket)) return null;
  // In TLS 1.3 the client finishes first. A server that refuses its certificate then closes the connection without a reason.
  return outcome.reason === GREETING_TIMEOUT ? null : 'the peer closes it after receiving the certificate';
}

/** Tests whether the node `name` authenticates at an address. The handshake ends before either side adopts the connection. */
export function probe(options: DialOptions, name: string): Promise<ProbeResult> {
  return new Promise((resolve) => {
    const greeting = (): GreetingOptions => ({ ...options.greeting(), admit: () => 'cut' });
    dial({ ...options, greeting }, (outcome) =>
      resolve({
        isAuthenticated: 'name' in outcome && outcome.name === name,
        tlsError: tlsErrorOf(outcome),
        refusedHello: outcome.kind === 'refused' ? outcome.hello : null,
      }),
    );
  });
}
