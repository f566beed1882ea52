import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { type SearchScope, searchQuery } from '@/components/entries/queries/search.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { SearchPage } from '@/components/search/search-page.tsx';

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

async function searchOf({ searchParams }: Props): Promise<{ readonly query: string; readonly where: SearchScope }> {
  const { q, in: where } = await searchParams;
  return { query: typeof q === 'string' ? q.trim().slice(0, 500) : '', where: where === 'key' || where === 'value' ? where : 'both' };
}

export async function generateMetadata(props: Props): Promise<Metadata> {
  const { query } = await searchOf(props);
  return { title: query === '' ? 'Search' : `Search: ${query}` };
}

export default async function Page(props: Props): Promise<ReactElement> {
  const { query, where } = await searchOf(props);
  const { api, queries, hydrate } = await startPrefetch();
  const failure = query === '' ? null : await failureOf(queries.infiniteQuery(searchQuery(api, query, where)));
  return hydrate(<SearchPage key={`${where} ${query}`} query={query} where={where} failure={failure} />);
}
