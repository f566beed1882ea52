import { dehydrate } from '@tanstack/react-query';
import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { isClusterAdmin } from '@/components/shell/administers.ts';
import { apiKeysQuery } from '@/components/identity/queries.ts';
import { Hydrate } from '@/components/shell/queries/hydrate.tsx';
import { failureOf, createRenderQueryClient } from '@/app/_server/prefetch.ts';
import { serverApi } from '@/app/_server/server-api.ts';
import { getSignInState } from '@/app/_server/signed-in.ts';
import { ApiKeysPage, NoAccess } from '@/components/identity/api-keys-page.tsx';
import { redirect } from 'next/navigation';
import { paths } from '@/components/shell/paths.ts';

export const metadata: Metadata = { title: 'Access' };

export default async function Page(): Promise<ReactElement> {
  const [api, who] = await Promise.all([serverApi(), getSignInState()]);
  if (who.kind === 'signed-in' && !isClusterAdmin(who.session) && who.session.issuer !== undefined) redirect(paths.ownKeys);
  // Only people who may manage the whole cluster see its keys. For all others, the request would fail.
  if (who.kind !== 'signed-in' || !isClusterAdmin(who.session)) return <NoAccess />;
  const queries = createRenderQueryClient();
  const failure = await failureOf(queries.infiniteQuery(apiKeysQuery(api)));
  return (
    <Hydrate state={dehydrate(queries)} dropped={api.dropped}>
      <ApiKeysPage failure={failure} />
    </Hydrate>
  );
}
