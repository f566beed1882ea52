/** Checks that a request comes from a page of this cluster. This protects session cookies against other sites. */

export interface OriginCheck {
  readonly origin: string | undefined;
  readonly host: string | undefined;
  /** Origins that may write, besides the host that the request went to. */
  readonly allowed: readonly string[];
}

/** Whether `Origin` is present, and is the host that the request went to or one of the allowed origins. */
export function isOwnOrigin({ origin, host, allowed }: OriginCheck): boolean {
  if (origin === undefined || origin === 'null') return false;
  if (allowed.includes(origin)) return true;
  const match = /^https?:\/\/([^/]+)$/.exec(origin);
  return match !== null && host !== undefined && match[1]?.toLowerCase() === host.toLowerCase();
}
