import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { isClusterAdmin } from '@/components/shell/administers.ts';
import { Page } from '@/components/ui/page.tsx';
import { getSignInState } from '@/app/_server/signed-in.ts';
import { WebhooksPage } from '@/components/webhooks/webhooks-page.tsx';

export const metadata: Metadata = { title: 'Webhooks' };

export default async function Webhooks(): Promise<ReactElement> {
  const who = await getSignInState();
  return who.kind === 'signed-in' && isClusterAdmin(who.session) ? (
    <WebhooksPage />
  ) : (
    <Page title="Webhooks">Only cluster administrators can manage webhooks.</Page>
  );
}
