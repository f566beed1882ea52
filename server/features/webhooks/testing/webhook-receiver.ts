import { once } from 'node:events';
import { type RequestListener, type Server, createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { SecureContextOptions } from 'node:tls';
import { Webhook } from 'standardwebhooks';
import type { Message } from '../message.ts';

/** Receives webhooks on a free loopback port. */
export class WebhookReceiver {
  readonly requests: {
    readonly headers: Record<string, string>;
    readonly body: string;
    readonly status: number | null;
    readonly atMs: number;
  }[] = [];
  /** Status of the next responses; null to never respond. */
  status: number | null = 204;
  headers: Record<string, string> = {};
  readonly #server: Server;
  readonly #scheme: string;

  private constructor(tls: SecureContextOptions | undefined) {
    const listener: RequestListener = (request, response) => {
      const receive = (body: string): void => {
        this.requests.push({ headers: request.headers as Record<string, string>, body, status: this.status, atMs: performance.now() });
        if (this.status !== null) response.writeHead(this.status, this.headers).end();
      };
      text(request).then(receive, () => response.destroy());
    };
    this.#server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
    this.#scheme = tls === undefined ? 'http' : 'https';
  }

  /** @param tls its certificate and key, for HTTPS */
  static async start(tls?: SecureContextOptions): Promise<WebhookReceiver> {
    const receiver = new WebhookReceiver(tls);
    await once(receiver.#server.listen(0, '127.0.0.1'), 'listening');
    return receiver;
  }

  get url(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}/hidden-path`;
  }

  /** The accepted messages, without duplicates. @throws Error if the Standard Webhooks library refuses a signature */
  messages(secret: string): readonly Message[] {
    const accepted = this.requests.filter(({ status }) => status === 204);
    return [
      ...new Map(
        accepted.map(({ body, headers }) => [headers['webhook-id'], new Webhook(secret).verify(body, headers) as Message]),
      ).values(),
    ];
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }
}
