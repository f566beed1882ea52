import type { ReactElement, ReactNode } from 'react';
import { cx } from './cx.ts';

export interface PageProps {
  readonly title: ReactNode;
  /** A sentence about the purpose of the page, or about its current state. */
  readonly lead?: ReactNode;
  /** Content beside the title, such as a state or the age of the data. */
  readonly beside?: ReactNode;
  /** Actions at the right. */
  readonly actions?: ReactNode;
  /** Content below the title, such as tabs and filters. */
  readonly below?: ReactNode;
  /**
   * With `scroll`, the content scrolls, and has a readable width. `full` is for content that scrolls by itself. So is `list`, except on a
   * phone, where the head scrolls away with the content.
   */
  readonly fit?: 'scroll' | 'full' | 'list' | undefined;
  readonly children: ReactNode;
}

/**
 * Classes of the column that contains the head and the content of a scrolling page. It is as wide as a laptop's screen, and centred on
 * wider ones.
 */
const COLUMN = 'mx-auto max-w-[77rem]';

/** A page outside the configuration, with a head that stays visible, and its content. */
export function Page({ title, lead, beside, actions, below, fit = 'scroll', children }: PageProps): ReactElement {
  return (
    <main className={cx('flex min-h-0 min-w-0 flex-1 flex-col bg-ground', fit === 'list' && 'max-sm:relative max-sm:overflow-auto')}>
      <header className="shrink-0 border-b bg-surface px-4 pt-3 pb-3 sm:px-6">
        <div className={cx('flex flex-wrap items-start gap-x-4 gap-y-2', fit === 'scroll' && COLUMN)}>
          <div className="min-w-0 flex-1">
            <div className="flex min-h-8 flex-wrap items-center gap-x-3 gap-y-1">
              <h1 className="min-w-0 text-lg font-semibold break-words">{title}</h1>
              {beside}
            </div>
            {lead === undefined ? null : <p className="max-w-3xl text-sm text-ink-soft">{lead}</p>}
          </div>
          {actions === undefined ? null : <div className="flex flex-wrap items-center gap-2">{actions}</div>}
        </div>
        {below === undefined ? null : <div className={cx('mt-3', fit === 'scroll' && COLUMN)}>{below}</div>}
      </header>
      <div
        className={
          fit === 'scroll'
            ? 'scroll-thin relative min-h-0 flex-1 overflow-auto px-4 py-4 sm:px-6 sm:py-5'
            : cx('flex flex-1 flex-col bg-surface', fit === 'list' ? 'sm:min-h-0' : 'min-h-0')
        }
      >
        {fit === 'scroll' ? <div className={COLUMN}>{children}</div> : children}
      </div>
    </main>
  );
}

export interface PanelProps {
  readonly title?: ReactNode;
  readonly actions?: ReactNode;
  /** Whether the content has no padding, for tables and lists that have their own. */
  readonly flush?: boolean | undefined;
  readonly className?: string | undefined;
  readonly children: ReactNode;
}

/** Card with one subject of a page. */
export function Panel({ title, actions, flush = false, className, children }: PanelProps): ReactElement {
  return (
    <section className={cx('min-w-0 overflow-hidden rounded-lg border bg-surface shadow-card', className)}>
      {title === undefined ? null : (
        <div className="flex min-h-11 flex-wrap items-center justify-between gap-x-3 gap-y-1 border-b px-4 py-1.5">
          <h2 className="text-sm font-semibold">{title}</h2>
          {actions}
        </div>
      )}
      <div className={flush ? undefined : 'p-4'}>{children}</div>
    </section>
  );
}
