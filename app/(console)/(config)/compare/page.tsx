import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { ComparePage } from '@/components/compare/compare-page.tsx';

export const metadata: Metadata = { title: 'Compare' };

export default function Page(): ReactElement {
  return <ComparePage />;
}
