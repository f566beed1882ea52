import type { ComparisonView } from './comparison.tsx';

/** Content of the comparison, which is part of its address. */
export interface CompareAddress extends ComparisonView {
  readonly from: string | null;
  readonly to: string | null;
}

export function compareFrom(address: Pick<URLSearchParams, 'get'>): CompareAddress {
  const named = (name: string): string | null => (address.get(name) === '' ? null : address.get(name));
  return {
    from: named('from'),
    to: named('to'),
    filter: address.get('filter') ?? '',
    all: address.get('show') === 'all',
    key: named('key'),
  };
}

export function compareAddress({ from, to, filter, all, key }: CompareAddress): string {
  const fields = new URLSearchParams();
  if (from !== null) fields.set('from', from);
  if (to !== null) fields.set('to', to);
  if (filter !== '') fields.set('filter', filter);
  if (all) fields.set('show', 'all');
  if (key !== null) fields.set('key', key);
  return `/compare?${fields.toString().replaceAll('%2F', '/')}`;
}
