import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { OwnKeysPage } from '@/components/identity/own-keys-page.tsx';

export const metadata: Metadata = { title: 'Personal access tokens' };

export default function Page(): ReactElement {
  return <OwnKeysPage />;
}
