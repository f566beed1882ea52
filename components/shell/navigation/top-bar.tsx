import { ChevronDown } from 'lucide-react';
import { Link } from '../../ui/link.tsx';
import type { ReactElement, ReactNode } from 'react';
import { usePathname } from 'next/navigation';
import { paths } from '../paths.ts';
import { cx } from '../../ui/cx.ts';
import { Logo } from '../../ui/logo.tsx';
import { covers, MAIN_PAGES } from './nav.ts';
import { NavDrawer } from './nav-drawer.tsx';
import { useConsole } from '../console-provider.tsx';
import { OnDemand } from '../../ui/on-demand.tsx';

export interface TopBarProps {
  /** Number of change requests that wait for the user. */
  readonly inbox: ReactNode;
  /** Menus at the right end of the bar. */
  readonly children: ReactNode;
}

const loadMore = () => import('./more-menu-popup.tsx');

const itemStyle = (isCurrent: boolean): string =>
  cx(
    'relative flex items-center px-2 text-sm',
    isCurrent ? 'font-medium after:absolute after:inset-x-2 after:bottom-0 after:h-0.5 after:bg-accent' : 'text-ink-soft hover:text-ink',
  );

export function TopBar({ inbox, children }: TopBarProps): ReactElement {
  const { clusterName } = useConsole();
  const path = usePathname();
  const current = MAIN_PAGES.find((page) => covers(page, path));
  return (
    <header className="flex h-12 shrink-0 items-center gap-1 border-b bg-surface px-3 sm:gap-3 sm:px-4">
      <NavDrawer inbox={inbox} />
      {/* Room for the button of a page's tree. */}
      <span className="hidden w-8 shrink-0 max-md:[body:has([data-tree-toggle])_&]:block" />
      <Link href={paths.home} className="flex min-w-6 items-center gap-2 rounded-sm" aria-label={`Confman, ${clusterName}`}>
        <Logo className="size-6 shrink-0" />
        <span className="truncate font-semibold">{clusterName}</span>
      </Link>
      <nav aria-label="Main" className="ml-2 hidden h-full items-stretch gap-1 lg:flex">
        {MAIN_PAGES.map((page) => (
          <Link
            key={page.href}
            href={page.href}
            aria-current={page === current ? 'page' : undefined}
            className={itemStyle(page === current)}
          >
            {page.label}
            {page.href === paths.requests ? inbox : null}
          </Link>
        ))}
        <OnDemand
          kind="menu"
          load={loadMore}
          popup={{}}
          trigger={
            <button type="button" className={itemStyle(current === undefined)}>
              Manage
              <ChevronDown className="ml-1 size-3.5" aria-hidden />
            </button>
          }
        />
      </nav>
      <div className="ml-auto flex items-center gap-1">{children}</div>
    </header>
  );
}
