'use client';

import { type ReactElement, useEffect, useState } from 'react';
import { nameFilter } from '../../lib/contract/name-order.ts';
import { Button } from './button.tsx';
import { FilterInput } from './field.tsx';

/** A list of up to this many rows needs no filter. */
const SHORT_LIST_MAX = 10;
const ROWS_PER_STEP = 100;
const DEBOUNCE_MS = 150;

export interface ListFilter {
  /** The typed text, after a pause. */
  readonly search: string;
  /** Renders the field, if a list of `count` rows needs it. */
  readonly renderField: (count: number, className?: string) => ReactElement | null;
}

export function useListFilter(label: string): ListFilter {
  // Once used, the field stays, however short the list becomes.
  const [typed, setTyped] = useState<string | null>(null);
  const [search, setSearch] = useState('');
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed?.replaceAll(/\s+/g, ' ').trim() ?? ''), DEBOUNCE_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return {
    search,
    renderField: (count, className = 'mb-3 block sm:w-72') =>
      count <= SHORT_LIST_MAX && typed === null ? null : (
        <FilterInput
          label={label}
          maxLength={256}
          value={typed ?? ''}
          onChange={({ target }) => setTyped(target.value)}
          className={className}
        />
      ),
  };
}

interface MatchingRowsProps<Row> {
  readonly rows: readonly Row[];
  readonly search: string;
  /** The texts of a row in which the words of `search` are looked for. */
  readonly textsOf: (row: Row) => readonly (string | null | undefined)[];
  readonly children: (shown: readonly Row[]) => ReactElement;
}

/** Renders the first matching rows of a loaded list, and more on request. */
export function MatchingRows<Row>({ rows, search, textsOf, children }: MatchingRowsProps<Row>): ReactElement {
  const [shownMax, setShownMax] = useState(ROWS_PER_STEP);
  const matches = nameFilter(search);
  const matching = rows.filter((row) => matches(textsOf(row).join(' ')));
  if (matching.length === 0 && search !== '') return <NoMatches />;
  return (
    <>
      {children(matching.slice(0, shownMax))}
      <ShowMore key={search} load={matching.length > shownMax ? () => setShownMax(shownMax + ROWS_PER_STEP) : null} />
    </>
  );
}

export function NoMatches(): ReactElement {
  return <output className="block p-4 text-sm text-ink-soft">Nothing matches the filter.</output>;
}

interface ShowMoreProps {
  /** null at the end of the list. */
  readonly load: (() => void) | null;
  readonly isLoading?: boolean;
  readonly label?: string;
}

/** Once used, the button is neither removed nor `disabled`, because it would lose the keyboard focus. */
export function ShowMore({ load, isLoading = false, label = 'Show more' }: ShowMoreProps): ReactElement | null {
  const [isUsed, setUsed] = useState(false);
  if (load === null && !isUsed) return null;
  const onClick = (): void => {
    setUsed(true);
    if (!isLoading) load?.();
  };
  return (
    <div className="my-3 text-center">
      <Button aria-disabled={isLoading || load === null} onClick={onClick}>
        {load === null && !isLoading ? 'End of the list' : label}
      </Button>
    </div>
  );
}
