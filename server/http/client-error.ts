/** Responds to requests that could not be parsed as HTTP or arrived too slowly. For a server's `clientError` event. */
import { randomUUID } from 'node:crypto';
import type { Duplex } from 'node:stream';
import { PROBLEMS, type ProblemCode } from '../../lib/contract/problems.ts';
import { HEADERS_BYTES_MAX } from './limits.ts';
import { PROBLEM_TYPE, problemOf } from './problem-body.ts';
import { STATUS_CODES } from 'node:http';

const PROBLEM_BY_CODE: Readonly<Record<string, readonly [ProblemCode, string]>> = {
  HPE_HEADER_OVERFLOW: ['headers-too-large', `the headers of a request have at most ${HEADERS_BYTES_MAX} bytes`],
  ERR_HTTP_REQUEST_TIMEOUT: ['request-timeout', 'the request did not arrive in time'],
};

/** Writes a problem and closes the connection. */
export function handleClientError(error: Error & { readonly code?: string | undefined }, socket: Duplex): void {
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy();
    return;
  }
  const [code, detail] = PROBLEM_BY_CODE[error.code ?? ''] ?? ['bad-request', 'the request is not valid HTTP'];
  const { status } = PROBLEMS[code];
  const requestId = randomUUID();
  const body = JSON.stringify(problemOf(code, detail, requestId));
  const head = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status] ?? ''}`,
    'Connection: close',
    `Content-Type: ${PROBLEM_TYPE}`,
    `Content-Length: ${Buffer.byteLength(body)}`,
    'Cache-Control: no-store',
    `X-Request-Id: ${requestId}`,
  ];
  socket.end(`${head.join('\r\n')}\r\n\r\n${body}`);
}
