/** Decides who may read from the agent. Without a token, only its address keeps others out. */
import { hash, timingSafeEqual } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { isLoopback } from '../../../../libraries/config/units.ts';
import { ServiceError } from '../../../../services/errors.ts';

export class Access {
  readonly #digest: Buffer | null;
  readonly #checksHost: boolean;
  #lastHost: string | null = null;

  constructor(token: string | null, isUnixSocket: boolean) {
    this.#digest = token === null ? null : hash('sha256', token, 'buffer');
    this.#checksHost = token === null && !isUnixSocket;
  }

  /** Keeps web pages out, also those whose name resolves to this machine. @throws ServiceError `forbidden` */
  checkOrigin({ headers }: IncomingMessage): void {
    const { host = '', origin, 'sec-fetch-site': site = 'none' } = headers;
    if (origin !== undefined || site !== 'none') throw new ServiceError('forbidden', 'the agent serves no web pages');
    if (!this.#checksHost || host === this.#lastHost) return;
    if (
      !isLoopback(
        host
          .toLowerCase()
          .replace(/:\d+$/, '')
          .replace(/^\[(.*)\]$/, '$1'),
      )
    )
      throw new ServiceError('forbidden', 'the Host header must be localhost or a loopback address, unless the agent has a token');
    this.#lastHost = host;
  }

  /** @throws ServiceError `unauthenticated` */
  checkToken({ headers }: IncomingMessage): void {
    if (this.#digest === null) return;
    const token = /^Bearer +(\S+)$/i.exec(headers.authorization ?? '')?.[1] ?? String(headers['x-api-key'] ?? '');
    if (!timingSafeEqual(hash('sha256', token, 'buffer'), this.#digest))
      throw new ServiceError('unauthenticated', "send the token of the agent's --listen-token-file as Authorization: Bearer");
  }
}
