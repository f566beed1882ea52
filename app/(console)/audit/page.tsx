import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { auditFilterFrom } from '@/components/audit/filter.ts';
import { auditQuery } from '@/components/audit/queries.ts';
import { SecretsProvider } from '@/components/policies/secret-masking.tsx';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { AuditPage } from '@/components/audit/audit-page.tsx';

export const metadata: Metadata = { title: 'Audit' };

interface Props {
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

export default async function Page({ searchParams }: Props): Promise<ReactElement> {
  const params = await searchParams;
  const filter = auditFilterFrom((name) => {
    const value = params[name];
    return typeof value === 'string' ? value : value?.[0];
  });
  const { api, queries, hydrate } = await startPrefetch();
  const failure = await failureOf(queries.infiniteQuery(auditQuery(api, filter)));
  return hydrate(
    <SecretsProvider>
      <AuditPage failure={failure} />
    </SecretsProvider>,
  );
}
