import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { isClusterAdmin } from '@/components/shell/administers.ts';
import { apiKeysQuery } from '@/components/identity/queries.ts';
import { failureOf, startPrefetch } from '@/app/_server/prefetch.tsx';
import { getSignInState } from '@/app/_server/signed-in.ts';
import { ApiKeysPage, NoAccess } from '@/components/identity/api-keys-page.tsx';
import { redirect } from 'next/navigation';
import { paths } from '@/components/shell/paths.ts';

export const metadata: Metadata = { title: 'Access' };

export default async function Page(): Promise<ReactElement> {
  const who = await getSignInState();
  if (who.kind === 'signed-in' && !isClusterAdmin(who.session) && who.session.issuer !== undefined) redirect(paths.ownKeys);
  // Only people who may manage the whole cluster see its keys. For all others, the request would fail.
  if (who.kind !== 'signed-in' || !isClusterAdmin(who.session)) return <NoAccess title="API keys" />;
  const { api, queries, hydrate } = await startPrefetch();
  const failure = await failureOf(queries.infiniteQuery(apiKeysQuery(api)));
  return hydrate(<ApiKeysPage failure={failure} />);
}
