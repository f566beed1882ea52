import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { administers } from '@/components/shell/administers.ts';
import { Page } from '@/components/ui/page.tsx';
import { signedIn } from '@/app/_server/signed-in.ts';
import { WebhooksPage } from '@/components/webhooks/webhooks-page.tsx';

export const metadata: Metadata = { title: 'Webhooks' };

export default async function Webhooks(): Promise<ReactElement> {
  const who = await signedIn();
  return who.kind === 'signed-in' && administers(who.session) ? (
    <WebhooksPage />
  ) : (
    <Page title="Webhooks">Only cluster administrators can manage webhooks.</Page>
  );
}
