/** Parses query strings. */

/** Parameters by name: an array if one occurs more than once, null if its percent-encoding is broken. */
export type RawQuery = Readonly<Record<string, string | readonly string[] | null>>;

/** Parameters of an address without a query. */
export const NO_QUERY: RawQuery = Object.freeze(Object.create(null) as Record<string, string>);

export function parseQueryString(text: string): RawQuery {
  if (text === '') return NO_QUERY;
  const query = Object.create(null) as Record<string, string | string[] | null>;
  for (const pair of text.split('&')) {
    if (pair === '') continue;
    const equals = pair.indexOf('=');
    const name = decode(equals === -1 ? pair : pair.slice(0, equals));
    const value = decode(equals === -1 ? '' : pair.slice(equals + 1));
    const earlierValue = name === null ? undefined : query[name];
    if (name === null) query[pair] = null;
    else if (earlierValue === undefined || value === null) query[name] = value;
    else if (earlierValue !== null) query[name] = Array.isArray(earlierValue) ? [...earlierValue, value] : [earlierValue, value];
  }
  return query;
}

function decode(text: string): string | null {
  if (!text.includes('%') && !text.includes('+')) return text;
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    return null;
  }
}
