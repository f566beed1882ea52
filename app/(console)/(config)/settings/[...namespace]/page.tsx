import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { namespaceOfSegments } from '@/components/shell/paths.ts';
import { SettingsPage } from '@/components/settings/settings-page.tsx';

interface Props {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
}

export async function generateMetadata({ params }: Props): Promise<Metadata> {
  return { title: `Settings · ${namespaceOfSegments((await params).namespace)}` };
}

export default async function Page({ params }: Props): Promise<ReactElement> {
  const path = namespaceOfSegments((await params).namespace);
  return <SettingsPage key={path} path={path} />;
}
