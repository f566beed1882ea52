import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { prefetchNames } from '@/app/_server/prefetch-names.ts';
import { serviceOf } from '@/lib/contract/stages.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { auditQuery } from '@/components/audit/queries.ts';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { timelineQuery } from '@/components/history/queries.ts';
import { historyQuery } from '@/components/entries/queries/history.ts';
import { type EntryAddress, entryOfAddress } from '@/components/entries/entry-address.ts';
import { HistoryPage } from '@/components/history/entry-history-page.tsx';
import { NamespaceHistoryPage } from '@/components/history/namespace-history-page.tsx';
import { prefetchPolicies } from '@/components/policies/queries.ts';

export async function generateMetadata(address: EntryAddress): Promise<Metadata> {
  const wholeNamespace = await namespaceIfNoKey(address);
  if (wholeNamespace !== null) return { title: `History · ${wholeNamespace}` };
  const { namespace, key } = await entryOfAddress(address);
  return { title: `History of ${key} · ${namespace}` };
}

/** Returns the namespace of an address without a key, which asks for the history of the whole namespace. */
async function namespaceIfNoKey({ params, searchParams }: EntryAddress): Promise<string | null> {
  const [{ namespace }, { key }] = await Promise.all([params, searchParams]);
  return key === undefined || key === '' ? namespaceOfSegments(namespace) : null;
}

export default async function Page(address: EntryAddress): Promise<ReactElement> {
  const wholeNamespace = await namespaceIfNoKey(address);
  const isService = 'environments' in (await address.searchParams);
  return wholeNamespace === null ? <EntryHistory {...address} /> : <NamespaceHistory namespace={wholeNamespace} isService={isService} />;
}

async function NamespaceHistory({
  namespace,
  isService,
}: {
  readonly namespace: string;
  readonly isService: boolean;
}): Promise<ReactElement> {
  const { api, queries, hydrate } = await startPrefetch();
  const [failure] = await Promise.all([
    failureOf(queries.infiniteQuery(timelineQuery(api, namespace, isService))),
    prefetchNames(api, queries, namespace, isService ? namespace : serviceOf(namespace)),
  ]);
  return hydrate(<NamespaceHistoryPage key={namespace} namespace={namespace} failure={failure} />);
}

async function EntryHistory(address: EntryAddress): Promise<ReactElement> {
  const { namespace, key } = await entryOfAddress(address);
  const { api, queries, hydrate } = await startPrefetch();
  const [failure] = await Promise.all([
    failureOf(queries.infiniteQuery(historyQuery(api, namespace, key))),
    failureOf(queries.infiniteQuery(auditQuery(api, { namespace, key }))),
    prefetchPolicies(queries, api, namespace),
  ]);
  return hydrate(<HistoryPage key={`${namespace} ${key}`} namespace={namespace} entryKey={key} failure={failure} />);
}
