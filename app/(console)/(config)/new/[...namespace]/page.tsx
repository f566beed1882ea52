import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { NewEntryPage } from '@/components/entries/editor/new-entry-page.tsx';

export const metadata: Metadata = { title: 'New key' };

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
}

export default async function Page({ params }: Props): Promise<ReactElement> {
  return <NewEntryPage namespace={namespaceOfSegments((await params).namespace)} />;
}
