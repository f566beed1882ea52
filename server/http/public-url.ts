/** The address by which a browser reaches this cluster. */
import type { ApiRequest } from './exchange.ts';
import type { ApiSettings } from './runtime.ts';

/** In a relayed request, the public address of the node that received it. */
export const PUBLIC_URL_HEADER = 'x-confman-public-url';

/** One of the configured public addresses. The `Host` header only chooses among them. */
export function publicUrlOf(
  { allowedOrigins, advertiseUrl }: Pick<ApiSettings, 'allowedOrigins' | 'advertiseUrl'>,
  { caller, headers }: ApiRequest,
): string {
  const relayed = caller?.relayed === true ? headers[PUBLIC_URL_HEADER] : undefined;
  if (typeof relayed === 'string') return relayed;
  return allowedOrigins.find((url) => new URL(url).host === headers.host?.toLowerCase()) ?? allowedOrigins[0] ?? advertiseUrl;
}
