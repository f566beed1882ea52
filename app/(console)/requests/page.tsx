import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { InboxPage } from '@/components/change-requests/inbox-page.tsx';

export const metadata: Metadata = { title: 'Change requests' };

export default function Page(): ReactElement {
  return <InboxPage />;
}
