'use client';

import { useTheme } from 'next-themes';
import { usePathname } from 'next/navigation';
import type { ReactElement, ReactNode } from 'react';
import { Suspense, useState } from 'react';
import { ReviewHost } from '@/app/_client/change/review-host.tsx';
import { InboxCount } from '@/app/_client/inbox-count.tsx';
import { text } from '@/components/catalogue.ts';
import { paths } from '@/components/paths.ts';
import type { ThemeName } from '@/components/shell/account-menu.tsx';
import { AccountMenu } from '@/components/shell/account-menu.tsx';
import { PaletteButton } from '@/components/shell/palette-button.tsx';
import { ReadingMenu } from '@/components/shell/reading-menu.tsx';
import { TopBar } from '@/components/shell/top-bar.tsx';
import { useTypeAhead } from '@/components/shell/type-ahead.ts';
import { lazyPart, sidePart } from '@/components/ui/lazy-part.ts';
import { MissingNotice } from '@/components/ui/missing-notice.tsx';
import { ToastHost } from '@/components/ui/toast-host.tsx';
import { useConsole } from '../_client/console.tsx';
import { LiveStatus, useLive } from '../_client/live.tsx';

const Palette = lazyPart(async () => (await import('../_client/palette.tsx')).Palette);
const RestoredNotice = sidePart(async () => (await import('../_client/restored-notice.tsx')).RestoredNotice);

/** Frame of every page: the bar, the strip and important notices. */
export function Shell({ children }: { readonly children: ReactNode }): ReactElement {
  const { clusterId, clusterName, session, choice, setChoice, dropped, dismissDropped, reader } = useConsole();
  const path = usePathname();
  const { theme, setTheme } = useTheme();
  const { status } = useLive();
  const [commanding, setCommanding] = useState(false);
  const [typed, setTyped] = useState('');
  const close = (): void => {
    setCommanding(false);
    setTyped('');
  };

  useTypeAhead({ active: commanding, onType: setTyped, onClose: close });

  const signOut = async (atProvider = false): Promise<void> => {
    let next = paths.signIn();
    try {
      const { data } = await reader.client.signIn.signOut();
      if (atProvider) next = data.provider ?? next;
    } finally {
      location.assign(next);
    }
  };

  return (
    <div className="flex h-dvh flex-col">
      <a
        href="#content"
        className="absolute top-2 left-2 z-50 -translate-y-20 rounded-md bg-accent px-3 py-1.5 text-on-accent focus:translate-y-0"
      >
        {text.skipToContent}
      </a>
      <TopBar inbox={<InboxCount />} clusterName={clusterName} clusterId={clusterId} path={path} role={session.role}>
        <LiveStatus place="bar" />
        <PaletteButton onOpen={() => setCommanding(true)} />
        <ReadingMenu choice={choice} nodes={status?.nodes.map(({ id }) => id) ?? []} onChange={setChoice} />
        <AccountMenu
          session={session}
          theme={themeName(theme)}
          onTheme={setTheme}
          onSignOut={() => void signOut()}
          onSignOutAtProvider={() => void signOut(true)}
        />
      </TopBar>
      <LiveStatus place="strip" />
      {dropped.length === 0 ? null : (
        <Suspense>
          <RestoredNotice dropped={dropped} onDismiss={dismissDropped} />
        </Suspense>
      )}
      <div id="content" tabIndex={-1} className="flex min-h-0 flex-1 flex-col outline-none">
        {children}
      </div>
      <ReviewHost />
      <ToastHost />
      <MissingNotice />
      {commanding ? (
        <Suspense fallback={<div aria-hidden className="fixed inset-0 z-40 bg-black/45" />}>
          <Palette query={typed} onQuery={setTyped} onClose={close} onSignOut={() => void signOut()} />
        </Suspense>
      ) : null}
    </div>
  );
}

function themeName(theme: string | undefined): ThemeName {
  return theme === 'light' || theme === 'dark' ? theme : 'system';
}
