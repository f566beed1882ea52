'use client';

import { usePathname } from 'next/navigation';
import type { ReactElement } from 'react';
import type { AnswerMeta } from '../../lib/client/types.ts';
import { LinkTabs } from '../ui/link-tabs.tsx';
import { Page, type PageProps } from '../ui/page.tsx';
import { useConsole } from './console-provider.tsx';
import { accessPages, CLUSTER_TABS } from './navigation/more-pages.ts';
import { FreshnessBadge } from './reads/freshness-badge.tsx';

/** A page with tabs for the other pages of its section, and with the version of the response `read` at the bottom. */
export function ConsolePage({ read, actions, below, ...page }: PageProps & { readonly read?: AnswerMeta | undefined }): ReactElement {
  const path = usePathname();
  const section = [CLUSTER_TABS, accessPages(useConsole().session)].find((pages) => pages.some(({ href }) => href === path)) ?? [];
  const tabs = section.map((tab) => ({ ...tab, current: tab.href === path }));
  return (
    <>
      <Page
        {...page}
        actions={actions ? <div className="flex flex-wrap gap-2 max-sm:w-[calc(100vw-2rem)]">{actions}</div> : undefined}
        below={tabs.length < 2 ? below : <LinkTabs label="Section" className="-mt-2 -mb-3 border-b-0" tabs={tabs} />}
      />
      <VersionFooter read={read} />
    </>
  );
}

export function VersionFooter({ read }: { readonly read: AnswerMeta | undefined }): ReactElement {
  return (
    <footer className="flex min-h-8 shrink-0 items-center border-t bg-surface px-2.5 empty:hidden">
      {read && <FreshnessBadge read={read} />}
    </footer>
  );
}
