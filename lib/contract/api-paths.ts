/** Paths of the API for clients. This module does not import the rules for names, so that a small client need not load them. */

/** Encodes a name as one segment of a URL path: `db/url` becomes `db%2Furl`. */
export function encodeName(name: string): string {
  return encodeURIComponent(name);
}

/** Returns the path of a namespace in the API. */
export function namespacePath(namespace: string): string {
  return `/api/v1/namespaces/${encodeName(namespace)}`;
}

/** Returns the path of an entry in the API. */
export function entryPath(namespace: string, key: string): string {
  return `${namespacePath(namespace)}/config/${encodeName(key)}`;
}

/** Replaces a name in the path if the name is in the query string. No namespace can have this name. */
const NAME_PLACEHOLDER = '~';

/** Matches the paths that contain names, and the names in them. */
const PATH_WITH_NAMES = /^(\/api\/v1\/(?:namespaces\/|cluster\/routes\/))([^/?]+)(?:(\/config\/)([^/?]+))?([^?]*)(?:\?(.*))?$/;

/**
 * Moves encoded names of an address to its query string, for proxies that refuse an encoded slash in a path:
 * `/api/v1/namespaces/~/config/~?namespace=shop/prod&key=db/url`. Returns the address unchanged if no name has to be encoded.
 */
export function withNamesInQuery(address: string): string {
  const match = PATH_WITH_NAMES.exec(address);
  if (match === null) return address;
  const [, start = '', first = '', config = '', key = '', rest = '', query] = match;
  if (!first.includes('%') && !key.includes('%')) return address;
  const names = [`${parameterOf(start)}=${inQuery(first)}`, ...(config === '' ? [] : [`key=${inQuery(key)}`])];
  return `${start}${NAME_PLACEHOLDER}${config}${config === '' ? '' : NAME_PLACEHOLDER}${rest}?${[...names, ...(query === undefined ? [] : [query])].join('&')}`;
}

/** Moves names from the query string of an address into its path. Returns the address unchanged if they are there already. */
export function withNamesInPath(address: string): string {
  const match = address.includes(`/${NAME_PLACEHOLDER}`) ? PATH_WITH_NAMES.exec(address) : null;
  if (match === null || match[2] !== NAME_PLACEHOLDER) return address;
  const [, start = '', , config = '', key = '', rest = '', query = ''] = match;
  const pairs = query.split('&');
  const take = (name: string): string | null => {
    const at = pairs.findIndex((pair) => pair.startsWith(`${name}=`));
    return at === -1
      ? null
      : (pairs.splice(at, 1)[0] ?? '')
          .slice(name.length + 1)
          .replaceAll('+', '%20')
          .replaceAll('/', '%2F');
  };
  const first = take(parameterOf(start)) ?? NAME_PLACEHOLDER;
  const second = key === NAME_PLACEHOLDER ? (take('key') ?? NAME_PLACEHOLDER) : key;
  const remaining = pairs.filter((pair) => pair !== '').join('&');
  return `${start}${first}${config}${second}${rest}${remaining === '' ? '' : `?${remaining}`}`;
}

function parameterOf(start: string): 'namespace' | 'prefix' {
  return start.endsWith('namespaces/') ? 'namespace' : 'prefix';
}

/** Encodes a name for a query string, where a slash needs no encoding. */
function inQuery(segment: string): string {
  return segment.replaceAll(/%2f/gi, '/');
}
