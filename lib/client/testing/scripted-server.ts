/** An HTTP server for tests. It responds according to a script, and records the requests. */
import { once } from 'node:events';
import { type IncomingHttpHeaders, type Server, type ServerResponse, createServer } from 'node:http';
import { PROBLEMS, type ProblemCode, problemType } from '../../contract/problems.ts';
import type { AddressInfo } from 'node:net';

export interface RecordedRequest {
  readonly method: string;
  /** Path and query. */
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

export interface ScriptedResponse {
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Body of the response, sent as JSON unless it is a string. */
  readonly body?: unknown;
  /** Handles the response instead of the script, for example to delay it, cut it off, or stream it. */
  readonly handle?: (response: ServerResponse) => void;
}

export type Script = (request: RecordedRequest, number: number) => ScriptedResponse | Promise<ScriptedResponse>;

export class ScriptedServer {
  readonly requests: RecordedRequest[] = [];
  readonly #server: Server;
  #script: Script = () => ({ status: 500 });

  constructor() {
    this.#server = createServer((request, response) => {
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        const recorded = {
          method: request.method ?? '',
          path: request.url ?? '',
          headers: request.headers,
          body: Buffer.concat(chunks).toString('utf8'),
        };
        this.requests.push(recorded);
        void this.#respond(recorded, response);
      });
    });
    // Server and client share a thread. After a long computation, the timer would close a connection that has just got a request.
    this.#server.keepAliveTimeout = 0;
  }

  static async start(script?: Script, port = 0): Promise<ScriptedServer> {
    const server = new ScriptedServer();
    if (script !== undefined) server.#script = script;
    await once(server.#server.listen(port, '127.0.0.1'), 'listening');
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  script(script: Script): void {
    this.#script = script;
  }

  async stop(): Promise<void> {
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => {
      this.#server.close(() => {
        resolve();
      });
    });
  }

  async #respond(request: RecordedRequest, response: ServerResponse): Promise<void> {
    const { status = 200, headers = {}, body, handle } = await this.#script(request, this.requests.length);
    if (handle !== undefined) {
      handle(response);
      return;
    }
    response.writeHead(status, { 'content-type': status < 400 ? 'application/json' : 'application/problem+json', ...headers });
    response.end(body === undefined || typeof body === 'string' ? body : JSON.stringify(body));
  }
}

/** Returns a response with a problem document. */
export function problem(
  code: ProblemCode,
  extra: Readonly<Record<string, unknown>> = {},
  headers: Readonly<Record<string, string>> = {},
): ScriptedResponse {
  const { status, title, retryable } = PROBLEMS[code];
  return { status, headers, body: { type: problemType(code), title, status, detail: '', instance: 'r-1', code, retryable, ...extra } };
}

/** Returns a response with a version, as all responses of the API have. */
export function versioned(token: string, body: unknown, headers: Readonly<Record<string, string>> = {}): ScriptedResponse {
  return { headers: { 'x-confman-token': token, 'x-confman-version': token.replaceAll(/[0-9a-f.]+\//g, ''), ...headers }, body };
}

/** Returns an event of a watch in the format of server-sent events. */
export function eventText(event: string, id: string | null, data: unknown): string {
  return `event: ${event}\n${id === null ? '' : `id: ${id}\n`}data: ${JSON.stringify(data)}\n\n`;
}
