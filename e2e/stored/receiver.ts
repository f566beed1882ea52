import { once } from 'node:events';
import { type IncomingHttpHeaders, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface Receiver {
  readonly url: string;
  readonly deliveries: readonly { readonly headers: IncomingHttpHeaders; readonly body: string }[];
  close(): void;
}

/** Starts a server that accepts every delivery of a webhook. */
export async function startReceiver(): Promise<Receiver> {
  const deliveries: Receiver['deliveries'][number][] = [];
  const server = createServer((request, response) => {
    text(request)
      .then((body) => deliveries.push({ headers: request.headers, body }))
      .then(() => response.end())
      .catch(() => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`, deliveries, close: () => void server.close() };
}
