/** The parts of Fastify's request and reply that the API's own code uses. */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Right } from '../auth/principal.ts';
import type { Caller } from './request-context.ts';

/** Sends an error in the format of a protocol other than the REST API. */
export type SendFailure = (request: ApiRequest, reply: ApiReply, failure: unknown) => void;

export interface ApiRequest {
  readonly raw: IncomingMessage;
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  /** Id of the request: the caller's own if it sent one. */
  readonly id: string;
  /** Address of the client's end of the connection. */
  readonly ip: string;
  readonly params: unknown;
  readonly query: unknown;
  /** Bytes of the body; undefined if there is none. */
  readonly body: unknown;
  readonly is404: boolean;
  readonly routeOptions: {
    readonly url?: string | undefined;
    readonly config: {
      readonly id?: string | undefined;
      readonly right?: Right | undefined;
      readonly sendFailure?: SendFailure | undefined;
    };
  };
  /** The authenticated caller; null on open routes. */
  caller: Caller | null;
  /** Monotonic time at which the headers arrived. */
  startedMs: number;
}

export interface ApiReply {
  readonly raw: ServerResponse;
  /** Tells Fastify that the response is written without it. */
  hijack(): unknown;
}
