import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, renderQueries } from '@/app/_server/prefetch.ts';
import { serverReader } from '@/app/_server/reader.ts';
import { auditQuery } from '@/components/audit/queries.ts';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { changesQuery, historyQuery } from '@/components/entries/queries/history.ts';
import { type EntryAddress, entryOfAddress } from '@/components/entries/entry-address.ts';
import { HistoryPage } from '@/components/history/entry-history-page.tsx';
import { NamespaceHistoryPage } from '@/components/history/namespace-history-page.tsx';

export async function generateMetadata(address: EntryAddress): Promise<Metadata> {
  const whole = await namespaceAlone(address);
  if (whole !== null) return { title: `History · ${whole}` };
  const { namespace, key } = await entryOfAddress(address);
  return { title: `History of ${key} · ${namespace}` };
}

/** Returns the namespace of an address without a key, which asks for the history of the whole namespace. */
async function namespaceAlone({ params, searchParams }: EntryAddress): Promise<string | null> {
  const [{ namespace }, { key }] = await Promise.all([params, searchParams]);
  return key === undefined || key === '' ? namespaceOfSegments(namespace) : null;
}

export default async function Page(address: EntryAddress): Promise<ReactElement> {
  const whole = await namespaceAlone(address);
  return whole === null ? <EntryHistory {...address} /> : <NamespaceHistory namespace={whole} />;
}

async function NamespaceHistory({ namespace }: { readonly namespace: string }): Promise<ReactElement> {
  const reader = await serverReader();
  const queries = renderQueries();
  const failure = await failureOf(queries.infiniteQuery(changesQuery(reader, namespace)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={reader.dropped}>
      <NamespaceHistoryPage key={namespace} namespace={namespace} failure={failure} />
    </Hydrate>
  );
}

async function EntryHistory(address: EntryAddress): Promise<ReactElement> {
  const { namespace, key } = await entryOfAddress(address);
  const reader = await serverReader();
  const queries = renderQueries();
  const [failure] = await Promise.all([
    failureOf(queries.infiniteQuery(historyQuery(reader, namespace, key))),
    failureOf(queries.infiniteQuery(auditQuery(reader, { namespace, key }))),
  ]);
  return (
    <Hydrate state={dehydrate(queries)} dropped={reader.dropped}>
      <HistoryPage key={`${namespace} ${key}`} namespace={namespace} entryKey={key} failure={failure} />
    </Hydrate>
  );
}
