import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { administers } from '@/components/shell/administers.ts';
import { signedIn } from '@/app/_server/signed-in.ts';
import { NoAccess } from '@/components/identity/api-keys-page.tsx';
import { AccessRulesPage } from '@/components/identity/access-rules-page.tsx';

export const metadata: Metadata = { title: 'Access rules' };

export default async function Page(): Promise<ReactElement> {
  const who = await signedIn();
  return who.kind === 'signed-in' && administers(who.session) ? <AccessRulesPage /> : <NoAccess />;
}
