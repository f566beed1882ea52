import { paths } from '../shell/paths.ts';
import type { ComparisonView } from '../compare/comparison.tsx';

/** Version or time of a namespace's earlier state, with the view of its comparison with the current state. */
export interface PastAddress extends ComparisonView {
  readonly at: string | null;
}

/**
 * Reads the state and the view from an address. The open key is not called `key` there, because that name stands for the history of a key.
 */
export function pastFrom(address: Pick<URLSearchParams, 'get'>): PastAddress {
  const named = (name: string): string | null => (address.get(name) === '' ? null : address.get(name));
  return { at: named('at'), filter: address.get('filter') ?? '', all: address.get('show') === 'all', key: named('open') };
}

export function pastAddress(namespace: string, { at, filter, all, key }: PastAddress): string {
  const fields = new URLSearchParams();
  if (at !== null) fields.set('at', at);
  if (filter !== '') fields.set('filter', filter);
  if (all) fields.set('show', 'all');
  if (key !== null) fields.set('open', key);
  const query = fields.toString().replaceAll('%2F', '/').replaceAll('%3A', ':');
  return query === '' ? paths.changes(namespace) : `${paths.changes(namespace)}?${query}`;
}
