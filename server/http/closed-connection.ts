import { Socket } from 'node:net';
import type { ApiReply, ApiRequest } from './exchange.ts';
import type { WriteBatches } from './write-batches.ts';

/**
 * Returns the `isAbandoned` of a call. TCP does not tell a client that has left from one that has only closed its sending side, and Node.js
 * responds to neither. Tools that speak HTTP/1.0 do the latter after each request, so theirs are never abandoned.
 */
export function abandonmentCheck(
  batches: WriteBatches,
  { raw }: Pick<ApiRequest, 'raw'>,
  reply: Pick<ApiReply, 'raw'>,
): (() => Promise<boolean>) | undefined {
  const { socket, httpVersion } = raw;
  if (httpVersion === '1.0') return undefined;
  return async () => {
    if (!(socket instanceof Socket)) return reply.raw.destroyed;
    // After a pause, the connection's end waits right behind the request. The event loop reads it meanwhile.
    await batches.join();
    return socket.readableEnded || socket.destroyed;
  };
}
