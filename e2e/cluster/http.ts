/** Sends single requests, by default each on its own connection. Nothing is repeated, redirected, decoded or added. */
import { type Agent, type IncomingMessage, type OutgoingHttpHeaders, request as httpRequest } from 'node:http';
import { request as httpsRequest } from 'node:https';
import { until } from '../../testing/harness/until.ts';

export interface RawRequest {
  readonly method?: string | undefined;
  /** Headers of the request. Several values become several header lines. */
  readonly headers?: OutgoingHttpHeaders | undefined;
  /** Body of the request. A string is sent unchanged, and everything else as JSON. */
  readonly body?: unknown;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number | undefined;
  /** Certificate authority for an `https` URL. */
  readonly ca?: string | undefined;
  /** Keeps the connection for later requests. */
  readonly agent?: Agent | undefined;
}

export interface RawResponse {
  readonly status: number;
  /** Headers with names in lower case. Repeated lines are joined by a comma. */
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Buffer;
  readonly text: string;
  /** Body of the response if it is JSON; an empty object otherwise. */
  readonly json: Readonly<Record<string, unknown>>;
  /** Value of `code` if the body is a problem; null otherwise. */
  readonly code: string | null;
  readonly version: string;
  readonly token: string;
  /** Index in `version`. */
  readonly index: number;
}

const REQUEST_MS_MAX = 40_000;

/** @throws Error if there was no complete response, because the connection was refused or cut, or the request timed out or was aborted */
export async function rawRequest(url: string, options: RawRequest = {}): Promise<RawResponse> {
  const { method = 'GET', headers = {}, body, signal, timeoutMs = REQUEST_MS_MAX } = options;
  const content = body === undefined ? null : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
  const all: OutgoingHttpHeaders = {
    ...(content === null ? {} : { 'content-type': 'application/json', 'content-length': content.length }),
    ...headers,
  };
  return new Promise((resolve, reject) => {
    const request = (url.startsWith('https:') ? httpsRequest : httpRequest)(url, {
      ca: options.ca,
      method,
      headers: all,
      agent: options.agent ?? false,
      timeout: timeoutMs,
      ...(signal === undefined ? {} : { signal }),
    });
    request.on('timeout', () => request.destroy(new Error(`${method} ${url}: nothing for ${timeoutMs} ms`)));
    request.on('error', reject);
    request.on('response', (response) => {
      collect(response).then(resolve, reject);
    });
    request.end(content ?? undefined);
  });
}

async function collect(response: IncomingMessage): Promise<RawResponse> {
  const chunks: Buffer[] = [];
  for await (const chunk of response) chunks.push(chunk as Buffer);
  const bytes = Buffer.concat(chunks);
  const text = bytes.toString('utf8');
  const headers = Object.fromEntries(
    Object.entries(response.headers).map(([name, value]) => [name, Array.isArray(value) ? value.join(', ') : (value ?? '')]),
  );
  const isJson = /[/+]json/.test(headers['content-type'] ?? '') && text !== '';
  const json = (isJson ? JSON.parse(text) : {}) as Record<string, unknown>;
  const version = headers['x-confman-version'] ?? '';
  return {
    status: response.statusCode ?? 0,
    headers,
    bytes,
    text,
    json,
    code: typeof json['code'] === 'string' ? json['code'] : null,
    version,
    token: headers['x-confman-token'] ?? '',
    index: Number(version.split(':')[1] ?? Number.NaN),
  };
}

/** Repeats a request until it succeeds, as a client would while there is no leader. */
export async function accepted(what: string, send: () => Promise<RawResponse>): Promise<RawResponse> {
  return until(what, async () => {
    const response = await send();
    if (response.status >= 300) throw new Error(response.text);
    return response;
  });
}
