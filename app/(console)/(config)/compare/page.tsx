import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { compareText } from '@/components/catalogue/compare.ts';
import { ComparePage } from '@/components/entries/compare/compare-page.tsx';

export const metadata: Metadata = { title: compareText.title };

export default function Page(): ReactElement {
  return <ComparePage />;
}
