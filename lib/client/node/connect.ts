/** Opens a socket with undici's connector, until a signal aborts. undici has only a timeout, which takes minutes on a busy event loop. */
import { Socket } from 'node:net';
import { type buildConnector, errors } from 'undici';
import { onAbort } from '../../kernel/on-abort.ts';

/** undici's connector returns its socket, although its type does not say so. */
export type Connector = (...args: Parameters<buildConnector.connector>) => unknown;

export async function connectSocket(connector: Connector, options: buildConnector.Options, signal: AbortSignal): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const connecting = connector(options, (...[error, socket]) => {
      stopListening();
      if (error === null) resolve(socket);
      else reject(error);
    });
    // Only an error makes the connector call back.
    const stopListening = onAbort(signal, () => {
      if (connecting instanceof Socket) connecting.destroy(new errors.RequestAbortedError());
    });
  });
}
