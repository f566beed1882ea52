'use client';

import type { ReactElement } from 'react';
import { administers } from '../shell/administers.ts';
import { paths } from '../shell/paths.ts';
import { LinkTabs } from '../ui/link-tabs.tsx';
import { useConsole } from '../shell/console-provider.tsx';

const TAB_LABELS = { keys: 'API keys', rules: 'Access rules', people: 'Users', own: 'Personal access tokens' } as const;

const HREFS = { keys: paths.access, rules: paths.accessRules, people: paths.people, own: paths.ownKeys } as const;
type Tab = keyof typeof HREFS;

/** Tabs for the pages about access. Readers see only the pages that they may open. */
export function AccessTabs({ current }: { readonly current: Tab }): ReactElement | null {
  const { session } = useConsole();
  const tabs: readonly Tab[] = [
    ...(administers(session) ? (['keys', 'rules', 'people'] as const) : []),
    ...(session.actor.kind === 'person' ? (['own'] as const) : []),
  ];
  if (tabs.every((tab) => tab === current)) return null;
  return <LinkTabs label="Access" tabs={tabs.map((tab) => ({ href: HREFS[tab], label: TAB_LABELS[tab], current: tab === current }))} />;
}
