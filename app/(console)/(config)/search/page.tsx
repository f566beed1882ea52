import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { type SearchScope, searchQuery } from '@/components/entries/queries/search.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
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
  const api = await serverApi();
  const queries = createRenderQueryClient();
  const failure = query === '' ? null : await failureOf(queries.infiniteQuery(searchQuery(api, query, where)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <SearchPage key={`${where} ${query}`} query={query} where={where} failure={failure} />
    </Hydrate>
  );
}
