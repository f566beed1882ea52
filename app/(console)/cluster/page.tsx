import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { firstGroup } from '@/components/shell/live/cluster-summary.ts';
import { clusterAuditQuery, journalQuery } from '@/components/cluster/queries.ts';
import { firstStatus } from '@/app/_server/first-status.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { ClusterPage } from '@/components/cluster/cluster-page.tsx';

export const metadata: Metadata = { title: 'Cluster' };

export default async function Page(): Promise<ReactElement> {
  const status = await firstStatus();
  const { api, queries, hydrate } = await startPrefetch();
  const group = status === null ? undefined : firstGroup(status)?.id;
  // A node that does not respond at once would delay the page, so the browser asks it instead.
  const nodes = status?.nodes.filter(({ state, ageMs }) => state === 'live' && ageMs === 0).map(({ id }) => id) ?? [];
  await Promise.all([
    // If one page of the audit log is not enough, the browser reads the events instead.
    queries.query(clusterAuditQuery(api, 1)).catch(() => null),
    ...(group === undefined ? [] : nodes.map(async (node) => failureOf(queries.query(journalQuery(api, group, node))))),
  ]);
  return hydrate(<ClusterPage />);
}
