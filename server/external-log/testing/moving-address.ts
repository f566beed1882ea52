/** A loopback address that moves as a DNS name does: new connections reach the new server, and open ones stay where they are. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { PostgresServer } from './postgres-server.ts';

export interface MovingAddress {
  readonly url: string;
  pointAt(server: PostgresServer): void;
  remove(): void;
}

/** Passes data on at about this rate. */
function throttle(from: Socket, to: Socket, bytesPerSecond: number): void {
  from.on('data', (chunk: Buffer) => {
    to.write(chunk);
    from.pause();
    setTimeout(() => from.resume(), (1000 * chunk.byteLength) / bytesPerSecond);
  });
  from.on('end', () => to.end());
}

/** @param bytesPerSecond limits what the server sends on each connection */
export async function movingAddress(first: PostgresServer, bytesPerSecond?: number): Promise<MovingAddress> {
  let { port } = first;
  const clients: Socket[] = [];
  const listener = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ port, host: '127.0.0.1', noDelay: true });
    clients.push(client);
    client.on('error', () => undefined).on('close', () => upstream.destroy());
    upstream.on('error', () => client.destroy());
    client.pipe(upstream);
    if (bytesPerSecond === undefined) upstream.pipe(client);
    else throttle(upstream, client, bytesPerSecond);
  });
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `postgres://confman@127.0.0.1:${(listener.address() as AddressInfo).port}/confman?sslmode=require`,
    pointAt: (server) => void (port = server.port),
    remove: () => {
      listener.close();
      for (const client of clients) client.destroy();
    },
  };
}
