import { Link } from '../../ui/link.tsx';
import type { ReactElement, ReactNode } from 'react';
import { usePathname } from 'next/navigation';
import { paths } from '../paths.ts';
import { cx } from '../../ui/cx.ts';
import { Logo } from '../../ui/logo.tsx';
import { covers, pagesFor } from './nav.ts';
import { NavDrawer } from './nav-drawer.tsx';
import { useConsole } from '../console-provider.tsx';

export interface TopBarProps {
  /** Number of change requests that wait for the user. */
  readonly inbox: ReactNode;
  /** Menus at the right end of the bar. */
  readonly children: ReactNode;
}

export function TopBar({ inbox, children }: TopBarProps): ReactElement {
  const { clusterName, clusterId, session } = useConsole();
  const path = usePathname();
  return (
    <header className="flex h-12 shrink-0 items-center gap-3 border-b bg-surface px-3 sm:px-4">
      <NavDrawer inbox={inbox} />
      <Link href={paths.home} className="flex min-w-0 items-center gap-2 rounded-sm" aria-label={`Confman, ${clusterName}`}>
        <Logo className="size-6 shrink-0" />
        <span className="truncate font-semibold">{clusterName}</span>
        <span className="hidden font-mono text-xs text-ink-faint xl:inline">{clusterId}</span>
      </Link>
      <nav aria-label="Main" className="ml-2 hidden h-full items-stretch gap-1 lg:flex">
        {pagesFor(session.role).map((page) => {
          const current = covers(page, path);
          return (
            <Link
              key={page.href}
              href={page.href}
              aria-current={current ? 'page' : undefined}
              className={cx(
                'relative flex items-center px-2 text-sm',
                current
                  ? 'font-medium after:absolute after:inset-x-2 after:bottom-0 after:h-0.5 after:bg-accent'
                  : 'text-ink-soft hover:text-ink',
              )}
            >
              {page.label}
              {page.href === paths.requests ? inbox : null}
            </Link>
          );
        })}
      </nav>
      <div className="ml-auto flex items-center gap-1">{children}</div>
    </header>
  );
}
