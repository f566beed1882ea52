/** One address for several nodes, like a Kubernetes Service: it knows nothing of their health, and chooses one for each connection. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';

export interface Balancer {
  readonly url: string;
  /** Base URLs of the nodes, which get the connections in turn. */
  readonly route: (urls: readonly string[]) => void;
  readonly stop: () => void;
}

export async function startBalancer(initial: readonly string[]): Promise<Balancer> {
  let turns = [...initial];
  const sockets = new Set<Socket>();
  const server = createServer((inbound) => {
    const [next = '', ...rest] = turns;
    turns = [...rest, next];
    const outbound = connect(Number(new URL(next).port), '127.0.0.1');
    for (const [from, to] of [
      [inbound, outbound],
      [outbound, inbound],
    ] as const) {
      sockets.add(from.setNoDelay());
      from.on('error', () => to.destroy()).on('close', () => sockets.delete(from));
      from.pipe(to);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    route: (urls) => {
      turns = [...urls];
    },
    stop: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
