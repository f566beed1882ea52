import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { accessText } from '@/components/catalogue/access.ts';
import { OwnKeysPage } from '@/components/identity/own-keys-page.tsx';

export const metadata: Metadata = { title: accessText.tabs.own };

export default function Page(): ReactElement {
  return <OwnKeysPage />;
}
