'use client';

import { ArrowLeftRight } from 'lucide-react';
import { type ReactElement, useState } from 'react';
import { serviceOf } from '../../lib/contract/stages.ts';
import { useAddress } from '../shell/navigation/use-address.ts';
import { useMatchingNamespaces, useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { namespaceSides } from './sides.ts';
import { EmptyState } from '../ui/empty-state.tsx';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { FilterInput, NativeSelect } from '../ui/field.tsx';
import { Comparison, type ComparisonView } from './comparison.tsx';
import { Options } from '../ui/form-fields.tsx';

/** Page that compares two namespaces, and copies values from one to the other. */
export function ComparePage(): ReactElement {
  const { query, write } = useAddress();
  const address = parseCompareAddress(query);
  const { from, to } = address;
  const navigate = (part: Partial<CompareAddress>): void => {
    const current = parseCompareAddress(new URLSearchParams(window.location.search));
    write(formatCompareAddress({ ...current, ...part }));
  };
  return (
    <>
      <div className="flex flex-col gap-3 border-b px-4 py-3">
        <div>
          <h1 className="text-lg font-semibold">Compare</h1>
          <p className="text-sm text-ink-soft">See what differs between two namespaces, and promote changes.</p>
        </div>
        <NamespaceSelectors from={from} to={to} onChange={navigate} />
      </div>
      {from === null || to === null || from === to ? (
        <EmptyState title="Choose two namespaces" lead="For example staging and production of the same service." />
      ) : (
        <Comparison key={`${from} ${to}`} sides={namespaceSides(from, to)} at={null} view={address} onView={navigate} />
      )}
    </>
  );
}

interface NamespaceSelectorsProps {
  readonly from: string | null;
  readonly to: string | null;
  readonly onChange: (part: Partial<CompareAddress>) => void;
}

/** Fields that select the two namespaces. */
function NamespaceSelectors({ from, to, onChange }: NamespaceSelectorsProps): ReactElement {
  const [filter, setFilter] = useState('');
  const matches = useMatchingNamespaces(filter);
  const siblings = useNamesAt(matches.hasMore && filter === '' ? serviceOf(from ?? to ?? '') : null) ?? [];
  const names = [...siblings, ...matches.items.map(({ namespace }) => namespace)];
  const renderSelect = (side: 'from' | 'to', value: string | null): ReactElement => (
    <label className={cx('flex min-w-0 flex-1 items-center gap-2 text-sm sm:max-w-sm', side === 'from' && 'basis-full sm:basis-0')}>
      <span className="w-10 shrink-0 text-ink-soft sm:w-auto">{side === 'from' ? 'From' : 'To'}</span>
      <NativeSelect value={value ?? ''} onChange={(event) => onChange({ [side]: event.target.value, key: null })} className="font-mono">
        <option value="" disabled>
          Choose a namespace
        </option>
        <Options values={[...new Set([...(value === null ? [] : [value]), ...names])]} />
      </NativeSelect>
      {side === 'to' && value !== null ? <EnvironmentBadge namespace={value} className="max-sm:hidden" /> : null}
    </label>
  );
  return (
    <div className="flex flex-wrap items-center gap-2">
      {renderSelect('from', from)}
      <Button
        size="icon"
        variant="quiet"
        className="order-1 sm:order-none"
        disabled={from === null || to === null}
        aria-label="Swap sides"
        title="Swap sides"
        onClick={() => onChange({ from: to, to: from, key: null })}
      >
        <ArrowLeftRight aria-hidden />
      </Button>
      {renderSelect('to', to)}
      {matches.hasMore || filter !== '' ? (
        <div className="order-2 w-full sm:w-52">
          <FilterInput label="Find other namespaces" value={filter} onChange={(event) => setFilter(event.target.value)} />
        </div>
      ) : null}
    </div>
  );
}

/** Content of the comparison, which is part of its address. */
interface CompareAddress extends ComparisonView {
  readonly from: string | null;
  readonly to: string | null;
}

function parseCompareAddress(address: Pick<URLSearchParams, 'get'>): CompareAddress {
  const parameter = (name: string): string | null => (address.get(name) === '' ? null : address.get(name));
  return {
    from: parameter('from'),
    to: parameter('to'),
    filter: address.get('filter') ?? '',
    all: address.get('show') === 'all',
    key: parameter('key'),
  };
}

function formatCompareAddress({ from, to, filter, all, key }: CompareAddress): string {
  const fields = new URLSearchParams();
  if (from !== null) fields.set('from', from);
  if (to !== null) fields.set('to', to);
  if (filter !== '') fields.set('filter', filter);
  if (all) fields.set('show', 'all');
  if (key !== null) fields.set('key', key);
  return `/compare?${fields.toString().replaceAll('%2F', '/')}`;
}
