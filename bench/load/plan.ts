/** The requests that a load generator sends, and the results that it reports. */

/** Length of the zero-padded number of a request. */
export const NUMBER_DIGITS = 12;
/** Number of keys in each namespace of the realistic workload. */
export const NAMESPACE_KEYS = 100;
/** `n`: the number of the key. `namespace`: that of its namespace. `serial`: that of the request. `token`: a version token. */
export const PLACEHOLDER = /\{(n|namespace|serial|token)\}/g;

/** A request with placeholders in its path, headers and body. */
export interface RequestTemplate {
  /** A method of HTTP, or `gRPC` for a call whose body is a protocol buffer in Latin-1. */
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  /** Certificate authority of a port with TLS. Not for wrk or gRPC. */
  readonly ca?: string | undefined;
  /** Size below which a response counts as an error. wrk does not check it. */
  readonly responseBytesMin?: number | undefined;
}

export interface RequestPlan extends RequestTemplate {
  /** Values that replace `{place}` in the path, in turn. */
  readonly places?: readonly string[] | undefined;
  /** First of `count` numbers. After the last one, the numbers start from `first` again. */
  readonly first: number;
  readonly count: number;
  /** Whether numbers are drawn uniformly instead of in turn. */
  readonly isRandom?: boolean | undefined;
  /** First value of `{token}`. Beside `writes`, it becomes the newest token that any connection has received. */
  readonly token?: string | undefined;
  /** Request that takes the place of a random share of the others. */
  readonly writes?: { readonly share: number; readonly request: RequestTemplate } | undefined;
}

export interface Values {
  readonly n: number;
  readonly serial: number;
  readonly token?: string | undefined;
}

export interface Load {
  readonly port: number;
  readonly connections: number;
  readonly seconds: number;
  readonly plan: RequestPlan;
}

export interface LoadResult {
  readonly requests: number;
  readonly perSecond: number;
  /** Number of responses with a status of 400 or above, and of network errors. */
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}

export function filled(text: string, { n, serial, token = '' }: Values): string {
  return text.replace(PLACEHOLDER, (_, name: string) => {
    if (name === 'token') return token;
    return paddedNumber(name === 'serial' ? serial : Math.floor(name === 'n' ? n : n / NAMESPACE_KEYS));
  });
}

/** Returns the text of a request with its placeholders. */
export function requestText({ method, path, headers, body }: RequestTemplate, port: number): string {
  const lines = [`${method} ${path} HTTP/1.1`, `Host: 127.0.0.1:${port}`];
  for (const [name, value] of Object.entries(headers)) lines.push(`${name}: ${value}`);
  if (body !== undefined) lines.push(`Content-Length: ${filled(body, { n: 0, serial: 0 }).length}`);
  return `${lines.join('\r\n')}\r\n\r\n${body ?? ''}`;
}

export function requestFor(template: RequestTemplate, port: number, values: Values): string {
  return filled(requestText(template, port), values);
}

/** Returns the text of a request, split where its number belongs. */
export function requestPieces(template: RequestTemplate, port: number): readonly string[] {
  return requestText(template, port).split('{n}');
}

/** Returns the requests that are sent in turn, one for each place. */
export function requestsByTurns(plan: RequestPlan): readonly RequestTemplate[] {
  return (plan.places ?? ['']).map((place) => ({ ...plan, path: plan.path.replace('{place}', place) }));
}

export function paddedNumber(n: number): string {
  return String(n).padStart(NUMBER_DIGITS, '0');
}
