import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { requestsText } from '@/components/catalogue/requests.ts';
import { InboxPage } from '@/components/change-requests/inbox-page.tsx';

export const metadata: Metadata = { title: requestsText.title };

export default function Page(): ReactElement {
  return <InboxPage />;
}
