/**
 * Gives each stream or long poll a connection, without a limit. undici's own pool reconnects after each aborted request, which would double
 * the TLS handshakes of a failover. It also leaves an aborted handshake to a timeout that takes minutes on a busy event loop.
 */
import { Socket } from 'node:net';
import { type buildConnector, Client, type Dispatcher, errors } from 'undici';
import { onAbort } from '../../kernel/on-abort.ts';

/** undici's connector returns its socket, although its type does not say so. */
type Connector = (...args: Parameters<buildConnector.connector>) => unknown;
type StreamRequest = Dispatcher.RequestOptions & { readonly origin: string; readonly signal: AbortSignal };

export class StreamPool {
  readonly #settings: Client.Options;
  readonly #connect: Connector;
  readonly #clients = new Set<Client>();
  readonly #connecting = new WeakMap<Client, Socket>();
  readonly #idleByOrigin = new Map<string, Client[]>();
  #isDestroyed = false;

  constructor(settings: Client.Options, connect: Connector) {
    this.#settings = settings;
    this.#connect = connect;
  }

  async request(request: StreamRequest): Promise<Dispatcher.ResponseData> {
    if (this.#isDestroyed) throw new errors.ClientDestroyedError();
    request.signal.throwIfAborted();
    const idle = this.#idleByOrigin.get(request.origin) ?? [];
    this.#idleByOrigin.set(request.origin, idle);
    const client = idle.pop() ?? this.#createClient(request.origin);
    const stopListening = onAbort(request.signal, () => void this.#discard(client));
    try {
      const response = await client.request(request);
      response.body.once('close', () => {
        if (response.body.readableEnded && !client.destroyed) idle.push(client);
        else void this.#discard(client);
      });
      return response;
    } catch (error) {
      void this.#discard(client);
      request.signal.throwIfAborted();
      throw error;
    } finally {
      stopListening();
    }
  }

  async destroy(): Promise<void> {
    this.#isDestroyed = true;
    await Promise.all([...this.#clients].map(async (client) => this.#discard(client)));
  }

  #createClient(origin: string): Client {
    const connect: buildConnector.connector = (options, callback) => {
      const socket = this.#connect(options, (...result) => {
        this.#connecting.delete(client);
        callback(...result);
      });
      if (socket instanceof Socket) this.#connecting.set(client, socket);
    };
    const client = new Client(origin, { ...this.#settings, connect });
    this.#clients.add(client);
    return client;
  }

  async #discard(client: Client): Promise<void> {
    this.#clients.delete(client);
    // Only an error makes the connector cancel its timeout.
    this.#connecting.get(client)?.destroy(new errors.ClientDestroyedError());
    await client.destroy();
  }
}
