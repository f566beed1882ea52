/** Describes failed requests. Paths, headers and credentials may be secrets, so none of them is shown. */

/** A mistake in the node's configuration. Its message has no secret. */
export class ConfigurationError extends Error {}

/** Libraries quote URLs and headers in their messages. A message that is only words quotes none. */
const ONLY_WORDS = /^[a-z][a-z -]{0,80}$/i;

/** It stops at the errors of several addresses. */
function innermost(error: Error): Error {
  const inner: unknown = error instanceof AggregateError && error.errors.length === 1 ? error.errors[0] : error.cause;
  return inner instanceof Error ? innermost(inner) : error;
}

/** The status with which a proxy has refused a tunnel; null for any other error. undici has it only in a message. */
export function proxyStatusOf(error: unknown): number | null {
  const status = error instanceof Error ? /^Proxy response \((\d+)\)/.exec(innermost(error).message)?.[1] : undefined;
  return status === undefined ? null : Number(status);
}

/** The innermost cause of an error, for each address if several were tried. */
export function causeOf(error: unknown): string {
  if (error instanceof ConfigurationError) return error.message;
  if (!(error instanceof Error)) return 'the connection failed';
  const status = proxyStatusOf(error);
  if (status !== null) return `the proxy responded with ${status}${status === 407 ? ': check the user and password in HTTPS_PROXY' : ''}`;
  const inner = innermost(error);
  if (inner instanceof AggregateError && inner.errors.length > 0) return inner.errors.map(causeAtAddress).join(', ');
  const { name, message, code, path }: NodeJS.ErrnoException = inner;
  if (name === 'TimeoutError') return 'no response in time';
  // Node.js 24 appends advice to the messages about certificates.
  const [words = ''] = message.split('; ');
  if (typeof code !== 'string') return ONLY_WORDS.test(words) ? words : name;
  if (path !== undefined) return `cannot read ${path} (${code})`;
  return ONLY_WORDS.test(words) && !words.includes(code) ? `${words} (${code})` : code;
}

function causeAtAddress(error: Error & { readonly address?: string }): string {
  return error.address === undefined ? causeOf(error) : `${causeOf(error)} at ${error.address}`;
}

export function failureText(url: URL, proxy: URL | null, cause: string): string {
  return `${url.host}${proxy === null ? '' : ` through the proxy ${proxy.host}`}: ${cause}`;
}

/** A failed fetch, with a `failureText`. It is a `TypeError` like that of `fetch`, which openid-client passes on unchanged. */
export class FetchError extends TypeError {}
