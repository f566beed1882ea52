import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { isClusterAdmin } from '@/components/shell/administers.ts';
import { getSignInState } from '@/app/_server/signed-in.ts';
import { NoAccess } from '@/components/identity/api-keys-page.tsx';
import { AccessRulesPage } from '@/components/identity/access-rules-page.tsx';

export const metadata: Metadata = { title: 'Access rules' };

export default async function Page(): Promise<ReactElement> {
  const who = await getSignInState();
  return who.kind === 'signed-in' && isClusterAdmin(who.session) ? <AccessRulesPage /> : <NoAccess title="Access rules" />;
}
