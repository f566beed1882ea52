import type { ReactElement, ReactNode } from 'react';
import { Logo } from '../../ui/logo.tsx';
import { NoLeaderNotice } from './no-leader-notice.tsx';

/** Frame of the pages that are shown without a session. */
export function Card({
  title,
  lead,
  children,
}: {
  readonly title: string;
  readonly lead: string;
  readonly children: ReactNode;
}): ReactElement {
  return (
    <main className="flex min-h-full items-center justify-center p-4">
      <div className="w-full max-w-sm rounded-lg border bg-surface p-6 shadow-card">
        <Logo className="mb-4 size-9" />
        <h1 className="text-xl font-semibold">{title}</h1>
        <p className="mb-6 text-ink-soft">{lead}</p>
        <NoLeaderNotice />
        {children}
      </div>
    </main>
  );
}
