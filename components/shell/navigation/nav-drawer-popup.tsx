'use client';

import { CSPProvider } from '@base-ui/react/csp-provider';
import { Dialog as Base } from '@base-ui/react/dialog';
import { X } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { usePathname } from 'next/navigation';
import { paths } from '../paths.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Link } from '../../ui/link.tsx';
import { useNonce } from '../../ui/nonce.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { iconOf } from './nav-icons.ts';
import { covers, MAIN_PAGES } from './nav.ts';
import { useConsole } from '../console-provider.tsx';
import { morePages } from './more-pages.ts';

export interface NavDrawerProps {
  /** Number of change requests that wait for the user. */
  readonly inbox: ReactNode;
}

export function Popup({ trigger, inbox }: NavDrawerProps & PopupProps): ReactElement {
  const { clusterName, session } = useConsole();
  const path = usePathname();
  // The drawer is open from the start, because it is loaded only when the user opens it. It closes on the next page.
  const [open, setOpen] = useState(true);
  return (
    <CSPProvider nonce={useNonce()}>
      <Base.Root open={open} onOpenChange={setOpen}>
        <Base.Trigger render={trigger} />
        <Base.Portal>
          <Base.Backdrop className="fixed inset-0 z-40 bg-black/45 transition-opacity duration-150 data-ending-style:opacity-0 data-starting-style:opacity-0" />
          <Base.Popup className="fixed inset-y-0 left-0 z-50 flex w-72 max-w-[86vw] flex-col border-r bg-surface shadow-float transition duration-150 outline-none data-ending-style:-translate-x-4 data-ending-style:opacity-0 data-starting-style:-translate-x-4 data-starting-style:opacity-0">
            <div className="flex h-12 items-center gap-3 border-b pr-2 pl-4">
              <Base.Title className="min-w-0 flex-1 truncate font-semibold">{clusterName}</Base.Title>
              <Base.Close className={buttonStyle({ variant: 'quiet', size: 'icon-sm' })} aria-label="Close">
                <X aria-hidden />
              </Base.Close>
            </div>
            <nav aria-label="Main" className="scroll-thin flex flex-col gap-0.5 overflow-auto p-2">
              {[...MAIN_PAGES, ...morePages(session)].map((page) => {
                const current = covers(page, path);
                const Icon = iconOf(page);
                return (
                  <Link
                    key={page.href}
                    href={page.href}
                    onClick={() => setOpen(false)}
                    aria-current={current ? 'page' : undefined}
                    className={cx(
                      'flex h-10 items-center gap-3 rounded-md px-3',
                      current ? 'bg-accent-wash font-medium text-accent' : 'text-ink hover:bg-ink/5',
                    )}
                  >
                    <Icon className={cx('size-4 shrink-0', !current && 'text-ink-faint')} aria-hidden />
                    {page.label}
                    {page.href === paths.requests ? inbox : null}
                  </Link>
                );
              })}
            </nav>
          </Base.Popup>
        </Base.Portal>
      </Base.Root>
    </CSPProvider>
  );
}
