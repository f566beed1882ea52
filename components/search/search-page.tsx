'use client';

import { Search } from 'lucide-react';
import { useRouter } from 'next/navigation';
import { type ReactElement, type SubmitEvent, useRef } from 'react';
import { EmptyState } from '../ui/empty-state.tsx';
import { formatNumber, pluralize } from '../ui/format.ts';
import { SearchResults } from './search-results.tsx';
import { paths } from '../shell/paths.ts';
import { Button } from '../ui/button.tsx';
import { NativeSelect, TextInput } from '../ui/field.tsx';
import { useFocusAtStart } from '../ui/focus.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { SearchScope } from '../entries/queries/search.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type FirstFailure, readState } from '../shell/reads/read-state.ts';
import { SearchProgress } from './search-progress.tsx';
import { useSearch } from './use-search.ts';
import { VersionLine } from '../entries/version-line.tsx';
import { fieldText, Options } from '../ui/form-fields.tsx';

const SCOPE_LABELS = { both: 'Keys and values', key: 'Keys', value: 'Values' } as const;

export interface SearchPageProps {
  readonly query: string;
  readonly where: SearchScope;
  readonly failure: FirstFailure | null;
}

/** Page that searches for a text in the keys and values of all namespaces. */
export function SearchPage({ query, where, failure }: SearchPageProps): ReactElement {
  const router = useRouter();
  const field = useRef<HTMLInputElement>(null);
  useFocusAtStart(field, query === '');
  const { list, queryKey, found, more, unfinished, resume } = useSearch(query, where);
  const state = readState(list, failure);
  const readMeta = list.data?.pages[0]?.meta;

  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const form = new FormData(event.currentTarget);
    resume();
    router.push(paths.search(fieldText(form, 'q'), fieldText(form, 'in') as SearchScope));
  };

  return (
    <>
      <div className="border-b px-4 py-3">
        <h1 className="text-lg font-semibold">Search</h1>
        <p className="mb-3 text-sm text-ink-soft">Searches keys and values in every namespace you can read.</p>
        <search>
          <form onSubmit={submit} className="flex flex-wrap gap-2" action="/search">
            <TextInput
              ref={field}
              name="q"
              type="search"
              defaultValue={query}
              aria-label="Search keys and values"
              placeholder="Search keys and values"
              maxLength={500}
              className="max-w-xl min-w-48 flex-1 max-sm:basis-full"
            />
            <NativeSelect name="in" defaultValue={where} aria-label="Where" className="w-auto">
              <Options values={['both', 'key', 'value']} labels={SCOPE_LABELS} />
            </NativeSelect>
            <Button type="submit" variant="primary">
              <Search aria-hidden />
              Search
            </Button>
          </form>
        </search>
      </div>
      <ReadNotices state={state} queryKey={queryKey} className="px-4 pt-3" />
      {unfinished === null ? null : <SearchProgress {...unfinished} />}
      {query === '' ? (
        <EmptyState title="What are you looking for?" lead="Enter part of a key or value. Upper and lower case do not matter." />
      ) : found === undefined ? (
        state.failure === null ? (
          <SkeletonLines lines={8} className="p-4" />
        ) : null
      ) : found.length === 0 ? (
        list.hasNextPage ? null : (
          <EmptyState title={`No results for “${query}”`} lead="Try a shorter text, or search both keys and values." />
        )
      ) : (
        <div className="scroll-thin min-h-0 flex-1 overflow-auto">
          <output className="tnum block px-4 pt-3 pb-2 text-xs text-ink-faint">
            {list.hasNextPage ? `First ${formatNumber(found.length)} results` : pluralize(found.length, 'key', 'keys')}
          </output>
          <SearchResults entries={found} query={query} />
          {more.load === null ? null : (
            <div className="p-4">
              <Button disabled={more.isLoading} onClick={more.load}>
                {more.isLoading ? 'Loading' : 'Show more'}
              </Button>
            </div>
          )}
        </div>
      )}
      <VersionLine read={readMeta} namespaces={[]} />
    </>
  );
}
