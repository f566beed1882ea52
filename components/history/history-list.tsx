'use client';

import type { KeyboardEvent, MouseEvent, ReactElement, ReactNode } from 'react';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Link } from '../ui/link.tsx';
import { Ago } from '../ui/time.tsx';
import { useOpenItem } from './list-and-detail.tsx';

function moveByArrow(event: KeyboardEvent<HTMLElement>): void {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
  const links = [...event.currentTarget.querySelectorAll<HTMLElement>('a')];
  const next = links[links.indexOf(event.target as HTMLElement) + step];
  if (next === undefined) return;
  event.preventDefault();
  next.focus();
}

export interface Paging {
  /** Loads older items; null if there are none. */
  readonly onOlder: (() => void) | null;
  readonly loading: boolean;
}

interface HistoryListProps extends Paging {
  readonly noun: 'changes' | 'revisions';
  /** Shown after the oldest item. */
  readonly end: string | null;
  readonly children: ReactNode;
}

/** A timeline, newest first. The up and down keys move between its items. */
export function HistoryList({ noun, end, onOlder, loading, children }: HistoryListProps): ReactElement {
  return (
    <>
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the links inside */}
      <ol onKeyDown={moveByArrow} className="relative before:absolute before:inset-y-3 before:left-[1.3125rem] before:w-px before:bg-line">
        {children}
      </ol>
      <p className="px-4 py-3 text-xs text-ink-faint empty:hidden">
        {onOlder === null ? (
          end
        ) : (
          <Button size="sm" className="w-full" onClick={onOlder} disabled={loading}>
            Show older {noun}
          </Button>
        )}
      </p>
    </>
  );
}

interface HistoryItemProps extends Readonly<Record<'title' | 'author' | 'time' | 'href', string>> {
  /** Side of the comparison on which the item is; null if it is not compared. */
  readonly side: 'from' | 'to' | null;
  readonly tag?: ReactNode;
  /** Values that have changed, on a line of their own. */
  readonly summary?: string;
  readonly action?: ReactNode;
  /** What has changed, on one line. */
  readonly children: ReactNode;
}

export function HistoryItem({ title, author, time, href, side, tag, summary, action, children }: HistoryItemProps): ReactElement {
  const open = useOpenItem();
  const choose = (event: MouseEvent): void => {
    // The browser handles clicks that open a new tab.
    if (event.ctrlKey || event.metaKey || event.shiftKey || event.button !== 0) return;
    event.preventDefault();
    open(href);
  };
  return (
    <li className={cx('flex items-center', side === 'to' ? 'lg:bg-accent-wash' : 'hover:bg-ink/4')}>
      <Link
        href={href}
        onClick={choose}
        title={title}
        aria-current={side === 'to' ? 'true' : undefined}
        className="relative flex min-w-0 flex-1 gap-3 py-2 pr-3 pl-4 -outline-offset-2"
      >
        <span
          className={cx(
            'mt-1 size-3 shrink-0 rounded-full border-2 border-line-strong bg-surface',
            side !== null && 'lg:border-accent',
            side === 'to' && 'lg:bg-accent',
          )}
        />
        <span className="min-w-0 flex-1 text-xs whitespace-nowrap text-ink-soft">
          <span className="flex items-center gap-2">
            <span dir="auto" className="flex-1 truncate text-sm font-medium text-ink">
              {title}
            </span>
            {tag}
          </span>
          {summary ? <span className="block truncate font-mono text-ink">{summary}</span> : null}
          <span className="flex items-center gap-1">
            <span className="flex-1 truncate pr-1">{children}</span>
            <span className="max-w-28 truncate">{author}</span> · <Ago time={time} />
          </span>
        </span>
      </Link>
      {action}
    </li>
  );
}
