import { PassThrough, Readable } from 'node:stream';
import type { ReadableStream as NodeReadableStream } from 'node:stream/web';
import { type InjectResponse, nodeHandle } from './node-handle.ts';

/** Headers that concern only one connection, so they are not passed on. */
const connectionHeaders = new Set(['connection', 'keep-alive', 'proxy-connection', 'te', 'trailer', 'upgrade', 'expect']);
const responseOnlyHeaders = new Set([...connectionHeaders, 'transfer-encoding', 'date']);

/** Statuses whose responses have no body by definition. The constructor of `Response` refuses even an empty stream for them. */
const bodilessStatuses = new Set([101, 204, 205, 304]);

/** Returns path and query exactly as requested, because `%2F` inside a name is not a separator. */
function rawTarget(request: Request): string {
  const afterScheme = request.url.indexOf('//') + 2;
  const pathStart = request.url.indexOf('/', afterScheme);
  return pathStart === -1 ? '/' : request.url.slice(pathStart);
}

function requestHeaders(request: Request): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const [name, value] of request.headers) {
    if (!connectionHeaders.has(name)) headers[name] = value;
  }
  return headers;
}

/** Returns the address of the caller, so that limits for each address also work here. */
function remoteAddressOf(request: Request): { readonly remoteAddress?: string } {
  const { remoteHeader } = nodeHandle();
  const address = remoteHeader === null ? null : request.headers.get(remoteHeader);
  return address === null || address === '' ? {} : { remoteAddress: address };
}

function responseHeaders(response: InjectResponse): Headers {
  const headers = new Headers();
  for (const [name, value] of Object.entries(response.headers)) {
    if (value === undefined || responseOnlyHeaders.has(name.toLowerCase())) continue;
    if (typeof value === 'string' || typeof value === 'number') headers.set(name, String(value));
    else for (const item of value) headers.append(name, item);
  }
  return headers;
}

/**
 * Returns the body of a request as a stream for the API. The stream is not destroyed at its end, because destroying it later tells the API
 * that the client has disconnected.
 */
function requestBodyStream(request: Request): PassThrough {
  const upload = new PassThrough({ autoDestroy: false });
  if (request.body === null) return upload.end();
  const body = Readable.fromWeb(request.body as NodeReadableStream<Uint8Array>);
  body.once('error', (cause) => upload.destroy(cause));
  return body.pipe(upload);
}

/** Converts the body of a response to a web stream. `disconnect` is called if the client disconnects. */
function responseBody(source: Readable, disconnect: () => void): ReadableStream<Uint8Array> {
  const reader = (Readable.toWeb(source) as ReadableStream<Uint8Array>).getReader();
  let cancelled = false;
  return new ReadableStream<Uint8Array>({
    async pull(controller) {
      try {
        const { done, value } = await reader.read();
        if (done) controller.close();
        else controller.enqueue(value);
      } catch (cause) {
        if (!cancelled) controller.error(cause);
      }
    },
    cancel() {
      cancelled = true;
      disconnect();
    },
  });
}

/**
 * Passes a web request to the Fastify application that also handles the requests of the node's own HTTP server, and returns its response as
 * a stream. Raw paths, repeated headers, HEAD, 204 and 304, event streams and disconnected clients work in the same way through both entry
 * points. There are two differences, which Next causes: it answers 308 to `//` and `\\` in a path, and sends bodies chunked, without a
 * `Content-Length`.
 */
export async function serveThroughApi(request: Request): Promise<Response> {
  const upload = requestBodyStream(request);
  let disconnected = false;
  const disconnect = (): void => {
    disconnected = true;
    // An injected request has no socket. An error on its payload closes the request and its response instead.
    upload.destroy(new Error('the client left'));
  };
  if (request.signal.aborted) disconnect();
  else request.signal.addEventListener('abort', disconnect, { once: true });

  let response: InjectResponse;
  try {
    response = await nodeHandle().api.inject({
      method: request.method,
      url: rawTarget(request),
      headers: requestHeaders(request),
      ...remoteAddressOf(request),
      payload: upload,
      payloadAsStream: true,
    });
  } catch (cause) {
    // The client has disconnected, so nobody reads this response. Proxies log the status 499 in this case.
    if (disconnected) return new Response(null, { status: 499 });
    throw cause;
  }

  const stream = response.stream();
  const bodiless = request.method === 'HEAD' || bodilessStatuses.has(response.statusCode);
  if (bodiless) stream.resume();
  return new Response(bodiless ? null : responseBody(stream, disconnect), {
    status: response.statusCode,
    headers: responseHeaders(response),
  });
}
