/** An HTTP endpoint for the liveness and readiness probes of a supervisor such as the kubelet. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type HostPort, formatHostPort, parseHostPort } from '../../../../libraries/config/units.ts';
import type { AddressInfo } from 'node:net';

export interface LivenessEndpoint {
  readonly url: string;
  readonly close: () => void;
}

/** Port 0 stands for any free one. */
export function listenAddress(text: string): HostPort {
  return text.endsWith(':0') ? { ...parseHostPort(`${text}1`), port: 0 } : parseHostPort(text);
}

/**
 * Responds to every request with 200 or 503.
 *
 * @param passes gets the path without a query or a final slash
 * @throws Error if the address cannot be used
 */
export async function serveLiveness({ host, port }: HostPort, passes: (path: string) => boolean): Promise<LivenessEndpoint> {
  const server = createServer(({ url = '' }, response) => {
    const ok = passes(url.replace(/\/?(?:\?.*)?$/, ''));
    response.writeHead(ok ? 200 : 503, { 'content-type': 'text/plain', 'cache-control': 'no-store' }).end(ok ? 'ok\n' : 'failing\n');
  });
  await once(server.listen(port, host), 'listening');
  return {
    url: `http://${formatHostPort({ host, port: (server.address() as AddressInfo).port })}/`,
    close: () => server.close().closeAllConnections(),
  };
}
