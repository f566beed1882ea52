/** A token issuer on loopback, whose keys a test can replace. It can also act as a provider that sends any ID token. */
import { once } from 'node:events';
import { type IncomingMessage, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type CryptoKey, type JWK, SignJWT, exportJWK, generateKeyPair } from 'jose';

export class TestIssuer {
  readonly #server = createServer((request, response) => {
    this.requestedPaths.push(request.url ?? '');
    const isKnown = this.keysToken === '' || request.headers.authorization === `Bearer ${this.keysToken}`;
    const status = this.isDown ? 503 : isKnown ? this.#statusOf(request) : 401;
    let body = '';
    request.on('data', (chunk: Buffer) => (body += chunk.toString()));
    request.on('end', () => {
      if (request.url === '/token') this.tokenRequest = { authorization: request.headers.authorization, body };
      if (request.url === '/token' && this.tokenRefusal !== null) {
        const { status: refusal, headers, body: reason } = this.tokenRefusal;
        response.writeHead(refusal, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(reason));
        return;
      }
      response
        .writeHead(status, { 'content-type': 'application/json' })
        .end(JSON.stringify(status === 200 ? this.#responseBody(request.url) : {}));
    });
  });
  /** The last request to the token endpoint. */
  tokenRequest: { readonly authorization: string | undefined; readonly body: string } | null = null;
  /** Response of the token endpoint in place of tokens. */
  tokenRefusal: { readonly status: number; readonly headers: Readonly<Record<string, string>>; readonly body: unknown } | null = null;
  /** Error status of the UserInfo endpoint; null if there is no such endpoint. */
  userInfoStatus: number | null = null;
  /** Paths that were requested. */
  readonly requestedPaths: string[] = [];
  isDown = false;
  /** Token that requests for keys must carry, as in Kubernetes; empty for none. */
  keysToken = '';
  /** ID token that is returned for any code. */
  idToken = '';
  #published: JWK[] = [];
  #key: CryptoKey | null = null;
  #algorithm = '';
  #id = '';

  static async start(algorithm = 'RS256'): Promise<TestIssuer> {
    const issuer = new TestIssuer();
    issuer.#server.listen(0, '127.0.0.1');
    await once(issuer.#server, 'listening');
    await issuer.rotate(algorithm);
    return issuer;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  #statusOf({ url, headers }: IncomingMessage): number {
    if (url === '/userinfo') return this.userInfoStatus ?? 404;
    // Like Kubernetes, it serves its keys only as a JWK Set.
    return url === '/jwks' && !/jwk-set\+json|\*\/\*/.test(headers.accept ?? '') ? 406 : 200;
  }

  #responseBody(path: string | undefined): object {
    if (path === '/jwks') return { keys: this.#published };
    if (path === '/token') return { access_token: 'of no use', token_type: 'bearer', id_token: this.idToken };
    return {
      issuer: this.url,
      jwks_uri: `${this.url}/jwks`,
      authorization_endpoint: `${this.url}/authorize`,
      token_endpoint: `${this.url}/token`,
      ...(this.userInfoStatus === null ? {} : { userinfo_endpoint: `${this.url}/userinfo` }),
      // Many providers list `none`, which means no signature.
      id_token_signing_alg_values_supported: [this.#algorithm, 'none'],
    };
  }

  /** Makes a new key and publishes only this one. */
  async rotate(algorithm = this.#algorithm): Promise<void> {
    const { publicKey, privateKey } = await generateKeyPair(algorithm);
    [this.#key, this.#algorithm, this.#id] = [privateKey, algorithm, `key-${Math.random()}`];
    this.#published = [{ ...(await exportJWK(publicKey)), kid: this.#id, alg: algorithm, use: 'sig' }];
  }

  /** Signs a token. `header` and `claims` replace the correct values. */
  async token(claims: Readonly<Record<string, unknown>>, header: Readonly<Record<string, unknown>> = {}): Promise<string> {
    if (this.#key === null) throw new Error('the issuer has no key');
    return new SignJWT({ iss: this.url, ...claims }).setProtectedHeader({ alg: this.#algorithm, kid: this.#id, ...header }).sign(this.#key);
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, 'close');
  }
}
