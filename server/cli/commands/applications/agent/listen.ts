/** Opens the agent's ports and Unix sockets. */
import { once } from 'node:events';
import { accessSync, lstatSync, rmSync } from 'node:fs';
import { type RequestListener, createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { dirname } from 'node:path';
import { type HostPort, formatHostPort } from '../../../../libraries/config/units.ts';
import { HTTP_SERVER_OPTIONS } from '../../../../http/limits.ts';

const CONNECTIONS_MAX = 4096;

/** The size of `sun_path`. Older versions of Node.js cut a longer path without an error. */
const PATH_BYTES_MAX = process.platform === 'linux' ? 108 : 104;

export type Address = HostPort | { readonly path: string; readonly mode: number };

export interface Listener {
  readonly url: string;
  readonly close: () => void;
}

/** A killed agent leaves its socket behind. One that somebody still listens on stays. */
async function removeDeadSocket(path: string): Promise<void> {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSocket() !== true) return;
  const socket = connect(path);
  await once(socket, 'connect').catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') rmSync(path);
  });
  socket.destroy();
}

/** @throws Error if the address cannot be used */
export async function listen(address: Address, handler: RequestListener): Promise<Listener> {
  const server = createServer(HTTP_SERVER_OPTIONS, handler);
  server.maxConnections = CONNECTIONS_MAX;
  const close = (): void => server.close().closeAllConnections();
  if (!('path' in address)) {
    await once(server.listen(address.port, address.host), 'listening');
    return { url: `http://${formatHostPort({ ...address, port: (server.address() as AddressInfo).port })}`, close };
  }
  if (Buffer.byteLength(address.path) > PATH_BYTES_MAX)
    throw new Error(`the path of a socket has at most ${PATH_BYTES_MAX} bytes, and ${address.path} has more: choose a shorter one`);
  // `listen` reports a missing directory as EACCES.
  accessSync(dirname(address.path));
  await removeDeadSocket(address.path);
  // The socket gets its mode when it is created, so nobody can connect before that applies.
  const previousUmask = process.umask(0o777 & ~address.mode);
  server.listen(address.path);
  process.umask(previousUmask);
  await once(server, 'listening');
  return { url: `unix:${address.path}`, close };
}
