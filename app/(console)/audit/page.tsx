import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { auditFilterFrom } from '@/components/audit/filter.ts';
import { auditQuery } from '@/components/audit/queries.ts';
import { policiesQuery } from '@/components/policies/queries.ts';
import { PoliciesProvider } from '@/components/policies/policies-provider.tsx';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, renderQueries } from '@/app/_server/prefetch.ts';
import { serverReader } from '@/app/_server/reader.ts';
import { AuditPage } from '@/components/audit/audit-page.tsx';

export const metadata: Metadata = { title: 'Audit' };

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function Page({ searchParams }: Props): Promise<ReactElement> {
  const asked = await searchParams;
  const filter = auditFilterFrom((name) => {
    const value = asked[name];
    return typeof value === 'string' ? value : value?.[0];
  });
  const reader = await serverReader();
  const queries = renderQueries();
  const [failure] = await Promise.all([
    failureOf(queries.infiniteQuery(auditQuery(reader, filter))),
    failureOf(queries.query(policiesQuery(reader))),
  ]);
  return (
    <Hydrate state={dehydrate(queries)} dropped={reader.dropped}>
      <PoliciesProvider>
        <AuditPage failure={failure} />
      </PoliciesProvider>
    </Hydrate>
  );
}
