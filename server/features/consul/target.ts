/** Adapts requests of Consul's protocol to the rest of the API. */
import type { IncomingMessage } from 'node:http';

export const CONSUL_PREFIX = '/v1/';

/**
 * The request's target without the token that its query may contain. The token moves to the `Authorization` header, so that no log contains
 * it. Session cookies are removed, since any page could send them along.
 */
export function consulTarget(request: IncomingMessage): string {
  const url = request.url ?? '/';
  if (!url.startsWith(CONSUL_PREFIX)) return url;
  const { headers } = request;
  const [path, query] = splitOnce(url, '?');
  const parameters = new URLSearchParams(query);
  const token = headers['x-consul-token'] ?? (headers.authorization === undefined ? parameters.get('token') : null);
  delete headers.cookie;
  if (typeof token === 'string' && token !== '') {
    headers.authorization = `Bearer ${token}`;
    delete headers['x-api-key'];
  }
  if (!parameters.has('token')) return url;
  parameters.delete('token');
  return parameters.size === 0 ? path : `${path}?${parameters.toString()}`;
}

export function splitOnce(text: string, separator: string): readonly [string, string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + separator.length)];
}
