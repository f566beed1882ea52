'use client';

import { type ReactElement, type ReactNode, Suspense, useEffect, useState } from 'react';
import { ReviewHost } from './entries/review/review-host.tsx';
import { InboxCount } from './change-requests/inbox-count.tsx';
import { AccountMenu } from './shell/navigation/account-menu.tsx';
import { PaletteButton } from './shell/navigation/palette-button.tsx';
import { TopBar } from './shell/navigation/top-bar.tsx';
import { useTypeAhead } from './shell/navigation/type-ahead.ts';
import { lazyPart, optionalPart } from './ui/lazy-part.ts';
import { MissingNotice } from './ui/missing-notice.tsx';
import { ToastHost } from './ui/toast-host.tsx';
import { useConsole } from './shell/console-provider.tsx';
import { NodeVersion, StatusBars, StatusButton } from './cluster/live-status.tsx';
import { useStoredDrafts } from './shell/use-stored-draft.ts';
import { OutOfDateBar } from './shell/reads/out-of-date-bar.tsx';

const Palette = lazyPart(async () => (await import('./palette.tsx')).Palette);
const RestoredNotice = optionalPart(async () => (await import('./shell/reads/restored-notice.tsx')).RestoredNotice);
const UnsavedMenu = optionalPart(async () => (await import('./unsaved-menu.tsx')).UnsavedMenu);

function UnsavedGuard(): ReactElement {
  const hasDrafts = Object.keys(useStoredDrafts()[0]).length > 0;
  useEffect(() => {
    const ask = (event: Event): void => event.preventDefault();
    if (hasDrafts) addEventListener('beforeunload', ask);
    return () => removeEventListener('beforeunload', ask);
  }, [hasDrafts]);
  return <Suspense>{hasDrafts ? <UnsavedMenu /> : null}</Suspense>;
}

/** Frame of every page: the top bar, the status bars and important notices. */
export function ConsoleFrame({ children }: { readonly children: ReactNode }): ReactElement {
  const { dropped, dismissDropped } = useConsole();
  const [paletteOpen, setPaletteOpen] = useState(false);
  const [addingTo, setAddingTo] = useState<readonly string[] | null>(null);
  const [paletteQuery, setPaletteQuery] = useState('');
  const close = (): void => {
    setPaletteOpen(false);
    setAddingTo(null);
    setPaletteQuery('');
  };

  useTypeAhead({ active: paletteOpen && addingTo === null, onType: setPaletteQuery, onClose: close });

  return (
    <div className="flex h-dvh flex-col">
      <a
        href="#content"
        className="absolute top-2 left-2 z-50 -translate-y-20 rounded-md bg-accent px-3 py-1.5 text-on-accent focus:translate-y-0"
      >
        Skip to content
      </a>
      <TopBar inbox={<InboxCount />}>
        <UnsavedGuard />
        <StatusButton />
        <PaletteButton onOpen={() => setPaletteOpen(true)} />
        <AccountMenu />
      </TopBar>
      <StatusBars />
      {dropped.length === 0 ? null : (
        <Suspense>
          <RestoredNotice dropped={dropped} onDismiss={dismissDropped} />
        </Suspense>
      )}
      <div id="content" tabIndex={-1} className="flex min-h-0 flex-1 flex-col outline-none">
        {children}
      </div>
      <NodeVersion />
      <OutOfDateBar />
      <ReviewHost />
      <ToastHost />
      <MissingNotice />
      {paletteOpen ? (
        <Suspense fallback={<div aria-hidden className="fixed inset-0 z-40 bg-black/45" />}>
          <Palette query={paletteQuery} onQuery={setPaletteQuery} addingTo={addingTo} onNewKey={setAddingTo} onClose={close} />
        </Suspense>
      ) : null}
    </div>
  );
}
