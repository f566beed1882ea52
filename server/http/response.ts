/** Responses of routes, before their headers are written. */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { ReadFacts } from '../services/errors.ts';
import type { ReadResult, WriteResult } from '../services/call.ts';
import type { EventStream } from '../services/streams/stream-event.ts';

/** Position of a write in the log, with its clock value. */
export type WriteFacts = Omit<WriteResult<unknown>, 'data'>;

export type Body =
  | { readonly kind: 'text'; readonly text: string | Buffer; readonly contentType: string; readonly bytes?: number }
  | { readonly kind: 'events'; readonly events: EventStream }
  | { readonly kind: 'lines'; readonly lines: AsyncIterable<unknown> }
  /** Content of a file. The response has its size in `Content-Length`. */
  | { readonly kind: 'bytes'; readonly chunks: AsyncIterable<Uint8Array>; readonly sizeBytes: number; readonly contentType: string }
  | { readonly kind: 'none' };

export interface RouteResponse {
  readonly status: number;
  readonly body: Body;
  readonly headers: Readonly<Record<string, string>> | null;
  /** Values of `Set-Cookie`. */
  readonly cookies?: readonly string[] | undefined;
  readonly read: ReadFacts | null;
  readonly wrote: WriteFacts | null;
  /** Applied position that an open route used after it had authenticated the caller. */
  readonly seen?: LogPosition | undefined;
}

export const JSON_TYPE = 'application/json; charset=utf-8';

export function jsonBody(value: unknown): Body {
  return { kind: 'text', text: JSON.stringify(value), contentType: JSON_TYPE };
}

/** The JSON that the read cache holds for `read`, otherwise that of `render`. Both must be equal. */
export function cachedJsonBody({ rendered }: ReadResult<unknown>, render: () => unknown): Body {
  return rendered === undefined ? jsonBody(render()) : { kind: 'text', text: rendered.text, contentType: JSON_TYPE, bytes: rendered.bytes };
}

/** Response with any body. `read` is null if it depends on no group's state. */
export function bodyResponse(body: Body, read: ReadFacts | null, headers: RouteResponse['headers'] = null): RouteResponse {
  return { status: 200, body, headers, read, wrote: null };
}

/** Response to a read: its data as JSON. */
export function readResponse(read: ReadResult<unknown>, headers: Readonly<Record<string, string>> | null = null): RouteResponse {
  return bodyResponse(jsonBody(read.data), read, headers);
}

/** Response to a write: its data as JSON, `version` included. */
export function writeResponse(
  result: WriteResult<unknown>,
  status = 200,
  headers: Readonly<Record<string, string>> | null = null,
): RouteResponse {
  return { status, body: jsonBody(result.data), headers, read: null, wrote: result };
}

/** Response that depends on no group's state. */
export function plainResponse(value: unknown, status = 200, headers: Readonly<Record<string, string>> | null = null): RouteResponse {
  return { status, body: jsonBody(value), headers, read: null, wrote: null };
}
