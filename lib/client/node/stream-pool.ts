/**
 * Gives each stream or long poll a connection, without a limit. undici's own pool reconnects after each aborted request, which would double
 * the TLS handshakes of a failover.
 */
import { Client, type Dispatcher, errors } from 'undici';

export class StreamPool {
  readonly #settings: Client.Options;
  readonly #clients = new Set<Client>();
  readonly #idleByOrigin = new Map<string, Client[]>();
  #isDestroyed = false;

  constructor(settings: Client.Options) {
    this.#settings = settings;
  }

  async request(request: Dispatcher.RequestOptions & { readonly origin: string }): Promise<Dispatcher.ResponseData> {
    if (this.#isDestroyed) throw new errors.ClientDestroyedError();
    const idle = this.#idleByOrigin.get(request.origin) ?? [];
    this.#idleByOrigin.set(request.origin, idle);
    const client = idle.pop() ?? new Client(request.origin, this.#settings);
    this.#clients.add(client);
    try {
      const response = await client.request(request);
      response.body.once('close', () => {
        if (response.body.readableEnded) idle.push(client);
        else this.#discard(client);
      });
      return response;
    } catch (error) {
      this.#discard(client);
      throw error;
    }
  }

  async destroy(): Promise<void> {
    this.#isDestroyed = true;
    await Promise.all([...this.#clients].map(async (client) => client.destroy()));
  }

  #discard(client: Client): void {
    this.#clients.delete(client);
    void client.destroy();
  }
}
