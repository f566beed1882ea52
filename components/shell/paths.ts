/** First segments of addresses in the configuration. The namespace follows after them. */
const VIEWS = ['namespace', 'entry', 'history', 'new', 'deleted', 'service', 'text', 'clients', 'requests', 'settings'] as const;
type View = (typeof VIEWS)[number];

/**
 * Returns the address of a page about a namespace, such as `/entry/shop/prod?key=db/url`. Some proxies refuse `%2F`, `%25` and similar
 * codes in paths. A namespace needs none of them, so it can be part of the path. A key may contain any character, so it is in the query.
 */
function namespaceUrl(view: View, namespace: string, query: Readonly<Record<string, string | number | undefined>> = {}): string {
  const path = `/${view}/${namespace.split('/').map(encodeURIComponent).join('/')}`;
  const fields = Object.entries(query).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${encodeURIComponent(value).replaceAll('%2F', '/')}`],
  );
  return fields.length === 0 ? path : `${path}?${fields.join('&')}`;
}

/** Addresses of the console's pages. */
export const paths = {
  home: '/',
  signIn: (next?: string) => (next === undefined || next === '/' ? '/sign-in' : `/sign-in?next=${encodeURIComponent(next)}`),
  namespace: (namespace: string) => namespaceUrl('namespace', namespace),
  /** The environments below a path, side by side. */
  service: (path: string) => namespaceUrl('service', path),
  /** @param restrict a key to add to the restricted ones, as an unsaved change */
  settings: (path: string, restrict?: string) => namespaceUrl('settings', path, { restrict }),
  text: (namespace: string) => namespaceUrl('text', namespace),
  clients: (namespace: string, key?: string) => namespaceUrl('clients', namespace, { key }),
  /** One change, with its diff. */
  change: (namespace: string, version: string) => namespaceUrl('history', namespace, { change: version }),
  newEntry: (namespace: string, key?: string) => namespaceUrl('new', namespace, { key }),
  entry: (namespace: string, key: string) => namespaceUrl('entry', namespace, { key }),
  history: (namespace: string, key: string, compare?: { readonly from?: number | undefined; readonly to?: number | undefined }) =>
    namespaceUrl('history', namespace, { key, ...compare }),
  deleted: (namespace: string) => namespaceUrl('deleted', namespace),
  /** History of a namespace, or its state at a version or time. */
  changes: (namespace: string, at?: string) => namespaceUrl('history', namespace, { at }),
  /** History of all environments of a service. */
  timeline: (service: string, change?: string) => namespaceUrl('history', service, { environments: 'all', change }),
  /** Comparison of two namespaces. */
  compare: (from?: string, to?: string) => {
    const named = [...(from === undefined ? [] : [`from=${from}`]), ...(to === undefined ? [] : [`to=${to}`])];
    return named.length === 0 ? '/compare' : `/compare?${named.join('&')}`;
  },
  search: (query: string, where: 'both' | 'key' | 'value' = 'both') =>
    `/search?q=${encodeURIComponent(query)}${where === 'both' ? '' : `&in=${where}`}`,
  requests: '/requests',
  request: ({ namespace, number }: { readonly namespace: string; readonly number: number }) =>
    namespaceUrl('requests', namespace, { number }),
  audit: '/audit',
  webhooks: '/webhooks',
  cluster: '/cluster',
  shards: (namespace?: string) => (namespace === undefined ? '/shards' : `/shards?namespace=${encodeURIComponent(namespace)}`),
  lab: '/lab',
  access: '/access',
  accessRules: '/access/rules',
  people: '/access/people',
  invite: '/access/people?invite',
  ownKeys: '/access/mine',
  /** Reference of the API. `/api` is the API itself. */
  reference: '/reference',
} as const;

/** Returns the page to which an address wants to continue; the home page if the target is not a page of this console. */
export function safeNext(next: string | null | undefined): string {
  // Browsers drop tabs and line breaks and resolve dot segments, which could leave "//host".
  const isLocal =
    typeof next === 'string' && /^\/(?![/\\])[^\t\n\r]*$/.test(next) && !new URL(next, 'http://localhost').pathname.startsWith('//');
  return isLocal && !next.startsWith('/sign-in') ? next : paths.home;
}

/** Returns the namespace in the segments of a page's address. */
export function namespaceOfSegments(segments: readonly string[]): string {
  return segments.map(decoded).join('/');
}

/** Returns the namespace of an address; null if it has none. */
export function namespaceOfPath(path: string): string | null {
  const [, view, ...segments] = path.split('/');
  const named = segments.filter((segment) => segment !== '');
  return named.length === 0 || !VIEWS.some((each) => each === view) ? null : namespaceOfSegments(named);
}

/** Decodes a segment; returns it unchanged if it is not encoded correctly. */
function decoded(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}
