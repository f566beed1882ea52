import type { Operation } from './openapi.ts';

/** Values that the user has entered. Their keys have the form `in:name`, because a path and a query may use the same name. */
export interface RequestDraft {
  readonly values: Readonly<Record<string, string>>;
  /** Body as JSON; empty for operations without a body. */
  readonly body: string;
}

/** A complete request. */
export interface TriedRequest {
  readonly method: string;
  /** Path and query of the request. */
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | null;
}

export type PrepareResult =
  | { readonly kind: 'ready'; readonly request: TriedRequest }
  /** A required parameter is missing. */
  | { readonly kind: 'missing'; readonly name: string }
  | { readonly kind: 'bad-body' };

export function draftKey({ in: location, name }: { readonly in: string; readonly name: string }): string {
  return `${location}:${name}`;
}

/** Returns the request with all values that were entered. Missing names are shown in braces. */
export function requestOf(operation: Operation, { values, body }: RequestDraft): TriedRequest {
  const valuesIn = (location: string): readonly (readonly [string, string])[] =>
    operation.parameters.flatMap((parameter) => {
      const value = parameter.in === location ? (values[draftKey(parameter)] ?? '') : '';
      return value === '' ? [] : [[parameter.name, value] as const];
    });
  const path = valuesIn('path').reduce((whole, [name, value]) => whole.replace(`{${name}}`, encodeURIComponent(value)), operation.path);
  const query = valuesIn('query').map(([name, value]) => `${encodeURIComponent(name)}=${encodeURIComponent(value)}`);
  return {
    method: operation.method,
    url: query.length === 0 ? path : `${path}?${query.join('&')}`,
    headers: { ...Object.fromEntries(valuesIn('header')), ...(operation.body === null ? {} : { 'Content-Type': 'application/json' }) },
    body: operation.body === null ? null : body,
  };
}

/** Returns the complete request, or what is missing in it. */
export function prepareRequest(operation: Operation, draft: RequestDraft): PrepareResult {
  const missing = operation.parameters.find((parameter) => parameter.required && (draft.values[draftKey(parameter)] ?? '') === '');
  if (missing !== undefined) return { kind: 'missing', name: missing.name };
  if (operation.body !== null && !isJson(draft.body)) return { kind: 'bad-body' };
  return { kind: 'ready', request: requestOf(operation, draft) };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Returns the same request as a shell command. The key is a variable, and the command contains nothing from the session. */
export function curlOf(request: TriedRequest, origin: string, needsKey: boolean): string {
  const { method, url, headers, body } = request;
  // Without -g, curl takes "{namespace}" for a list of one element, and would write into a namespace of that name.
  const globOffFlag = url.includes('{') ? ' -g' : '';
  const lines = [
    `curl -i${globOffFlag}${method === 'GET' ? '' : ` -X ${method}`} ${shellQuote(origin + url)}`,
    ...(needsKey ? ['-H "X-Api-Key: $CONFMAN_KEY"'] : []),
    ...Object.entries(headers).map(([name, value]) => `-H ${shellQuote(`${name}: ${value}`)}`),
    ...(body === null ? [] : [`--data-raw ${shellQuote(compactJson(body))}`]),
  ];
  return lines.join(' \\\n  ');
}

/** Puts a text in single quotes, in which a shell changes nothing. */
function shellQuote(text: string): string {
  return `'${text.replaceAll("'", String.raw`'\''`)}'`;
}

function compactJson(body: string): string {
  try {
    return JSON.stringify(JSON.parse(body));
  } catch {
    return body;
  }
}

/** Formats a body for people: JSON with line breaks, and everything else unchanged. */
export function formatBody(body: string, mediaType: string): string {
  if (!/[/+]json\b/.test(mediaType)) return body;
  try {
    return JSON.stringify(JSON.parse(body), null, 2);
  } catch {
    return body;
  }
}
