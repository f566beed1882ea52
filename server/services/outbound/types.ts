/** A request to a URL that a user has chosen, and what is read of its response. */

export interface OutboundRequest {
  readonly url: string;
  readonly method: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Deadline for DNS, connection and response together. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  readonly allow: readonly string[];
  readonly listedOnly?: boolean;
  /** Whether `HTTPS_PROXY` applies. */
  readonly usesProxy?: boolean;
  /** Whether its DNS lookup waits for those of other queued requests. */
  readonly isQueued?: boolean;
}

export interface OutboundResponse {
  readonly status: number;
  readonly retryAfter?: string | undefined;
}
