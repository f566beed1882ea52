/** An HTTP request on a connection of its own, to a server that is not Confman. */
import { type ClientRequest, type OutgoingHttpHeaders, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import { callbackify } from 'node:util';
import { type SocketOptions, connectSocket } from './open-socket.ts';

export interface SingleRequestOptions extends Pick<SocketOptions, 'addresses'> {
  readonly method: string;
  readonly headers?: OutgoingHttpHeaders | undefined;
  /** Applies to `https:` URLs. */
  readonly tls: ConnectionOptions;
  /** Ends the request and its connection, which have no time limit of their own. */
  readonly signal: AbortSignal;
}

/** Begins the request. The caller listens to `response` and `error`, and calls `end`. */
export function singleRequest(url: URL, { method, headers, tls, addresses, signal }: SingleRequestOptions): ClientRequest {
  const isSecure = url.protocol === 'https:';
  const defaultPort = isSecure ? 443 : 80;
  const address = { host: url.hostname.replaceAll(/[[\]]/g, ''), port: url.port === '' ? defaultPort : Number(url.port), addresses };
  // The types of `createConnection` lack its callback, and Node.js passes the request's options before that.
  const createConnection = callbackify(async (_options: unknown) => connectSocket({ ...address, tls: isSecure ? tls : null }, signal));
  return (isSecure ? requestHttps : requestHttp)(url, {
    method,
    headers,
    signal,
    defaultPort,
    createConnection: createConnection as never,
  });
}
